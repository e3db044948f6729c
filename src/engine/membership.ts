// Drops nodes from a run once the cluster has marked them gone for good.
import type { NodeName } from '../plan/types.ts'
import { unlessAborted } from './countdown.ts'
import type { Drive } from './driver.ts'
import type { MissingNode } from './ports.ts'

/** The minimum time between checks for gone nodes. A waiting gate polls far more often. */
const minIntervalMs = 15_000

interface Look {
  readonly atMs: number
  /** The check in progress, shared by all lanes that ask in the meantime. */
  pending?: Promise<readonly MissingNode[]> | undefined
}

const lastLooks = new WeakMap<Drive['state'], Look>()

/**
 * Journals the nodes that are gone for good, and returns those that are only absent. If the check fails, no node is
 * dropped.
 */
export function dropGoneNodes(drive: Drive): Promise<readonly MissingNode[]> {
  const pending = lastLooks.get(drive.state)?.pending
  if (pending) return pending
  const look: Look = { atMs: drive.ports.clock.monotonic() }
  lastLooks.set(drive.state, look)
  look.pending = findAndDrop(drive).finally(() => {
    look.pending = undefined
  })
  return look.pending
}

/**
 * Checks for gone nodes at intervals during a wait, or at once if `isLastChance`. Returns true if a node was dropped.
 */
export async function dropWhileWaiting(drive: Drive, isLastChance: boolean): Promise<boolean> {
  const now = drive.ports.clock.monotonic()
  const last = lastLooks.get(drive.state) ?? { atMs: now }
  lastLooks.set(drive.state, last)
  const before = drive.state.dropped.size
  if (isLastChance || now - last.atMs >= minIntervalMs) await dropGoneNodes(drive)
  return drive.state.dropped.size > before
}

async function findAndDrop({ ports, state, stopping, record }: Drive): Promise<readonly MissingNode[]> {
  if (!ports.membership) return []
  const answer = await unlessAborted(ports.membership.findMissing(state.plan, ports.world), stopping).catch(
    () => undefined,
  )
  const missing = (answer?.got ?? []).filter(({ node, id }) => state.dropped.get(node) !== id)
  const gone = missing.filter(({ isGone }) => isGone)
  if (gone.length > 0) await record(...gone.map(({ node, id }) => ({ event: 'node-dropped', node, id }) as const))
  return missing.filter(({ isGone }) => !isGone)
}

export const isDropped = ({ state }: Drive, node: NodeName): boolean => state.dropped.has(node)
