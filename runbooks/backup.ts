// Takes a backup while the cluster runs.

import type { BackupMethod, PlannedBackupObject } from '../src/plan/actions/backup.ts'
import type { Action } from '../src/plan/actions.ts'
import { type BackupPurpose, type BackupSourceService, backupObjectKinds } from '../src/plan/backup-objects.ts'
import { gate, nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type {
  ClusterFacts,
  ComponentAbsentFromBackup,
  EnsembleBackupSources,
  MasterFacts,
  ServiceWithLeader,
  UnavailableMaster,
} from '../src/plan/facts/facts.ts'
import {
  formatDisagreement,
  hasDivergedMembers,
  type MemberComparison,
  sortMembersByAgreement,
} from '../src/plan/facts/member-comparison.ts'
import { compareNamesNaturally, sortLeadersLast } from '../src/plan/facts/ranks.ts'
import { alsoInReport, type Note, stopNote, toPlanNotes } from '../src/plan/notes.ts'
import type { GateTiming, NodeName, PlanPart } from '../src/plan/types.ts'
import { storeWritableGate, zookeeperQuorumGate } from './gates.ts'

export interface BackupPlanOptions {
  /** The store's location for display: `s3://bucket/prefix` or a path. */
  readonly store: string
  readonly encryption: 'none' | readonly string[]
  /** Allows a backup with missing parts. Never set before a change, which needs a complete backup. */
  readonly mayLack?: true
  readonly lossAccepted?: { readonly by: string; readonly reason: string }
  readonly purpose?: BackupPurpose
  readonly lockFallback?: BackupLockFallback | undefined
  /** Set for a cluster that is not reached over SSH, whose backup has no known_hosts. */
  readonly isWithoutSsh?: true
}

/** What a backup locks if it can't have its usual lock. */
export interface BackupLockFallback {
  readonly lockTarget: 'disks' | 'nothing'
  readonly reason: string
}

export const formatLockFallbackNote = ({ lockTarget, reason }: BackupLockFallback): string =>
  lockTarget === 'disks'
    ? `The lock is on the disks, because ZooKeeper refuses it (${reason}).`
    : `No lock keeps other runs out, and the manifest says so: ${reason}.`

const fallbackLockKinds = { disks: 'reading-without-zookeeper', nothing: 'none' } as const

export interface OnlineBackupOptions extends BackupPlanOptions {
  readonly method: OnlineBackupMethod
  /** The result of comparing the data of ZooKeeper's members. */
  readonly comparison?: MemberComparison
}

export interface ClusterFactsForBackup extends Pick<ClusterFacts, 'cluster' | 'masters' | 'holds'> {
  /** Services that still have no leader after waiting. Data that only the leader has is left out. */
  readonly leaderlessServices?: readonly LeaderService[]
  /** Why the leader of such a service is unknown, if that is no outage. */
  readonly failureByService?: { readonly [S in LeaderService]?: string }
}

type LeaderService = 'mesos' | 'marathon' | 'metronome'

/** The backup methods that don't stop any service. */
type OnlineBackupMethod = Exclude<BackupMethod, 'stopped'>

export function buildOnlineBackupPlan(
  facts: ClusterFactsForBackup,
  options: OnlineBackupOptions & { readonly unavailable?: readonly UnavailableMaster[] },
  gateTiming: GateTiming,
): DcosPlan {
  const { method, unavailable: downMasters = [] } = options
  const quorumNames = [...facts.masters, ...downMasters.filter(({ isInQuorum }) => isInQuorum)].map(({ name }) => name)
  const missingPartNotes = listMissingLeaderData(facts, downMasters).map(
    ({ what, why }) => `Not included: ${what}, because ${why}.`,
  )
  return buildOnlinePlan(
    { cluster: facts.cluster, liveNodes: quorumNames, unavailable: downMasters, missingPartNotes },
    { ...options, ...planContents(facts, method, downMasters) },
    gateTiming,
  )
}

export function buildEnsembleBackupPlan(
  { cluster, from, orElse, uncopyableMembers = [], unavailable }: EnsembleBackupSources,
  options: OnlineBackupOptions,
  gateTiming: GateTiming,
): DcosPlan {
  const liveMemberNames = [from, ...orElse, ...uncopyableMembers]
  const reachedNames = [...liveMemberNames, ...unavailable.filter(({ isReached }) => isReached).map(({ name }) => name)]
  const backupObjects = [
    planZookeeperBackupObject(options.method, { from, orElse }),
    ...reachedNames.toSorted(compareNamesNaturally).map(nodeFilesObject),
  ]
  return buildOnlinePlan(
    { cluster, liveNodes: liveMemberNames, unavailable, missingPartNotes: [] },
    { ...options, objects: backupObjects, absent: listUnreachableFiles(unavailable) },
    gateTiming,
  )
}

export function buildConnectionStringBackupPlan(
  { cluster, from, orElse, unavailable }: EnsembleBackupSources,
  options: Omit<OnlineBackupOptions, 'method'>,
  gateTiming: GateTiming,
): DcosPlan {
  const backupObjects = [planZookeeperBackupObject('api', { from, orElse })]
  return buildOnlinePlan(
    { cluster, liveNodes: [from, ...orElse], unavailable, missingPartNotes: [] },
    { ...options, method: 'api', isWithoutSsh: true, objects: backupObjects, absent: [] },
    gateTiming,
  )
}

interface OnlineBackupTarget extends Pick<EnsembleBackupSources, 'cluster' | 'unavailable'> {
  readonly liveNodes: readonly NodeName[]
  /** Plan notes about the parts that the backup leaves out. */
  readonly missingPartNotes: readonly string[]
}

function buildOnlinePlan(
  { cluster, liveNodes, unavailable, missingPartNotes }: OnlineBackupTarget,
  options: OnlineBackupOptions & PlannedBackupContents,
  timing: GateTiming,
): DcosPlan {
  const unreachedNames = filterUnreachable(unavailable).map(({ name }) => name)
  const { comparison, lockFallback } = options
  const backupObjects = comparison
    ? options.objects.map(backupObject => preferMajoritySources(backupObject, comparison))
    : options.objects
  const disagreementNotes = comparison && hasDivergedMembers(comparison) ? [formatSourceNote(comparison)] : []
  const reportNotes = [
    ...unavailable.map(({ name, reason }) => `${name} is not used as a source: ${reason}`),
    ...missingPartNotes,
  ]
  return {
    format: 1,
    runbook: 'backup',
    lock: lockFallback ? fallbackLockKinds[lockFallback.lockTarget] : 'reading',
    onFailure: 'end',
    cluster,
    title: `Back up ${cluster.name} to ${options.store}`,
    notes: toPlanNotes([
      ...describeMethod(options),
      ...reportNotes.map(alsoInReport),
      ...disagreementNotes,
      ...(lockFallback ? [formatLockFallbackNote(lockFallback)] : []),
    ]),
    accepted: [],
    stages: nonEmptyStages(
      stage('preflight', 'Check that ZooKeeper has a quorum', [zookeeperQuorumGate(liveNodes, timing, unreachedNames)]),
      stage('backup', 'Take the backup', buildBackupSteps({ ...options, objects: backupObjects }, timing)),
    ),
  }
}

function preferMajoritySources(object: PlannedBackupObject, comparison: MemberComparison): PlannedBackupObject {
  if (!object.orElse || (object.what !== 'zookeeper-files' && object.what !== 'zookeeper-znodes')) return object
  const [sourceNode = object.from, ...fallbacks] = sortMembersByAgreement([object.from, ...object.orElse], comparison)
  return { ...object, from: sourceNode, orElse: fallbacks }
}

const formatSourceNote = (memberComparison: MemberComparison): string =>
  `ZooKeeper's members disagree: ${formatDisagreement(memberComparison)}. ${memberComparison.hasMajority ? 'The data of the majority is copied' : 'The backup is taken all the same, and marked'}.`

interface PlannedBackupContents {
  readonly objects: readonly PlannedBackupObject[]
  readonly absent: readonly ComponentAbsentFromBackup[]
}

/**
 * Returns the objects to back up and the components that will be missing. A master that can't be a source still has its
 * own files copied, if it is reachable.
 */
function planContents(
  facts: ClusterFactsForBackup,
  backupMethod: OnlineBackupMethod,
  downMasters: readonly UnavailableMaster[],
): PlannedBackupContents {
  return {
    objects: [
      ...planBackupObjects(facts, backupMethod),
      ...downMasters.filter(({ isReached }) => isReached).map(({ name }) => nodeFilesObject(name)),
    ],
    absent: [...facts.holds.absent, ...listMissingLeaderData(facts, downMasters), ...listUnreachableFiles(downMasters)],
  }
}

const filterUnreachable = (downMasters: readonly UnavailableMaster[]) =>
  downMasters.filter(({ isReached }) => !isReached)

const listUnreachableFiles = (downMasters: readonly UnavailableMaster[]): readonly ComponentAbsentFromBackup[] =>
  filterUnreachable(downMasters).map(({ name, reason }) => ({
    what: `files of ${name}`,
    why: reason,
    kind: 'master-files',
  }))

const leaderOnlyData: { readonly [L in LeaderService]: ComponentAbsentFromBackup } = {
  mesos: { what: 'Mesos registry, state and flags', why: 'no Mesos master leads with a recovered registry' },
  marathon: { what: 'Marathon groups and info', why: 'no Marathon leads' },
  metronome: { what: 'Metronome jobs', why: 'no Metronome leads' },
}

function listMissingLeaderData(
  { leaderlessServices = [], failureByService = {} }: ClusterFactsForBackup,
  downMasters: readonly UnavailableMaster[],
): readonly ComponentAbsentFromBackup[] {
  const unreachedMasterNames = filterUnreachable(downMasters).map(({ name }) => name)
  const whyLeaderless = `the leader may be ${unreachedMasterNames.join(' or ')}, which can't be reached`
  return leaderlessServices.map(leaderlessService => ({
    ...leaderOnlyData[leaderlessService],
    ...(unreachedMasterNames.length > 0 && { why: whyLeaderless }),
    ...(failureByService[leaderlessService] && { why: failureByService[leaderlessService] }),
  }))
}

/** Returns the backup objects for the cluster file and known_hosts, which record which machines the backup is for. */
const controlHostObjects = ({
  purpose,
  lockFallback,
  isWithoutSsh,
}: BackupPlanOptions): readonly PlannedBackupObject[] => [
  {
    name: 'control/dcosctl.yaml',
    what: 'cluster-file',
    from: 'control-host',
    ...(purpose && { purpose }),
    ...(lockFallback?.lockTarget === 'nothing' && { withoutLock: lockFallback.reason }),
  },
  ...(isWithoutSsh ? [] : [{ name: 'control/known_hosts', what: 'known-hosts', from: 'control-host' } as const]),
]

/** Returns the object with the hosts' settings, of those masters whose files are copied. */
function nodeFactsObjects(backupObjects: readonly PlannedBackupObject[]): readonly PlannedBackupObject[] {
  const [sourceNode, ...orElse] = backupObjects.flatMap(object => (object.what === 'node-files' ? [object.from] : []))
  if (sourceNode === undefined) return []
  return [{ name: 'nodes/facts.json', what: 'node-facts', from: sourceNode, ...(orElse.length > 0 && { orElse }) }]
}

/** A change to the cluster requires a backup younger than this. */
const maxBackupAgeSeconds = 3600

/** Returns the steps and gates that take and verify a backup. Shared by all runbooks that need one. */
export function buildBackupSteps(
  options: BackupPlanOptions & PlannedBackupContents & { readonly method: BackupMethod },
  gateTiming: GateTiming,
): readonly PlanPart<Action, Check>[] {
  const { store: storeLocation, encryption, method, objects, absent, mayLack: mayBeIncomplete } = options
  return [
    storeWritableGate(storeLocation, gateTiming),
    step('take', `Back up to ${storeLocation}`, {
      type: 'take-backup',
      method,
      store: storeLocation,
      encryption,
      absent,
      ...(mayBeIncomplete && { mayLack: mayBeIncomplete }),
      ...(options.lossAccepted && { lossAccepted: options.lossAccepted }),
      objects: [...objects, ...nodeFactsObjects(objects), ...controlHostObjects(options)],
    }),
    gate(
      'fresh',
      'The backup was read back and verified',
      { type: 'backup-fresh', atMost: maxBackupAgeSeconds },
      gateTiming,
    ),
  ]
}

function describeMethod({ method, isWithoutSsh }: OnlineBackupOptions): readonly Note[] {
  if (isWithoutSsh) return [stopNote('Nothing is stopped: the znodes are read through the client port.')]
  if (method === 'files') return [stopNote('Nothing is stopped: the files are copied from running servers.')]
  return [
    stopNote('Nothing is stopped: ZooKeeper is read through its API.'),
    'Such a backup can restore parts of ZooKeeper, but not all of it: that needs a backup of its files.',
  ]
}

export const planZookeeperBackupObject = (method: OnlineBackupMethod, sourceNodes: Sources): PlannedBackupObject =>
  method === 'files'
    ? { name: 'zookeeper/files.tar', what: 'zookeeper-files', ...sourceNodes }
    : { name: 'zookeeper/znodes.jsonl', what: 'zookeeper-znodes', ...sourceNodes }

type Sources = Omit<PlannedBackupObject, 'name' | 'what'>

/** Picks the master to copy from. The other masters are fallbacks, with the leader last. */
function pickSourcesLeaderLast(rankedMasters: readonly MasterFacts[], service: ServiceWithLeader): Sources | undefined {
  const rankLeader = (master: MasterFacts) => Number(master.leads.includes(service))
  const [source, ...fallbacks] = rankedMasters.toSorted((a, b) => rankLeader(a) - rankLeader(b)).map(({ name }) => name)
  if (source === undefined) return undefined
  return fallbacks.length > 0 ? { from: source, orElse: fallbacks } : { from: source }
}

/**
 * Returns the objects to back up. Files come from a ZooKeeper follower and a standby Mesos master; leaders are only
 * asked for data that nobody else has.
 */
export function planBackupObjects(
  { masters, holds: holdings, leaderlessServices = [] }: Omit<ClusterFactsForBackup, 'cluster'>,
  backupMethod: OnlineBackupMethod,
): readonly PlannedBackupObject[] {
  const mastersLeadersLast = sortLeadersLast(masters)
  const zookeeperSources = pickSourcesLeaderLast(mastersLeadersLast, 'zookeeper')
  const mesosLogSources = pickSourcesLeaderLast(mastersLeadersLast, 'mesos')
  const mesos = masters.find(({ leads }) => leads.includes('mesos'))?.name
  const marathon = leaderlessServices.includes('marathon')
    ? undefined
    : (masters.find(({ leads }) => leads.includes('marathon'))?.name ?? mesos)
  if (!zookeeperSources || !mesosLogSources) return []
  const holders: { readonly [H in BackupSourceService]?: NodeName | undefined } = { mesos, marathon, ...holdings.from }
  return [
    planZookeeperBackupObject(backupMethod, zookeeperSources),
    { name: `replicated-log/${mesosLogSources.from}.tar`, what: 'replicated-logs', ...mesosLogSources },
    ...backupObjectKinds.flatMap(({ kind: objectKind, place: placement }): readonly PlannedBackupObject[] => {
      const sourceNode = placement && holders[placement.of]
      if (!placement || sourceNode === undefined) return []
      const backupObject = { name: placement.name, what: objectKind, from: sourceNode }
      return [placement.onAnyMaster ? withFallbackSources(backupObject, mastersLeadersLast) : backupObject]
    }),
    ...masters.map(({ name }) => nodeFilesObject(name)),
  ]
}

function withFallbackSources(object: PlannedBackupObject, rankedMasters: readonly MasterFacts[]): PlannedBackupObject {
  const fallbackMasterNames = rankedMasters.map(({ name }) => name).filter(masterName => masterName !== object.from)
  return fallbackMasterNames.length > 0 ? { ...object, orElse: fallbackMasterNames } : object
}

const nodeFilesObject = (nodeName: NodeName): PlannedBackupObject => ({
  name: `nodes/${nodeName}.tar`,
  what: 'node-files',
  from: nodeName,
})

export type BackupBeforeChange = BackupPlanOptions & PlannedBackupContents & { readonly method: 'files' }

/** Returns the options of the backup that a run takes before it changes DC/OS. */
export const planBackupBeforeChange = (
  clusterFacts: ClusterFactsForBackup,
  backupPlanOptions: BackupPlanOptions,
): BackupBeforeChange => ({
  ...backupPlanOptions,
  method: 'files',
  objects: planBackupObjects(clusterFacts, 'files'),
  absent: clusterFacts.holds.absent,
})
