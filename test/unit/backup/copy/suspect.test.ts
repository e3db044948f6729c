// Suspect backups, and those that were not compared, with a second store.
import { expect, test } from 'vitest'
import { findStoreThatHasBackup } from '../../../../src/backup/read/locate-backup.ts'
import { getContextForStore } from '../../../../src/cluster/context/stores.ts'
import { getBackupCatalog } from '../../../../src/cluster/discovery/store/newest-backup.ts'
import { copyBackupAndReportGaps } from '../../../../src/runs/backup-command/shortfall.ts'
import { nameOn, takeCounted } from '../../store/counted-backup.ts'
import { site, takeAway } from './nights.ts'

test('while the main store is down, `latest` does not pass over a suspect backup in the other', async () => {
  const { ctx, main } = site()
  const offsite = await getContextForStore(ctx, 'offsite').store()
  await takeCounted(offsite, ctx.file.cluster, 10, { znodes: 1000 })
  await takeCounted(offsite, ctx.file.cluster, 11, { znodes: 100 })
  takeAway(main)

  expect(await findStoreThatHasBackup(ctx, 'latest')).toMatchObject({ backup: 'latest', store: 'offsite' })
})

test('a backup that was not compared is a failure', async () => {
  const { ctx, main } = site({ hasCopy: false })
  await takeCounted(await ctx.store(), ctx.file.cluster, 10, { znodes: 1000, notCompared: 'no answer' })
  const [backup] = (await (await getBackupCatalog(ctx)).all()).assessed
  const stores = { used: 'main', copyTargetStores: [], failedStores: [] }

  const error = await copyBackupAndReportGaps(ctx.file, { XDG_STATE_HOME: `${main}.state` }, backup, stores)

  expect(error).toMatchObject({ exitCode: 3, message: expect.stringContaining(`${nameOn(10)} was not compared`) })
})
