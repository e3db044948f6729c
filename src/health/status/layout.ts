// The parts of the status page, for the terminal and for HTML alike.
import { withoutLineBreaks } from '../../base/line-breaks.ts'
import { describeLostReplicatedLogs } from '../../cluster/discovery/mesos/lost-logs.ts'
import { labelRole } from '../json.ts'
import { formatScheduleStatus } from './backup-status.ts'
import type { ClusterStatus, QueryResult } from './cluster-status.ts'
import type { EnsembleStatus } from './ensemble-status.ts'
import {
  formatAgentsSummary,
  formatAppsSummary,
  formatChecksSummary,
  formatMasterQueryFailures,
  formatQueryResult,
  formatQuorumStatus,
  listNodesWithoutLogin,
  type StatusParagraphs,
} from './format-status.ts'
import { formatStatusBackupSection, formatStoreStates, listStoreProblems } from './store-status.ts'

type Section = readonly [name: string, paragraphs: StatusParagraphs]

export interface StatusLayout extends Pick<ClusterStatus, 'cluster' | 'causes' | 'next'> {
  readonly title: string
  readonly table: {
    readonly title: string
    readonly head: readonly string[]
    readonly rows: readonly (readonly string[])[]
    /** In the terminal, of all columns but the last. */
    readonly widths: readonly number[]
  }
  /** Why cells of the table have no value. */
  readonly queryFailures: readonly string[]
  /** A section without paragraphs is not shown. */
  readonly sections: readonly Section[]
}

export function buildClusterStatusLayout(clusterStatus: ClusterStatus, now: Date): StatusLayout {
  const { cluster, masters, lostLogs, causes, next } = clusterStatus
  // If no master can be asked, every part fails for the reason that stands at the top.
  const noMasterHasLogin = masters.every(({ name }) => listNodesWithoutLogin(causes).includes(name))
  const shortenErrorIfNoLogin = <T>(queryResult: QueryResult<T>): QueryResult<T> =>
    noMasterHasLogin && 'trouble' in queryResult ? { ...queryResult, trouble: 'no master can be asked' } : queryResult
  const agentsResult = shortenErrorIfNoLogin(clusterStatus.agents)
  const appsResult = shortenErrorIfNoLogin(clusterStatus.apps)
  const lockResult = shortenErrorIfNoLogin(clusterStatus.lock)
  const masterRows = masters.map(({ name, address, version, zookeeper: zookeeperMode, mesos: mesosRole, marathon }) => [
    name,
    address,
    formatCell(version),
    formatCell(zookeeperMode),
    formatCell(labelRole(mesosRole)),
    formatCellWithoutStaleValue(labelRole(marathon)),
  ])
  const columnHeadings = ['master', 'address', 'DC/OS', 'ZooKeeper', 'Mesos', 'Marathon']
  return {
    cluster,
    causes,
    next,
    title: `DC/OS cluster ${cluster.name}`,
    table: { title: 'Masters', head: columnHeadings, rows: masterRows, widths: [10, 16, 9, 11, 20] },
    queryFailures: formatMasterQueryFailures(masters, now, causes),
    sections: [
      ['Quorum', formatQuorumStatus(masters)],
      ['Mesos', lostLogs.length > 0 ? [describeLostReplicatedLogs(lostLogs)] : []],
      ['Agents', formatQueryResult(agentsResult, formatAgentsSummary, now)],
      ['Apps', formatQueryResult(appsResult, formatAppsSummary, now)],
      ...listSharedSections({ ...clusterStatus, lock: lockResult }, [], now),
    ],
  }
}

export function buildEnsembleStatusLayout(ensembleStatus: EnsembleStatus, now: Date): StatusLayout {
  const { cluster, members, stores, causes, next } = ensembleStatus
  const rows = members.map(({ name, address, server }) =>
    'value' in server
      ? [name, address, server.value.mode, server.value.version ?? '?', server.value.zxid]
      : [name, address, server.lacksQuorum ? 'no quorum' : server.isDown ? 'down' : '?', '', ''],
  )
  const noLoginNodes = listNodesWithoutLogin(causes)
  const storeProblemMessages = listStoreProblems(stores).map(({ message }) => message)
  return {
    cluster,
    causes,
    next,
    title: `ZooKeeper ensemble ${cluster.name}`,
    table: { title: 'Members', head: ['member', 'address', 'state', 'version', 'zxid'], rows, widths: [16, 16, 11, 8] },
    queryFailures: members.flatMap(({ name, server }) =>
      'value' in server || noLoginNodes.includes(name) ? [] : [withoutLineBreaks(server.trouble)],
    ),
    sections: listSharedSections(ensembleStatus, storeProblemMessages, now),
  }
}

function listSharedSections(
  status: ClusterStatus | EnsembleStatus,
  storeProblemMessages: readonly string[],
  now: Date,
): readonly Section[] {
  const { lock, stores, nightly, checks } = status
  return [
    ['Run', formatQueryResult(lock, lockHolderText => [lockHolderText ?? 'none'], now)],
    ['Backup', formatStatusBackupSection(status, now)],
    ['Stores', [...formatStoreStates(stores, now), ...storeProblemMessages]],
    ['Nightly', formatQueryResult(nightly, formatScheduleStatus, now)],
    ['Checks', checks ? formatQueryResult(checks, checksSummary => formatChecksSummary(checksSummary, now), now) : []],
  ]
}

const formatCell = (queryResult: QueryResult<string>): string =>
  'value' in queryResult || queryResult.isDown || !queryResult.last
    ? formatCellWithoutStaleValue(queryResult)
    : `${queryResult.last.value} ?`

const formatCellWithoutStaleValue = (queryResult: QueryResult<string>): string =>
  'value' in queryResult ? queryResult.value : queryResult.isDown ? 'down' : '?'
