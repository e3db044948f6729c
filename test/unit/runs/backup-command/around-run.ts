// What `dcosctl backup` does before and after its run, around a stand-in for the run.
import { toStoredSuggestion } from '../../../../src/base/text/suggestion.ts'
import { toUserFacingError } from '../../../../src/cluster/context/operator-error.ts'
import type { BackupRunResult } from '../../../../src/runs/backup-command/fail-over.ts'
import {
  type BackupNotifier,
  type BackupNotifyOptions,
  openBackupNotifier,
} from '../../../../src/runs/backup-command/notify-result.ts'
import { assessAndCopyBackup } from '../../../../src/runs/backup-command/shortfall.ts'

/** Returns the error that was sent. Throws only what opening the notifier throws. */
export async function withBackupNotifications(
  options: BackupNotifyOptions,
  run: (sendStart: BackupNotifier['sendStart']) => Promise<BackupRunResult>,
): Promise<{ readonly error: Error | undefined }> {
  const { file, environment, warn } = options
  using notifier = await openBackupNotifier(options)
  try {
    const outcome = await assessAndCopyBackup(file, environment, await run(notifier.sendStart), warning =>
      warn(toStoredSuggestion(warning)),
    )
    return { error: await notifier.sendResult(outcome) }
  } catch (error) {
    return { error: await notifier.sendFailure(toUserFacingError(error)) }
  }
}
