// Describes what the restore of a subtree would change.

import { refusedError } from '../../../base/errors.ts'
import { formatCount, formatShortList } from '../../../base/text/format.ts'
import { shellQuoteIfNeeded } from '../../../base/text/shell-quote.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { walkZnodeData } from '../../../clients/zookeeper/walk/walk.ts'
import { nameZnodesByOwner } from '../../../cluster/dcos/znode-owners.ts'
import { formatHex } from '../../../formats/zookeeper/damage.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { parseQuotas, type Quota, quotasPath } from '../../../formats/zookeeper/quota.ts'
import { isAtOrBelow, pathToByteString } from '../../../formats/zookeeper/znode-path.ts'
import type { SubtreeRestore } from '../../../plan/actions/restore.ts'
import { omitFalse } from '../../../plan/builders.ts'
import { toLoss, znodeDeletionLoss } from '../../../plan/losses.ts'
import { alsoInReport, changeNote, lossNote, type Note, warningNote } from '../../../plan/notes.ts'
import { riskNote, unreadableZnodesRisk } from '../../../plan/risks.ts'
import { formatSessions } from '../applications/znodes.ts'
import { supportsContainerZnodes } from './changes.ts'
import { getDiffEntryPath, isSubtreeDiffEmpty, type SubtreeDiff, type SubtreeDiffEntry } from './compare.ts'
import { describeCounters } from './counters.ts'
import type { DesiredSubtree } from './desired-subtree.ts'

export interface SubtreePreviewInput {
  readonly restore: SubtreeRestore
  readonly desired: DesiredSubtree
  /** A description of which state the backup holds. */
  readonly stateLabel: string
  readonly subtreeDiff: SubtreeDiff
  /** What to stop first. */
  readonly warnings: readonly string[]
  /** The ZooKeeper version of the oldest server. */
  readonly oldestZookeeperVersion: string | undefined
  /** The smallest jute.maxbuffer of the servers. */
  readonly maxBufferBytes: number
  /** The run also restores the app of a scheduler. */
  readonly restoresSettings?: boolean
}

/** What a request needs besides the data of its znode. */
const requestOverheadBytes = 4096

export function previewSubtreeRestore(input: SubtreePreviewInput): readonly Note[] {
  return [...describeChanges(input), ...describeKept(input), ...clientWarnings(input), ...describeLosses(input)]
}

const toPaths = (znodeKeys: readonly ByteString[]): readonly string[] =>
  znodeKeys.map(znodeKey => znodeKeyToPath(znodeKey === '/' ? '' : znodeKey))
const formatPaths = (znodeKeys: readonly ByteString[]): string => formatShortList(toPaths(znodeKeys))

function describeEmptyDiff({ restore, subtreeDiff, restoresSettings }: SubtreePreviewInput): string {
  const { kept, blockingEphemerals } = subtreeDiff
  if (blockingEphemerals.length > 0) return 'Nothing can be restored.'
  if (restore.deletion) return 'Nothing that it took is missing.'
  if (kept.differing.length + kept.extraCount > 0) return 'Nothing is missing.'
  return restoresSettings ? 'Its znodes match the backup already.' : 'Nothing to do: it already matches the backup.'
}

/** For a plan that is refused: says what it would have done. */
export function describeCreations({ creates }: Pick<SubtreeDiff, 'creates'>): string {
  if (creates.length === 0) return 'This restore would create no znode.'
  return `This restore would create ${formatCount(creates.length, 'znode')}: ${formatPaths(creates.map(getDiffEntryPath))}.`
}

function describeChanges(input: SubtreePreviewInput): readonly Note[] {
  const { restore, desired, stateLabel, subtreeDiff } = input
  const { creates, sets, acls, removes, liveTree } = subtreeDiff
  const buildChangeListNote = (actionLabel: string, changes: readonly SubtreeDiffEntry[], toNote = changeNote) =>
    changes.length > 0 &&
    toNote(
      `${actionLabel} ${formatCount(changes.length, 'znode')}: ${formatShortList(nameZnodesByOwner(toPaths(changes.map(getDiffEntryPath))))}`,
    )
  const createdPaths = new Set(creates.map(getDiffEntryPath))
  const existingZnodeAclEdits = acls.filter(({ path }) => !createdPaths.has(path))
  return omitFalse<Note>(
    !restore.deletion &&
      `${restore.path} in the backup: ${formatCount(desired.znodes.size, 'znode')}, ${stateLabel}. ${restore.into} now: ${formatCount(liveTree.znodeCount, 'znode')}.`,
    isSubtreeDiffEmpty(subtreeDiff) &&
      subtreeDiff.unreadable.length === 0 &&
      alsoInReport(changeNote(describeEmptyDiff(input))),
    buildChangeListNote('Will create', creates),
    buildChangeListNote('Will update the data of', sets),
    buildChangeListNote('Will update the ACL of', existingZnodeAclEdits),
    buildChangeListNote('Will DELETE', removes, text =>
      lossNote(text, [znodeDeletionLoss(removes.length, formatHex(subtreeDiff.newestRemovedCzxid))]),
    ),
    ...describeCounters(subtreeDiff),
  )
}

function describeKept({ restore, desired, subtreeDiff }: SubtreePreviewInput): readonly Note[] {
  const { kept, blockingEphemerals: ephemeralsInTheWay } = subtreeDiff
  const { how: mode } = restore
  return omitFalse<Note>(
    kept.differing.length > 0 &&
      alsoInReport(
        changeNote(
          `${restore.deletion ? 'Created again with other data or ACLs' : 'Changed since the backup'}, and kept: ${formatCount(kept.differing.length, 'znode')} (${formatPaths(kept.differing)}). To undo that too, add --how overwrite.`,
        ),
      ),
    kept.extraCount > 0 &&
      !restore.deletion &&
      mode !== 'mirror' &&
      `Created since the backup, and kept: ${formatCount(kept.extraCount, 'znode')}. --how mirror would delete them.`,
    kept.extraCount > 0 &&
      mode === 'mirror' &&
      `Not in the backup, not deleted: ${formatCount(kept.extraCount, 'znode')}, because clients have ephemeral znodes or a lock of dcosctl there.`,
    mode === 'mirror' && 'Znodes that are created after this plan was made are not deleted.',
    ephemeralsInTheWay.length > 0 &&
      lossNote(
        `NOT restored, with everything below: ${formatPaths(ephemeralsInTheWay)}. A client has an ephemeral znode there; stop that client first.`,
        [toLoss('the omission of znodes that clients hold', ephemeralsInTheWay)],
      ),
    desired.ephemerals.size > 0 &&
      `Not restored: ${formatCount(desired.ephemerals.size, 'ephemeral znode')}, because the sessions are gone.`,
    desired.members > 0 &&
      `Not restored: ${formatCount(desired.members, 'member')} of Mesos' replicated logs, because the masters write them themselves.`,
  )
}

export const noteUnreadableZnodes = ({ unreadable }: SubtreeDiff): readonly Note[] =>
  omitFalse(
    unreadable.length > 0 &&
      riskNote({
        name: unreadableZnodesRisk,
        description: `NOT restored, because dcosctl may not read them or their ACLs: ${formatPaths(unreadable)}.`,
        extent: toPaths(unreadable),
        ways: ['set zookeeper.auth or zookeeper.sasl in the cluster file to a login that may change them'],
      }),
  )

function clientWarnings({ subtreeDiff, warnings }: SubtreePreviewInput): readonly string[] {
  const { sessionByEphemeralPath } = subtreeDiff.liveTree
  const ephemeralOwnerSessions = new Set(sessionByEphemeralPath.values())
  return omitFalse(
    ...warnings,
    ephemeralOwnerSessions.size > 0 &&
      `${formatCount(ephemeralOwnerSessions.size, 'client')} with ephemeral znodes there will see the changes one by one. Their sessions: ${formatSessions(sessionByEphemeralPath)}.`,
  )
}

function describeLosses(previewInput: SubtreePreviewInput): readonly Note[] {
  const { desired, subtreeDiff, oldestZookeeperVersion, maxBufferBytes } = previewInput
  const containerCreateCount = subtreeDiff.creates.filter(({ znode }) => znode.kind === 'container').length
  const large = subtreeDiff.creates
    .filter(({ znode }) => (znode.data?.length ?? 0) > maxBufferBytes - requestOverheadBytes)
    .map(({ znode }) => znode.path)
  return omitFalse<Note>(
    containerCreateCount > 0 &&
      !supportsContainerZnodes(oldestZookeeperVersion) &&
      `${formatCount(containerCreateCount, 'container')} will become persistent znodes: ZooKeeper ${oldestZookeeperVersion ?? 'of an unknown version'} has no containers.`,
    ...describeLostTtls(desired),
    large.length > 0 &&
      warningNote(
        `Too large for the servers unless you raise jute.maxbuffer: ${formatPaths(large)}.`,
        'large znodes',
        large,
      ),
    'Restored znodes get new versions, zxids and times.',
  )
}

function describeLostTtls({ withoutTtl }: DesiredSubtree): readonly Note[] {
  if (!withoutTtl) return []
  const { leftOut, madePersistent } = withoutTtl
  return omitFalse(
    leftOut.size > 0 && `Not restored, because the servers have no TTLs: ${formatPaths([...leftOut])}.`,
    madePersistent.length > 0 &&
      `The servers have no TTLs, so these parents of lasting znodes never expire: ${formatPaths(madePersistent)}.`,
  ).map(text => alsoInReport(changeNote(text)))
}

/** The least that a request has besides a znode's path and data: its headers, and the check of the lock. */
const minRequestOverheadBytes = 64

/** For servers whose limit is known. @throws DcosctlError REFUSED */
export function refuseLargeZnodes(
  { creates, sets }: Pick<SubtreeDiff, 'creates' | 'sets'>,
  maxBufferBytes: number,
): void {
  const tooLarge = [...creates, ...sets].flatMap(({ znode: { path, data } }) =>
    path.length + (data?.length ?? 0) + minRequestOverheadBytes > maxBufferBytes ? path : [],
  )
  if (tooLarge.length === 0) return
  throw refusedError(
    `These znodes don't fit into a request, which the servers limit to ${maxBufferBytes} bytes: ${formatPaths(tooLarge)}.`,
    'raise jute.maxbuffer on all servers, or restore the other paths one by one',
    suggest`a whole restore has no such limit:  --only zookeeper`,
  )
}

/** Returns the quotas that this client may read. It must have no chroot. */
export async function readQuotas(client: BatchClient): Promise<readonly Quota[]> {
  const textByPath = new Map<ByteString, string>()
  await walkZnodeData(client, quotasPath, {
    onZnode: ({ path, data }) => void textByPath.set(path, String(data ?? '')),
  })
  return parseQuotas(textByPath)
}

/**
 * Names the hard quotas that the restore would exceed. A server checks each change against the usage before its
 * request, so a multi can pass the limit (ZooKeeperServer.checkQuota). Clients are then refused.
 */
export function describeExceededQuotas(quotas: readonly Quota[], subtreeDiff: SubtreeDiff, chroot: string): string[] {
  const chrootPrefix = pathToByteString(chroot)
  return quotas.flatMap(({ limitedPath, hardLimit, usage }) => {
    const usageGrowth = measureGrowth(subtreeDiff, changedPath => isAtOrBelow(chrootPrefix + changedPath, limitedPath))
    const quotaPathText = znodeKeyToPath(limitedPath)
    return units.flatMap(([quotaUnit, setquotaFlag]) => {
      const hardLimitForUnit = hardLimit[quotaUnit]
      const amountAfter = usage[quotaUnit] + usageGrowth[quotaUnit]
      if (hardLimitForUnit === undefined || usageGrowth[quotaUnit] <= 0 || amountAfter <= hardLimitForUnit) return []
      return `${quotaPathText} will have ${amountAfter} ${quotaUnit}, and its hard quota allows ${hardLimitForUnit}. Servers with enforceQuota then refuse writes there, maybe those of this restore too. Raise it first, in zkCli.sh:  setquota ${setquotaFlag} LIMIT ${shellQuoteIfNeeded(quotaPathText)}`
    })
  })
}

const units = [
  ['znodes', '-N'],
  ['bytes', '-B'],
] as const

function measureGrowth({ creates, sets, removes }: SubtreeDiff, covers: (path: ByteString) => boolean): Quota['usage'] {
  const usageGrowth = { znodes: 0, bytes: 0 }
  const addGrowth = (changedZnodePath: ByteString, znodeCountDelta: number, byteDelta: number) => {
    if (!covers(changedZnodePath)) return
    usageGrowth.znodes += znodeCountDelta
    usageGrowth.bytes += byteDelta
  }
  for (const { znode } of creates) addGrowth(znode.path, 1, znode.data?.length ?? 0)
  for (const { znode, bytesBefore } of sets) addGrowth(znode.path, 0, (znode.data?.length ?? 0) - bytesBefore)
  for (const { path, bytesBefore } of removes) addGrowth(path, -1, -bytesBefore)
  return usageGrowth
}
