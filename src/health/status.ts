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
  const marathonLeader = query('leader of Marathon', () => fetchMarathonLeaderAddress(ctx)).then(
    getQueryValueIfAnswered,
  )
  const rows = Promise.all(ctx.file.masters.map(master => queryMaster(ctx, query, master, marathonLeader)))
  const versions = rows.then(masterRows =>
    [...new Set(masterRows.flatMap(({ version }) => getQueryValueIfAnswered(version) ?? []))]
      .filter(isKnown)
      .toSorted(),
  )
  // A page that stays open reuses its evidence, and would lack it when a service fails.
  const isHealthy = options.checks === 'all' && rows.then(areMastersHealthy)
  const agents = query('agents', () => getAgentsSummary(ctx))
  const apps = query('apps', () => getAppsSummary(ctx))
  const commonFacts = queryCommonFacts(ctx, query, versions)
  const diagnose = startChecksForDiagnosis(ctx, query, diagnoseCluster, options)
  const lastTryPath = getLastBackupRecordPath(process.env, cluster.name)
  const facts = await awaitFields({
    ...commonFacts,
    registered: query('frameworks', () => getFrameworksSummary(ctx, apps)).then(getQueryValueIfAnswered),
    unhealthyEtcd: query('etcd', () => findMasterWithUnhealthyEtcd(ctx), shortMaxAgeMs).then(getQueryValueIfAnswered),
    leftovers: queryLeftovers(ctx, query, commonFacts.lock),
    tree: query('tree', () => readLiveZnodeTreeSize(ctx), shortMaxAgeMs).then(getQueryValueIfAnswered),
    lastTry: query('last try', () => readLastBackupRecord(lastTryPath, cluster.id)).then(getQueryValueIfAnswered),
    lostLogs: query('lost logs', () => findMastersWithLostReplicatedLogs(ctx)).then(getQueryValueIfAnswered),
    evidence: queryEvidence(
      ctx,
      query,
      agents.then(getQueryValueIfAnswered),
      apps.then(getQueryValueIfAnswered),
      isHealthy,
    ),
  })
  const { registered, lostLogs = [], backup, stores, nightly, lock, compared, unhealthyEtcd } = facts
  const answers = {
    cluster,
    masters: await rows,
    lostLogs,
    agents: await agents,
    apps: registered?.apps ?? (await apps),
    backup,
    stores,
    nightly,
    lock: mapQueryResult(lock, holder => holder?.says ?? null),
  }
  const { run, followed } = getQueryValueIfAnswered(lock) ?? {}
  const diagnosis = await diagnose({
    ...answers,
    ...facts.evidence,
    ...facts.leftovers,
    ...facts.tree,
    frameworks: registered?.frameworks,
    unhealthyEtcd,
    comparison: compared,
    lastTry: facts.lastTry?.ended,
    run,
    activeRun: followed,
    localHost: { host: hostname(), cron: schedule.cron, hasStore: store !== undefined },
    now,
  })
  return { ...answers, ...diagnosis, next: listSuggestedCommandsForCauses(diagnosis.causes) }
}

/** Finds what runs have left on masters and agents. */
async function queryLeftovers(
  ctx: ClusterContext,
  query: Query,
  lock: Promise<QueryResult<{ readonly agents: readonly NodeName[] } | undefined>>,
): Promise<Pick<ClusterEvidence, 'steps' | 'behind'>> {
  const findOnAgents = async () =>
    findRunningStepsAndOutdatedAgents(ctx, getQueryValueIfAnswered(await lock)?.agents ?? [])
  const [agentResult, ...masterResults] = await Promise.all([
    query('leftovers', findOnAgents, longMaxAgeMs),
    ...listMasterNames(ctx).map(name =>
      query(`steps ${name}`, () => findRunningStepsOnMaster(ctx, name), shortMaxAgeMs),
    ),
  ])
  const { steps = [], behind } = getQueryValueIfAnswered(agentResult) ?? {}
  return { steps: [...masterResults.flatMap(answer => getQueryValueIfAnswered(answer) ?? []), ...steps], behind }
}

/** Inspects the masters, and the agents that look suspicious. */
async function queryEvidence(
  ctx: ClusterContext,
  query: Query,
  agents: Promise<AgentsSummary | undefined>,
  apps: Promise<AppsSummary | undefined>,
  isHealthy: Promise<boolean> | false,
): Promise<Pick<ClusterEvidence, 'nodes' | 'taskFailures'>> {
  const failures = query('task failures', async () => collectTaskFailures(ctx, await apps), shortMaxAgeMs).then(
    getQueryValueIfAnswered,
  )
  const inspectAgents = async () => collectAgentEvidence(ctx, await agents, await apps, await failures)
  const inspectMaster = (name: NodeName) =>
    query(`evidence ${name}`, () => collectNodeEvidence(ctx, name, isHealthy), shortMaxAgeMs)
  const [agentEvidence = [], ...masterEvidence] = await Promise.all([
    query('agent evidence', inspectAgents, longMaxAgeMs).then(getQueryValueIfAnswered),
    ...listMasterNames(ctx).map(async name => [name, await inspectMaster(name)] as const),
  ])
  return { nodes: new Map([...masterEvidence, ...agentEvidence]), taskFailures: await failures }
}

const unknownVersion = 'unknown'

async function queryMaster(
  ctx: ClusterContext,
  query: Query,
  { name, address }: Pick<MasterStatusRow, 'name' | 'address'>,
  marathonLeader: Promise<string | undefined>,
): Promise<MasterStatusRow> {
  const [version, zookeeper, mesos, marathon] = await Promise.all([
    query(`version ${name}`, async () => (await fetchNodeStatus(ctx, name)).version ?? unknownVersion, shortMaxAgeMs),
    query(`zookeeper ${name}`, async () => (await fetchZookeeperStateEvenIfReadOnly(ctx, name)).mode),
    query(`mesos ${name}`, () => getMasterHealth(ctx, name)),
    query(`marathon ${name}`, () => pingMarathonOnNode(ctx, name)),
  ])
  const leadsMarathon = (await marathonLeader) === address
  const mesosState = getQueryValueIfAnswered(mesos)?.standing
  return {
    name,
    address,
    version,
    leads: listServicesLedByMaster(getQueryValueIfAnswered(zookeeper), mesosState, leadsMarathon),
    zookeeper,
    mesos: mapQueryResult(mesos, health => getMesosMasterState(health, ctx.file.masters.length)),
    marathon: mapQueryResult(marathon, () => (leadsMarathon ? 'leading' : 'standby')),
  }
}

const isKnown = (version: string): boolean => version !== unknownVersion

function getMesosMasterState(health: MasterHealth, masters: number): MesosMasterState {
  const { standing, recovered } = health
  if (standing === 'leading' && hasLostReplicatedLogQuorum(health, masters)) return 'leading-without-quorum'
  return recovered || standing === 'elected-not-recovered' ? standing : `${standing}-not-recovered`
}
