// Notifies the webhook that a schedule's prune or verification has failed. A ping would count as a failed backup.

import type { DcosctlError } from '../../base/errors.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import type { UpkeepTask } from './backup-notice.ts'
import { defaultRetryPolicy } from './http-notification.ts'
import { buildUpkeepMessage } from './message.ts'
import { sendWebhook } from './notify.ts'

/** Returns why the message was not delivered, if it was not. */
export async function notifyOfUpkeepFailure(
  file: ClusterFile,
  environment: NodeJS.ProcessEnv,
  task: UpkeepTask,
  error: DcosctlError,
): Promise<string | undefined> {
  const { webhook } = file.notify
  if (!webhook?.on.includes('failure')) return undefined

  const options = { environment, retryPolicy: defaultRetryPolicy, proxy: file.proxy, file }
  const { trouble } = await sendWebhook(webhook, buildUpkeepMessage(file.cluster, task, error), options)
  return trouble
}
