// Finds out who holds the lock, in ZooKeeper and on the masters' disks. Read-only.

import { whoami } from '../../cli/whoami.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import type { World } from '../context/world.ts'
import { lookAtDisks } from './disks/look.ts'
import { heldOn, isDriven } from './disks/majority.ts'
import { processAlive } from './process-alive.ts'
import { readLock } from './session.ts'
import type { ClaimNode, Who } from './zookeeper/format.ts'

export interface LockHeld extends Pick<ClaimNode, 'cluster' | 'run' | 'runbook' | 'who' | 'since' | 'restores'> {
  readonly state: 'running' | 'paused' | 'taking'
  /** The process that executes the run now, if there is one. */
  readonly driver: Who | undefined
  readonly where: 'ZooKeeper' | "the masters' disks"
}

/**
 * Returns the run that holds the lock, or undefined if there is none.
 * @throws if neither ZooKeeper nor the disks answer
 */
export async function lockHeld(world: World, read = readLock): Promise<LockHeld | undefined> {
  const [inZookeeper, onDisks] = await Promise.allSettled([read(world), lookAtDisks(world)])
  if (inZookeeper.status === 'fulfilled' && inZookeeper.value.claim) {
    const { claim, holder } = inZookeeper.value
    return { ...shown(claim.node), driver: living(holder?.node.who), where: 'ZooKeeper' }
  }
  if (onDisks.status === 'rejected') throw onDisks.reason
  const held = heldOn(onDisks.value)
  const [newest] = held.toSorted((a, b) => b.node.token - a.node.token)
  if (newest) {
    const { node } = newest
    const driven = held.some(claim => claim.node.run === node.run && isDriven(claim))
    return { ...shown(node), driver: living(driven ? node.who : undefined), where: "the masters' disks" }
  }
  if (inZookeeper.status === 'rejected') throw inZookeeper.reason
  return undefined
}

/** The cluster treats a killed process as alive for up to a minute, so check the pid if it ran on this host. */
const living = (who: Who | undefined): Who | undefined =>
  who && who.host === whoami().host && !processAlive(who.pid) ? undefined : who

const shown = <S extends string>({
  cluster,
  run,
  runbook,
  who,
  since,
  state,
  restores,
}: Omit<ClaimNode, 'state'> & { state: S }) => ({
  cluster,
  run,
  runbook,
  who,
  since,
  state,
  ...(restores && { restores }),
})

/** Returns text like `upgrade` or `restore of path:/shop from BACKUP with --how mirror`. */
export function sayWork({ runbook, restores }: Pick<ClaimNode, 'runbook' | 'restores'>): string {
  if (!restores) return runbook === 'rehearse-upgrade' ? 'rehearsal' : runbook
  const { only, backup, how } = restores
  return `restore of ${quoteIfNeeded(only)} from ${backup}${how === 'merge' ? '' : ` with --how ${how}`}`
}

export function sayLock({ run, runbook, who, since, state, driver, where, restores }: LockHeld): string {
  const driven = driver ? `active on ${driver.host} (${driver.user})` : 'no process is working on it'
  const says = `${runbook} ${run} is ${state}, ${driven}; started ${since} by ${who.user}@${who.host}${restores ? `; a ${sayWork({ runbook, restores })}` : ''}`
  return where === 'ZooKeeper' ? says : `${says}; its lock is on the masters' disks`
}
