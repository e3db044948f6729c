// Plans a backup, and shows what it waits for.

import { createProgressLine } from '../../base/text/progress-line.ts'
import { writeStderr } from '../../base/text/terminal.ts'
import { whoami } from '../../cli/whoami.ts'
import { formatDuration } from '../../cluster/config/duration.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findChangedSettings, formatChangedSettings } from '../../cluster/discovery/changed-settings.ts'
import type { WaitingCallback } from '../../cluster/discovery/discover-in-outage.ts'
import { refuseWhileRecoveryIsUnfinished } from '../../cluster/discovery/held-masters.ts'
import { describePlainMesos } from '../../cluster/discovery/plain-mesos.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { type BackupMethodFlags, planBackupByMethod } from './backup-method.ts'
import { addSigningKeyNoteToPlan } from './signature-notes.ts'
import { formatWarningLines, type Warn } from './warnings.ts'

const printWarning: Warn = (warning, traits) => writeStderr(`${formatWarningLines(warning, traits)}\n`)

export async function planBackup(
  ctx: ClusterContext,
  flags: BackupMethodFlags = {},
  warn: Warn = printWarning,
): Promise<DcosPlan> {
  const store = await ctx.store()
  const { encryption = 'none' } = ctx.file
  const statusLine = createProgressLine(process.stderr)
  let lastAwaitedCondition: string | undefined
  const waiting: WaitingCallback = (conditionText, secondsLeft) => {
    const waitingText = `Waiting for ${conditionText} (at most ${formatDuration(secondsLeft)})`
    if (flags.progress !== 'plain' && !flags.quiet) statusLine.show(waitingText)
    if (flags.progress === 'plain' && conditionText !== lastAwaitedCondition) writeStderr(`${waitingText}\n`)
    lastAwaitedCondition = conditionText
  }
  const plan = planBackupByMethod(ctx, { store: store.where, encryption, mayLack: true }, flags, whoami().user, waiting)
  const [backupPlan] = await Promise.all([plan, refuseWhileRecoveryIsUnfinished(ctx)]).finally(() => statusLine.close())
  // Also in a scheduled backup: it is good, but a restore would be refused.
  const changedSettings = findChangedSettings(ctx)
  if (changedSettings) warn(formatChangedSettings(changedSettings), { next: changedSettings.suggestions })
  return addSigningKeyNoteToPlan(ctx, {
    ...backupPlan,
    notes: [...backupPlan.notes, ...describePlainMesos(ctx.setupAtLogin)],
  })
}
