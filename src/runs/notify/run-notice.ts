// Notifies the webhook of an unplanned pause, and on request of a rollout's other pauses and its end.

import { hostname } from 'node:os'
import type { DcosctlError } from '../../base/errors.ts'
import { writeStderr } from '../../base/text/terminal.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import type { RunOutcome } from '../../engine/events.ts'
import { listRollouts } from '../../plan/estimate.ts'
import type { Plan } from '../../plan/types.ts'
import { defaultRetryPolicy } from './http-notification.ts'
import { escapeForChat } from './message.ts'
import { sendWebhook } from './notify.ts'

interface RunNotice {
  readonly run: string
  readonly plan: Plan
  readonly status: RunOutcome['run']
  readonly error: DcosctlError | undefined
  readonly wasTerminated?: boolean | undefined
}

/** `--pause-after`, `--until` and Ctrl-C are the operator's own decisions. SIGTERM and a closed terminal are not. */
function isUnplannedPause({ status, error, wasTerminated }: RunNotice): boolean {
  if (status !== 'paused' || error?.code === 'PAUSED_PLANNED' || error?.code === 'PAUSED_WINDOW') return false
  return error?.code !== 'INTERRUPTED' || wasTerminated === true
}

/** Never throws: a notification that fails is a warning. */
export async function notifyOfRun({ notify: { webhook } }: ClusterFile, notice: RunNotice): Promise<void> {
  if (!webhook) return
  const { run: runName, plan, status, error } = notice
  const eventName = status === 'paused' ? 'run-paused' : 'run-ended'
  const isWanted = isUnplannedPause(notice)
    ? webhook.on.includes('failure') || webhook.on.includes(eventName)
    : webhook.on.includes(eventName) && listRollouts(plan).length > 0
  if (!isWanted) return
  const controlHostName = hostname()
  const chatText = escapeForChat(
    [`${plan.title}: ${status} on ${controlHostName}.`, error?.brief.what, error?.state].filter(Boolean).join('\n'),
  )
  const payload = {
    format: 1,
    event: eventName,
    text: chatText,
    cluster: plan.cluster,
    host: controlHostName,
    run: runName,
    status,
    exit: error?.exitCode ?? 0,
    next: error?.next ?? [],
  }
  const { trouble } = await sendWebhook(webhook, payload, { environment: process.env, retryPolicy: defaultRetryPolicy })
  if (trouble !== undefined) writeStderr(`Warning: the webhook was not notified: ${trouble}\n`)
}
