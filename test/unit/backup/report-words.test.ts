// The words of `backup list` and `backup remove` about complete backups.
import { afterEach, expect, test, vi } from 'vitest'
import { planRemoveBackup } from '../../../src/backup/prune/plan-remove.ts'
import { formatBackupTable } from '../../../src/backup/read/report.ts'
import { getBackupCatalog } from '../../../src/cluster/discovery/store/newest-backup.ts'
import { nightlyStore } from '../../simulation/backups/nightly-store.ts'

afterEach(() => void vi.useRealTimers())

const flat = (text: string) => text.replaceAll(/\s+/g, ' ')

test('`parts` is explained if a file is lost that no restore reads', async () => {
  const { take, store, ctx } = nightlyStore({ last: 1 })
  const backup = take()
  await store.delete([`orchard/${backup}/control/dcosctl.yaml.zst`])

  const list = flat(formatBackupTable(await (await getBackupCatalog(ctx)).all(), new Date()))

  expect(list).toContain(`${backup}: control/dcosctl.yaml.zst is damaged, which does not stop a restore.`)
})

test.each([
  ['the last that restores all of ZooKeeper', { way: 'api' }, /LAST WAY BACK.* restores ZooKeeper as a whole/],
  ['the way back from an upgrade', { versions: ['2.2.0'] }, /LAST WAY BACK.*the way back from an upgrade/],
  ['the last before a loss', { apps: 1 }, /LAST WAY BACK.* much smaller/],
] as const)('a removal warns of %s', async (_, later, warning) => {
  const { take, ctx } = nightlyStore({ last: 5 })
  const [, wayBack] = [take({ way: 'api' }), take(), take(later)]

  expect(flat((await planRemoveBackup(ctx, wayBack, 'test')).warning)).toMatch(warning)
})
