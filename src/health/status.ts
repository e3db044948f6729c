// Collects what `dcosctl status` shows. If one part fails, the others still appear.

import { hostname } from 'node:os'
import { storeStates } from '../backup/copy/store-states.ts'
import { Failed } from '../base/errors.ts'
import { marathonRuns } from '../clients/marathon/marathon.ts'
import { hasLostMajority, type MasterHealth } from '../clients/mesos/master.ts'
import { masterNames, serviceOn, type World } from '../cluster/context/world.ts'
import { compareMemberCounts } from '../cluster/discovery/compare-members.ts'
import { askMarathonLeader, leadsOf } from '../cluster/discovery/leaders.ts'
import { mastersWithLostLogs } from '../cluster/discovery/lost-logs.ts'
import { healthOf } from '../cluster/discovery/master-health.ts'
import { askNode } from '../cluster/discovery/node.ts'
import { useAnswersAgain } from '../cluster/discovery/shared-answer.ts'
import { serverState } from '../cluster/discovery/zookeeper-server.ts'
import { lastBackupPath, readLastBackup } from '../runs/backup/record.ts'
import { type AskAgain, askAgain, askOnce } from './ask-again.ts'
import { backupStatus, nightlyHere } from './backup-status.ts'
import { diagnose } from './causes/diagnose.ts'
import { lookAtAgents, lookAtNode } from './causes/look.ts'
import { remediesOf } from './causes/say-causes.ts'
import { backupCauses } from './causes/upkeep.ts'
import {
  type Agents,
  type Answer,
  type Apps,
  type Cause,
  type ClusterStatus,
  knownNow,
  type MasterRow,
  notRecovered,
} from './cluster-status.ts'
import { findLeftoversOnAgents, findStepOn } from './leftovers.ts'
import { agentsOf, appsOf, lockOf } from './status-parts.ts'
import { readLiveTree } from './znodes-lost.ts'

export const statusOfCluster = (world: World, now = new Date()): Promise<ClusterStatus> => oneLook(world, now).whole

/** Starts every query once. `whole` waits for all answers; `soFar` returns those that have arrived. */
export function oneLook(
  world: World,
  now = new Date(),
): { whole: Promise<ClusterStatus>; soFar(): Promise<ClusterStatus> } {
  // Log in early, for the on-disk lock and the diagnosis. Each query reports a failed login itself.
  for (const { name } of world.file.masters) world.hosts.host(name, 2).catch(() => {})
  const round = rounds(world, askOnce)
  return { whole: round(now), soFar: () => round(now) }
}

/** Diagnoses the cluster without reading the backup store. */
export async function causesInCluster(world: World): Promise<readonly Cause[]> {
  const { causes } = await statusOfCluster({
    ...world,
    file: { ...world.file, store: undefined },
    store: () => Promise.reject(new Failed('it was not asked')),
  })
  return causes.filter(cause => !backupCauses.some(({ id }) => id === cause.id))
}

/**
 * Returns a function that collects the whole status each time it is called.
 * @param timeoutMs the longest that one call may take
 */
export const statusRounds = (world: World, timeoutMs: number): ((now: Date) => Promise<ClusterStatus>) =>
  rounds(world, (question, maxAgeMs = 0) => askAgain(question, { timeoutMs, maxAgeMs }))

/** The cache time for queries that run scripts as root or open a ZooKeeper session. */
const shortMaxAgeMs = 15_000
/** The cache time for queries that read the store or log in to agents. */
const longMaxAgeMs = 60_000

type Asking = <T, About extends unknown[]>(
  question: (...about: About) => Promise<T>,
  maxAgeMs?: number,
) => AskAgain<T, About>

function rounds(world: World, asking: Asking): (now: Date) => Promise<ClusterStatus> {
  useAnswersAgain(world)
  const { cluster, schedule, masters } = world.file
  const here = { host: hostname(), cron: schedule.cron, hasStore: world.file.store !== undefined }
  const ask = {
    marathonLeader: asking(() => askMarathonLeader(world)),
    masters: masters.map(master => askMaster(world, master, asking)),
    onMasters: masters.map(({ name }) => [name, asking(() => lookAtNode(world, name), shortMaxAgeMs)] as const),
    onAgents: asking(
      async (agents: Promise<Answer<Agents>>, apps: Promise<Answer<Apps>>) =>
        lookAtAgents(world, knownNow(await agents), knownNow(await apps)),
      longMaxAgeMs,
    ),
    steps: masters.map(({ name }) => asking(() => findStepOn(world, name), shortMaxAgeMs)),
    leftovers: asking(
      async (lock: Promise<Answer<{ readonly agents: readonly string[] } | undefined>>) =>
        findLeftoversOnAgents(world, knownNow(await lock)?.agents ?? []),
      longMaxAgeMs,
    ),
    tree: asking(() => readLiveTree(world), shortMaxAgeMs),
    compared: asking(() => compareMemberCounts(world, masterNames(world))),
    lastTry: asking(async () => (await readLastBackup(lastBackupPath(process.env, cluster.name), cluster.id))?.ended),
    lostLogs: asking(() => mastersWithLostLogs(world)),
    agents: asking(() => agentsOf(world)),
    apps: asking(() => appsOf(world)),
    lock: asking(() => lockOf(world), shortMaxAgeMs),
    backup: asking((versions: Promise<readonly string[]>) => backupStatus(world, versions), longMaxAgeMs),
    stores: asking(() => storeStates(world), longMaxAgeMs),
    nightly: asking(() => nightlyHere(cluster.name), longMaxAgeMs),
  }
  return async now => {
    // Start all queries before awaiting any. That is safe because none of them rejects.
    const marathonLeader = ask.marathonLeader(now)
    const rows = Promise.all(ask.masters.map(row => row(now, marathonLeader)))
    const versions = rows.then(all =>
      [...new Set(all.flatMap(({ version }) => knownNow(version) ?? []))].filter(isKnown).toSorted(),
    )
    const [agents, apps] = [ask.agents(now), ask.apps(now)]
    const locked = ask.lock(now)
    const [leftovers, onSteps] = [ask.leftovers(now, locked), Promise.all(ask.steps.map(step => step(now)))]
    const [tree, compared, lastTry, lostLogs, lock, backup, stores, nightly, onAgents, ...onMasters] =
      await Promise.all([
        ask.tree(now).then(knownNow),
        ask.compared(now).then(knownNow),
        ask.lastTry(now).then(knownNow),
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
      lostLogs: knownNow(lostLogs) ?? [],
      agents: await agents,
      apps: await apps,
      backup,
      stores,
      nightly,
      lock: saidOf(lock, held => held?.says ?? null),
    }
    const nodes = new Map([...onMasters, ...(knownNow(onAgents) ?? [])])
    const { steps: onAgentsSteps = [], behind } = knownNow(await leftovers) ?? {}
    const steps = [...(await onSteps).flatMap(answer => knownNow(answer) ?? []), ...onAgentsSteps]
    const { run, followed } = knownNow(lock) ?? {}
    const causes = diagnose({ ...answers, nodes, ...tree, compared, lastTry, run, followed, steps, behind, here, now })
    return { ...answers, causes, next: remediesOf(causes) }
  }
}

const unknownVersion = 'unknown'

function askMaster(world: World, { name, address }: Pick<MasterRow, 'name' | 'address'>, asking: Asking) {
  const ask = {
    version: asking(async () => (await askNode(world, name)).version ?? unknownVersion, shortMaxAgeMs),
    zookeeper: asking(async () => (await serverState(world, name)).mode),
    mesos: asking(() => healthOf(world, name)),
    // Unlike other requests, a Marathon instance doesn't forward this one to the leader.
    marathon: asking(() => marathonRuns(serviceOn(world, name, 'marathon'))),
  }
  return async (now: Date, marathonLeader: Promise<Answer<string>>): Promise<MasterRow> => {
    const [version, zookeeper, mesos, marathon, leader] = await Promise.all([
      ask.version(now),
      ask.zookeeper(now),
      ask.mesos(now),
      ask.marathon(now),
      marathonLeader,
    ])
    const leadsMarathon = knownNow(leader) === address
    const leads = leadsOf(knownNow(zookeeper), knownNow(mesos)?.standing, leadsMarathon)
    const masters = masterNames(world).length
    return {
      name,
      address,
      version,
      leads,
      zookeeper,
      mesos: saidOf(mesos, health => sayHealth(health, masters)),
      marathon: saidOf(marathon, () => (leadsMarathon ? 'leader' : 'standby')),
    }
  }
}

const isKnown = (version: string): boolean => version !== unknownVersion

function saidOf<T, S>(answer: Answer<T>, say: (value: T) => S): Answer<S> {
  if ('value' in answer) return { value: say(answer.value) }
  const { last, ...trouble } = answer
  return last ? { ...trouble, last: { value: say(last.value), at: last.at } } : trouble
}

const standings: { readonly [S in MasterHealth['standing']]: string } = {
  leading: 'leader',
  standby: 'standby',
  'elected-not-recovered': notRecovered,
}

function sayHealth(health: MasterHealth, masters: number): string {
  const { standing, recovered } = health
  if (standing === 'leading' && hasLostMajority(health, masters)) return 'leader, no quorum'
  return recovered || standing === 'elected-not-recovered'
    ? standings[standing]
    : `${standings[standing]}, ${notRecovered}`
}
