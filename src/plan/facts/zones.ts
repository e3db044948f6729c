// The zone of each agent of a rollout.
import type { NodeName, RollingPart } from '../types.ts'

/** It is empty for a rollout without zones, whose agents are thus all in the same one. */
export const mapNodesToZones = ({ zones = [] }: Pick<RollingPart, 'zones'>): ReadonlyMap<NodeName, string> =>
  new Map(zones.flatMap(({ name, nodes }) => nodes.map(zoneNode => [zoneNode, name] as const)))
