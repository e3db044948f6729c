// Asks Mesos for the zone of each agent.

import { z } from 'zod'
import { refusedError } from '../../../base/errors.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { toPrintableLine } from '../../../base/text/one-line.ts'
import { fetchLargeServiceJson } from '../../../clients/http/service.ts'
import { compareNamesNaturally } from '../../../plan/facts/ranks.ts'
import { mapNodesToZones } from '../../../plan/facts/zones.ts'
import type { NodeName, RollingPart } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { discoverAgents, getMesosLeaderClient } from './mesos-leader.ts'

const named = z.object({ name: z.string() })
const placementsSchema = z.array(
  z.object({
    id: z.string(),
    attributes: z.record(z.string(), z.coerce.string()).default({}),
    domain: z.object({ fault_domain: z.object({ region: named, zone: named }).optional() }).optional(),
  }),
)
/** `recovered_slaves` are those that a new leader still waits for. */
const agentsSchema = z.object({ slaves: placementsSchema, recovered_slaves: placementsSchema.default([]) })

/** @throws DcosctlError REFUSED if an agent of the rollout has no zone, since it could be in any */
export async function discoverZones(
  ctx: ClusterContext,
  plannedAgents: readonly { readonly name: NodeName }[],
): Promise<RollingPart['zones']> {
  const { zoneBy } = ctx.file.upgrade.agents
  if (zoneBy === undefined || plannedAgents.length === 0) return undefined
  const listed = await fetchLargeServiceJson(await getMesosLeaderClient(ctx), '/slaves', agentsSchema)
  const zoneByAgentId = new Map(
    [...listed.slaves, ...listed.recovered_slaves].map(({ id, attributes, domain: { fault_domain: domain } = {} }) => {
      const zoneName =
        zoneBy === 'fault-domain'
          ? domain && `${domain.region.name}/${domain.zone.name}`
          : new Map(Object.entries(attributes)).get(zoneBy.attribute)
      return [id, toPrintableLine(zoneName ?? '')]
    }),
  )
  const zones = [...Map.groupBy(await discoverAgents(ctx), ({ id }) => zoneByAgentId.get(id) ?? '')]
    .filter(([zoneName]) => zoneName !== '')
    .map(([name, zoneAgents]) => ({ name, nodes: zoneAgents.map(agent => agent.name).toSorted(compareNamesNaturally) }))
    .toSorted((a, b) => compareNamesNaturally(a.name, b.name))
  const zoneNameByNode = mapNodesToZones({ zones })
  const nodesWithoutZone = plannedAgents.flatMap(({ name }) => (zoneNameByNode.has(name) ? [] : name))
  if (nodesWithoutZone.length > 0)
    throw refusedError(
      `Mesos shows no ${zoneBy === 'fault-domain' ? 'fault domain' : `attribute ${zoneBy.attribute}`} for ${formatShortList(nodesWithoutZone)}.`,
      'give each agent one, or change upgrade.agents.zoneBy in the cluster file',
    )
  return zones
}
