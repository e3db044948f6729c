// Notifies the webhook of an unplanned pause, and on request of a rollout's other pauses and its end.

import { writeStderr } from '../../base/text/terminal.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { listRollouts } from '../../plan/estimate.ts'
import { defaultRetryPolicy } from './http-notification.ts'
import { buildRunMessage, getRunEventName, type RunNotice } from './message.ts'
import { sendWebhook } from './notify.ts'

/** `--pause-after`, `--until` and Ctrl-C are the operator's own decisions. SIGTERM and a closed terminal are not. */
function isUnplannedPause({ status, error, wasTerminated }: RunNotice): boolean {
  if (status !== 'paused' || error?.code === 'PAUSED_PLANNED' || error?.code === 'PAUSED_WINDOW') return false
  return error?.code !== 'INTERRUPTED' || wasTerminated === true
}

/** Never throws: a notification that fails is a warning. */
export async function notifyOfRun(file: ClusterFile, notice: RunNotice): Promise<void> {
  const { webhook } = file.notify
  if (!webhook) return
  const eventName = getRunEventName(notice.status)
  const isWanted = isUnplannedPause(notice)
    ? webhook.on.includes('failure') || webhook.on.includes(eventName)
    : webhook.on.includes(eventName) && listRollouts(notice.plan).length > 0
  if (!isWanted) return
  const options = { environment: process.env, retryPolicy: defaultRetryPolicy, proxy: file.proxy, file }
  const { trouble } = await sendWebhook(webhook, buildRunMessage(notice), options)
  if (trouble !== undefined) writeStderr(`Warning: the webhook was not notified: ${trouble}\n`)
}
