// Backs up what can be read from the masters' disks without a ZooKeeper quorum.

import { formatFullList } from '../src/base/text/format.ts'
import type { PlannedBackupObject } from '../src/plan/actions/backup.ts'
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
import { alsoInReport, stopNote, toPlanNotes } from '../src/plan/notes.ts'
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
  readonly tlsProblem?: string | undefined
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
  timing: GateTiming,
): DcosPlan {
  const { cluster, members, tlsProblem } = facts
  const { lockFallback } = options
  const zookeeperProblemText = tlsProblem === undefined ? 'ZooKeeper has no quorum' : "ZooKeeper can't be asked"
  const nodeNoun = getClusterKindLabelsAndFeatures(facts).nodeNoun
  const absentComponents = keepItemsSupportedByCluster(facts, skippedComponents)
  const readableMembers = members.filter(hasReadableMemberDisk)
  const [newestDataMember, ...otherReadableMembers] = readableMembers
  const unreadableMembers = members.flatMap(member => (hasReadableMemberDisk(member) ? [] : [member]))
  const masterNames = members.map(({ name }) => name).toSorted(compareNamesNaturally)
  const absent = [
    ...absentComponents,
    ...unreadableMembers.map(({ name, why }) => ({ what: `files of ${name}`, why, kind: 'master-files' }) as const),
  ]
  const objects = keepItemsSupportedByCluster(facts, listOfflineObjects(readableMembers))
  const isLockRiskAccepted = isAccepted(options.accepted, 'no-majority-lock')
  const lockNote = isLockRiskAccepted
    ? `No lock protects this backup, because too few ${nodeNoun}s can be reached. You accepted that.`
    : `A lock on the ${nodeNoun}s' disks keeps other runs out.`
  const notIncludedNotes =
    absentComponents.length === 0
      ? []
      : [`Not included: ${formatFullList(absentComponents.map(({ what }) => what))}, because ZooKeeper has no quorum.`]
  return {
    format: 1,
    runbook: 'backup',
    lock: lockFallback ? 'none' : 'reading-without-zookeeper',
    onFailure: 'end',
    cluster,
    title: `Back up ${cluster.name} to ${options.store} from the ${nodeNoun}s' disks: ${zookeeperProblemText}`,
    notes: toPlanNotes([
      ...(tlsProblem === undefined ? [] : [`${tlsProblem}.`]),
      ...(newestDataMember ? [formatSourceChoice(newestDataMember, otherReadableMembers)] : []),
      ...unreadableMembers.map(({ name, why }) => `${name} can't be read: ${why}`),
      ...notIncludedNotes.map(alsoInReport),
      `The last transactions may not have been committed. The manifest says whether a majority of the ${nodeNoun}s has them.`,
      lockFallback ? formatLockFallbackNote(lockFallback) : lockNote,
      stopNote('Nothing is started or stopped.'),
    ]),
    accepted: options.accepted,
    stages: nonEmptyStages(
      stage('preflight', 'Check what can be copied', [
        gate(
          'zookeeper-at-rest',
          `${zookeeperProblemText}, and its files can be read on a ${nodeNoun}`,
          { type: 'zookeeper-at-rest', masters: masterNames },
          timing,
        ),
      ]),
      stage('backup', 'Take the backup', buildBackupSteps({ ...options, method: 'files', objects, absent }, timing)),
    ),
  }
}

function formatSourceChoice(
  { name, epoch, lastZxid }: MemberWithReadableDisk,
  otherMembers: readonly MemberWithReadableDisk[],
): string {
  const zxids = otherMembers.map(other => `${other.name}: epoch ${other.epoch}, zxid 0x${other.lastZxid.toString(16)}`)
  const otherMembersZxidsText = zxids.length > 0 ? ` (${zxids.join('; ')})` : ''
  return `${name} has the newest data: epoch ${epoch}, zxid 0x${lastZxid.toString(16)}${otherMembersZxidsText}.`
}

function listOfflineObjects(
  readableMembers: readonly MemberWithReadableDisk[],
): readonly WithRequiredClusterFeature<PlannedBackupObject>[] {
  const [bestName, ...fallbackNodeNames] = readableMembers.map(({ name }) => name)
  if (bestName === undefined) return []
  const orElseField = fallbackNodeNames.length > 0 ? { orElse: fallbackNodeNames } : {}
  return [
    { name: 'zookeeper/files.tar', what: 'zookeeper-files-at-rest', from: bestName, ...orElseField },
    { name: `replicated-log/${bestName}.tar`, what: 'replicated-logs', from: bestName, ...orElseField, needs: 'mesos' },
    ...[bestName, ...fallbackNodeNames]
      .toSorted(compareNamesNaturally)
      .map((nodeName): PlannedBackupObject => ({ name: `nodes/${nodeName}.tar`, what: 'node-files', from: nodeName })),
  ]
}
