// Chooses among the copies that a restore of all of ZooKeeper has set aside. Pure.
//
// A copy that has lost a log at the border of an epoch looks intact, and may be in the majority. But zxids count up
// within an epoch, so each zxid that another copy shows in that place is a transaction that it lacks.

import { formatCount } from '../../../base/text/format.ts'
import { countInEpoch, getEpoch, maxZxid } from '../../../formats/zookeeper/choose-files.ts'
import { formatHex } from '../../../formats/zookeeper/damage.ts'
import { changeNote, type Note, warningNote } from '../../../plan/notes.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { KeptCopy } from './kept-data.ts'

export type CopyFacts = Omit<KeptCopy, 'files' | 'largestZnode'>

export interface Electorate {
  readonly voters: readonly NodeName[]
  /** The members whose files did not make the tree that they served, when the restore was planned. */
  readonly knownIncomplete: readonly NodeName[]
}

export interface CopyChoice<C> {
  readonly copy: C
  /** Set if even this copy lacks transactions before its end. */
  readonly isIncomplete: boolean
  readonly notes: readonly Note[]
}

/** Servers that were stopped together end at most this far apart. */
const maxStopSpreadMs = 60_000

/** Takes the copy that would win an election, unless it lacks transactions and another does not. */
export function chooseAmongCopies<C extends CopyFacts>(
  copies: readonly C[],
  { voters, knownIncomplete }: Electorate,
): CopyChoice<C> | undefined {
  const sorted = sortLikeElection(copies, voters)
  const [elected] = sorted
  if (!elected) return undefined

  const countSkipped = (copy: C) =>
    Math.max(countSkippedTransactions(copy, copies), Number(knownIncomplete.includes(copy.node)))
  // A member that was down for long may be complete, and still lack far more.
  const isCurrent = (copy: C) =>
    countLaterTransactions(copy, elected) <= countSkipped(elected) ||
    (elected.lastTimeMs ?? Infinity) - (copy.lastTimeMs ?? -Infinity) <= maxStopSpreadMs
  const copy = sorted.find(each => countSkipped(each) === 0 && isCurrent(each)) ?? elected

  const notes = sorted.flatMap(other => (other === copy ? [] : describeUnused(other, copy, countSkipped(other) > 0)))
  return { copy, isIncomplete: countSkipped(copy) > 0, notes }
}

/** Sorts as apache/zookeeper FastLeaderElection does. Of equal candidates, those of the majority are first. */
function sortLikeElection<C extends CopyFacts>(copies: readonly C[], voters: readonly NodeName[]): readonly C[] {
  const countAlike = ({ sha256 }: C) => copies.filter(copy => copy.sha256 === sha256).length
  return copies.toSorted(
    (a, b) =>
      Number(voters.includes(b.node)) - Number(voters.includes(a.node)) ||
      Number(b.epoch - a.epoch) ||
      Number(b.zxid - a.zxid) ||
      countAlike(b) - countAlike(a),
  )
}

/** Counts the transactions that are known to lie where the copy's logs jump to a later epoch. */
function countSkippedTransactions({ epochJumps }: CopyFacts, copies: readonly CopyFacts[]): number {
  // The end of a server's last epoch may hold proposals that the next leader has dropped.
  const committed = copies.flatMap(({ epoch, seenZxids }) => seenZxids.filter(zxid => getEpoch(zxid) < epoch))
  const counts = epochJumps.map(({ from, to, beginsFile }) => (beginsFile ? countBetween(from, to, committed) : 0))
  return counts.reduce((sum, count) => sum + count, 0)
}

const countLaterTransactions = (copy: CopyFacts, newer: CopyFacts): number =>
  countBetween(copy.zxid, newer.zxid + 1n, newer.seenZxids)

/** Counts the transactions between two zxids that there must have been, since these zxids were seen. */
function countBetween(after: bigint, before: bigint, seenZxids: readonly bigint[]): number {
  const between = seenZxids.filter(zxid => zxid > after && zxid < before)
  let count = 0
  for (const [epoch, zxids] of Map.groupBy(between, getEpoch))
    count += countInEpoch(zxids.reduce(maxZxid)) - (epoch === getEpoch(after) ? countInEpoch(after) : 0)
  return count
}

function describeUnused(other: CopyFacts, chosen: CopyFacts, isIncomplete: boolean): readonly Note[] {
  const subject = `The copy on ${other.node}`
  const laterCount = countLaterTransactions(chosen, other)
  if (isIncomplete && laterCount > 0) {
    const text = `${subject} lacks earlier transactions, and is not used. Its last ${formatCount(laterCount, 'transaction')} will be lost too.`
    return [warningNote(text, `the end of the copy on ${other.node}`, laterCount)]
  }
  if (isIncomplete) return [changeNote(`${subject} lacks transactions, and is not used.`)]
  if (other.sha256 === chosen.sha256) return []
  if (other.zxid !== chosen.zxid)
    return [changeNote(`${subject} ends at ${formatHex(other.zxid)}, and would lose an election.`)]

  const text = `${subject} has other znodes at the same zxid, and is not used. Nothing shows which one is complete.`
  return [warningNote(text, `another tree on ${other.node}`)]
}
