// `dcosctl backup`.

import type { BaseCommand } from '../cli/base-command.ts'
import { type BackupFlags, runBackupCommand } from '../runs/backup-command/back-up.ts'

export const runBackup = async (command: BaseCommand, flags: BackupFlags) =>
  command.report(
    await runBackupCommand(flags, command.printNote, async ctx => {
      const { getHealthStrategyForClusterKind } = await import('../health/strategy.ts')
      await getHealthStrategyForClusterKind(ctx).recordMetrics(ctx, process.env)
    }),
  )
