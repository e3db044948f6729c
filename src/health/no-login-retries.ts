// Keeps `check` from waiting twice for a node that does not answer.
import { NodeUnreachableError } from '../clients/ssh/errors.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'

/** Returns a context that never retries an unreachable node. Use it only for a single pass of checks. */
export function withoutLoginRetries(ctx: ClusterContext): ClusterContext {
  const failures = new Map<string, NodeUnreachableError>()
  const host: ClusterContext['hosts']['host'] = async name => {
    if (failures.has(name)) throw failures.get(name)
    return ctx.hosts.host(name).catch((error: unknown) => {
      if (error instanceof NodeUnreachableError) failures.set(name, error)
      throw error
    })
  }
  return { ...ctx, hosts: { ...ctx.hosts, host }, cache: new Map() }
}
