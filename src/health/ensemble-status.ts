// Implements `dcosctl status` for a ZooKeeper ensemble. If one section fails, the others still appear.

import { getStoreHealthStatuses, type StoreHealthStatus } from '../backup/copy/store-states.ts'
import { withoutLineBreaks } from '../base/line-breaks.ts'
import { wrapWithoutBreakingCommand } from '../base/text/wrap.ts'
import { formatTable } from '../cli/table.ts'
import type { ZookeeperServerState } from '../clients/zookeeper/session/four-letter.ts'
import { type ClusterContext, listMasterNames } from '../cluster/context/cluster-context.ts'
import { compareMemberZnodeCounts } from '../cluster/discovery/compare-members.ts'
import { enableLongerResponseCaching } from '../cluster/discovery/request-cache.ts'
import { fetchZookeeperState } from '../cluster/discovery/zookeeper-server.ts'
import { formatHex } from '../formats/zookeeper/damage.ts'
import {
  type BackupScheduleStatus,
  type BackupStatus,
  formatLabeledParagraph,
  formatScheduleStatus,
  getBackupStatus,
  getLocalScheduleStatus,
} from './backup-status.ts'
import { captureQueryResultOrError } from './cached-query.ts'
import { backupShrunkRule, znodesLostRule } from './causes/apps.ts'
import { toDiagnosedCauses } from './causes/diagnose.ts'
import { formatCauseSection, listSuggestedCommandsForCauses } from './causes/format-causes.ts'
import { zookeeperMembersDisagreeRule } from './causes/members.ts'
import { type DiagnosedCause, getQueryValueIfAnswered, type QueryResult } from './cluster-status.ts'
import { formatQueryResult } from './format-status.ts'
import { getLockSummary } from './status-parts.ts'
import { formatStatusBackupSection, formatStoreStates, listStoreProblems } from './store-status.ts'
import { getLargestZnodeTreeSize } from './znodes-lost.ts'

interface MemberRow {
  readonly name: string
  readonly address: string
  readonly server: QueryResult<{ readonly mode: string; readonly zxid: string; readonly version: string | null }>
}

export interface EnsembleStatus {
  readonly kind: 'zookeeper'
  readonly cluster: { readonly name: string; readonly id: string }
  readonly members: readonly MemberRow[]
  readonly lock: QueryResult<string | null>
  readonly backup: QueryResult<BackupStatus>
  readonly stores?: QueryResult<readonly StoreHealthStatus[]>
  readonly nightly: QueryResult<BackupScheduleStatus>
  /** The diagnosed causes. For an ensemble, only data loss is diagnosed. */
  readonly causes: readonly DiagnosedCause[]
  readonly next: readonly string[]
}

export async function getEnsembleStatus(ctx: ClusterContext): Promise<EnsembleStatus> {
  enableLongerResponseCaching(ctx)
  const { cluster, masters } = ctx.file
  const servers: ZookeeperServerState[] = []
  const serverOf = async (name: string) => {
    const server = await fetchZookeeperState(ctx, name)
    servers.push(server)
    const { mode, zxid, version = null } = server
    return { mode, zxid: formatHex(zxid), version }
  }
  const [members, compared, held, backup, stores, nightly] = await Promise.all([
    Promise.all(
      masters.map(async ({ name, address }) => ({
        name,
        address,
        server: await captureQueryResultOrError(() => serverOf(name)),
      })),
    ),
    captureQueryResultOrError(() => compareMemberZnodeCounts(ctx, listMasterNames(ctx))),
    captureQueryResultOrError(() => getLockSummary(ctx)),
    captureQueryResultOrError(() => getBackupStatus(ctx, Promise.resolve([]))),
    captureQueryResultOrError(() => getStoreHealthStatuses(ctx)),
    captureQueryResultOrError(() => getLocalScheduleStatus(cluster.name)),
  ])
  const lock = 'value' in held ? { value: held.value?.says ?? null } : { trouble: held.trouble }
  const areServing = members.every(({ server }) => 'value' in server)
  const upkeep = [
    ...listStoreProblems(stores).flatMap(problem => problem.next),
    ...(getQueryValueIfAnswered(nightly)?.next ?? []),
  ]
  const evidence = { backup, compared: getQueryValueIfAnswered(compared), ...getLargestZnodeTreeSize(servers) }
  // Skip the diagnosis while a run holds the lock: a restore changes the tree on purpose.
  const causes = getQueryValueIfAnswered(held)
    ? []
    : [zookeeperMembersDisagreeRule, znodesLostRule, backupShrunkRule].flatMap(({ id, find }) =>
        toDiagnosedCauses(id, find(evidence)),
      )
  const next = getQueryValueIfAnswered(held)?.run.next ?? [
    ...(areServing ? [] : ['see what to do:  dcosctl check']),
    ...listSuggestedCommandsForCauses(causes),
    ...(areServing ? upkeep : []),
  ]
  return { kind: 'zookeeper', cluster, members, lock, backup, stores, nightly, causes, next }
}

export function formatEnsembleStatus(
  { cluster, members, lock, backup, stores, nightly, causes, next }: EnsembleStatus,
  now: Date,
): string {
  const rows = members.map(({ name, address, server }) =>
    'value' in server
      ? [name, address, server.value.mode, server.value.version ?? '?', server.value.zxid]
      : [name, address, server.lacksQuorum ? 'no quorum' : server.isDown ? 'down' : '?'],
  )
  return [
    `${cluster.name} (${cluster.id})`,
    '',
    ...formatCauseSection(causes),
    formatTable(['member', 'address', 'state', 'version', 'zxid'], rows, [16, 16, 11, 8], false),
    ...members.flatMap(({ server }) =>
      'value' in server ? [] : wrapWithoutBreakingCommand(`  ${withoutLineBreaks(server.trouble)}`),
    ),
    '',
    ...formatLabeledParagraph(
      'Run',
      formatQueryResult(lock, says => [says ?? 'none'], now),
    ),
    ...formatLabeledParagraph('Backup', formatStatusBackupSection({ backup, stores }, now)),
    ...formatLabeledParagraph('Stores', [
      ...formatStoreStates(stores, now),
      ...listStoreProblems(stores).map(({ says }) => says),
    ]),
    ...formatLabeledParagraph('Nightly', formatQueryResult(nightly, formatScheduleStatus, now)),
    ...(next.length > 0
      ? ['', 'Try this:', ...next.flatMap(line => wrapWithoutBreakingCommand(`  * ${withoutLineBreaks(line)}`))]
      : []),
  ].join('\n')
}
