// A backup that root has taken, in the store of another account.
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { planPrune } from '../../../src/backup/prune/plan.ts'
import { formatBackupTable } from '../../../src/backup/read/report.ts'
import { getBackupCatalog } from '../../../src/cluster/discovery/store/newest-backup.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { backupAt, takeBackupAt } from './history.ts'

test('a folder that the account may not read is named and kept, and hides no other backup', async () => {
  const isRoot = process.getuid?.() === 0
  if (isRoot) process.seteuid?.(65534)
  const root = mkdtempSync(join(tmpdir(), 'dcosctl-closed-'))
  const days = ['2026-11-20T02', '2026-11-21T02', '2026-11-22T02'] as const
  const [oldest, closed, newest] = [backupAt(days[0]), backupAt(days[1]), backupAt(days[2])]
  onTestFinished(() => {
    if (isRoot) process.seteuid?.(0)
    chmodSync(join(root, 'orchard', closed), 0o700)
    rmSync(root, { recursive: true })
  })
  const store = createDirectoryStore(root)
  const { ctx } = fakeContext({ store, file: { retention: { keep: { last: 1 } } } })
  for (const day of days) await takeBackupAt(store, ctx.file.cluster, day)
  chmodSync(join(root, 'orchard', closed), 0)

  const listing = await (await getBackupCatalog(ctx)).all()
  const { plan, decisions } = await planPrune(ctx, new Date())

  expect(listing.assessed.map(({ backup }) => backup)).toEqual([oldest, newest])
  expect(formatBackupTable(listing, new Date())).toContain(`Unreadable: ${closed}`)
  expect(decisions.filter(({ isKept }) => !isKept)).toMatchObject([{ backup: oldest }])
  expect(JSON.stringify(plan.stages)).not.toContain(closed)
  await expect(Array.fromAsync(store.list(`orchard/${closed}/`))).rejects.toMatchObject({ kind: 'denied' })
})
