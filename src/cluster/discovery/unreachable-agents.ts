// Lists unreachable agents, their hosts, and whether those have new ids now.

import { errorMessage, OperationError } from '../../base/errors.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { withTimeLimit } from '../../base/time-limit.ts'
import { fetchRegistry } from '../../clients/mesos/registry.ts'
import type { UnreachableOrGoneAgent } from '../../formats/replicated-log/registry.ts'
import { isIpv4Address } from '../../plan/facts/node-name.ts'
import type { NodeName } from '../../plan/types.ts'
import { sanitizeName } from '../../plan/values.ts'
import { getOrCreate, oncePerContext } from '../context/cache.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { findAgentHostsInBackups, findAgentHostsInJournals } from './agent-hosts.ts'
import { fetchAgents, getAgentName, getMesosLeaderClient } from './mesos-leader.ts'

export interface AgentHost {
  readonly node: NodeName
  readonly address: string
}

export interface UnreachableAgent extends UnreachableOrGoneAgent {
  readonly host: AgentHost | { readonly unknown: string }
  /** The id under which the host is registered now, if its disk was wiped or replaced. */
  readonly newId: string | undefined
}

/**
 * Returns the agents that Mesos lists as unreachable, each with its host and new id if known.
 * @throws DcosctlError REFUSED if no master leads with a recovered registry
 */
export async function findUnreachableAgents(
  ctx: ClusterContext,
  identity?: string,
): Promise<readonly UnreachableAgent[]> {
  const { unreachable } = await fetchRegistry(await getMesosLeaderClient(ctx))
  if (unreachable.length === 0) return []
  const [{ agents }, { known, why }] = await Promise.all([
    fetchAgents(ctx),
    lookUpHostsCached(ctx, unreachable, identity),
  ])
  return unreachable.map(lost => {
    const address = known.get(lost.id)
    if (address === undefined || !isIpv4Address(address)) {
      const unknown = why ?? 'no upgrade from this host and no signed backup names it'
      return { ...lost, host: { unknown }, newId: undefined }
    }
    const node = getAgentName(ctx, { id: lost.id, address })
    return {
      ...lost,
      host: { node, address },
      newId: agents.find(current => current.standing === 'active' && current.address === address)?.id,
    }
  })
}

/** Returns the node name of the agent's host, or the agent's id if the host is unknown. */
export const getLostAgentName = ({ id, host }: UnreachableAgent): NodeName =>
  'node' in host ? host.node : sanitizeName(id)

/** Returns the unreachable agents that nobody has drained. */
export const findUndrainedUnreachableAgents = async (
  ctx: ClusterContext,
): Promise<readonly { readonly node: NodeName; readonly id: string }[]> =>
  (await findUnreachableAgents(ctx))
    .filter(({ deactivated }) => !deactivated)
    .map(agent => ({ node: getLostAgentName(agent), id: agent.id }))

interface HostLookup {
  readonly known: ReadonlyMap<string, string>
  /** The reason why the backups could not be read. */
  readonly why?: string
}

/** Caches the hosts found for unreachable agents, since gates poll every few seconds and the store may be slow. */
const getHostLookups = oncePerContext(() => new Map<string, Promise<HostLookup>>())

function lookUpHostsCached(
  ctx: ClusterContext,
  lost: readonly UnreachableOrGoneAgent[],
  identity: string | undefined,
): Promise<HostLookup> {
  const key = [identity, ...lost.map(({ id }) => id)].join()
  return getOrCreate(getHostLookups(ctx), key, () => lookUpHosts(ctx, lost, identity))
}

async function lookUpHosts(
  ctx: ClusterContext,
  lost: readonly UnreachableOrGoneAgent[],
  identity: string | undefined,
): Promise<HostLookup> {
  const known = await findAgentHostsInJournals(ctx)
  const others = lost.filter(({ id }) => !known.has(id))
  if (others.length === 0) return { known }
  try {
    const more = await withTimeLimit(storeTimeoutMs, findAgentHostsInBackups(ctx, others, identity), storeTimeoutError)
    return { known: new Map([...known, ...more]) }
  } catch (error) {
    return { known, why: errorMessage(error) }
  }
}

/** The time limit for looking up agents' hosts in backups, so that a silent store can't block a health check. */
const storeTimeoutMs = 20_000

const storeTimeoutError = () => new OperationError(`the backups can't be read within ${storeTimeoutMs / 1000} s`)

/** Returns text like `a2 has the new id …-S7; its old id …-S2 is unreachable since 2026-11-20T02:11Z`. */
export function describeUnreachableAgent({ id: itsId, since, host, newId }: UnreachableAgent): string {
  const id = sanitizeName(itsId)
  const when = `unreachable since ${since.slice(0, 16)}Z`
  if ('unknown' in host) return `${id} on an unknown host is ${when}`
  return newId === undefined
    ? `${host.node} (${id}) is ${when}`
    : `${host.node} has the new id ${sanitizeName(newId)}; its old id ${id} is ${when}`
}

/** Returns a hint to run `agent forget`, or undefined if the agents' hosts are expected to come back. */
export function suggestForgettingAgent(lost: readonly UnreachableAgent[]): Suggestion | undefined {
  const replaced = lost.find(({ newId }) => newId !== undefined)
  const stranger = lost.find(({ host }) => 'unknown' in host)
  if (replaced)
    return suggest`if its disk was wiped or replaced, remove the old id:  dcosctl agent forget ${replaced.id}`
  return stranger && suggest`if that agent is gone for good, remove its id:  dcosctl agent forget ${stranger.id}`
}
