// Collects the status of a DC/OS cluster or a ZooKeeper ensemble, in one shape for the page, `--watch` and `--html`.

import { canRedrawTerminal, showTransientLines, writeStderr } from '../../base/text/terminal.ts'
import { hideWaitIndicator } from '../../base/text/waiting.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { fullDiagnosis, type StatusOptions } from '../causes/complete-diagnosis.ts'
import { formatCauseLines } from '../causes/format-causes.ts'
import { toEnsembleStatusJson, toStatusJson } from '../json.ts'
import { countMesosQuorum, countZookeeperQuorum, describeLostQuorum } from '../quorum.ts'
import { mapQueryResult, QueryCache } from './cached-query.ts'
import type { ClusterStatus, DiagnosedCause } from './cluster-status.ts'
import { getClusterStatus } from './dcos-status.ts'
import { getEnsembleStatus } from './ensemble-status.ts'
import { buildClusterStatusLayout, buildEnsembleStatusLayout, type StatusLayout } from './layout.ts'
import { formatStatusPage } from './page.ts'

export interface CollectedStatus {
  readonly json: ReturnType<typeof toStatusJson | typeof toEnsembleStatusJson>
  readonly causes: readonly DiagnosedCause[]
  /** Says which service is down, if one is. */
  readonly outage: string | undefined
  layOut(now: Date): StatusLayout
}

export interface StatusCollector {
  collect(ctx: ClusterContext, now?: Date, options?: StatusOptions): Promise<CollectedStatus>
  /** Like `collect`, and may show on stderr what is known so far. */
  collectWithProgress(ctx: ClusterContext): Promise<CollectedStatus>
}

const ofCluster = (clusterStatus: ClusterStatus): CollectedStatus => ({
  outage:
    describeLostQuorum('ZooKeeper', countZookeeperQuorum(clusterStatus.masters.map(({ zookeeper }) => zookeeper))) ??
    describeLostQuorum('Mesos', countMesosQuorum(clusterStatus.masters.map(({ mesos }) => mesos))),
  json: toStatusJson(clusterStatus),
  causes: clusterStatus.causes,
  layOut: now => buildClusterStatusLayout(clusterStatus, now),
})

export const dcosStatusCollector: StatusCollector = {
  collect: (ctx, now, options) => getClusterStatus(ctx, now, options).then(ofCluster),
  collectWithProgress: ctx => getStatusWithProgress(ctx).then(ofCluster),
}

const collectEnsemble: StatusCollector['collect'] = async (ctx, now, options) => {
  const ensembleStatus = await getEnsembleStatus(ctx, now, options)
  const modes = ensembleStatus.members.map(({ server }) => mapQueryResult(server, ({ mode }) => mode))
  return {
    json: toEnsembleStatusJson(ensembleStatus),
    causes: ensembleStatus.causes,
    outage: describeLostQuorum('ZooKeeper', countZookeeperQuorum(modes)),
    layOut: shownAt => buildEnsembleStatusLayout(ensembleStatus, shownAt),
  }
}

export const ensembleStatusCollector: StatusCollector = {
  collect: collectEnsemble,
  collectWithProgress: collectEnsemble,
}

/**
 * Starts all queries of `dcosctl status`, each once. `fullStatus` waits for all answers. `soFar` returns those that
 * have arrived, without changes, since it may not know all unhealthy nodes yet.
 */
export function startStatusQuery(
  ctx: ClusterContext,
  now = new Date(),
): { fullStatus: Promise<ClusterStatus>; soFar(): Promise<ClusterStatus> } {
  const queryCache = new QueryCache()
  return {
    fullStatus: getClusterStatus(ctx, now, { ...fullDiagnosis, query: queryCache.startRound(now) }),
    soFar: () => getClusterStatus(ctx, now, { checkMode: 'all', query: queryCache.peek }),
  }
}

const redrawIntervalMs = 500
const printDelayMs = 5000

/**
 * Collects the status, showing progress on stderr. A terminal is redrawn; otherwise the causes that are known are
 * printed once if it takes long.
 */
async function getStatusWithProgress(ctx: ClusterContext): Promise<ClusterStatus> {
  const { fullStatus: pendingStatus, soFar: getSoFar } = startStatusQuery(ctx)
  const renderStatusSoFar = async (): Promise<string> => formatStatusPage(await getSoFar(), new Date())
  const restoreWaitIndicator = canRedrawTerminal(process.stderr) ? hideWaitIndicator() : undefined
  const progressTimer = canRedrawTerminal(process.stderr)
    ? setInterval(async () => showTransientLines((await renderStatusSoFar()).split('\n')), redrawIntervalMs)
    : setTimeout(
        async () =>
          writeStderr(`${[...formatCauseLines((await getSoFar()).causes), 'Waiting for the rest …'].join('\n')}\n\n`),
        printDelayMs,
      )
  try {
    return await pendingStatus
  } finally {
    clearTimeout(progressTimer)
    showTransientLines([])
    restoreWaitIndicator?.()
  }
}
