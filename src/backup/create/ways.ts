// Chooses the backup method: while everything runs, with one service stopped, or without a quorum.

import { type BackupOptions, backup, backupOfEnsemble, type RunningOptions } from '../../../runbooks/backup.ts'
import { backupAtRest } from '../../../runbooks/backup-at-rest.ts'
import { backupStopped } from '../../../runbooks/backup-stopped.ts'
import { because, type DcosctlError, refused, remedyOf } from '../../base/errors.ts'
import { pollUntil } from '../../base/poll.ts'
import { requireDcos } from '../../cli/kinds.ts'
import { patienceOf } from '../../cluster/config/time-limits.ts'
import { isEnsemble, nodeWord } from '../../cluster/context/kind.ts'
import { masterNames, type World } from '../../cluster/context/world.ts'
import { compareMemberCounts } from '../../cluster/discovery/compare-members.ts'
import { surveyEnsemble } from '../../cluster/discovery/ensemble.ts'
import { isOutage, NoLeader } from '../../cluster/discovery/outage.ts'
import { survey } from '../../cluster/discovery/survey.ts'
import { catchOutage, type OnWaiting, surveyWhenHealthy } from '../../cluster/discovery/survey-when-healthy.ts'
import { withoutUnavailableMasters } from '../../cluster/discovery/unavailable-masters.ts'
import { surveyWithoutLeaders, wantsLogin } from '../../cluster/discovery/without-leaders.ts'
import { lookForQuorum, membersAtRest, type Quorum } from '../../cluster/discovery/zookeeper-at-rest.ts'
import { reachOne } from '../../cluster/discovery/zookeeper-session.ts'
import { lookAtDisks } from '../../cluster/lock/disks/look.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { MasterFacts } from '../../plan/facts/facts.ts'
import { disagree, type MemberComparison } from '../../plan/facts/member-comparison.ts'
import { isReadable } from '../../plan/facts/member-on-disk.ts'
import type { UnavailableMaster } from '../../plan/facts/unavailable-master.ts'
import { majorityOf } from '../../plan/facts/zookeeper-members.ts'
import type { Acceptance, TimeLimit } from '../../plan/types.ts'

export interface WayFlags {
  readonly way?: string | undefined
  /** The risks that the operator accepts: `no-majority-lock`, `single-master-outage`. */
  readonly accept?: readonly string[] | undefined
  readonly reason?: string | undefined
  readonly quiet?: boolean | undefined
}

/** An election takes a few seconds, and a starting server up to twenty (initLimit). */
const quorumTimeoutSeconds = 30

/**
 * Plans a backup with the method that the flags and the state of the cluster call for.
 * @throws DcosctlError REFUSED if that method is not possible, or a risk must be accepted first
 */
export async function planOfWay(
  world: World,
  options: BackupOptions,
  flags: WayFlags,
  by: string,
  waiting: OnWaiting = () => {},
): Promise<DcosPlan> {
  if (flags.way === 'stopped') requireDcos(world.file, '--way stopped')
  await reachOne(world, masterNames(world)) // Don't wait for a quorum if SSH fails everywhere.
  const patience = patienceOf(world.file)
  const timeoutSeconds = Math.min(quorumTimeoutSeconds, patience.cluster.within)
  const quorum = await pollUntil(
    timeoutSeconds,
    () => lookForQuorum(world),
    seen => seen === 'serves',
    (_, left) => waiting('a ZooKeeper quorum', left),
  )
  if (flags.way === 'stopped') {
    if (quorum !== 'serves') throw needsQuorum('stopped', quorum)
    const accepted = world.file.masters.length === 1 ? [acceptOutage(flags, by)] : []
    const facts = await surveyWhenHealthy(world, patience.cluster.within, waiting)
    const compared = await compareMemberCounts(world, masterNames(world))
    if (!disagree(compared)) return backupStopped(facts, { ...options, patience, accepted })
    // Stop nothing: while a member of the majority is down, a member with different data could become the leader.
    const plan = backup(facts, { ...options, way: 'files', compared }, patience.cluster)
    return { ...plan, notes: [...plan.notes, 'No master is stopped while they disagree, in spite of --way stopped.'] }
  }
  const way = flags.way === 'api' ? 'api' : 'files'
  if (quorum === 'serves') {
    if (isEnsemble(world)) {
      const facts = await surveyEnsemble(world)
      const compared = await compareAvailable(world, facts.unavailable)
      return backupOfEnsemble(facts, { ...options, way, compared }, patience.cluster)
    }
    // If the leader just went down, the next one has to recover first.
    const ask = () => catchOutage(planFromServing(world, { ...options, way }, patience.cluster))
    const seen = await pollUntil(
      timeoutSeconds,
      ask,
      answer => 'got' in answer,
      (_, left) => waiting('a Mesos leader and a Marathon leader', left),
    )
    // A hung master can use up the whole wait in one attempt, so try once more: the next attempt skips it.
    const last = 'got' in seen ? seen : await ask()
    return 'got' in last ? last.got : withoutLeaders(world, { ...options, way }, patience.cluster, last.trouble)
  }
  if (way === 'api') throw needsQuorum(way, quorum)
  return planAtRest(world, options, flags, by, quorum)
}

async function planAtRest(
  world: World,
  options: BackupOptions,
  flags: WayFlags,
  by: string,
  quorum: NoQuorum,
): Promise<DcosPlan> {
  // A master that is down explains the missing answer. Any other error, such as a refusal, leaves the quorum unknown.
  if (quorum !== 'none' && !quorum.unknown.every(isOutage)) throw cannotTell(quorum)
  const members = await membersAtRest(world)
  if (!members.some(isReadable)) {
    const why = members.map(member => (isReadable(member) ? '' : `${member.name}: ${member.why}`))
    throw refused(
      `ZooKeeper has no quorum, and its files can't be read on any ${nodeWord(world)}: ${why.join('; ')}.`,
      `make sure that you can reach a ${nodeWord(world)} by SSH`,
      'if the data is lost on all of them:  dcosctl restore latest --only zookeeper --plan',
    )
  }
  const accepted = await acceptMissingLock(world, flags, by, quorum)
  return backupAtRest(
    { cluster: world.file.cluster, members, isEnsemble: isEnsemble(world) },
    { ...options, accepted },
    patienceOf(world.file).cluster,
  )
}

/** @throws NoLeader if no leader is among the reachable masters */
async function planFromServing(world: World, options: RunningOptions, patience: TimeLimit): Promise<DcosPlan> {
  const { world: serving, unavailable } = await withoutUnavailableMasters(world)
  const look = 'find out more:  dcosctl check'
  try {
    const [facts, compared] = await Promise.all([survey(serving), compareAvailable(world, unavailable)])
    if (!zookeeperMayLead(facts.masters, unavailable)) throw new NoLeader('No ZooKeeper server leads.', look)
    return backup(facts, { ...options, unavailable, compared }, patience)
  } catch (error) {
    if (wantsLogin(error)) return withoutLeaders(world, options, patience, error)
    if (!(error instanceof NoLeader) || unavailable.length === 0) throw error
    throw new NoLeader(`${unavailable.map(({ why }) => why).join('; ')}. Of the other masters: ${error.message}`, look)
  }
}

const compareAvailable = (world: World, unavailable: readonly UnavailableMaster[]): Promise<MemberComparison> =>
  compareMemberCounts(
    world,
    masterNames(world).filter(name => !unavailable.some(other => other.name === name && !other.serves)),
  )

/** True if ZooKeeper may have a leader, possibly on an unreachable master. Followers are enough for a backup. */
const zookeeperMayLead = (masters: readonly MasterFacts[], unavailable: readonly UnavailableMaster[]): boolean =>
  masters.some(({ leads }) => leads.includes('zookeeper')) ||
  unavailable.some(({ serves, isReached }) => serves || !isReached)

/**
 * Plans a backup of a cluster without a Mesos or Marathon leader.
 * @throws `trouble` if ZooKeeper has no leader either
 */
async function withoutLeaders(
  world: World,
  options: RunningOptions,
  patience: TimeLimit,
  trouble: unknown,
): Promise<DcosPlan> {
  const { facts, unavailable } = await surveyWithoutLeaders(world)
  if (!zookeeperMayLead(facts.masters, unavailable)) throw trouble
  return backup(facts, { ...options, unavailable, compared: await compareAvailable(world, unavailable) }, patience)
}

const needsQuorum = (way: string, quorum: NoQuorum): DcosctlError =>
  quorum === 'none'
    ? refused(
        `--way ${way} needs a ZooKeeper quorum, and there is none.`,
        'back up the files on the disks instead:  dcosctl backup',
      )
    : cannotTell(quorum)

type NoQuorum = Exclude<Quorum, 'serves'>

/**
 * Refuses when the quorum is unknown: a healthy cluster that can't be queried must not get a backup of its disks alone,
 * without apps.
 */
function cannotTell({ unknown }: Exclude<NoQuorum, 'none'>): DcosctlError {
  const why = [...new Set(unknown.map(because))].map(reason => reason.replace(/\.$/, ''))
  return refused(
    `dcosctl can't find out whether ZooKeeper has a quorum: ${why.join('; ')}.`,
    ...new Set(unknown.flatMap(reason => remedyOf(reason) ?? [])),
  )
}

function acceptOutage({ accept, reason }: WayFlags, by: string): Acceptance {
  const what = 'single-master-outage'
  if (accept?.includes(what) && reason) return { what, by, reason }
  throw refused(
    'There is only one master: while its ZooKeeper is stopped, the cluster has none.',
    'take a backup without stopping anything:  dcosctl backup',
    `or accept the outage:  --accept ${what} --reason '…'`,
  )
}

/**
 * A lock on the disks needs a majority of the masters. With fewer, the operator must accept a backup without a lock.
 * @throws DcosctlError REFUSED if the masters may still have a quorum
 */
async function acceptMissingLock(
  world: World,
  { accept, reason }: WayFlags,
  by: string,
  quorum: NoQuorum,
): Promise<readonly Acceptance[]> {
  const { masters, asked } = await lookAtDisks(world)
  if (asked.length >= majorityOf(masters)) {
    if (quorum !== 'none') throw cannotTell(quorum)
    return []
  }
  const what = 'no-majority-lock'
  if (accept?.includes(what) && reason) return [{ what, by, reason }]
  throw refused(
    `No ZooKeeper server that answers has a quorum, and ${asked.length} of ${masters} ${nodeWord(world)}s can be reached. That is too few for a lock, so others could change the cluster during the backup.`,
    `make sure that you can reach another ${nodeWord(world)} by SSH`,
    `or take the backup without a lock:  dcosctl backup --accept ${what} --reason '…'`,
  )
}
