// Collects what `dcosctl status` shows. If one part fails, the others still appear.

import { hostname } from 'node:os'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { findMasterWithUnhealthyEtcd } from '../../cluster/discovery/components/etcd-health.ts'
import { fetchMarathonLeaderAddress, listServicesLedByMaster } from '../../cluster/discovery/leaders.ts'
import { pingMarathonOnNode } from '../../cluster/discovery/marathon/marathon.ts'
import { findMastersWithLostReplicatedLogs } from '../../cluster/discovery/mesos/lost-logs.ts'
import { getMasterHealth } from '../../cluster/discovery/mesos/master-health.ts'
import { fetchNodeStatus } from '../../cluster/discovery/nodes/node.ts'
import { enableLongerResponseCaching } from '../../cluster/discovery/request-cache.ts'
import { fetchZookeeperStateEvenIfReadOnly } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import type { NodeName } from '../../plan/types.ts'
import { getLastBackupRecordPath, readLastBackupRecord } from '../../runs/backup-command/record.ts'
import type { ClusterEvidence } from '../causes/cause.ts'
import { collectAgentEvidence, collectNodeEvidence, collectTaskFailures } from '../causes/collect-evidence.ts'
import { fullDiagnosis, startChecksForDiagnosis } from '../causes/complete-diagnosis.ts'
import { diagnoseCluster } from '../causes/diagnose.ts'
import { listSuggestedCommandsForCauses } from '../causes/format-causes.ts'
import { areMastersHealthy } from '../causes/symptoms.ts'
import { getMesosMasterState } from '../quorum.ts'
import { findVolumeProblems } from '../volumes.ts'
import { longMaxAgeMs, mapQueryResult, type Query, QueryCache, shortMaxAgeMs } from './cached-query.ts'
import {
  type AgentsSummary,
  type AppsSummary,
  type ClusterStatus,
  getQueryValueIfAnswered,
  type MasterStatusRow,
  type QueryResult,
} from './cluster-status.ts'
import { awaitFields, queryCommonFacts } from './facts.ts'
import { getAgentsSummary, getAppsSummary, getFrameworksSummary } from './parts.ts'
import { findRunningStepsAndOutdatedAgents, findRunningStepsOnMaster } from './steps-and-outdated-agents.ts'

export async function getClusterStatus(
  ctx: ClusterContext,
  now = new Date(),
  { query = new QueryCache().startRound(now), ...options } = fullDiagnosis,
): Promise<ClusterStatus> {
  enableLongerResponseCaching(ctx)
  const { cluster: identity, schedule: scheduleConfig, store: storeConfig } = ctx.file
  const marathonLead = query('leader of Marathon', () => fetchMarathonLeaderAddress(ctx)).then(getQueryValueIfAnswered)
  const pendingMasterRows = Promise.all(ctx.file.masters.map(master => queryMaster(ctx, query, master, marathonLead)))
  const pendingUniqueVersions = pendingMasterRows.then(masterRows =>
    [...new Set(masterRows.flatMap(({ version }) => getQueryValueIfAnswered(version) ?? []))]
      .filter(isKnown)
      .toSorted(),
  )
  // A page that stays open reuses its evidence, and would lack it when a service fails.
  const pendingMastersHealthy = options.checkMode === 'all' && pendingMasterRows.then(areMastersHealthy)
  const agentsPromise = query('agents', () => getAgentsSummary(ctx))
  const appsPromise = query('apps', () => getAppsSummary(ctx))
  const commonFactPromises = queryCommonFacts(ctx, query, pendingUniqueVersions)
  const completeDiagnosis = startChecksForDiagnosis(ctx, query, diagnoseCluster, options)
  const backupRecordPath = getLastBackupRecordPath(process.env, identity.name)
  const collectedFacts = await awaitFields({
    ...commonFactPromises,
    frameworksSummary: query('frameworks', () => getFrameworksSummary(ctx, appsPromise)).then(getQueryValueIfAnswered),
    services: appsPromise.then(apps => querySdkServices(ctx, query, apps)),
    unhealthyEtcd: query('etcd', () => findMasterWithUnhealthyEtcd(ctx), shortMaxAgeMs).then(getQueryValueIfAnswered),
    leftovers: queryLeftovers(ctx, query, commonFactPromises.lock),
    lastTry: query('last try', () => readLastBackupRecord(backupRecordPath, identity.id)).then(getQueryValueIfAnswered),
    volumes: query('volumes', () => findVolumeProblems(ctx), shortMaxAgeMs).then(getQueryValueIfAnswered),
    lostLogs: query('lost logs', () => findMastersWithLostReplicatedLogs(ctx)).then(getQueryValueIfAnswered),
    evidence: queryEvidence(
      ctx,
      query,
      agentsPromise.then(getQueryValueIfAnswered),
      appsPromise.then(getQueryValueIfAnswered),
      pendingMastersHealthy,
    ),
  })
  const { frameworksSummary, lostLogs = [], backup, stores, nightly, lock, compared, unhealthyEtcd } = collectedFacts
  const { services } = collectedFacts
  const ghosts = frameworksSummary?.ghosts ?? []
  const queryResults = {
    cluster: identity,
    masters: await pendingMasterRows,
    lostLogs,
    agents: await agentsPromise,
    apps: mapQueryResult(await appsPromise, apps => ({
      ...apps,
      ...(ghosts.length > 0 && { ghosts }),
      ...(services && { services }),
    })),
    backup,
    stores,
    nightly,
    lock: mapQueryResult(lock, lockSummary => lockSummary?.message ?? null),
  }
  const { run, activeRunName } = getQueryValueIfAnswered(lock) ?? {}
  const diagnosis = await completeDiagnosis({
    ...queryResults,
    ...collectedFacts.evidence,
    ...collectedFacts.leftovers,
    losses: collectedFacts.losses,
    frameworks: frameworksSummary?.frameworks,
    volumes: collectedFacts.volumes,
    unhealthyEtcdNode: unhealthyEtcd,
    memberComparison: compared,
    lastTry: collectedFacts.lastTry?.ended,
    run,
    activeRunName,
    localHost: { hostName: hostname(), backupCron: scheduleConfig.cron, hasBackupStore: storeConfig !== undefined },
    now,
  })
  return { ...queryResults, ...diagnosis, next: listSuggestedCommandsForCauses(diagnosis.causes) }
}

function querySdkServices(ctx: ClusterContext, queryFact: Query, apps: QueryResult<AppsSummary>) {
  const fetchStates = async () => (await import('../sdk-services.ts')).fetchSdkServiceStates(ctx)
  return getQueryValueIfAnswered(apps)?.schedulers && queryFact('services', fetchStates, shortMaxAgeMs)
}

/** Finds what runs have left on masters and agents. */
async function queryLeftovers(
  ctx: ClusterContext,
  queryFact: Query,
  lockPromise: Promise<QueryResult<{ readonly agents: readonly NodeName[] } | undefined>>,
): Promise<Pick<ClusterEvidence, 'steps' | 'behind'>> {
  const findAgentLeftovers = async () =>
    findRunningStepsAndOutdatedAgents(ctx, getQueryValueIfAnswered(await lockPromise)?.agents ?? [])
  const [agentFindingsResult, ...masterStepResults] = await Promise.all([
    queryFact('leftovers', findAgentLeftovers, longMaxAgeMs),
    ...listMasterNames(ctx).map(masterName =>
      queryFact(`steps ${masterName}`, () => findRunningStepsOnMaster(ctx, masterName), shortMaxAgeMs),
    ),
  ])
  const { steps: onAgents = [], behind } = getQueryValueIfAnswered(agentFindingsResult) ?? {}
  return { steps: [...masterStepResults.flatMap(answer => getQueryValueIfAnswered(answer) ?? []), ...onAgents], behind }
}

/** Inspects the masters, and the agents that look suspicious. */
async function queryEvidence(
  ctx: ClusterContext,
  queryFact: Query,
  agentsPromise: Promise<AgentsSummary | undefined>,
  apps: Promise<AppsSummary | undefined>,
  pendingIsHealthy: Promise<boolean> | false,
): Promise<Pick<ClusterEvidence, 'nodes' | 'taskFailures'>> {
  const taskFailures = queryFact('task failures', async () => collectTaskFailures(ctx, await apps), shortMaxAgeMs).then(
    getQueryValueIfAnswered,
  )
  const gatherAgentEvidence = async () => collectAgentEvidence(ctx, await agentsPromise, await apps, await taskFailures)
  const queryMasterEvidence = (masterName: NodeName) =>
    queryFact(`evidence ${masterName}`, () => collectNodeEvidence(ctx, masterName, pendingIsHealthy), shortMaxAgeMs)
  const [agentEvidence = [], ...masterEvidence] = await Promise.all([
    queryFact('agent evidence', gatherAgentEvidence, longMaxAgeMs).then(getQueryValueIfAnswered),
    ...listMasterNames(ctx).map(async masterName => [masterName, await queryMasterEvidence(masterName)] as const),
  ])
  return { nodes: new Map([...masterEvidence, ...agentEvidence]), taskFailures: await taskFailures }
}

const unknownVersion = 'unknown'

async function queryMaster(
  ctx: ClusterContext,
  query: Query,
  { name, address }: Pick<MasterStatusRow, 'name' | 'address'>,
  pendingMarathonLeader: Promise<string | undefined>,
): Promise<MasterStatusRow> {
  const [dcosVersionResult, zookeeperModeResult, mesosHealthResult, marathonPingResult] = await Promise.all([
    query(`version ${name}`, async () => (await fetchNodeStatus(ctx, name)).version ?? unknownVersion, shortMaxAgeMs),
    query(`zookeeper ${name}`, async () => (await fetchZookeeperStateEvenIfReadOnly(ctx, name)).mode),
    query(`mesos ${name}`, () => getMasterHealth(ctx, name)),
    query(`marathon ${name}`, () => pingMarathonOnNode(ctx, name)),
  ])
  const isMarathonLeader = (await pendingMarathonLeader) === address
  const mesosState = getQueryValueIfAnswered(mesosHealthResult)?.state
  return {
    name,
    address,
    version: dcosVersionResult,
    leads: listServicesLedByMaster(getQueryValueIfAnswered(zookeeperModeResult), mesosState, isMarathonLeader),
    zookeeper: zookeeperModeResult,
    mesos: mapQueryResult(mesosHealthResult, mesosHealth => getMesosMasterState(mesosHealth, ctx.file.masters.length)),
    marathon: mapQueryResult(marathonPingResult, () => (isMarathonLeader ? 'leading' : 'standby')),
  }
}

const isKnown = (dcosVersion: string): boolean => dcosVersion !== unknownVersion
