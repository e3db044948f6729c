// Records and sends the failure of a backup whose cluster file has a mistake.

import { hostname } from 'node:os'
import type { InvalidClusterFileError } from '../../cluster/config/load.ts'
import { readNotifyAlone, unknownClusterValue } from '../../cluster/config/notify-alone.ts'
import type { BackupEndedNotice } from '../notify/backup-notice.ts'
import { defaultRetryPolicy } from '../notify/http-notification.ts'
import { sendNotifications } from '../notify/notify.ts'
import { checkPreviousBackupEnded } from './previous-backup.ts'
import { getLastBackupRecordPath, readLastBackupRecord, writeLastBackupRecord } from './record.ts'

/** Never throws, so that the operator sees the mistake itself. */
export async function notifyOfClusterFileMistake(
  error: InvalidClusterFileError,
  environment: NodeJS.ProcessEnv,
  warn: (warning: string) => void,
  isScheduled: boolean,
): Promise<void> {
  const { cluster, notify, proxy } = readNotifyAlone(error.getFileText())
  const now = new Date()
  const [at, { code, exitCode: exit, message: what, next }] = [now.toISOString(), error]
  const recordPath = getLastBackupRecordPath(environment, cluster.name)
  const before = await readLastBackupRecord(recordPath, cluster.id).catch(() => undefined)
  const isClusterKnown = ![cluster.name, cluster.id].includes(unknownClusterValue)
  // Keep the record of a running backup, or the next scheduled run would start another one.
  if (isClusterKnown && !checkPreviousBackupEnded(before, now))
    await writeLastBackupRecord(recordPath, {
      format: 'dcosctl-last-backup',
      version: 1,
      clusterId: cluster.id,
      started: at,
      process: null,
      ended: { at, exit, code, what },
      isScheduled,
      lastSuccess: before?.lastSuccess ?? null,
    }).catch(() => warn("Warning: the result of this backup can't be saved on this host."))
  const notice: BackupEndedNotice = {
    cluster,
    host: hostname(),
    started: at,
    ended: at,
    exit,
    code,
    what,
    state: 'No backup was taken.',
    next,
    newest: undefined,
    newestTrouble: 'the stores were not asked, because the cluster file has a mistake',
  }
  const deliveryOptions = { environment, retryPolicy: defaultRetryPolicy, proxy }
  const deliveries = await sendNotifications(notify, notice, before?.lastSuccess ?? undefined, deliveryOptions)
  for (const { to, trouble } of deliveries)
    if (trouble !== undefined) warn(`Warning: ${to} could not be notified: ${trouble}.`)
}
