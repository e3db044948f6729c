// The lock in ZooKeeper for runs that change the cluster. Only one racer can win, because a new driver (the process
// that executes the run) raises the token counter in the same multi, at the version that it read. A process remains the
// driver as long as the counter is unchanged.
import { setTimeout as pause } from 'node:timers/promises'
import type { SessionClock } from '../../../clients/zookeeper/session/clock.ts'
import { BadVersion, ConnectionLost, NodeExists, NoNode } from '../../../clients/zookeeper/session/errors.ts'
import { anyVersion, type MultiOp } from '../../../clients/zookeeper/session/requests.ts'
import type { Session } from '../../../clients/zookeeper/session/session.ts'
import { LockLost } from '../../../engine/errors.ts'
import type { Claim } from '../claim.ts'
import { processAlive } from '../process-alive.ts'
import { Claimed, NoClaim, Unconfirmed } from './errors.ts'
import { type ClaimNode, type HolderNode, paths, toBytes, type Who } from './format.ts'
import { holdInZookeeper } from './hold.ts'
import { type LockState, readLockState } from './lock-state.ts'
import { type Counter, createZnodes, currentToken, raiseToken } from './token.ts'

export interface ClaimOptions {
  readonly session: Session
  readonly clock: SessionClock
  readonly run: string
  readonly who: Who
  readonly now: () => Date
}

/**
 * Takes the lock for a new run. Close the session after `leave` or `release`.
 * @throws ClusterLockedError, or DcosctlError REFUSED if an existing lock can't be read
 */
export async function takeClaim(
  driving: ClaimOptions & Pick<ClaimNode, 'runbook' | 'cluster' | 'restores'>,
): Promise<Claim> {
  await createZnodes(driving.session)
  return becomeDriver(driving, ({ claim, holder }) => {
    if (claim || holder) throw new Claimed(claim?.node, holder?.node)
    const { run, runbook, cluster, restores, who, now } = driving
    return { format: 1, cluster, run, runbook, restores, who, since: now().toISOString(), state: 'running', token: 0 }
  })
}

/**
 * Takes the lock again for a run of this workstation after a pause or a crash: at once if the old session is reused,
 * otherwise once it has expired.
 * @param oldSessionTimeoutMs how long to wait for the old session
 * @throws LockNotHeldError, or ClusterLockedError if another run, workstation or process has it
 */
export async function resumeClaim(driving: ClaimOptions & { readonly oldSessionTimeoutMs: number }): Promise<Claim> {
  const { session, clock, run, who, oldSessionTimeoutMs } = driving
  const until = clock.monotonic() + oldSessionTimeoutMs
  await createZnodes(session)
  return becomeDriver(driving, ({ claim, holder }) => {
    if (!claim) throw new NoClaim(run)
    if (claim.node.run !== run) throw new Claimed(claim.node, holder?.node)
    if (claim.node.who.host !== who.host) {
      throw new Claimed(claim.node, holder?.node, 'It was started on another host.')
    }
    if (!holder) return claim.node
    if (holder.stat.ephemeralOwner === session.id) {
      const { pid } = holder.node.who
      if (pid === who.pid || !processAlive(pid)) return claim.node
      // Detach instead of closing: the session belongs to a process that is still running.
      session.detach()
      throw new Claimed(claim.node, holder.node, `Process ${pid} on this host is still working on it.`)
    }
    if (clock.monotonic() >= until) throw new Claimed(claim.node, holder.node)
    return 'wait'
  })
}

/** Takes over an inactive run of another workstation. @throws NoClaim, Claimed */
export async function adoptClaim(driving: ClaimOptions): Promise<Claim> {
  const { session, run } = driving
  await createZnodes(session)
  return becomeDriver(driving, ({ claim, holder }) => {
    if (!claim) throw new NoClaim(run)
    if (claim.node.run !== run) throw new Claimed(claim.node, holder?.node)
    if (holder && holder.stat.ephemeralOwner !== session.id) {
      throw new Claimed(claim.node, holder.node, 'Its process was active a moment ago.')
    }
    return claim.node
  })
}

/** The delay between attempts while an old session expires. */
const retryIntervalMs = 100

/** Makes this process the holder of the lock that `admit` returns. Retries if another process was faster. */
async function becomeDriver(driving: ClaimOptions, admit: (seen: LockState) => ClaimNode | 'wait'): Promise<Claim> {
  const { session } = driving
  for (;;) {
    const counter = await currentToken(session)
    const seen = await readLockState(session)
    const admitted = admit(seen)
    if (admitted === 'wait') {
      await pause(retryIntervalMs)
      continue
    }
    const node: ClaimNode = { ...admitted, who: driving.who, state: 'running', token: counter.token + 1 }
    try {
      return claimed(driving, node, await raiseToken(session, counter, driverChanges(driving, node, seen)))
    } catch (thrown) {
      if (await isOurs(driving, node, thrown)) {
        return claimed(driving, node, { token: counter.token + 1, version: counter.version + 1 })
      }
    }
  }
}

function connectionLost(thrown: unknown): undefined {
  if (!(thrown instanceof ConnectionLost)) throw thrown
}

function driverChanges(
  { run, who, now }: ClaimOptions,
  node: ClaimNode,
  { claim, holder }: LockState,
): readonly MultiOp[] {
  const driver: HolderNode = { format: 1, run, who, since: now().toISOString(), token: node.token }
  return [
    claim
      ? { set: paths.claim, data: toBytes(node), version: claim.version }
      : { create: paths.claim, data: toBytes(node), mode: 'persistent' },
    ...(holder ? [{ remove: paths.holder, version: holder.stat.version }] : []),
    { create: paths.holder, data: toBytes(driver), mode: 'ephemeral' },
  ]
}

/** Returns true if the write succeeded despite the error, because only the reply was lost. False means try again. */
async function isOurs({ session, run }: ClaimOptions, node: ClaimNode, thrown: unknown): Promise<boolean> {
  if (thrown instanceof BadVersion || thrown instanceof NodeExists || thrown instanceof NoNode) return false
  if (!(thrown instanceof ConnectionLost && thrown.sent)) throw thrown
  const { claim, holder } = await readLockState(session).catch((cause: unknown) => {
    throw new Unconfirmed(run, cause)
  })
  return claim?.node.token === node.token && holder?.stat.ephemeralOwner === session.id
}

function claimed({ session, clock, run }: ClaimOptions, node: ClaimNode, { token, version }: Counter): Claim {
  const stillDriver: MultiOp = { check: paths.token, version }
  const guard: readonly MultiOp[] = [
    stillDriver,
    { check: paths.claim, version: anyVersion },
    { check: paths.holder, version: anyVersion },
  ]
  const { hold, stop } = holdInZookeeper({ session, clock, run, token, guard })

  /** Applies the changes only if we are still the driver. Safe to repeat after a lost connection. */
  const asDriver = async (changes: readonly MultiOp[], isDone: (seen: LockState) => boolean): Promise<void> => {
    for (;;) {
      try {
        return await session.multi([stillDriver, ...changes])
      } catch (thrown) {
        if (thrown instanceof ConnectionLost && !hold.lost.aborted) {
          const seen = await readLockState(session).catch(connectionLost)
          if (seen && isDone(seen)) return
          continue
        }
        if (hold.lost.aborted) throw hold.lost.reason
        if (thrown instanceof BadVersion) throw new LockLost('another process has taken it', run, thrown)
        if (thrown instanceof NoNode) throw new LockLost('it was removed, or its session ended', run, thrown)
        throw thrown
      }
    }
  }
  const write = (next: ClaimNode): MultiOp => ({ set: paths.claim, data: toBytes(next), version: anyVersion })
  const removeHolder: MultiOp = { remove: paths.holder, version: anyVersion }

  return {
    hold,
    async leave() {
      const next: ClaimNode = { ...node, state: 'paused' }
      await asDriver([write(next), removeHolder], ({ claim, holder }) => claim?.node.state === 'paused' && !holder)
      stop()
    },
    async release() {
      await asDriver(
        [{ remove: paths.claim, version: anyVersion }, removeHolder],
        ({ claim }) => claim === undefined || claim.node.token !== token,
      )
      stop()
    },
  }
}
