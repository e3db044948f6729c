// What `backup verify` says when it could not check what it was asked to.
import { afterEach, expect, test, vi } from 'vitest'
import { ScratchServerExitedError } from '../../../../src/backup/verify/trial-restore/scratch-server.ts'
import { verifyBackups } from '../../../../src/backup/verify/verify-backups.ts'
import { nightlyStore } from '../../../simulation/backups/nightly-store.ts'

vi.mock('../../../../src/backup/read/versions-of-masters.ts', () => ({ fetchMasterDcosVersions: async () => [] }))
afterEach(() => void vi.useRealTimers())

const all = {
  ...({ level: 'stored', open: false, drill: false, all: true, record: true } as const),
  drillNode: undefined,
  zookeeperHome: undefined,
}

test.each(['manifest.json', 'iam/iam.sql.zst'])('an unreadable %s does not hide the other backups', async name => {
  const { take, store, ctx } = nightlyStore({ last: 1 })
  const [unreadable, damaged, intact] = [take(), take(), take()]
  store.unreadable.add(`orchard/${unreadable}/${name}`)
  store.flip(`orchard/${damaged}/iam/iam.sql.zst`)

  const { error, json } = await verifyBackups(ctx, undefined, all)

  expect(error).toMatchObject({ exitCode: 3, message: expect.stringContaining(`${unreadable} can't be read`) })
  expect(json).toMatchObject({
    backups: [
      { backup: intact, well: true },
      { backup: damaged, well: false },
    ],
    unreadable: [{ backup: unreadable }],
    left: 0,
  })
})

test.each([
  ['an older one', 0, undefined],
  ['the newest', 1, 3],
])('if %s is archived, the exit code is %s', async (_, index, exitCode) => {
  const { take, store, ctx } = nightlyStore({ last: 1 })
  store.archived.add(`orchard/${[take(), take()][index]}/iam/iam.sql.zst`)

  expect((await verifyBackups(ctx, undefined, all)).error?.exitCode).toBe(exitCode)
})

test.each([
  ['', false],
  ['Killed', false],
  ['java.io.IOException: No space left on device\nUnable to load database on disk', false],
  ['ERROR Unexpected exception, exiting abnormally\njava.io.IOException: CRC check failed', true],
])('a scratch server that ends with %j blames the data: %s', (log, blames) => {
  expect(new ScratchServerExitedError(log).blamesData).toBe(blames)
})
