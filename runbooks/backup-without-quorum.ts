// Backs up what can be read from the masters' disks without a ZooKeeper quorum.

import { formatFullList } from '../src/base/text/format.ts'
import type { PlannedBackupObject } from '../src/plan/actions.ts'
import { gate, nonEmptyStages, stage } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import {
  getClusterKindLabelsAndFeatures,
  type HasClusterKind,
  keepItemsSupportedByCluster,
  markAllAsRequiringFeature,
  type WithRequiredClusterFeature,
} from '../src/plan/facts/cluster-kind.ts'
import {
  hasReadableMemberDisk,
  type MemberWithReadableDisk,
  type MemberZxidOnDisk,
} from '../src/plan/facts/member-on-disk.ts'
import { compareNamesNaturally } from '../src/plan/facts/ranks.ts'
import { stopNote, toNoteFields } from '../src/plan/notes.ts'
import { type AcceptedRisk, type GateTiming, isAccepted } from '../src/plan/types.ts'
import { type BackupPlanOptions, buildBackupSteps, formatLockFallbackNote } from './backup.ts'

export interface NoQuorumBackupFacts extends HasClusterKind {
  readonly cluster: DcosPlan['cluster']
  /**
   * The ZooKeeper members, starting with the one that would win an election. Members whose files can't be read come
   * last.
   */
  readonly members: readonly MemberZxidOnDisk[]
  /** Set if there may be a quorum, but TLS keeps us from asking. It says why. */
  readonly unaskable?: string | undefined
}

const noLeaderReason = 'there is no leader to ask while ZooKeeper has no quorum'
const notCopiedReason = 'not copied while ZooKeeper has no quorum'

const skippedComponents = markAllAsRequiringFeature('dcos', [
  { what: 'Mesos registry, state and flags', why: noLeaderReason },
  { what: 'Marathon groups and info', why: noLeaderReason },
  { what: 'Metronome jobs', why: noLeaderReason },
  { what: 'IAM database', why: notCopiedReason },
  { what: 'etcd', why: notCopiedReason },
  { what: 'bootstrap genconf', why: notCopiedReason },
])

export function buildNoQuorumBackupPlan(
  facts: NoQuorumBackupFacts,
  options: BackupPlanOptions & { readonly accepted: readonly AcceptedRisk[] },
  patience: GateTiming,
): DcosPlan {
  const { cluster, members, unaskable } = facts
  const { lockFallback } = options
  const state = unaskable === undefined ? 'ZooKeeper has no quorum' : "ZooKeeper can't be asked"
  const node = getClusterKindLabelsAndFeatures(facts).nodeNoun
  const missing = keepItemsSupportedByCluster(facts, skippedComponents)
  const readable = members.filter(hasReadableMemberDisk)
  const [best, ...others] = readable
  const unreadable = members.flatMap(member => (hasReadableMemberDisk(member) ? [] : [member]))
  const masters = members.map(({ name }) => name).toSorted(compareNamesNaturally)
  const absent = [...missing, ...unreadable.map(({ name, why }) => ({ what: `files of ${name}`, why }))]
  const objects = keepItemsSupportedByCluster(facts, listOfflineObjects(readable))
  const accepted = isAccepted(options.accepted, 'no-majority-lock')
  const lockNote = accepted
    ? `No lock protects this backup, because too few ${node}s can be reached. You accepted that.`
    : `A lock on the ${node}s' disks keeps other runs out.`
  const reportNotes =
    missing.length === 0
      ? []
      : [`Not included: ${formatFullList(missing.map(({ what }) => what))}, because ZooKeeper has no quorum.`]
  return {
    format: 1,
    runbook: 'backup',
    lock: lockFallback ? 'none' : 'reading-without-zookeeper',
    onFailure: 'end',
    cluster,
    title: `Back up ${cluster.name} to ${options.store} from the ${node}s' disks: ${state}`,
    ...toNoteFields([
      ...(unaskable === undefined ? [] : [`${unaskable}.`]),
      ...(best ? [formatSourceChoice(best, others)] : []),
      ...unreadable.map(({ name, why }) => `${name} can't be read: ${why}`),
      ...reportNotes,
      `The last transactions may not have been committed. The manifest says whether a majority of the ${node}s has them.`,
      lockFallback ? formatLockFallbackNote(lockFallback) : lockNote,
      stopNote('Nothing is started or stopped.'),
    ]),
    ...(reportNotes.length > 0 && { reportNotes }),
    accepted: options.accepted,
    stages: nonEmptyStages(
      stage('preflight', 'Check what can be copied', [
        gate(
          'zookeeper-at-rest',
          `${state}, and its files can be read on a ${node}`,
          { ask: 'zookeeper-at-rest', masters },
          patience,
        ),
      ]),
      stage('backup', 'Take the backup', buildBackupSteps({ ...options, way: 'files', objects, absent }, patience)),
    ),
  }
}

function formatSourceChoice(
  { name, epoch, lastZxid }: MemberWithReadableDisk,
  others: readonly MemberWithReadableDisk[],
): string {
  const behind = others.map(other => `${other.name}: epoch ${other.epoch}, zxid 0x${other.lastZxid.toString(16)}`)
  const than = behind.length > 0 ? ` (${behind.join('; ')})` : ''
  return `${name} has the newest data: epoch ${epoch}, zxid 0x${lastZxid.toString(16)}${than}.`
}

function listOfflineObjects(
  readable: readonly MemberWithReadableDisk[],
): readonly WithRequiredClusterFeature<PlannedBackupObject>[] {
  const [best, ...others] = readable.map(({ name }) => name)
  if (best === undefined) return []
  const orElse = others.length > 0 ? { orElse: others } : {}
  return [
    { name: 'zookeeper/files.tar', what: 'zookeeper-files-at-rest', from: best, ...orElse },
    { name: `replicated-log/${best}.tar`, what: 'replicated-logs', from: best, ...orElse, needs: 'mesos' },
    ...[best, ...others]
      .toSorted(compareNamesNaturally)
      .map((name): PlannedBackupObject => ({ name: `nodes/${name}.tar`, what: 'node-files', from: name })),
  ]
}
