// `backup sign` and `backup remove`.

import { planRemoveOrForgetLostBackup } from '../backup/copy/remove.ts'
import { ensureSigningKey } from '../backup/create/signature-notes.ts'
import { planSignAllBackups, planSignBackup, type SignAllBackupsOptions } from '../backup/sign/plan-sign.ts'
import { usageError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import type { StoreFlags } from '../cli/load-config.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { suggestInStore, withChosenStore } from '../cluster/context/stores.ts'
import { confirmByTypingName } from '../runs/confirm.ts'
import type { RunDisplayFlags } from '../runs/drive.ts'
import { type PlanRunFlags, type RunCommand, showOrRunPlan } from '../runs/plan-and-run.ts'
import { buildRunReport } from '../runs/reports/format-run.ts'
import { startRun } from '../runs/start.ts'

export async function runBackupSign(
  command: RunCommand,
  backup: string | undefined,
  flags: PlanRunFlags & StoreFlags & SignAllBackupsOptions & { readonly all: boolean },
) {
  const signOptions = { reason: flags.reason, identity: flags.identity }
  const listSuggestion = suggestInStore(flags.store, suggest`see them all:  dcosctl backup list`)
  if ((backup === undefined) !== Boolean(flags.all)) throw usageError('Name one backup, or use --all.', listSuggestion)
  return withCluster(flags, mainStoreCtx =>
    withChosenStore(mainStoreCtx, flags.store, async ctx => {
      if (backup === undefined) {
        const bulkPlan = await planSignAllBackups(ctx, signOptions, command.printNote)
        if (bulkPlan)
          return showOrRunPlan(command, ctx, bulkPlan, flags, () => ensureSigningKey(ctx, command.printNote))
        command.printResult('There is no intact backup without a signature.')
        return { signed: 'before' }
      }
      const singleBackupPlan = await planSignBackup(ctx, backup, signOptions, command.printNote)
      if (singleBackupPlan) return command.report(buildRunReport(await startRun(ctx, singleBackupPlan, flags)))
      command.printResult(`${backup} is already signed by a key that you trust.`)
      return { backup, signed: 'before' }
    }),
  )
}

export const runBackupRemove = (
  command: BaseCommand,
  backup: string,
  flags: StoreFlags & RunDisplayFlags & { readonly reason: string; readonly confirm?: string | undefined },
) =>
  withCluster(flags, mainStoreCtx =>
    withChosenStore(mainStoreCtx, flags.store, async ctx => {
      const { plan, preview, warning } = await planRemoveOrForgetLostBackup(ctx, backup, flags.reason)
      await confirmByTypingName(plan.cluster.name, plan.title, flags.confirm, `${preview}\n`, warning)
      return command.report(buildRunReport(await startRun(ctx, plan, flags)))
    }),
  )
