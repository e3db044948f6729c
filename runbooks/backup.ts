// Takes a backup while the cluster runs.

import type { Action, BackupWay, PlannedObject } from '../src/plan/actions.ts'
import { type BackupPurpose, type Holder, objectKinds } from '../src/plan/backup-objects.ts'
import type { Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { Absent, EnsembleFacts, Facts, Leads, MasterFacts } from '../src/plan/facts/facts.ts'
import {
  disagree,
  formatDisagreement,
  type MemberComparison,
  sortByTrust,
} from '../src/plan/facts/member-comparison.ts'
import { byRank, compareNames } from '../src/plan/facts/ranks.ts'
import type { UnavailableMaster } from '../src/plan/facts/unavailable-master.ts'
import type { NodeName, Part, TimeLimit } from '../src/plan/types.ts'
import { gate, stage, stages, step } from '../src/plan/words.ts'
import { storeWritable, zookeeperQuorum } from './gates.ts'

export interface BackupOptions {
  /** The store's location for display: `s3://bucket/prefix` or a path. */
  readonly store: string
  readonly encryption: 'none' | readonly string[]
  /** Allows a backup with missing parts. Never set before a change, which needs a complete backup. */
  readonly mayLack?: true
  readonly purpose?: BackupPurpose
}

export interface RunningOptions extends BackupOptions {
  readonly way: RunningWay
  /** The result of comparing the data of ZooKeeper's members. */
  readonly compared?: MemberComparison
}

export interface BackupFacts extends Pick<Facts, 'cluster' | 'masters' | 'holds'> {
  /** Services that still have no leader after waiting. Data that only the leader has is left out. */
  readonly leaderless?: readonly Leaderless[]
  /** The `leaderless` services that may have a leader, but require a login. */
  readonly behindLogin?: readonly Leaderless[]
}

type Leaderless = 'mesos' | 'marathon' | 'metronome'

/** The backup methods that don't stop any service. */
type RunningWay = Exclude<BackupWay, 'stopped'>

export function backup(
  facts: BackupFacts,
  options: RunningOptions & { readonly unavailable?: readonly UnavailableMaster[] },
  patience: TimeLimit,
): DcosPlan {
  const { way, unavailable = [] } = options
  const serving = [...facts.masters, ...unavailable.filter(({ serves }) => serves)].map(({ name }) => name)
  const lacking = withoutLeader(facts, unavailable).map(({ what, why }) => `Not included: ${what}, because ${why}.`)
  return whileRunning(
    { cluster: facts.cluster, serving, unavailable, lacking },
    { ...options, ...contentsOf(facts, way, unavailable) },
    patience,
  )
}

export function backupOfEnsemble(
  { cluster, from, orElse, unavailable }: EnsembleFacts,
  options: RunningOptions,
  patience: TimeLimit,
): DcosPlan {
  const serving = [from, ...orElse]
  const reached = [...serving, ...unavailable.filter(({ isReached }) => isReached).map(({ name }) => name)]
  const objects = [zookeeperObject(options.way, { from, orElse }), ...reached.toSorted(compareNames).map(filesOfNode)]
  return whileRunning(
    { cluster, serving, unavailable, lacking: [] },
    { ...options, objects, absent: filesOfUnreached(unavailable) },
    patience,
  )
}

interface Running extends Pick<EnsembleFacts, 'cluster' | 'unavailable'> {
  readonly serving: readonly NodeName[]
  /** Plan notes about the parts that the backup leaves out. */
  readonly lacking: readonly string[]
}

function whileRunning(
  { cluster, serving, unavailable, lacking }: Running,
  options: RunningOptions & Contents,
  patience: TimeLimit,
): DcosPlan {
  const unreached = unreachedOf(unavailable).map(({ name }) => name)
  const { compared } = options
  const objects = compared ? options.objects.map(object => fromMajority(object, compared)) : options.objects
  const disagreement = compared && disagree(compared) ? [formatSourceNote(compared)] : []
  const reportNotes = [...unavailable.map(({ name, why }) => `${name} is not used as a source: ${why}`), ...lacking]
  return {
    format: 1,
    runbook: 'backup',
    lock: 'reading',
    onFailure: 'end',
    cluster,
    title: `Back up ${cluster.name} to ${options.store}`,
    notes: [...notesOf(options.way), ...reportNotes, ...disagreement],
    ...(reportNotes.length > 0 && { reportNotes }),
    accepted: [],
    stages: stages(
      stage('preflight', 'Check that ZooKeeper has a quorum', [zookeeperQuorum(serving, patience, unreached)]),
      stage('backup', 'Take the backup', backUp({ ...options, objects }, patience)),
    ),
  }
}

function fromMajority(object: PlannedObject, compared: MemberComparison): PlannedObject {
  if (!object.orElse || (object.what !== 'zookeeper-files' && object.what !== 'zookeeper-znodes')) return object
  const [from = object.from, ...orElse] = sortByTrust([object.from, ...object.orElse], compared)
  return { ...object, from, orElse }
}

const formatSourceNote = (compared: MemberComparison): string =>
  `ZooKeeper's members disagree: ${formatDisagreement(compared)}. ${compared.hasMajority ? 'The data of the majority is copied' : 'The backup is taken all the same, and marked'}.`

export interface Contents {
  readonly objects: readonly PlannedObject[]
  readonly absent: readonly Absent[]
}

/** Even if a master can't be a source, copy its own files if it is reachable. */
function contentsOf(facts: BackupFacts, way: RunningWay, unavailable: readonly UnavailableMaster[]): Contents {
  return {
    objects: [
      ...backupObjects(facts, way),
      ...unavailable.filter(({ isReached }) => isReached).map(({ name }) => filesOfNode(name)),
    ],
    absent: [...facts.holds.absent, ...withoutLeader(facts, unavailable), ...filesOfUnreached(unavailable)],
  }
}

const unreachedOf = (unavailable: readonly UnavailableMaster[]) => unavailable.filter(({ isReached }) => !isReached)

const filesOfUnreached = (unavailable: readonly UnavailableMaster[]): readonly Absent[] =>
  unreachedOf(unavailable).map(({ name, why }) => ({ what: `files of ${name}`, why }))

const onlyLeaderKnows: { readonly [L in Leaderless]: Absent } = {
  mesos: { what: 'Mesos registry, state and flags', why: 'no Mesos master leads with a recovered registry' },
  marathon: { what: 'Marathon groups and info', why: 'no Marathon leads' },
  metronome: { what: 'Metronome jobs', why: 'no Metronome leads' },
}

function withoutLeader(
  { leaderless = [], behindLogin = [] }: BackupFacts,
  unavailable: readonly UnavailableMaster[],
): readonly Absent[] {
  const unreached = unreachedOf(unavailable).map(({ name }) => name)
  const mayLead = `the leader may be ${unreached.join(' or ')}, which can't be reached`
  return leaderless.map(which => ({
    ...onlyLeaderKnows[which],
    ...(unreached.length > 0 && { why: mayLead }),
    ...(behindLogin.includes(which) && { why: 'the service requires a login' }),
  }))
}

/** Returns the cluster file and known_hosts, which record which machines the backup is for. */
const ofControlHost = (purpose: BackupPurpose | undefined): readonly PlannedObject[] => [
  { name: 'control/dcosctl.yaml', what: 'cluster-file', from: 'control-host', ...(purpose && { purpose }) },
  { name: 'control/known_hosts', what: 'known-hosts', from: 'control-host' },
]

/** A change to the cluster requires a backup younger than this. */
const maxBackupAgeSeconds = 3600

/** Returns the steps and gates that take and verify a backup. Shared by all runbooks that need one. */
export const backUp = (
  { store, encryption, way, objects, absent, mayLack, purpose }: BackupOptions & Contents & { readonly way: BackupWay },
  patience: TimeLimit,
): readonly Part<Action, Check>[] => [
  storeWritable(store, patience),
  step('take', `Back up to ${store}`, {
    do: 'take-backup',
    way,
    store,
    encryption,
    absent,
    ...(mayLack && { mayLack }),
    objects: [...objects, ...ofControlHost(purpose)],
  }),
  gate(
    'fresh',
    'The backup was read back and verified',
    { ask: 'backup-fresh', atMost: maxBackupAgeSeconds },
    patience,
  ),
]

function notesOf(way: RunningWay): readonly string[] {
  const files = 'Nothing is stopped: the files are copied from running servers.'
  if (way === 'files') return [files]
  return [
    files,
    'ZooKeeper is read through its API. Such a backup can restore parts of ZooKeeper, but not all of it: that needs a backup of its files.',
  ]
}

export const zookeeperObject = (way: RunningWay, from: Sources): PlannedObject =>
  way === 'files'
    ? { name: 'zookeeper/files.tar', what: 'zookeeper-files', ...from }
    : { name: 'zookeeper/znodes.jsonl', what: 'zookeeper-znodes', ...from }

type Sources = Omit<PlannedObject, 'name' | 'what'>

/** Picks the master to copy from. The other masters are fallbacks, with the leader last. */
function notTheLeader(ranked: readonly MasterFacts[], of: Leads): Sources | undefined {
  const leads = (master: MasterFacts) => Number(master.leads.includes(of))
  const [from, ...orElse] = ranked.toSorted((a, b) => leads(a) - leads(b)).map(({ name }) => name)
  if (from === undefined) return undefined
  return orElse.length > 0 ? { from, orElse } : { from }
}

/**
 * Returns the objects to back up. Files come from a follower and a standby; leaders are only asked for data that nobody
 * else has.
 */
export function backupObjects(
  { masters, holds, leaderless = [] }: Omit<BackupFacts, 'cluster'>,
  way: RunningWay,
): readonly PlannedObject[] {
  const ranked = byRank(masters)
  const follower = notTheLeader(ranked, 'zookeeper')
  const standby = notTheLeader(ranked, 'mesos')
  const mesos = masters.find(({ leads }) => leads.includes('mesos'))?.name
  const marathon = leaderless.includes('marathon')
    ? undefined
    : (masters.find(({ leads }) => leads.includes('marathon'))?.name ?? mesos)
  if (!follower || !standby) return []
  const holders: { readonly [H in Holder]?: NodeName | undefined } = { mesos, marathon, ...holds.from }
  return [
    zookeeperObject(way, follower),
    { name: `replicated-log/${standby.from}.tar`, what: 'replicated-logs', ...standby },
    ...objectKinds.flatMap(({ kind: what, place }): readonly PlannedObject[] => {
      const from = place && holders[place.of]
      if (!place || from === undefined) return []
      const object = { name: place.name, what, from }
      return [place.onAnyMaster ? orAnyOther(object, ranked) : object]
    }),
    ...masters.map(({ name }) => filesOfNode(name)),
  ]
}

function orAnyOther(object: PlannedObject, ranked: readonly MasterFacts[]): PlannedObject {
  const orElse = ranked.map(({ name }) => name).filter(name => name !== object.from)
  return orElse.length > 0 ? { ...object, orElse } : object
}

const filesOfNode = (name: NodeName): PlannedObject => ({ name: `nodes/${name}.tar`, what: 'node-files', from: name })
