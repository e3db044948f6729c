// Collects what `dcosctl status` shows. If one part fails, the others still appear.

import { hostname } from 'node:os'
import { getStoreHealthStatuses } from '../backup/copy/store-states.ts'
import type { TaskFailure } from '../clients/marathon/failed-tasks.ts'
import { hasLostReplicatedLogQuorum, type MasterHealth } from '../clients/mesos/master.ts'
import { type ClusterContext, listMasterNames } from '../cluster/context/cluster-context.ts'
import { compareMemberZnodeCounts } from '../cluster/discovery/compare-members.ts'
import { findMasterWithUnhealthyEtcd } from '../cluster/discovery/etcd-health.ts'
import { fetchMarathonLeaderAddress, listServicesLedByMaster } from '../cluster/discovery/leaders.ts'
import { findMastersWithLostReplicatedLogs } from '../cluster/discovery/lost-logs.ts'
import { pingMarathonOnNode } from '../cluster/discovery/marathon.ts'
import { getMasterHealth } from '../cluster/discovery/master-health.ts'
import { fetchNodeStatus } from '../cluster/discovery/node.ts'
import { enableLongerResponseCaching } from '../cluster/discovery/request-cache.ts'
import { fetchZookeeperStateEvenIfReadOnly } from '../cluster/discovery/zookeeper-server.ts'
import { getLastBackupRecordPath, readLastBackupRecord } from '../runs/backup-command/record.ts'
import { getBackupStatus, getLocalScheduleStatus } from './backup-status.ts'
import { createOneTimeQuery, longMaxAgeMs, mapQueryResult, type QueryFactory, shortMaxAgeMs } from './cached-query.ts'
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
import { createDiagnoser, type DiagnosisOptions } from './complete-diagnosis.ts'
import { getAgentsSummary, getAppsSummary, getFrameworksSummary, getLockSummary } from './status-parts.ts'
import { findRunningStepsAndOutdatedAgents, findRunningStepsOnMaster } from './steps-and-outdated-agents.ts'
import { readLiveZnodeTreeSize } from './znodes-lost.ts'

const everything: DiagnosisOptions = { checks: 'all', findsChanges: true }

export const getClusterStatus = (ctx: ClusterContext, now = new Date(), options = everything): Promise<ClusterStatus> =>
  startStatusQuery(ctx, now, options).whole

/**
 * Starts all queries of `dcosctl status`, each once. `whole` waits for all answers; `soFar` returns those that have
 * arrived.
 */
export function startStatusQuery(
  ctx: ClusterContext,
  now = new Date(),
  options = everything,
): { whole: Promise<ClusterStatus>; soFar(): Promise<ClusterStatus> } {
  const round = createStatusCollector(ctx, createOneTimeQuery, options)
  return { whole: round(now), soFar: () => round(now, true) }
}

/** Returns a function that collects the whole status each time it is called. */
export function createStatusCollector(
  ctx: ClusterContext,
  asking: QueryFactory,
  options: DiagnosisOptions,
): (now: Date, isPartial?: boolean) => Promise<ClusterStatus> {
  const startDiagnosis = createDiagnoser(ctx, asking, diagnoseCluster, options)
  enableLongerResponseCaching(ctx)
  const { cluster, schedule, masters } = ctx.file
  const here = { host: hostname(), cron: schedule.cron, hasStore: ctx.file.store !== undefined }
  const ask = {
    marathonLeader: asking(() => fetchMarathonLeaderAddress(ctx)),
    masters: masters.map(master => createMasterQuery(ctx, master, asking)),
    onMasters: masters.map(
      ({ name }) =>
        [
          name,
          asking((isHealthy: Promise<boolean> | false) => collectNodeEvidence(ctx, name, isHealthy), shortMaxAgeMs),
        ] as const,
    ),
    taskFailures: asking(
      async (apps: Promise<QueryResult<AppsSummary>>) => collectTaskFailures(ctx, getQueryValueIfAnswered(await apps)),
      shortMaxAgeMs,
    ),
    onAgents: asking(
      async (
        agents: Promise<QueryResult<AgentsSummary>>,
        apps: Promise<QueryResult<AppsSummary>>,
        failures: Promise<readonly TaskFailure[] | undefined>,
      ) =>
        collectAgentEvidence(
          ctx,
          getQueryValueIfAnswered(await agents),
          getQueryValueIfAnswered(await apps),
          await failures,
        ),
      longMaxAgeMs,
    ),
    etcd: asking(() => findMasterWithUnhealthyEtcd(ctx), shortMaxAgeMs),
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
    frameworks: asking((apps: Promise<QueryResult<AppsSummary>>) => getFrameworksSummary(ctx, apps)),
    lock: asking(() => getLockSummary(ctx), shortMaxAgeMs),
    backup: asking((versions: Promise<readonly string[]>) => getBackupStatus(ctx, versions), longMaxAgeMs),
    stores: asking(() => getStoreHealthStatuses(ctx), longMaxAgeMs),
    nightly: asking(() => getLocalScheduleStatus(cluster.name), longMaxAgeMs),
  }
  return async (now, isPartial = false) => {
    // Start all queries before awaiting any. That is safe because none of them rejects.
    const marathonLeader = ask.marathonLeader(now)
    const rows = Promise.all(ask.masters.map(row => row(now, marathonLeader)))
    const versions = rows.then(all =>
      [...new Set(all.flatMap(({ version }) => getQueryValueIfAnswered(version) ?? []))].filter(isKnown).toSorted(),
    )
    // A page that stays open reuses its evidence, and would lack it when a service fails.
    const isHealthy = options.checks === 'all' && !isPartial && rows.then(areMastersHealthy)
    const [agents, apps] = [ask.agents(now), ask.apps(now)]
    const [locked, registered] = [ask.lock(now), ask.frameworks(now, apps)]
    const taskFailures = ask.taskFailures(now, apps).then(getQueryValueIfAnswered)
    const etcd = ask.etcd(now).then(getQueryValueIfAnswered)
    const diagnose = startDiagnosis(now, isPartial)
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
        ask.onAgents(now, agents, apps, taskFailures),
        ...ask.onMasters.map(async ([name, look]) => [name, await look(now, isHealthy)] as const),
      ])
    const { frameworks, apps: laterApps } = getQueryValueIfAnswered(await registered) ?? {}
    const answers = {
      cluster,
      masters: await rows,
      lostLogs: getQueryValueIfAnswered(lostLogs) ?? [],
      agents: await agents,
      apps: laterApps ?? (await apps),
      backup,
      stores,
      nightly,
      lock: mapQueryResult(lock, held => held?.says ?? null),
    }
    const nodes = new Map([...onMasters, ...(getQueryValueIfAnswered(onAgents) ?? [])])
    const { steps: onAgentsSteps = [], behind } = getQueryValueIfAnswered(await leftovers) ?? {}
    const steps = [...(await onSteps).flatMap(answer => getQueryValueIfAnswered(answer) ?? []), ...onAgentsSteps]
    const { run, followed } = getQueryValueIfAnswered(lock) ?? {}
    const diagnosis = await diagnose({
      ...answers,
      frameworks,
      taskFailures: await taskFailures,
      unhealthyEtcd: await etcd,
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
    return { ...answers, ...diagnosis, next: listSuggestedCommandsForCauses(diagnosis.causes) }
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
    zookeeper: asking(async () => (await fetchZookeeperStateEvenIfReadOnly(ctx, name)).mode),
    mesos: asking(() => getMasterHealth(ctx, name)),
    marathon: asking(() => pingMarathonOnNode(ctx, name)),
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
      mesos: mapQueryResult(mesos, health => getMesosMasterState(health, masters)),
      marathon: mapQueryResult(marathon, () => (leadsMarathon ? 'leading' : 'standby')),
    }
  }
}

const isKnown = (version: string): boolean => version !== unknownVersion

function getMesosMasterState(health: MasterHealth, masters: number): MesosMasterState {
  const { standing, recovered } = health
  if (standing === 'leading' && hasLostReplicatedLogQuorum(health, masters)) return 'leading-without-quorum'
  return recovered || standing === 'elected-not-recovered' ? standing : `${standing}-not-recovered`
}
