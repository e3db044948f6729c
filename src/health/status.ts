// Collects what `dcosctl status` shows. If one part fails, the others still appear.

import { hostname } from 'node:os'
import { hasLostReplicatedLogQuorum, type MasterHealth } from '../clients/mesos/master.ts'
import { type ClusterContext, listMasterNames } from '../cluster/context/cluster-context.ts'
import { findMasterWithUnhealthyEtcd } from '../cluster/discovery/etcd-health.ts'
import { fetchMarathonLeaderAddress, listServicesLedByMaster } from '../cluster/discovery/leaders.ts'
import { findMastersWithLostReplicatedLogs } from '../cluster/discovery/lost-logs.ts'
import { pingMarathonOnNode } from '../cluster/discovery/marathon.ts'
import { getMasterHealth } from '../cluster/discovery/master-health.ts'
import { fetchNodeStatus } from '../cluster/discovery/node.ts'
import { enableLongerResponseCaching } from '../cluster/discovery/request-cache.ts'
import { fetchZookeeperStateEvenIfReadOnly } from '../cluster/discovery/zookeeper-server.ts'
import type { NodeName } from '../plan/types.ts'
import { getLastBackupRecordPath, readLastBackupRecord } from '../runs/backup-command/record.ts'
import { longMaxAgeMs, mapQueryResult, type Query, QueryCache, shortMaxAgeMs } from './cached-query.ts'
import type { ClusterEvidence } from './causes/cause.ts'
import { collectAgentEvidence, collectNodeEvidence, collectTaskFailures } from './causes/collect-evidence.ts'
import { diagnoseCluster } from './causes/diagnose.ts'
import { listSuggestedCommandsForCauses } from './causes/format-causes.ts'
import { areMastersHealthy } from './causes/symptoms.ts'
import {
  type AgentsSummary,
  type AppsSummary,
  type ClusterStatus,
  getQueryValueIfAnswered,
  type MasterStatusRow,
  type MesosMasterState,
  type QueryResult,
} from './cluster-status.ts'
import { fullDiagnosis, startChecksForDiagnosis } from './complete-diagnosis.ts'
import { awaitFields, queryCommonFacts } from './status-facts.ts'
import { getAgentsSummary, getAppsSummary, getFrameworksSummary } from './status-parts.ts'
import { findRunningStepsAndOutdatedAgents, findRunningStepsOnMaster } from './steps-and-outdated-agents.ts'
import { readLiveZnodeTreeSize } from './znodes-lost.ts'

export async function getClusterStatus(
  ctx: ClusterContext,
  now = new Date(),
  { query = new QueryCache().startRound(now), ...options } = fullDiagnosis,
): Promise<ClusterStatus> {
  enableLongerResponseCaching(ctx)
  const { cluster, schedule, store } = ctx.file
  const leaderAddress = query('leader of Marathon', () => fetchMarathonLeaderAddress(ctx)).then(getQueryValueIfAnswered)
  const pendingMasterRows = Promise.all(ctx.file.masters.map(master => queryMaster(ctx, query, master, leaderAddress)))
  const masterVersions = pendingMasterRows.then(masterRows =>
    [...new Set(masterRows.flatMap(({ version }) => getQueryValueIfAnswered(version) ?? []))]
      .filter(isKnown)
      .toSorted(),
  )
  // A page that stays open reuses its evidence, and would lack it when a service fails.
  const areServicesHealthy = options.checkMode === 'all' && pendingMasterRows.then(areMastersHealthy)
  const agentsPromise = query('agents', () => getAgentsSummary(ctx))
  const appsPromise = query('apps', () => getAppsSummary(ctx))
  const commonFacts = queryCommonFacts(ctx, query, masterVersions)
  const completeDiagnosis = startChecksForDiagnosis(ctx, query, diagnoseCluster, options)
  const backupRecordPath = getLastBackupRecordPath(process.env, cluster.name)
  const facts = await awaitFields({
    ...commonFacts,
    frameworksSummary: query('frameworks', () => getFrameworksSummary(ctx, appsPromise)).then(getQueryValueIfAnswered),
    unhealthyEtcd: query('etcd', () => findMasterWithUnhealthyEtcd(ctx), shortMaxAgeMs).then(getQueryValueIfAnswered),
    leftovers: queryLeftovers(ctx, query, commonFacts.lock),
    tree: query('tree', () => readLiveZnodeTreeSize(ctx), shortMaxAgeMs).then(getQueryValueIfAnswered),
    lastTry: query('last try', () => readLastBackupRecord(backupRecordPath, cluster.id)).then(getQueryValueIfAnswered),
    lostLogs: query('lost logs', () => findMastersWithLostReplicatedLogs(ctx)).then(getQueryValueIfAnswered),
    evidence: queryEvidence(
      ctx,
      query,
      agentsPromise.then(getQueryValueIfAnswered),
      appsPromise.then(getQueryValueIfAnswered),
      areServicesHealthy,
    ),
  })
  const { frameworksSummary, lostLogs = [], backup, stores, nightly, lock, compared, unhealthyEtcd } = facts
  const queryResults = {
    cluster,
    masters: await pendingMasterRows,
    lostLogs,
    agents: await agentsPromise,
    apps: frameworksSummary?.apps ?? (await appsPromise),
    backup,
    stores,
    nightly,
    lock: mapQueryResult(lock, lockHolder => lockHolder?.says ?? null),
  }
  const { run, activeRunName } = getQueryValueIfAnswered(lock) ?? {}
  const diagnosis = await completeDiagnosis({
    ...queryResults,
    ...facts.evidence,
    ...facts.leftovers,
    ...facts.tree,
    frameworks: frameworksSummary?.frameworks,
    unhealthyEtcdNode: unhealthyEtcd,
    memberComparison: compared,
    lastTry: facts.lastTry?.ended,
    run,
    activeRunName,
    localHost: { hostName: hostname(), backupCron: schedule.cron, hasBackupStore: store !== undefined },
    now,
  })
  return { ...queryResults, ...diagnosis, next: listSuggestedCommandsForCauses(diagnosis.causes) }
}

/** Finds what runs have left on masters and agents. */
async function queryLeftovers(
  ctx: ClusterContext,
  queryFact: Query,
  lockPromise: Promise<QueryResult<{ readonly agents: readonly NodeName[] } | undefined>>,
): Promise<Pick<ClusterEvidence, 'steps' | 'behind'>> {
  const findAgentLeftovers = async () =>
    findRunningStepsAndOutdatedAgents(ctx, getQueryValueIfAnswered(await lockPromise)?.agents ?? [])
  const [agentLeftovers, ...masterStepResults] = await Promise.all([
    queryFact('leftovers', findAgentLeftovers, longMaxAgeMs),
    ...listMasterNames(ctx).map(masterName =>
      queryFact(`steps ${masterName}`, () => findRunningStepsOnMaster(ctx, masterName), shortMaxAgeMs),
    ),
  ])
  const { steps = [], behind } = getQueryValueIfAnswered(agentLeftovers) ?? {}
  return { steps: [...masterStepResults.flatMap(answer => getQueryValueIfAnswered(answer) ?? []), ...steps], behind }
}

/** Inspects the masters, and the agents that look suspicious. */
async function queryEvidence(
  ctx: ClusterContext,
  queryFact: Query,
  agentsPromise: Promise<AgentsSummary | undefined>,
  apps: Promise<AppsSummary | undefined>,
  areServicesHealthy: Promise<boolean> | false,
): Promise<Pick<ClusterEvidence, 'nodes' | 'taskFailures'>> {
  const taskFailures = queryFact('task failures', async () => collectTaskFailures(ctx, await apps), shortMaxAgeMs).then(
    getQueryValueIfAnswered,
  )
  const inspectAgents = async () => collectAgentEvidence(ctx, await agentsPromise, await apps, await taskFailures)
  const inspectMaster = (masterName: NodeName) =>
    queryFact(`evidence ${masterName}`, () => collectNodeEvidence(ctx, masterName, areServicesHealthy), shortMaxAgeMs)
  const [agentEvidence = [], ...masterEvidence] = await Promise.all([
    queryFact('agent evidence', inspectAgents, longMaxAgeMs).then(getQueryValueIfAnswered),
    ...listMasterNames(ctx).map(async masterName => [masterName, await inspectMaster(masterName)] as const),
  ])
  return { nodes: new Map([...masterEvidence, ...agentEvidence]), taskFailures: await taskFailures }
}

const unknownVersion = 'unknown'

async function queryMaster(
  ctx: ClusterContext,
  query: Query,
  { name, address }: Pick<MasterStatusRow, 'name' | 'address'>,
  marathonLeaderAddress: Promise<string | undefined>,
): Promise<MasterStatusRow> {
  const [versionResult, zookeeperResult, mesosResult, marathonPing] = await Promise.all([
    query(`version ${name}`, async () => (await fetchNodeStatus(ctx, name)).version ?? unknownVersion, shortMaxAgeMs),
    query(`zookeeper ${name}`, async () => (await fetchZookeeperStateEvenIfReadOnly(ctx, name)).mode),
    query(`mesos ${name}`, () => getMasterHealth(ctx, name)),
    query(`marathon ${name}`, () => pingMarathonOnNode(ctx, name)),
  ])
  const isMarathonLeader = (await marathonLeaderAddress) === address
  const mesosState = getQueryValueIfAnswered(mesosResult)?.standing
  return {
    name,
    address,
    version: versionResult,
    leads: listServicesLedByMaster(getQueryValueIfAnswered(zookeeperResult), mesosState, isMarathonLeader),
    zookeeper: zookeeperResult,
    mesos: mapQueryResult(mesosResult, mesosHealth => getMesosMasterState(mesosHealth, ctx.file.masters.length)),
    marathon: mapQueryResult(marathonPing, () => (isMarathonLeader ? 'leading' : 'standby')),
  }
}

const isKnown = (version: string): boolean => version !== unknownVersion

function getMesosMasterState(health: MasterHealth, masterCount: number): MesosMasterState {
  const { standing, recovered } = health
  if (standing === 'leading' && hasLostReplicatedLogQuorum(health, masterCount)) return 'leading-without-quorum'
  return recovered || standing === 'elected-not-recovered' ? standing : `${standing}-not-recovered`
}
