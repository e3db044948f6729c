// The lock on the masters' disks, for runs that stop ZooKeeper. It needs a majority. The lock is written as `taking`,
// and becomes `running` once a majority has it. This separates a lock that never won, which is ignored, from one that
// has since lost a disk, which still counts.
import { setTimeout as pause } from 'node:timers/promises'
import { LockLost } from '../../../engine/errors.ts'
import { majorityOf } from '../../../plan/facts/zookeeper-members.ts'
import type { Claim } from '../claim.ts'
import { processAlive } from '../process-alive.ts'
import { NoClaim } from '../zookeeper/errors.ts'
import { claimedOnDisks, NobodyWon, NoMajority } from './errors.ts'
import { type DiskClaimNode, textOf } from './format.ts'
import { holdOnDisks } from './hold.ts'
import { type Change, changeDisks, type Disks, lookAtDisks, type Masters } from './look.ts'
import { claimsOn, heldOn, isDriven, tokensOn, withText } from './majority.ts'

export interface DiskClaimOptions {
  readonly run: string
  readonly who: DiskClaimNode['who']
  /** The fencing token from ZooKeeper, if it could be read. The new token must be higher. */
  readonly above?: number
}

export interface Taking extends DiskClaimOptions {
  readonly kind: DiskClaimNode['kind']
  readonly runbook: string
  readonly cluster: string
  readonly now: () => Date
  /** `reachable` means that the operator has accepted fewer than a majority. Only for read-only runs. */
  readonly enough?: 'majority' | 'reachable'
}

/** The number of attempts when runs race for the lock. Random pauses keep the racers from staying in step. */
const attempts = 8
const waitUpTo = 600

/**
 * Takes the lock for a new run.
 * @throws ClusterLockedError, LockRaceError if a race has no winner, NoMajorityError, or REFUSED if an existing lock
 * can't be read
 */
export async function takeDiskClaim(world: Masters, taking: Taking): Promise<Claim> {
  const { run, kind, runbook, cluster, who, now, above = 0, enough = 'majority' } = taking
  const since = now().toISOString()
  for (let look = 1; ; look++) {
    const disks = await lookAtDisks(world)
    const needed = neededOf(disks, enough)
    const others = claimsOn(disks).filter(({ node }) => node.run !== run)
    if (others.some(({ node }) => node.state !== 'taking')) throw claimedOnDisks(others)
    if (look > attempts) throw new NobodyWon(others, disks)
    const highest = Math.max(tokensOn(disks), above)
    // A read-only run does not lock out others, so it needs no new token.
    const token = kind === 'changing' ? highest + 1 : Math.max(highest, 1)
    const node = { format: 1, cluster, run, runbook, kind, who, since, state: 'taking', token } as const
    const free = disks.asked.filter(({ master }) => !others.some(other => other.master === master))
    const taken = free.length >= needed ? await writeClaim(world, free, node, needed) : undefined
    if (taken) return taken
    await pause(Math.random() * waitUpTo)
  }
}

/** @throws NoMajority */
function neededOf(disks: Disks, enough: Taking['enough']): number {
  if (enough === 'reachable' && disks.asked.length > 0) return disks.asked.length
  const majority = majorityOf(disks.masters)
  if (disks.asked.length < majority) throw new NoMajority(disks)
  return majority
}

/** Writes the lock to these disks and confirms it. If too few accept it, removes it again and returns undefined. */
async function writeClaim(
  world: Masters,
  free: Disks['asked'],
  taking: DiskClaimNode,
  needed: number,
): Promise<Claim | undefined> {
  const { run, token, kind } = taking
  const [first, then] = [textOf(taking), textOf({ ...taking, state: 'running' })]
  const laid = await changeDisks(
    world,
    free.map(({ master, claim }) => ({ master, from: claim?.text ?? '', to: first })),
  )
  const mine = withText(laid, first)
  if (mine.length >= needed) {
    const remembered = kind === 'changing' ? { token: { token, run } } : {}
    const confirmed = await changeDisks(
      world,
      mine.map(({ master }) => ({ master, from: first, to: then, ...remembered })),
    )
    if (withText(confirmed, then).length >= needed) return claimed(world, { ...taking, state: 'running' }, needed)
  }
  await removeClaims(
    world,
    free.flatMap(({ master }) => [first, then].map(from => ({ master, from, to: '' }))),
  )
  return undefined
}

/** Removes one text per round, since a disk may hold either the `taking` or the `running` text. */
async function removeClaims(world: Masters, changes: readonly Change[]): Promise<void> {
  const rounds = Map.groupBy(changes, ({ from }) => from)
  for (const round of rounds.values()) await changeDisks(world, round)
}

/**
 * Takes the lock again for a run of this workstation, after a pause or a crash.
 * @throws LockNotHeldError, NoMajorityError, or ClusterLockedError if another run, workstation or live process has it
 */
export const resumeDiskClaim = (world: Masters, driving: DiskClaimOptions): Promise<Claim> =>
  takeOver(world, driving, claims => {
    const { who } = driving
    const elsewhere = claims.filter(({ node }) => node.who.host !== who.host)
    if (elsewhere.length > 0) throw claimedOnDisks(elsewhere, 'It was started on another host.')
    const driven = claims.find(
      claim => isDriven(claim) && claim.node.who.pid !== who.pid && processAlive(claim.node.who.pid),
    )
    if (driven) throw claimedOnDisks(claims, `Process ${driven.node.who.pid} on this host is still working on it.`)
  })

/** Takes over an inactive run of another workstation. @throws NoClaim, NoMajority, Claimed */
export const adoptDiskClaim = (world: Masters, driving: DiskClaimOptions): Promise<Claim> =>
  takeOver(world, driving, refuseWhileDriven)

function refuseWhileDriven(claims: ReturnType<typeof claimsOn>): void {
  if (claims.some(isDriven)) throw claimedOnDisks(claims, 'Its process was active a moment ago.')
}

async function takeOver(
  world: Masters,
  { run, who, above = 0 }: DiskClaimOptions,
  judge: (its: ReturnType<typeof claimsOn>) => void,
): Promise<Claim> {
  const disks = await lookAtDisks(world)
  const claims = claimsOn(disks)
  const others = claims.filter(({ node }) => node.run !== run)
  if (others.length > 0) throw claimedOnDisks(others)
  const its = claims.filter(({ node }) => node.run === run)
  judge(its)
  const newest = its.toSorted((a, b) => b.node.token - a.node.token)[0]
  if (!newest)
    throw disks.unasked.length > 0 && disks.asked.length < majorityOf(disks.masters)
      ? new NoMajority(disks)
      : new NoClaim(run)
  const needed = neededOf(disks, 'majority')
  const token = Math.max(tokensOn(disks), above) + 1
  const node: DiskClaimNode = { ...newest.node, who, state: 'running', token }
  const text = textOf(node)
  const changed = await changeDisks(
    world,
    disks.asked.map(({ master, claim }) => ({ master, from: claim?.text ?? '', to: text, token: { token, run } })),
  )
  const ours = withText(changed, text)
  if (ours.length >= needed) return claimed(world, node, needed)
  // Someone else resumed the run at the same moment, so undo our change on the disks that we reached first.
  const before = new Map(disks.asked.map(({ master, claim }) => [master, claim?.text ?? '']))
  await changeDisks(
    world,
    ours.map(({ master }) => ({ master, from: text, to: before.get(master) ?? '' })),
  )
  const winners = claimsOn(changed).filter(({ text: its }) => its !== text)
  throw winners.length > 0 ? claimedOnDisks(winners) : new NoMajority(changed)
}

/**
 * Releases the lock of a run whose workstation or journal is lost. Returns whether there was one.
 * @throws NoMajority, or Claimed while the run is active
 */
export async function releaseLostOnDisks(world: Masters, run: string): Promise<boolean> {
  const disks = await lookAtDisks(world)
  const its = disks.asked.filter(({ claim }) => claim?.node.run === run)
  if (its.length === 0) return false
  refuseWhileDriven(claimsOn(disks).filter(({ node }) => node.run === run))
  neededOf(disks, 'majority')
  const changed = await changeDisks(
    world,
    disks.asked
      .filter(({ claim }) => claim === undefined || claim.node.run === run)
      .map(({ master, claim }) => ({ master, from: claim?.text ?? '', to: '', released: run })),
  )
  const left = claimsOn(changed).filter(({ node }) => node.run === run)
  if (left.length > 0) throw claimedOnDisks(left, 'Its process was active a moment ago.')
  return true
}

/**
 * Returns the highest fencing token on the masters. A read-only run can pass `a paused run` to tolerate a paused lock.
 * @throws ClusterLockedError if another run holds the lock
 */
export async function refuseIfLockedOnDisks(
  world: Masters,
  beside: 'nobody' | 'a paused run' = 'nobody',
): Promise<{ readonly token: number }> {
  const disks = await lookAtDisks(world)
  const others = heldOn(disks).filter(({ node }) => beside === 'nobody' || node.state === 'running')
  if (others.length > 0) throw claimedOnDisks(others)
  return { token: tokensOn(disks) }
}

function claimed(world: Masters, first: DiskClaimNode, needed: number): Claim {
  const { run, token } = first
  let node = first
  const { hold, stop } = holdOnDisks({ world, run, token, text: textOf(first), enough: needed })

  const turn = async (to: string, released?: string): Promise<void> => {
    if (hold.lost.aborted) throw hold.lost.reason
    const from = textOf(node)
    const changed = await changeDisks(
      world,
      world.file.masters.map(({ name: master }) => ({
        master,
        from,
        to,
        ...(released === undefined ? {} : { released }),
      })),
    )
    const done = changed.asked.filter(({ claim }) => (claim?.text ?? '') === to).length
    if (done >= needed) return
    const why = changed.unasked.map(({ master, why }) => `${master}: ${why}`)
    const other = claimsOn(changed).find(({ node }) => node.run !== run)
    throw new LockLost(
      other
        ? `run ${other.node.run} has it`
        : `too few masters could be reached: ${why.join('; ') || 'it is no longer there'}`,
      run,
    )
  }

  return {
    hold,
    async leave() {
      const next: DiskClaimNode = { ...node, state: 'paused' }
      stop()
      await turn(textOf(next))
      node = next
    },
    /** The release holds even if an unreachable master keeps a copy of the lock. */
    async release() {
      stop()
      await turn('', run)
    },
  }
}
