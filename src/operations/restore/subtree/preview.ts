// Describes what the restore of a subtree would change.

import { formatCount, formatShortList } from '../../../base/text/format.ts'
import { shellQuoteIfNeeded } from '../../../base/text/shell-quote.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { walkZnodes } from '../../../clients/zookeeper/walk/walk.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { parseQuotas, type Quota, quotasPath } from '../../../formats/zookeeper/quota.ts'
import { isAtOrBelow, pathToByteString } from '../../../formats/zookeeper/znode-path.ts'
import type { SubtreeRestore } from '../../../plan/actions.ts'
import { omitFalse } from '../../../plan/builders.ts'
import { changeNote, lossNote, type Note } from '../../../plan/notes.ts'
import { formatSessions } from '../applications/znodes.ts'
import { supportsContainerZnodes } from './changes.ts'
import { getDiffEntryPath, isSubtreeDiffEmpty, type SubtreeDiff, type SubtreeDiffEntry } from './compare.ts'
import { describeCounters } from './counters.ts'
import type { DesiredSubtree } from './desired-subtree.ts'

export interface SubtreePreviewInput {
  readonly subtree: SubtreeRestore
  readonly wanted: DesiredSubtree
  /** A description of which state the backup holds. */
  readonly stateLabel: string
  readonly difference: SubtreeDiff
  /** What to stop first. */
  readonly warnings: readonly string[]
  readonly hasCredentials: boolean
  /** The ZooKeeper version of the oldest server. */
  readonly version: string | undefined
  /** The smallest jute.maxbuffer of the servers. */
  readonly maxBufferBytes: number
}

/** What a request needs besides the data of its znode. */
const requestOverheadBytes = 4096

export function previewSubtreeRestore(input: SubtreePreviewInput): readonly Note[] {
  return [...describeChanges(input), ...describeKept(input), ...clientWarnings(input), ...describeLosses(input)]
}

const formatPaths = (paths: readonly ByteString[]): string =>
  formatShortList(paths.map(path => znodeKeyToPath(path === '/' ? '' : path)))

function describeChanges({ subtree, wanted, stateLabel, difference }: SubtreePreviewInput): readonly Note[] {
  const { creates, sets, acls, removes, liveTree } = difference
  const buildNote = (label: string, changes: readonly SubtreeDiffEntry[], toNote = changeNote) =>
    changes.length > 0 && toNote(`${label} ${changes.length}: ${formatPaths(changes.map(getDiffEntryPath))}`)
  const createdPaths = new Set(creates.map(getDiffEntryPath))
  const changedAcls = acls.filter(({ path }) => !createdPaths.has(path))
  return omitFalse<Note>(
    `${subtree.path} in the backup: ${formatCount(wanted.znodes.size, 'znode')}, ${stateLabel}. ${subtree.into} now: ${formatCount(liveTree.znodes, 'znode')}.`,
    isSubtreeDiffEmpty(difference) && changeNote('Nothing to do: it already matches the backup.'),
    buildNote('Will create', creates),
    buildNote('Will update the data of', sets),
    buildNote('Will update the ACL of', changedAcls),
    buildNote('Will DELETE', removes, lossNote),
    ...describeCounters(difference),
  )
}

function describeKept({ subtree, wanted, difference }: SubtreePreviewInput): readonly Note[] {
  const { stays, inTheWay, unseen } = difference
  const { how } = subtree
  return omitFalse<Note>(
    stays.diffCount > 0 &&
      `Changed since the backup, and kept: ${formatCount(stays.diffCount, 'znode')}. --how overwrite would undo that.`,
    stays.extraCount > 0 &&
      how !== 'mirror' &&
      `Created since the backup, and kept: ${formatCount(stays.extraCount, 'znode')}. --how mirror would delete them.`,
    stays.extraCount > 0 &&
      how === 'mirror' &&
      `Not in the backup, not deleted: ${formatCount(stays.extraCount, 'znode')}, because clients have ephemeral znodes or a lock of dcosctl there.`,
    how === 'mirror' && 'Znodes that are created after this plan was made are not deleted.',
    inTheWay.length > 0 &&
      lossNote(
        `NOT restored, with everything below: ${formatPaths(inTheWay)}. A client has an ephemeral znode there; stop that client first.`,
      ),
    unseen.length > 0 &&
      `Not readable, not changed: ${formatPaths(unseen)}. Set zookeeper.auth or sasl in the cluster file to get access.`,
    wanted.ephemerals.size > 0 &&
      `Not restored: ${formatCount(wanted.ephemerals.size, 'ephemeral znode')}, because the sessions are gone.`,
    wanted.members > 0 &&
      `Not restored: ${formatCount(wanted.members, 'member')} of Mesos' replicated logs, because the masters write them themselves.`,
  )
}

function clientWarnings({ difference, warnings }: SubtreePreviewInput): readonly string[] {
  const { ephemerals } = difference.liveTree
  const sessions = new Set(ephemerals.values())
  return omitFalse(
    ...warnings,
    sessions.size > 0 &&
      `${formatCount(sessions.size, 'client')} with ephemeral znodes there will see the changes one by one. Their sessions: ${formatSessions(ephemerals)}.`,
  )
}

function describeLosses(input: SubtreePreviewInput): readonly Note[] {
  const { wanted, difference, hasCredentials, version, maxBufferBytes } = input
  const temporaryAclCount = difference.creates.filter(({ temporarily }) => temporarily).length
  const containerCount = difference.creates.filter(({ znode }) => znode.kind === 'container').length
  const large = difference.creates
    .filter(({ znode }) => (znode.data?.length ?? 0) > maxBufferBytes - requestOverheadBytes)
    .map(({ znode }) => znode.path)
  return omitFalse<Note>(
    temporaryAclCount > 0 &&
      !hasCredentials &&
      `${formatCount(temporaryAclCount, 'znode')} can be written by anyone until everything below is restored, because the cluster file has no zookeeper.auth or sasl.`,
    containerCount > 0 &&
      !supportsContainerZnodes(version) &&
      `${formatCount(containerCount, 'container')} will become persistent znodes: ZooKeeper ${version ?? 'of an unknown version'} has no containers.`,
    wanted.ttls > 0 && `${formatCount(wanted.ttls, 'TTL znode')} will become persistent znodes.`,
    large.length > 0 && lossNote(`Too large for the servers unless you raise jute.maxbuffer: ${formatPaths(large)}.`),
    'Restored znodes get new versions, zxids and times.',
  )
}

/** Returns the quotas that this client may read. It must have no chroot. */
export async function readQuotas(client: BatchClient): Promise<readonly Quota[]> {
  const textByPath = new Map<ByteString, string>()
  await walkZnodes(client, quotasPath, { onZnode: ({ path, data }) => void textByPath.set(path, String(data ?? '')) })
  return parseQuotas(textByPath)
}

/**
 * Names the hard quotas that the restore would exceed. A server checks each change against the usage before its
 * request, so a multi can pass the limit (ZooKeeperServer.checkQuota). Clients are then refused.
 */
export function describeExceededQuotas(quotas: readonly Quota[], difference: SubtreeDiff, chroot: string): string[] {
  const chrootPrefix = pathToByteString(chroot)
  return quotas.flatMap(({ path, hardLimit, usage }) => {
    const growth = measureGrowth(difference, changedPath => isAtOrBelow(chrootPrefix + changedPath, path))
    const shownPath = znodeKeyToPath(path)
    return units.flatMap(([unit, setquotaFlag]) => {
      const limit = hardLimit[unit]
      const newUsage = usage[unit] + growth[unit]
      if (limit === undefined || growth[unit] <= 0 || newUsage <= limit) return []
      return `${shownPath} will have ${newUsage} ${unit}, and its hard quota allows ${limit}. Servers with enforceQuota then refuse writes there, maybe those of this restore too. Raise it first, in zkCli.sh:  setquota ${setquotaFlag} LIMIT ${shellQuoteIfNeeded(shownPath)}`
    })
  })
}

const units = [
  ['znodes', '-N'],
  ['bytes', '-B'],
] as const

function measureGrowth({ creates, sets, removes }: SubtreeDiff, counts: (path: ByteString) => boolean): Quota['usage'] {
  const growth = { znodes: 0, bytes: 0 }
  const addGrowth = (path: ByteString, znodeDelta: number, byteDelta: number) => {
    if (!counts(path)) return
    growth.znodes += znodeDelta
    growth.bytes += byteDelta
  }
  for (const { znode } of creates) addGrowth(znode.path, 1, znode.data?.length ?? 0)
  for (const { znode, bytesBefore } of sets) addGrowth(znode.path, 0, (znode.data?.length ?? 0) - bytesBefore)
  for (const { path, bytesBefore } of removes) addGrowth(path, -1, -bytesBefore)
  return growth
}
