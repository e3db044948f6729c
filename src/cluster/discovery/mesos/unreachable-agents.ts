// Lists unreachable agents, finds their hosts in journals and backups, and says whether those have new ids now.

import { z } from 'zod'
import { errorMessage, OperationError } from '../../../base/errors.ts'
import { type Suggestion, suggest } from '../../../base/text/suggestion.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'
import { fetchRegistry, parseRegistry } from '../../../clients/mesos/registry.ts'
import { getRunsFolder, listRuns } from '../../../engine/runs.ts'
import type { UnreachableOrGoneAgent } from '../../../formats/replicated-log/registry.ts'
import { isIpv4Address } from '../../../plan/facts/node-name.ts'
import { listChecks, type NodeName } from '../../../plan/types.ts'
import { sanitizeName } from '../../../plan/values.ts'
import { readStreamToBuffer } from '../../../store/bytes.ts'
import type { Manifest } from '../../../store/manifest.ts'
import { readBackupObject } from '../../../store/open-object.ts'
import { loadAgeDecrypter } from '../../config/identity-file.ts'
import { oncePerContext } from '../../context/cache.ts'
import { type ClusterContext, maxResponseBytes } from '../../context/cluster-context.ts'
import { getBackupCatalog } from '../store/newest-backup.ts'
import { fetchAgents, getAgentName, getMesosLeaderClient } from './mesos-leader.ts'

export interface AgentHost {
  readonly node: NodeName
  readonly address: string
}

export interface UnreachableAgent extends UnreachableOrGoneAgent {
  readonly host: AgentHost | { readonly unknown: string }
  /** The id under which the host is registered now, as after a new disk, or a boot with less memory. */
  readonly newId: string | undefined
}

/**
 * Returns the agents that Mesos lists as unreachable, each with its host and new id if known.
 * @throws DcosctlError REFUSED if no master leads with a recovered registry
 */
export async function findUnreachableAgents(
  ctx: ClusterContext,
  ageIdentityFile?: string,
): Promise<readonly UnreachableAgent[]> {
  const { unreachable } = await fetchRegistry(await getMesosLeaderClient(ctx))
  if (unreachable.length === 0) return []
  const [{ agents }, { addressById, storeError }] = await Promise.all([
    fetchAgents(ctx),
    lookUpHostsCached(ctx, unreachable, ageIdentityFile),
  ])
  return unreachable.map(lostAgent => {
    const hostAddress = addressById.get(lostAgent.id)
    if (hostAddress === undefined || !isIpv4Address(hostAddress)) {
      const unknownHostReason = storeError ?? 'no upgrade from this host and no signed backup names it'
      return { ...lostAgent, host: { unknown: unknownHostReason }, newId: undefined }
    }
    const lostAgentName = getAgentName(ctx, { id: lostAgent.id, address: hostAddress })
    return {
      ...lostAgent,
      host: { node: lostAgentName, address: hostAddress },
      newId: agents.find(mesosAgent => mesosAgent.state === 'active' && mesosAgent.address === hostAddress)?.id,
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
    .map(unreachableAgent => ({ node: getLostAgentName(unreachableAgent), id: unreachableAgent.id }))

interface HostLookup {
  readonly addressById: ReadonlyMap<string, string>
  /** The reason why the backups could not be read. */
  readonly storeError?: string
}

/** Caches the hosts found for unreachable agents, since gates poll every few seconds and the store may be slow. */
const getHostLookups = oncePerContext(() => new Map<string, Promise<HostLookup>>())

function lookUpHostsCached(
  ctx: ClusterContext,
  lostAgents: readonly UnreachableOrGoneAgent[],
  ageIdentityFile: string | undefined,
): Promise<HostLookup> {
  const cacheKey = [ageIdentityFile, ...lostAgents.map(({ id }) => id)].join()
  return getHostLookups(ctx).getOrInsertComputed(cacheKey, () => lookUpHosts(ctx, lostAgents, ageIdentityFile))
}

async function lookUpHosts(
  ctx: ClusterContext,
  lostAgents: readonly UnreachableOrGoneAgent[],
  keyFile: string | undefined,
): Promise<HostLookup> {
  const addressByAgentId = await findAgentHostsInJournals(ctx)
  const unplaced = lostAgents.filter(({ id }) => !addressByAgentId.has(id))
  if (unplaced.length === 0) return { addressById: addressByAgentId }
  try {
    const more = await withTimeLimit(storeTimeoutMs, findAgentHostsInBackups(ctx, unplaced, keyFile), storeTimeoutError)
    return { addressById: new Map([...addressByAgentId, ...more]) }
  } catch (error) {
    return { addressById: addressByAgentId, storeError: errorMessage(error) }
  }
}

/** The time limit for looking up agents' hosts in backups, so that a silent store can't block a health check. */
const storeTimeoutMs = 20_000

const storeTimeoutError = () => new OperationError(`the backups can't be read within ${storeTimeoutMs / 1000} s`)

/** A drained agent may have been switched off on purpose. One that is back with a new id was not. */
export const isDrainedAndOff = ({ deactivated, newId }: UnreachableAgent): boolean =>
  deactivated === true && newId === undefined

/** Returns text like `a2 has the new id …-S7; its old id …-S2 is unreachable since 2026-11-20T02:11Z`. */
export function describeUnreachableAgent({ id: rawId, since, host, newId }: UnreachableAgent): string {
  const sanitizedId = sanitizeName(rawId)
  const sinceText = `unreachable since ${since.slice(0, 16)}Z`
  if ('unknown' in host) return `${sanitizedId} on an unknown host is ${sinceText}`
  return newId === undefined
    ? `${host.node} (${sanitizedId}) is ${sinceText}`
    : `${host.node} has the new id ${sanitizeName(newId)}; its old id ${sanitizedId} is ${sinceText}`
}

/** Returns a hint to run `agent forget`, or undefined if the agents' hosts are expected to come back. */
export function suggestForgettingAgent(lostAgents: readonly UnreachableAgent[]): Suggestion | undefined {
  const replacedAgent = lostAgents.find(({ newId }) => newId !== undefined)
  const noHostAgent = lostAgents.find(({ host }) => 'unknown' in host)
  if (replacedAgent) return suggest`the old id won't return, so remove it:  dcosctl agent forget ${replacedAgent.id}`
  return noHostAgent && suggest`if that agent is gone for good, remove its id:  dcosctl agent forget ${noHostAgent.id}`
}

/** Host addresses by agent id. */
type AddressesById = ReadonlyMap<string, string>

const agentList = z.array(z.object({ node: z.string(), address: z.string(), id: z.string() }))
const plannedAgents = z.object({
  type: z.literal('as-before'),
  baseline: z.object({ agents: agentList, otherAgents: agentList.default([]) }),
})

/** Returns agent addresses by id, from the journals of upgrades, restarts and drains that ran on this workstation. */
async function findAgentHostsInJournals({ file }: ClusterContext): Promise<AddressesById> {
  const journaledRuns = await listRuns(getRunsFolder(process.env, file.cluster.name))
  const addressEntries = journaledRuns.flatMap(run => {
    if (!('state' in run)) return []
    const agents = listChecks(run.state.plan).flatMap(plannedCheck => {
      const parsedCheck = plannedAgents.safeParse(plannedCheck).data
      return parsedCheck ? [...parsedCheck.baseline.agents, ...parsedCheck.baseline.otherAgents] : []
    })
    return agents.flatMap(({ node, id, address }) =>
      [id, run.state.newIds.get(node) ?? id].map(each => [each, address] as const),
    )
  })
  return new Map(addressEntries)
}

/**
 * Returns agent addresses by id, from the newest signed backup before each agent was lost. Unsigned backups could name
 * a wrong host.
 * @param ageKeyFile decrypts backups; without it encrypted ones are skipped
 */
async function findAgentHostsInBackups(
  ctx: ClusterContext,
  lostAgents: readonly UnreachableOrGoneAgent[],
  ageKeyFile: string | undefined,
): Promise<AddressesById> {
  const hostByAgentId = new Map<string, string>()
  let agentsWithoutHost = lostAgents
  for await (const catalogEntry of (await getBackupCatalog(ctx)).newestFirst()) {
    if (agentsWithoutHost.length === 0) break
    if (catalogEntry.kind !== 'whole' || catalogEntry.signed.by !== 'trusted') continue
    const { manifest } = catalogEntry
    const agentsLostAfterBackup = agentsWithoutHost.filter(({ since }) => manifest.started < since)
    if (agentsLostAfterBackup.length === 0) continue
    for (const { id, hostname } of await readAgentsInBackup(ctx, manifest, ageKeyFile)) hostByAgentId.set(id, hostname)
    agentsWithoutHost = agentsWithoutHost.filter(agentWithoutHost => !agentsLostAfterBackup.includes(agentWithoutHost))
  }
  return hostByAgentId
}

async function readAgentsInBackup(ctx: ClusterContext, manifest: Manifest, ageIdentityFile: string | undefined) {
  const registryObject = manifest.objects.find(({ content }) => content.kind === 'mesos-registry')
  if (!registryObject || (registryObject.name.endsWith('.age') && ageIdentityFile === undefined)) return []
  const location = { store: await ctx.store(), cluster: ctx.file.cluster.name, backup: manifest.backup }
  const decrypt = ageIdentityFile === undefined ? undefined : await loadAgeDecrypter(ageIdentityFile)
  const registryBytes = await readStreamToBuffer(readBackupObject(location, registryObject, decrypt), maxResponseBytes)
  return parseRegistry(JSON.parse(registryBytes.toString('utf8'))).agents
}
