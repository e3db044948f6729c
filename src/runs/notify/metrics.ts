// Writes metrics of the latest backup for the node exporter's textfile collector. Pure.
import { exitCodes } from '../../base/errors.ts'
import { formatPrometheusMetrics } from '../../formats/prometheus.ts'
import {
  type BackupEndedNotice,
  type BackupStartedNotice,
  type GoodBackupSummary,
  getElapsedSeconds,
  type StoreMetrics,
} from './backup-notice.ts'

/**
 * Returns a backup's metrics in Prometheus format. `lastLocalBackup` is the newest successful backup from this host,
 * so that a failed backup does not hide it.
 */
export function formatBackupMetrics(
  notice: BackupStartedNotice | BackupEndedNotice,
  lastLocalBackup: GoodBackupSummary | undefined,
): string {
  const { cluster } = notice
  const ended = 'code' in notice ? notice : notice.previous
  // Null means that the store has no good backup. Undefined means that the store did not answer, and this host
  // remembers none.
  const newestGoodBackup = 'code' in notice && notice.newest !== undefined ? notice.newest : lastLocalBackup
  // Report 0 rather than no value, because an alert on the age would stay silent without one.
  const newestAt = newestGoodBackup === null ? 0 : toEpochSeconds(newestGoodBackup?.finished)
  const backupMetricRows: readonly (readonly [
    name: string,
    help: string,
    value: number | undefined,
    labels?: object | undefined,
  ])[] = [
    ['last_start_timestamp_seconds', 'When the latest backup started.', toEpochSeconds(notice.started)],
    [
      'last_end_timestamp_seconds',
      'When the latest backup ended, whether it succeeded or not.',
      toEpochSeconds(ended?.ended),
    ],
    ['last_duration_seconds', 'How long it took.', ended && getElapsedSeconds(ended)],
    ['last_exit_code', 'Its exit code: 0 if it succeeded, 5 if it was skipped, else it failed.', ended?.exit],
    ['last_skipped', '1 if it was skipped because another run was active.', ended && Number(ended.exit === skipped)],
    ['last_failed', '1 if it failed.', ended && Number(ended.exit !== 0 && ended.exit !== skipped)],
    ['last_warnings', 'How many warnings it had.', 'code' in notice ? notice.warnings?.length : undefined],
    ['last_prune_failed', "1 if the schedule's latest prune failed.", toFlag(notice.upkeepFailures?.prune)],
    [
      'last_verify_failed',
      "1 if the schedule's latest verification of an old backup failed.",
      toFlag(notice.upkeepFailures?.verify),
    ],
    [
      'last_success_timestamp_seconds',
      'When the latest successful backup from this host ended.',
      toEpochSeconds(lastLocalBackup?.finished),
    ],
    ['last_success_duration_seconds', 'How long it took.', lastLocalBackup && getDurationSeconds(lastLocalBackup)],
    ['newest_good_timestamp_seconds', 'When the newest good backup of all stores ended; 0 if there is none.', newestAt],
    ['newest_good_bytes', 'Its size in the store.', newestGoodBackup?.bytes],
    ['newest_good_objects', 'How many objects it has.', newestGoodBackup?.objects],
    [
      'newest_good_level',
      'How it was verified: stored if it was also read back from the store, else decoded.',
      newestGoodBackup ? 1 : undefined,
      newestGoodBackup ? { level: newestGoodBackup.level } : undefined,
    ],
  ]
  const clusterLabels = { cluster: cluster.name, cluster_id: cluster.id }
  const storeGauges = storeMetrics.map(([metricNameSuffix, helpText, readStoreMetricValue]) => ({
    name: `dcosctl_backup_store_${metricNameSuffix}`,
    help: helpText,
    samples: (notice.stores ?? []).flatMap(storeHealth => {
      const value = readStoreMetricValue(storeHealth)
      return value === undefined ? [] : { value: Number(value), labels: { ...clusterLabels, store: storeHealth.name } }
    }),
  }))
  return formatPrometheusMetrics([
    ...backupMetricRows.flatMap(([metricNameSuffix, helpText, metricValue, extraLabels]) =>
      metricValue === undefined
        ? []
        : {
            name: `dcosctl_backup_${metricNameSuffix}`,
            help: helpText,
            samples: [{ value: metricValue, labels: { ...clusterLabels, ...extraLabels } }],
          },
    ),
    ...storeGauges.filter(({ samples }) => samples.length > 0),
  ])
}

const storeMetrics: readonly (readonly [
  name: string,
  help: string,
  read: (storeMetricValues: StoreMetrics) => number | boolean | undefined,
])[] = [
  [
    'newest_good_timestamp_seconds',
    'When the newest good backup in this store ended; 0 if there is none.',
    ({ newestAt }) => (newestAt === null ? 0 : toEpochSeconds(newestAt)),
  ],
  ['up', '1 if it answered at the end of the latest backup.', ({ isUp }) => isUp],
  ['lost_backup', '1 if it has lost a backup that this host wrote.', ({ hasLost }) => hasLost],
]

const skipped = exitCodes.SKIPPED.exit
const toFlag = (isSet: boolean | undefined): number | undefined => (isSet === undefined ? undefined : Number(isSet))
const getDurationSeconds = ({ started, finished }: GoodBackupSummary): number =>
  getElapsedSeconds({ started, ended: finished })
const toEpochSeconds = (isoTime: string | undefined): number | undefined =>
  isoTime === undefined ? undefined : Date.parse(isoTime) / 1000
