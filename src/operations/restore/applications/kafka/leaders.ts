// Chooses the leader of a partition from what its replicas have on disk.

import type { KafkaReplica } from './replica-report.ts'

const compareEnds = (a: KafkaReplica, b: KafkaReplica): number => Number(a.endOffset - b.endOffset)

/**
 * Returns the replicas that have every acknowledged message: those with the longest log in the latest leader epoch. A
 * longer log of an earlier epoch ends in messages that were never committed. A log whose messages have all expired may
 * have no epoch, and then counts by its end alone.
 */
export function findMostCompleteReplicas(replicas: readonly KafkaReplica[]): readonly KafkaReplica[] {
  const latest = replicas.toSorted((a, b) => a.epoch - b.epoch || compareEnds(a, b)).at(-1)
  if (!latest) return []
  const best = replicas
    .filter(replica => replica.epoch < 0 && compareEnds(replica, latest) > 0)
    .reduce((a, b) => (compareEnds(b, a) > 0 ? b : a), latest)
  return replicas.filter(({ epoch, endOffset }) => epoch === best.epoch && endOffset === best.endOffset)
}

/** Returns the brokers of a partition. They differ from `assigned` if it was moved since. */
export function fitAssignmentToDisks(assigned: readonly number[], holders: readonly number[]): readonly number[] {
  const added = holders.filter(broker => !assigned.includes(broker)).sort((a, b) => a - b)
  const replaced = assigned.filter(broker => !holders.includes(broker)).slice(0, added.length)
  return [...assigned.filter(broker => !replaced.includes(broker)), ...added]
}
