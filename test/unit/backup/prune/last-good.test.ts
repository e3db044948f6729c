// When newer backups hold the damage, the last one without it is named, and kept.
import { expect, test } from 'vitest'
import { describeLastBackupsBeforeChange, findBackupsOfApps } from '../../../../src/backup/diff/earlier-states.ts'
import { planPrune } from '../../../../src/backup/prune/plan.ts'
import { deleteBackup } from '../../../../src/store/backup-folder.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { recordBackupUsedForRestore } from '../../../../src/store/restored.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { backupAt, takeBackupAt } from '../../store/history.ts'

const night = (at: number) => backupAt(`2026-11-2${at}T02`)

/** For each night, the command of each app. */
async function nights(...states: readonly Record<string, string>[]) {
  const store = createDirectoryStore(scratch())
  const { ctx } = fakeContext({ store, file: { retention: { keep: { last: 1 } } } })
  for (const [at, state] of states.entries()) {
    const apps = Object.entries(state).map(([id, cmd]) => ({ id: `/${id}`, cmd }))
    await takeBackupAt(store, ctx.file.cluster, `2026-11-2${at}T02`, { apps })
  }
  const keptIn = async (days: number) =>
    (await planPrune(ctx, new Date(Date.now() + days * 86_400_000))).decisions.filter(({ isKept }) => isKept)
  return { store, ctx, keptIn }
}

test('a backup that a restore has read is kept for 30 days, and its record goes with it', async () => {
  const { store, ctx, keptIn } = await nights({}, {}, {})
  await recordBackupUsedForRestore(store, 'orchard', night(0), 'marathon')

  expect(await keptIn(29)).toMatchObject([
    { backup: night(0), reason: expect.stringContaining('a restore has read it') },
    { backup: night(2) },
  ])
  expect(await keptIn(31)).toMatchObject([{ backup: night(2) }])
  await deleteBackup(store, ctx.file.cluster, night(0))
  expect(await Array.fromAsync(store.list('orchard/verified/'))).toEqual([])
})

test('the last backup before a much smaller one is kept, also when that one is gone', async () => {
  const all = { a: '1', b: '1', c: '1' }
  const { store, ctx, keptIn } = await nights(all, all, { a: '1' }, { a: '1' })
  const kept = [{ backup: night(1), reason: expect.stringContaining('much smaller') }, { backup: night(3) }]

  expect(await keptIn(0)).toMatchObject(kept)
  await deleteBackup(store, ctx.file.cluster, night(2))
  expect(await keptIn(0)).toMatchObject(kept)
})

test('each vanished app gets the newest backup that has it, and none that is later than asked', async () => {
  const { ctx } = await nights({ db: '1', web: '1' }, { web: '1' }, { web: '2', new: '1' })

  expect(Object.fromEntries(await findBackupsOfApps(ctx, ['/db', '/web', '/new'], night(1)))).toEqual({
    '/db': { backup: night(0), isRead: true },
    '/web': { backup: night(1), isRead: true },
  })
})

test('each app has its own last backup before a change', async () => {
  const { ctx } = await nights(
    { web: '40', db: '1' },
    { web: '41', db: '1' },
    { web: '42', db: '1' },
    { web: '42', new: '1' },
  )

  expect(
    (await describeLastBackupsBeforeChange(ctx, 'latest', { group: '/' }, undefined)).split('\n').slice(1),
  ).toEqual([`  * /db: ${night(2)} (deleted since)`, `  * /web: ${night(1)} (changed since: cmd)`])
  expect(await describeLastBackupsBeforeChange(ctx, 'latest', { group: '/new' }, undefined)).toBe('')
})
