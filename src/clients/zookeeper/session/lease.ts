// Computes until when a ZooKeeper session surely lives.
// The leader expires a session that it has not heard of for the time-out. It hears of it at
// handshakes, and from each follower twice a tick (apache/zookeeper `Leader.lead`, `LearnerHandler`
// PING and REVALIDATE). A read proves nothing: a follower cut off from the leader still answers
// reads. A committed request proves that follower and leader are connected, so that all reports
// sent before it have arrived.

interface Answered {
  readonly sentAt: number
  readonly answeredAt: number
}

/** In ms of the session's clock. */
export interface Lease {
  /** The leader heard of the session at this time or later. */
  readonly heardSince: number
  /** Answered so long ago that it was reported: the next committed request proves it. */
  readonly reported: Answered | undefined
  /** Answered, but perhaps not reported yet. */
  readonly fresh: Answered | undefined
}

/** Followers report each half tick. A time-out has 2 to 20 ticks, usually 10 or more. */
const report = 1 / 10
/** Reserve for clocks that run at different speeds. */
const drift = 1 / 20

/** `sentAt`: when the handshake was sent. */
export function afterHandshake(proof: Lease | undefined, sentAt: number): Lease {
  return { heardSince: Math.max(proof?.heardSince ?? sentAt, sentAt), reported: undefined, fresh: undefined }
}

/** `committed`: it was a change and succeeded. */
export function afterAnswer(
  proof: Lease,
  answer: Answered & { readonly committed: boolean },
  timeoutMs: number,
): Lease {
  const { sentAt, answeredAt, committed } = answer
  const { heardSince, fresh } = proof
  const due = fresh !== undefined && sentAt - fresh.answeredAt >= timeoutMs * report
  const reported = due ? fresh : proof.reported
  return {
    heardSince: committed && reported ? Math.max(heardSince, reported.sentAt) : heardSince,
    reported,
    fresh: due || !fresh ? { sentAt, answeredAt } : fresh,
  }
}

/** From this time on the session may be gone, and somebody else may own its ephemeral znodes. */
export const aliveUntil = (proof: Lease, timeoutMs: number): number => proof.heardSince + timeoutMs * (1 - drift)
