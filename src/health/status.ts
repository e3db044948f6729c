// Collects what `dcosctl status` shows. If one part fails, the others still appear.

import { hostname } from 'node:os'
import { getStoreHealthStatuses } from '../backup/copy/store-states.ts'
import { OperationError } from '../base/errors.ts'
import { pingMarathon } from '../clients/marathon/marathon.ts'
import { hasLostReplicatedLogQuorum, type MasterHealth } from '../clients/mesos/master.ts'
import {
  type ClusterContext,
  createNodeServiceHttpClient,
  listMasterNames,
} from '../cluster/context/cluster-context.ts'
import { compareMemberZnodeCounts } from '../cluster/discovery/compare-members.ts'
import { fetchMarathonLeaderAddress, listServicesLedByMaster } from '../cluster/discovery/leaders.ts'
import { findMastersWithLostReplicatedLogs } from '../cluster/discovery/lost-logs.ts'
import { getMasterHealth } from '../cluster/discovery/master-health.ts'
import { fetchNodeStatus } from '../cluster/discovery/node.ts'
import { enableLongerResponseCaching } from '../cluster/discovery/request-cache.ts'
import { fetchZookeeperState } from '../cluster/discovery/zookeeper-server.ts'
import { getLastBackupRecordPath, readLastBackupRecord } from '../runs/backup-command/record.ts'
import { getBackupStatus, getLocalScheduleStatus } from './backup-status.ts'
import { type CachedQuery, createCachedQuery, createOneTimeQuery } from './cached-query.ts'
import { collectAgentEvidence, collectNodeEvidence } from './causes/collect-evidence.ts'
import { diagnoseCluster } from './causes/diagnose.ts'
import { listSuggestedCommandsForCauses } from './causes/format-causes.ts'
import { backupCauseRules } from './causes/upgrades-and-backups.ts'
import {
  type AgentsSummary,
  type AppsSummary,
  type ClusterStatus,
  type DiagnosedCause,
  getQueryValueIfAnswered,
  type MasterStatusRow,
  type QueryResult,
  registrarNotRecoveredLabel,
} from './cluster-status.ts'
import { getAgentsSummary, getAppsSummary, getLockSummary } from './status-parts.ts'
import { findRunningStepsAndOutdatedAgents, findRunningStepsOnMaster } from './steps-and-outdated-agents.ts'
import { readLiveZnodeTreeSize } from './znodes-lost.ts'

export const getClusterStatus = (ctx: ClusterContext, now = new Date()): Promise<ClusterStatus> =>
  startStatusQuery(ctx, now).whole

/**
 * Starts all queries of `dcosctl status`, each once. `whole` waits for all answers; `soFar` returns those that have
 * arrived.
 */
export function startStatusQuery(
  ctx: ClusterContext,
  now = new Date(),
): { whole: Promise<ClusterStatus>; soFar(): Promise<ClusterStatus> } {
  // Log in early, for the on-disk lock and the diagnosis. Each query reports a failed login itself.
  for (const { name } of ctx.file.masters) ctx.hosts.host(name, 2).catch(() => {})
  const round = createStatusCollector(ctx, createOneTimeQuery)
  return { whole: round(now), soFar: () => round(now) }
}

/** Diagnoses the cluster without reading the backup store. */
export async function diagnoseClusterWithoutBackups(ctx: ClusterContext): Promise<readonly DiagnosedCause[]> {
  const { causes } = await getClusterStatus({
    ...ctx,
    file: { ...ctx.file, store: undefined },
    store: () => Promise.reject(new OperationError('it was not asked')),
  })
  return causes.filter(cause => !backupCauseRules.some(({ id }) => id === cause.id))
}

/**
 * Returns a function that collects the whole status each time it is called.
 * @param timeoutMs the longest that one call may take
 */
export const createStatusPoller = (ctx: ClusterContext, timeoutMs: number): ((now: Date) => Promise<ClusterStatus>) =>
  createStatusCollector(ctx, (question, maxAgeMs = 0) => createCachedQuery(question, { timeoutMs, maxAgeMs }))

/** The cache time for queries that run scripts as root or open a ZooKeeper session. */
const shortMaxAgeMs = 15_000
/** The cache time for queries that read the store or log in to agents. */
const longMaxAgeMs = 60_000

type QueryFactory = <T, About extends unknown[]>(
  question: (...about: About) => Promise<T>,
  maxAgeMs?: number,
) => CachedQuery<T, About>

function createStatusCollector(ctx: ClusterContext, asking: QueryFactory): (now: Date) => Promise<ClusterStatus> {
  enableLongerResponseCaching(ctx)
  const { cluster, schedule, masters } = ctx.file
  const here = { host: hostname(), cron: schedule.cron, hasStore: ctx.file.store !== undefined }
  const ask = {
    marathonLeader: asking(() => fetchMarathonLeaderAddress(ctx)),
    masters: masters.map(master => createMasterQuery(ctx, master, asking)),
    onMasters: masters.map(({ name }) => [name, asking(() => collectNodeEvidence(ctx, name), shortMaxAgeMs)] as const),
    onAgents: asking(
      async (agents: Promise<QueryResult<AgentsSummary>>, apps: Promise<QueryResult<AppsSummary>>) =>
        collectAgentEvidence(ctx, getQueryValueIfAnswered(await agents), getQueryValueIfAnswered(await apps)),
      longMaxAgeMs,
    ),
    steps: masters.map(({ name }) => asking(() => findRunningStepsOnMaster(ctx, name), shortMaxAgeMs)),
    leftovers: asking(
      async (lock: Promise<QueryResult<{ readonly agents: readonly string[] } | undefined>>) =>
        findRunningStepsAndOutdatedAgents(ctx, getQueryValueIfAnswered(await lock)?.agents ?? []),
      longMaxAgeMs,
    ),
    tree: asking(() => readLiveZnodeTreeSize(ctx), shortMaxAgeMs),
    compared: asking(() => compareMemberZnodeCounts(ctx, listMasterNames(ctx))),
    lastTry: asking(
      async () => (await readLastBackupRecord(getLastBackupRecordPath(process.env, cluster.name), cluster.id))?.ended,
    ),
    lostLogs: asking(() => findMastersWithLostReplicatedLogs(ctx)),
    agents: asking(() => getAgentsSummary(ctx)),
    apps: asking(() => getAppsSummary(ctx)),
    lock: asking(() => getLockSummary(ctx), shortMaxAgeMs),
    backup: asking((versions: Promise<readonly string[]>) => getBackupStatus(ctx, versions), longMaxAgeMs),
    stores: asking(() => getStoreHealthStatuses(ctx), longMaxAgeMs),
    nightly: asking(() => getLocalScheduleStatus(cluster.name), longMaxAgeMs),
  }
  return async now => {
    // Start all queries before awaiting any. That is safe because none of them rejects.
    const marathonLeader = ask.marathonLeader(now)
    const rows = Promise.all(ask.masters.map(row => row(now, marathonLeader)))
    const versions = rows.then(all =>
      [...new Set(all.flatMap(({ version }) => getQueryValueIfAnswered(version) ?? []))].filter(isKnown).toSorted(),
    )
    const [agents, apps] = [ask.agents(now), ask.apps(now)]
    const locked = ask.lock(now)
    const [leftovers, onSteps] = [ask.leftovers(now, locked), Promise.all(ask.steps.map(step => step(now)))]
    const [tree, compared, lastTry, lostLogs, lock, backup, stores, nightly, onAgents, ...onMasters] =
      await Promise.all([
        ask.tree(now).then(getQueryValueIfAnswered),
        ask.compared(now).then(getQueryValueIfAnswered),
        ask.lastTry(now).then(getQueryValueIfAnswered),
        ask.lostLogs(now),
        locked,
        ask.backup(now, versions),
        ask.stores(now),
        ask.nightly(now),
        ask.onAgents(now, agents, apps),
        ...ask.onMasters.map(async ([name, look]) => [name, await look(now)] as const),
      ])
    const answers = {
      cluster,
      masters: await rows,
      lostLogs: getQueryValueIfAnswered(lostLogs) ?? [],
      agents: await agents,
      apps: await apps,
      backup,
      stores,
      nightly,
      lock: mapResult(lock, held => held?.says ?? null),
    }
    const nodes = new Map([...onMasters, ...(getQueryValueIfAnswered(onAgents) ?? [])])
    const { steps: onAgentsSteps = [], behind } = getQueryValueIfAnswered(await leftovers) ?? {}
    const steps = [...(await onSteps).flatMap(answer => getQueryValueIfAnswered(answer) ?? []), ...onAgentsSteps]
    const { run, followed } = getQueryValueIfAnswered(lock) ?? {}
    const causes = diagnoseCluster({
      ...answers,
      nodes,
      ...tree,
      compared,
      lastTry,
      run,
      followed,
      steps,
      behind,
      here,
      now,
    })
    return { ...answers, causes, next: listSuggestedCommandsForCauses(causes) }
  }
}

const unknownVersion = 'unknown'

function createMasterQuery(
  ctx: ClusterContext,
  { name, address }: Pick<MasterStatusRow, 'name' | 'address'>,
  asking: QueryFactory,
) {
  const ask = {
    version: asking(async () => (await fetchNodeStatus(ctx, name)).version ?? unknownVersion, shortMaxAgeMs),
    zookeeper: asking(async () => (await fetchZookeeperState(ctx, name)).mode),
    mesos: asking(() => getMasterHealth(ctx, name)),
    // Ping this master's own Marathon: unlike other requests, a ping is not forwarded to the leader.
    marathon: asking(() => pingMarathon(createNodeServiceHttpClient(ctx, name, 'marathon'))),
  }
  return async (now: Date, marathonLeader: Promise<QueryResult<string>>): Promise<MasterStatusRow> => {
    const [version, zookeeper, mesos, marathon, leader] = await Promise.all([
      ask.version(now),
      ask.zookeeper(now),
      ask.mesos(now),
      ask.marathon(now),
      marathonLeader,
    ])
    const leadsMarathon = getQueryValueIfAnswered(leader) === address
    const leads = listServicesLedByMaster(
      getQueryValueIfAnswered(zookeeper),
      getQueryValueIfAnswered(mesos)?.standing,
      leadsMarathon,
    )
    const masters = listMasterNames(ctx).length
    return {
      name,
      address,
      version,
      leads,
      zookeeper,
      mesos: mapResult(mesos, health => formatMesosHealth(health, masters)),
      marathon: mapResult(marathon, () => (leadsMarathon ? 'leader' : 'standby')),
    }
  }
}

const isKnown = (version: string): boolean => version !== unknownVersion

function mapResult<T, S>(answer: QueryResult<T>, say: (value: T) => S): QueryResult<S> {
  if ('value' in answer) return { value: say(answer.value) }
  const { last, ...trouble } = answer
  return last ? { ...trouble, last: { value: say(last.value), at: last.at } } : trouble
}

const standingLabels: { readonly [S in MasterHealth['standing']]: string } = {
  leading: 'leader',
  standby: 'standby',
  'elected-not-recovered': registrarNotRecoveredLabel,
}

function formatMesosHealth(health: MasterHealth, masters: number): string {
  const { standing, recovered } = health
  if (standing === 'leading' && hasLostReplicatedLogQuorum(health, masters)) return 'leader, no quorum'
  return recovered || standing === 'elected-not-recovered'
    ? standingLabels[standing]
    : `${standingLabels[standing]}, ${registrarNotRecoveredLabel}`
}
