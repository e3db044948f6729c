// Fetches the data that health checks need, each item only once however many checks use it.

import { getStoreHealthStatuses } from '../../backup/copy/store-states.ts'
import { OperationError } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { fetchAppStatuses, fetchDeployments } from '../../clients/marathon/marathon.ts'
import { fetchLaunchQueue } from '../../clients/marathon/queue.ts'
import { fetchSubscribedRoles } from '../../clients/mesos/allocator.ts'
import { mesosMasterPort } from '../../clients/mesos/master.ts'
import { fetchMasterMetrics, fetchMesosFlags } from '../../clients/mesos/master-metrics.ts'
import {
  type ClusterContext,
  createNodeServiceHttpClient,
  listMasterNames,
} from '../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { withStoreTimeLimit } from '../../cluster/context/stores.ts'
import { exhibitorEndpoint } from '../../cluster/dcos/exhibitor.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import { fetchSummaryFromLeader } from '../../cluster/discovery/mesos/frameworks.ts'
import { getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { maxSampledAgents, sampleAgents } from '../../cluster/discovery/mesos/sample-agents.ts'
import { fetchNextBoot } from '../../cluster/discovery/nodes/boot.ts'
import { surveyElection } from '../../cluster/discovery/nodes/election-survey.ts'
import { fetchHostFacts, findWhyNodeCannotRunSteps } from '../../cluster/discovery/nodes/host-facts.ts'
import { isPortOpenWithoutLogin, readAdminRouterCertExpiry } from '../../cluster/discovery/nodes/master-ports.ts'
import { withSurvey } from '../../cluster/discovery/request-cache.ts'
import { findNormalSizesInStores, getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import { inspectMemberHost } from '../../cluster/discovery/zookeeper/ensemble.ts'
import { fetchZookeeperMntrCounters, fetchZookeeperState } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { describeMixedReleases } from '../../cluster/ensemble/class-path.ts'
import { describeMovedData } from '../../cluster/ensemble/container/location.ts'
import { listMembersInContainers } from '../../cluster/ensemble/container/refusals.ts'
import { getServerManager } from '../../cluster/ensemble/server.ts'
import { measureMemberDiskAndClock } from '../../cluster/ensemble/upkeep.ts'
import { outsideRun } from '../../cluster/gates/checker.ts'
import { type ClusterCheck, clusterGateChecks } from '../../cluster/gates/index.ts'
import { compareOverlaySubnets } from '../../cluster/gates/mesos/overlay-subnets.ts'
import { findLockHolder } from '../../cluster/lock/lock-holder.ts'
import { readLockFromFirstServingMember } from '../../cluster/lock/session.ts'
import type { LockState } from '../../cluster/lock/zookeeper/lock-state.ts'
import { findReleaseChange } from '../../operations/members/next-release/release-change.ts'
import { keepItemsSupportedByCluster } from '../../plan/facts/cluster-kind.ts'
import type { NodeName } from '../../plan/types.ts'
import type { AssessedBackup, BackupCatalog } from '../../store/catalog.ts'
import { findVersionedBucketUndeleteHint } from '../../store/deleted-backups.ts'
import { findNewestGoodBackup, getNewestIntactBackup } from '../../store/newest-good.ts'
import { getLocalScheduleStatus } from '../status/backup-status.ts'
import { captureQueryResultOrError } from '../status/cached-query.ts'
import type { QueryFailure } from '../status/cluster-status.ts'
import { assessBackupStoreSafety } from './backup-location.ts'
import type { MetricsReading } from './history.ts'

/** The answer of one node, or why there is none. */
export type PerNodeResult<T> = { readonly node: NodeName } & ({ readonly value: T } | QueryFailure<never>)

/** The earlier readings that `--since` compares with. */
export interface PastMetricsReadings {
  /** Readings that were recorded on this machine, oldest first. */
  readonly past: readonly MetricsReading[]
  /** The length in seconds of the recent period that is compared with the time before it. */
  readonly periodSeconds: number
}

export type HealthCheckDataSource = ReturnType<typeof createHealthCheckDataSource>

export function createHealthCheckDataSource(
  ctx: ClusterContext,
  signal: AbortSignal,
  { past, periodSeconds }: PastMetricsReadings,
) {
  const masters = listMasterNames(ctx)
  const getMesosClient = memoize(() => getMesosLeaderClient(ctx))
  const getMarathonClient = memoize(async () => (await findMarathonLeader(ctx)).marathon)
  const buildMasterQuery = <T>(askOne: (master: NodeName) => Promise<T>) => memoize(() => queryEach(masters, askOne))
  /** Each master's clock, memory, disks and journal. */
  const getMasterFacts = buildMasterQuery(master => fetchHostFacts(ctx, master))
  /** The sample of active agents to log in to; `sampleNote` describes the agents that are skipped. */
  const getAgentSample = memoize(async () => {
    const { agents: sampled, drained: _, ...skippedInfo } = await sampleAgents(ctx)
    return { active: sampled.flatMap(({ name, state }) => (state === 'active' ? [name] : [])), ...skippedInfo }
  })
  const listSilentAgents = (answers: readonly PerNodeResult<unknown>[]) =>
    answers.flatMap(answer => ('trouble' in answer && !masters.includes(answer.node) ? answer.node : []))
  const surveyCtx = withSurvey(ctx)
  const querySrvr = buildMasterQuery(master => fetchZookeeperState(surveyCtx, master))
  /** Asks only the servers that serve, so that no check waits for a session. */
  async function readLock(): Promise<LockState> {
    if (!(await querySrvr()).some(serverAnswer => 'value' in serverAnswer)) throw new OperationError('no server serves')
    return readLockFromFirstServingMember(surveyCtx)
  }
  const loadBackupCatalog = memoize(() => getBackupCatalog(ctx))
  const runGateCheck = <A extends ClusterCheck['type']>(gateCheck: Extract<ClusterCheck, { type: A }>) =>
    clusterGateChecks[gateCheck.type](gateCheck, ctx, outsideRun(signal))
  return {
    ctx,
    masters,
    survey: surveyCtx.survey,
    /** The `srvr` output of each ZooKeeper server. */
    fetchSrvr: querySrvr,
    /** The run that holds the lock. */
    getLockHolder: memoize(() => findLockHolder(ctx, readLock)),
    /** Each member's settings, process, disks and clock. Only for ensembles. */
    inspectMembers: buildMasterQuery(async name => {
      const host = await ctx.hosts.host(name)
      const member = getEnsembleMember(ctx, name)
      const [setup, upkeep] = await Promise.all([inspectMemberHost(ctx, name), measureMemberDiskAndClock(host, member)])
      const stopObstacle = await getServerManager(member).findStopObstacle(host, setup)
      const listed = listMembersInContainers(ctx.file).find(candidate => candidate.name === name)
      return { member, movedData: listed && describeMovedData(listed, setup), stopObstacle, ...setup, ...upkeep }
    }),
    findMixedReleases: buildMasterQuery(async name =>
      describeMixedReleases(await ctx.hosts.host(name), (await inspectMemberHost(ctx, name)).process),
    ),
    findReleaseChanges: buildMasterQuery(name => findReleaseChange(surveyCtx, name)),
    /** `mntr` of each master's ZooKeeper. */
    fetchMntr: buildMasterQuery(master => fetchZookeeperMntrCounters(ctx, master)),
    /** `/metrics/snapshot` of each master's Mesos. */
    fetchMetrics: buildMasterQuery(master => fetchMasterMetrics(createNodeServiceHttpClient(ctx, master, 'mesos'))),
    /** How the agents' overlay subnets differ from the master's record. */
    compareOverlay: () => compareOverlaySubnets(ctx, maxSampledAgents),
    /** Flags of the leading Mesos master. */
    fetchFlags: memoize(async () => fetchMesosFlags(await getMesosClient())),
    /** A summary of the agents and frameworks, from the leading Mesos master. */
    fetchSummary: memoize(async () => {
      const summary = await fetchSummaryFromLeader(ctx)
      return { agents: summary.listAgents(), frameworks: summary.listFrameworks() }
    }),
    /** Roles that a framework is subscribed to. */
    fetchRoles: memoize(async () => fetchSubscribedRoles(await getMesosClient())),
    inspectMasters: getMasterFacts,
    /** What the masters and the sampled agents would find after an election. */
    getElection: memoize(() => surveyElection(ctx)),
    /** Host data of the masters and the sampled agents; `sampleNote` describes the agents that are skipped. */
    inspectNodes: memoize(async () => {
      const { active: sampled, ...skippedInfo } = await getAgentSample()
      const hostAnswers = await Promise.all([getMasterFacts(), queryEach(sampled, agent => fetchHostFacts(ctx, agent))])
      return { hosts: hostAnswers.flat(), silentAgents: listSilentAgents(hostAnswers.flat()), ...skippedInfo }
    }),
    /**
     * Returns, for each master and sampled agent, the reason why dcosctl could not run a step there as a systemd unit,
     * if any.
     */
    async findStepProblems() {
      const { active: activeAgents, ...skippedInfo } = await getAgentSample()
      const problems = await queryEach([...masters, ...activeAgents], node => findWhyNodeCannotRunSteps(ctx, node))
      return { problems, silentAgents: listSilentAgents(problems), ...skippedInfo }
    },
    /** What the masters and the sampled agents would find at their next boot. */
    async inspectBoots() {
      const [samplerEntry] = keepItemsSupportedByCluster(ctx.file, [{ needs: 'mesos', sample: getAgentSample }])
      const { active, ...skippedInfo } = (await samplerEntry?.sample()) ?? { active: [], sampleNote: undefined }
      const hosts = await queryEach([...masters, ...active], node => fetchNextBoot(ctx, node))
      return { hosts, silentAgents: listSilentAgents(hosts), ...skippedInfo }
    },
    /** The expiry date of Admin Router's certificate on each master, or why it has none. */
    getCertExpiries: buildMasterQuery(master => readAdminRouterCertExpiry(ctx, master)),
    fetchApps: memoize(async () => fetchAppStatuses(await getMarathonClient())),
    fetchSdkServices: async () => (await import('../sdk-services.ts')).fetchSdkServiceStates(ctx),
    getDeployments: memoize(async () => fetchDeployments(await getMarathonClient())),
    fetchQueue: memoize(async () => fetchLaunchQueue(await getMarathonClient())),
    /** The newest backup, preferably an intact one. */
    getNewestBackup: memoize(async () => findNewestReadable(await loadBackupCatalog())),
    getNormalSizes: memoize(() =>
      withStoreTimeLimit(loadBackupCatalog().then(catalog => findNormalSizesInStores(ctx, catalog))),
    ),
    getVerifiedBackups: async () => (await loadBackupCatalog()).verified(),
    /** Damaged backups that are newer than the newest good one. */
    findDamagedBackups: async () =>
      (await findNewestGoodBackup(await loadBackupCatalog())).passedOver.filter(({ kind }) => kind === 'damaged'),
    assessStore: () => assessBackupStoreSafety(ctx),
    getStores: memoize(() => getStoreHealthStatuses(ctx)),
    findUndeleteHint: () => ctx.store().then(findVersionedBucketUndeleteHint, () => undefined),
    getSchedule: () => getLocalScheduleStatus(ctx.file),
    /** Returns the masters where this host can reach the service without SSH or a login. */
    async findOpenMasters(serviceName: keyof typeof readOnlyEndpoints) {
      const { port, path } = readOnlyEndpoints[serviceName]
      const isOpenPerMaster = await Promise.all(masters.map(master => isPortOpenWithoutLogin(ctx, master, port, path)))
      return masters.filter((_, masterIndex) => isOpenPerMaster[masterIndex])
    },
    /** The time when the checks began, in epoch milliseconds. */
    now: Date.now(),
    past,
    periodSeconds,
    /** Evaluates a gate's check once, with the same code that an upgrade uses. */
    runGate: (gateCheck: ClusterCheck) => runGateCheck(gateCheck),
  }
}

export const queryEach = <T>(
  nodes: readonly NodeName[],
  queryNode: (node: NodeName) => Promise<T>,
): Promise<readonly PerNodeResult<T>[]> =>
  mapParallel(nodes, maxParallelNodes, async node => ({
    node,
    ...(await captureQueryResultOrError(() => queryNode(node))),
  }))

/** Read-only endpoints, used to test whether a service is open to anybody. */
const readOnlyEndpoints = {
  mesos: { port: mesosMasterPort, path: '/version' },
  exhibitor: { port: exhibitorEndpoint.ports[0], path: '/exhibitor/v1/config/get-state' },
} as const

async function findNewestReadable(catalog: BackupCatalog): Promise<AssessedBackup | undefined> {
  const found = await findNewestGoodBackup(catalog)
  return getNewestIntactBackup(found) ?? found.passedOver.find(({ assessed }) => assessed)?.assessed
}

function memoize<T>(fetchValue: () => Promise<T>): () => Promise<T> {
  let cachedPromise: Promise<T> | undefined
  return () => (cachedPromise ??= fetchValue())
}
