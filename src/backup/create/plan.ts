// Plans a backup, and shows what it waits for.

import { truncateMessage, usageError } from '../../base/errors.ts'
import { withoutLineBreaks } from '../../base/line-breaks.ts'
import { formatDuration } from '../../base/text/durations.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { WaitingCallback } from '../../cluster/discovery/discover-in-outage.ts'
import { describePlainMesos } from '../../cluster/discovery/mesos/plain-mesos.ts'
import { refuseWhileRecoveryIsUnfinished } from '../../cluster/discovery/nodes/held-masters.ts'
import { findChangedSettings, formatChangedSettings } from '../../cluster/discovery/zookeeper/changed-settings.ts'
import { whoami } from '../../cluster/lock/whoami.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { toPlanNotes } from '../../plan/notes.ts'
import { withExtent } from '../../plan/risks.ts'
import { lossRiskName } from '../../store/loss.ts'
import { type BackupMethodFlags, planBackupByMethod } from './backup-method.ts'
import { addSigningKeyNoteToPlan } from './signature-notes.ts'
import { formatWarningLines, type Warn } from './warnings.ts'

const acceptedLossNote = 'Later backups and checks are compared with this backup, however much smaller it is.'

function toReason(reason = ''): string {
  const line = withoutLineBreaks(reason).trim()
  if (line === '') throw usageError(`--accept ${lossRiskName} needs a --reason that is not empty.`)
  return truncateMessage(line)
}

export async function planBackup(
  ctx: ClusterContext,
  flags: BackupMethodFlags = {},
  warn: Warn = (warning, traits) => ctx.reporter.note(formatWarningLines(warning, traits)),
): Promise<DcosPlan> {
  const store = await ctx.store()
  const { encryption = 'none' } = ctx.file
  const statusLine = ctx.reporter.startProgress()
  let lastAwaitedCondition: string | undefined
  const waiting: WaitingCallback = (conditionText, secondsLeft) => {
    const waitingText = `Waiting for ${conditionText} (at most ${formatDuration(secondsLeft)})`
    if (flags.progress !== 'plain' && !flags.quiet) statusLine.show(waitingText)
    if (flags.progress === 'plain' && conditionText !== lastAwaitedCondition) ctx.reporter.note(waitingText)
    lastAwaitedCondition = conditionText
  }
  const lossAccepted = flags.accept?.includes(lossRiskName) && { by: whoami().user, reason: toReason(flags.reason) }
  const options = { store: store.where, encryption, mayLack: true, ...(lossAccepted && { lossAccepted }) } as const
  const plan = planBackupByMethod(ctx, options, flags, whoami().user, waiting)
  const [backupPlan] = await Promise.all([plan, refuseWhileRecoveryIsUnfinished(ctx)]).finally(() => statusLine.close())
  // Also in a scheduled backup: it is good, but a restore would be refused.
  const changedSettings = findChangedSettings(ctx)
  if (changedSettings) warn(formatChangedSettings(changedSettings), { next: changedSettings.suggestions })
  return addSigningKeyNoteToPlan(ctx, {
    ...backupPlan,
    notes: [
      ...backupPlan.notes,
      ...toPlanNotes([...describePlainMesos(ctx.setupAtLogin), ...(lossAccepted ? [acceptedLossNote] : [])]),
    ],
    accepted: [
      ...backupPlan.accepted,
      ...(lossAccepted ? [withExtent({ what: lossRiskName, ...lossAccepted }, { extent: 'unknown' })] : []),
    ],
  })
}
