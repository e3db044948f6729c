// Keeps `check` from waiting twice for a node that does not answer.
import { Unreachable } from '../clients/ssh/errors.ts'
import type { World } from '../cluster/context/world.ts'

/** Returns a context that never retries an unreachable node. Use it only for a single pass of checks. */
export function withoutSecondTries(world: World): World {
  const failures = new Map<string, Unreachable>()
  const host: World['hosts']['host'] = async name => {
    if (failures.has(name)) throw failures.get(name)
    return world.hosts.host(name).catch((error: unknown) => {
      if (error instanceof Unreachable) failures.set(name, error)
      throw error
    })
  }
  return { ...world, hosts: { ...world.hosts, host } }
}
