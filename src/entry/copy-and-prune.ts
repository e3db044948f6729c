// `backup copy` and `backup prune`.

import { type BackupCopyFlags, copyMissingBackups } from '../backup/copy/copy.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import type { ConfigFlag } from '../cli/load-config.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { type PruneFlags, pruneStores } from '../runs/backup-command/prune.ts'

export async function runBackupCopy(command: BaseCommand, flags: ConfigFlag & BackupCopyFlags) {
  const copyReport = await withCluster(flags, ctx => copyMissingBackups(ctx, flags))
  command.printResult(copyReport.text)
  return command.report({ ...copyReport, text: '' })
}

export async function runBackupPrune(command: BaseCommand, flags: ConfigFlag & PruneFlags) {
  const pruneReport = await withCluster(flags, ctx => pruneStores(ctx, flags))
  command.printResult(pruneReport.text)
  return command.report({ ...pruneReport, text: '' })
}
