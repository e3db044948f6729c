// Sends a test notification to everyone who is notified of backups.

import { hostname } from 'node:os'
import { DcosctlError, usageError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { defaultRetryPolicy } from '../notify/http-notification.ts'
import { type NotificationDeliveryResult, sendTestNotifications } from '../notify/notify.ts'

/**
 * Sends a test to every notification target, and returns the deliveries.
 * @throws DcosctlError USAGE if the cluster file lists nobody
 */
export async function testConfiguredNotifications(
  { notify, cluster, proxy }: ClusterFile,
  environment: NodeJS.ProcessEnv,
): Promise<readonly NotificationDeliveryResult[]> {
  const testNotice = { cluster, host: hostname(), started: new Date().toISOString() }
  const deliveries = await sendTestNotifications(notify, testNotice, {
    environment,
    retryPolicy: defaultRetryPolicy,
    proxy,
  })
  if (deliveries.length > 0) return deliveries
  throw usageError(
    'The cluster file has no `notify` section.',
    suggest`add to it:  notify: { webhook: { url: https://… } }`,
  )
}

/** Returns an error that lists the failed deliveries, or undefined if all succeeded. */
export function failedNotificationsError(deliveries: readonly NotificationDeliveryResult[]): DcosctlError | undefined {
  const failedDeliveries = deliveries.filter(({ trouble }) => trouble !== undefined)
  if (failedDeliveries.length === 0) return undefined
  return new DcosctlError('CHECK_FAILED', {
    what: failedDeliveries.map(({ to, trouble }) => `${to} could not be notified: ${trouble}.`),
    state: 'Nothing was changed.',
    next: ['check the `notify` section of the cluster file'],
  })
}
