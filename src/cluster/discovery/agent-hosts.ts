// Finds the host of an agent id that Mesos has forgotten, in journals and backups.
import { z } from 'zod'
import { parseRegistry } from '../../clients/mesos/registry.ts'
import { getRunsFolder, listRuns } from '../../engine/runs.ts'
import type { UnreachableOrGoneAgent } from '../../formats/replicated-log/registry.ts'
import { readStreamToBuffer } from '../../store/bytes.ts'
import type { Manifest } from '../../store/manifest.ts'
import { readBackupObject } from '../../store/open-object.ts'
import { loadAgeDecrypter } from '../config/identity-file.ts'
import { type ClusterContext, maxResponseBytes } from '../context/cluster-context.ts'
import { getBackupCatalog } from './newest-backup.ts'

/** Host addresses by agent id. */
type AddressesById = ReadonlyMap<string, string>

const agentList = z.array(z.object({ address: z.string(), id: z.string() }))
const plannedAgents = z.object({
  ask: z.literal('as-before'),
  baseline: z.object({ agents: agentList, otherAgents: agentList.default([]) }),
})

/** Returns agent addresses by id, from the journals of upgrades, restarts and drains that ran on this workstation. */
export async function findAgentHostsInJournals({ file }: ClusterContext): Promise<AddressesById> {
  const runs = await listRuns(getRunsFolder(process.env, file.cluster.name))
  const parts = runs.flatMap(run => ('state' in run ? run.state.plan.stages.flatMap(stage => stage.parts) : []))
  const gates = parts.flatMap(part => (part.kind === 'rolling' ? part.lanes.flatMap(lane => lane.parts) : [part]))
  const known = gates.flatMap(part => {
    const plan = part.kind === 'gate' ? plannedAgents.safeParse(part.check).data : undefined
    return plan ? [...plan.baseline.agents, ...plan.baseline.otherAgents] : []
  })
  return new Map(known.map(({ id, address }) => [id, address]))
}

/**
 * Returns agent addresses by id, from the newest signed backup before each agent was lost. Unsigned backups could name
 * a wrong host.
 * @param identity decrypts backups; without it encrypted ones are skipped
 */
export async function findAgentHostsInBackups(
  ctx: ClusterContext,
  agents: readonly UnreachableOrGoneAgent[],
  identity: string | undefined,
): Promise<AddressesById> {
  const hosts = new Map<string, string>()
  let unknown = agents
  for await (const entry of (await getBackupCatalog(ctx)).newestFirst()) {
    if (unknown.length === 0) break
    if (entry.is !== 'whole' || entry.signed.by !== 'trusted') continue
    const { manifest } = entry
    const wanted = unknown.filter(({ since }) => manifest.started < since)
    if (wanted.length === 0) continue
    for (const { id, hostname } of await agentsInBackup(ctx, manifest, identity)) hosts.set(id, hostname)
    unknown = unknown.filter(agent => !wanted.includes(agent))
  }
  return hosts
}

async function agentsInBackup(ctx: ClusterContext, manifest: Manifest, identity: string | undefined) {
  const object = manifest.objects.find(({ content }) => content.kind === 'mesos-registry')
  if (!object || (object.name.endsWith('.age') && identity === undefined)) return []
  const place = { store: await ctx.store(), cluster: ctx.file.cluster.name, backup: manifest.backup }
  const decrypt = identity === undefined ? undefined : await loadAgeDecrypter(identity)
  const body = await readStreamToBuffer(readBackupObject(place, object, decrypt), maxResponseBytes)
  return parseRegistry(JSON.parse(body.toString('utf8'))).agents
}
