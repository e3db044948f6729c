// Collects what `dcosctl status` shows. If one part fails, the others still appear.

import { hostname } from 'node:os'
import { marathonRuns } from '../marathon/marathon.ts'
import { hasLostMajority, type MasterHealth } from '../mesos/master.ts'
import { askMarathonLeader, leadsOf } from '../survey/leaders.ts'
import { mastersWithLostLogs } from '../survey/lost-logs.ts'
import { healthOf } from '../survey/master-health.ts'
import { askNode } from '../survey/node.ts'
import { serverState } from '../survey/zookeeper-server.ts'
import { masterNames, serviceOn, type World } from '../world/world.ts'
import { askAgain, type Pace } from './ask-again.ts'
import { backupStatus, nightlyHere } from './backup-status.ts'
import { type Answer, type ClusterStatus, knownNow, type MasterRow } from './cluster-status.ts'
import { whatNext } from './next.ts'
import { agentsOf, appsOf, lockOf } from './status-parts.ts'

export const statusOfCluster = (world: World, now = new Date()): Promise<ClusterStatus> =>
  statusRounds(world, Number.POSITIVE_INFINITY)(now)

/** Milliseconds. For questions that run scripts as root or open a session with ZooKeeper. */
const someTime = 15_000
/** For those that read the store. */
const longTime = 60_000

/** Asks all of it each time it is called. @param within milliseconds that one round takes at most */
export function statusRounds(world: World, within: number): (now: Date) => Promise<ClusterStatus> {
  const quick = { within, goodFor: 0 }
  const slow = { within, goodFor: someTime }
  const rare = { within, goodFor: longTime }
  const { cluster, schedule, masters } = world.file
  const ask = {
    marathonLeader: askAgain(() => askMarathonLeader(world), quick),
    masters: masters.map(master => askMaster(world, master, quick, slow)),
    lostLogs: askAgain(() => mastersWithLostLogs(world), quick),
    agents: askAgain(() => agentsOf(world), quick),
    apps: askAgain(() => appsOf(world), quick),
    lock: askAgain(() => lockOf(world), slow),
    backup: askAgain((versions: Promise<readonly string[]>) => backupStatus(world, versions), rare),
    nightly: askAgain(() => nightlyHere(cluster.name), rare),
  }
  return async now => {
    const marathonLeader = ask.marathonLeader(now)
    const rows = Promise.all(ask.masters.map(row => row(now, marathonLeader)))
    const versions = rows.then(all =>
      [...new Set(all.flatMap(({ version }) => knownNow(version) ?? []))].filter(isKnown).toSorted(),
    )
    const [masters, lostLogs, agents, apps_, lock, backup, nightly] = await Promise.all([
      rows,
      ask.lostLogs(now),
      ask.agents(now),
      ask.apps(now),
      ask.lock(now),
      ask.backup(now, versions),
      ask.nightly(now),
    ])
    const status = {
      cluster,
      masters,
      lostLogs: knownNow(lostLogs) ?? [],
      agents,
      apps: apps_,
      backup,
      nightly,
      lock: saidOf(lock, held => held?.says ?? null),
    }
    const here = { host: hostname(), cron: schedule.cron, hasStore: world.file.store !== undefined }
    return { ...status, next: whatNext(status, knownNow(lock)?.next ?? [], here, now) }
  }
}

const unknownVersion = 'unknown'

function askMaster(world: World, { name, address }: Pick<MasterRow, 'name' | 'address'>, quick: Pace, slow: Pace) {
  const ask = {
    version: askAgain(async () => (await askNode(world, name)).version ?? unknownVersion, slow),
    zookeeper: askAgain(async () => (await serverState(world, name)).mode, quick),
    mesos: askAgain(() => healthOf(world, name), quick),
    // Unlike other questions, an instance does not pass this one on to the leader.
    marathon: askAgain(() => marathonRuns(serviceOn(world, name, 'marathon')), quick),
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
  'elected-not-recovered': 'not recovered',
}

function sayHealth(health: MasterHealth, masters: number): string {
  const { standing, recovered } = health
  if (standing === 'leading' && hasLostMajority(health, masters)) return 'leader, no quorum'
  return recovered || standing === 'elected-not-recovered'
    ? standings[standing]
    : `${standings[standing]}, not recovered`
}
