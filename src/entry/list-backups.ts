// `backup list` and `backup show`.

import { buildBackupListReport } from '../backup/copy/list.ts'
import { findStoreThatHasBackup } from '../backup/read/locate-backup.ts'
import { showBackup } from '../backup/read/show.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import type { StoreFlags } from '../cli/load-config.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { withChosenStore } from '../cluster/context/stores.ts'

export async function runBackupList(command: BaseCommand, flags: StoreFlags) {
  return command.report(await withCluster(flags, ctx => buildBackupListReport(ctx, flags.store)))
}

export const runBackupShow = (command: BaseCommand, name: string | undefined, flags: StoreFlags) =>
  withCluster(flags, async ctx => {
    const { backup, store } = await findStoreThatHasBackup(ctx, name, flags.store)
    return command.report(await withChosenStore(ctx, store, storeCtx => showBackup(storeCtx, backup)))
  })
