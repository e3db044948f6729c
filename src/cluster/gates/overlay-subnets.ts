// Checks that agents use the overlay subnets that the master has on record for them. After a restore they may not: the
// master gives an agent that it has forgotten the lowest free subnet, and the agent keeps its old one.

import { BlockList, isIPv4 } from 'node:net'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { formatCount, formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchOverlayAgents, fetchOverlaysOfAgent, type OverlayAgent } from '../../clients/mesos/overlay.ts'
import { omitFalse } from '../../plan/builders.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import type { CheckVerdict } from '../../plan/types.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../context/cluster-context.ts'
import { discoverAgents, getMesosLeaderClient, type NamedAgent } from '../discovery/mesos-leader.ts'
import { fetchNodeStatus, maxNodeStatusAgeForPlanningMs } from '../discovery/node.ts'
import type { GateCheck } from './checker.ts'

function isInSubnet(address: string, subnet: string | null | undefined): boolean {
  const [network = '', bits] = subnet?.split('/') ?? []
  if (!isIPv4(address) || !isIPv4(network)) return false
  const list = new BlockList()
  list.addSubnet(network, Number(bits))
  return list.check(address)
}

/**
 * Returns how an agent differs from the master's record, if it does.
 * @param addresses those of its interfaces. A restarted agent takes the master's subnet, but Docker's bridge keeps the old
 */
export function findOverlayMismatch(
  agent: OverlayAgent,
  masterRecord: OverlayAgent | undefined,
  addresses: readonly string[],
): string | undefined {
  // An agent that has just started reports none yet, but its bridges are there.
  const overlays = agent.overlays.length > 0 ? agent.overlays : (masterRecord?.overlays ?? [])
  return overlays.flatMap(({ info, subnet, backend }) => {
    const givenOverlay = masterRecord?.overlays.find(overlay => overlay.info.name === info.name)
    if (!givenOverlay) return [`uses ${subnet ?? info.name}, of which the master has no record`]
    if (subnet !== givenOverlay.subnet) return [`uses ${subnet}, not ${givenOverlay.subnet}`]
    const vtep = backend?.vxlan?.vtep_ip
    const givenVtep = givenOverlay.backend?.vxlan?.vtep_ip
    if (vtep !== givenVtep) return [`has the VTEP ${vtep}, not ${givenVtep}`]
    return addresses
      .filter(address => address !== agent.ip && isInSubnet(address, info.subnet) && !isInSubnet(address, subnet))
      .map(address => `has a bridge at ${address}, outside its ${subnet}`)
  })[0]
}

export interface OverlayVerdict extends CheckVerdict {
  /** The first agent that differs. */
  readonly node?: string
  readonly isComplete: boolean
}

/** @param maxAgents asks only this many agents: those that got their subnets last, as the forgotten ones do */
export async function compareOverlaySubnets(ctx: ClusterContext, maxAgents = Infinity): Promise<OverlayVerdict> {
  const wanted = 'the subnets that the master has on record'
  const masterRecords = await fetchOverlayAgents(await getMesosLeaderClient(ctx))
  if (!masterRecords) return { well: true, saw: 'this cluster has no overlay network', wanted, isComplete: true }
  const recordByAddress = new Map(masterRecords.map((agent, order) => [agent.ip, { ...agent, order }]))
  const compare = async (node: string) => {
    const agent = await fetchOverlaysOfAgent(createNodeServiceHttpClient(ctx, node, 'agent'))
    const { addresses } = await fetchNodeStatus(ctx, node, maxNodeStatusAgeForPlanningMs)
    return agent && findOverlayMismatch(agent, recordByAddress.get(agent.ip), addresses)
  }
  const getOrder = ({ address }: NamedAgent) => recordByAddress.get(address)?.order ?? masterRecords.length
  const connected = (await discoverAgents(ctx)).filter(({ standing }) => standing !== 'not active')
  const chosen = connected.toSorted((a, b) => getOrder(a) - getOrder(b)).slice(-maxAgents)
  const results = await mapParallel(chosen, maxParallelNodes, ({ name }) =>
    compare(name).then(
      mismatch => ({ name, mismatch, hasAnswered: true }),
      () => ({ name, mismatch: undefined, hasAnswered: false }),
    ),
  )
  const wrongAgents = results.filter(({ mismatch }) => mismatch !== undefined)
  const silentAgents = results.flatMap(({ name, hasAnswered }) => (hasAnswered ? [] : [name]))
  const mismatches = wrongAgents.map(({ name, mismatch }) => `${name} ${mismatch}`)
  const saw = omitFalse(
    wrongAgents.length > 0
      ? formatShortList(mismatches, '; ')
      : `right on ${formatCount(results.length - silentAgents.length, 'agent')}`,
    silentAgents.length > 0 && `${formatShortList(silentAgents)} can't be asked`,
    chosen.length < connected.length && `${formatCount(connected.length - chosen.length, 'older agent')} not checked`,
  ).join('; ')
  return {
    well: wrongAgents.length === 0,
    saw,
    wanted,
    isComplete: silentAgents.length === 0,
    ...(wrongAgents[0] && { node: wrongAgents[0].name }),
  }
}

/** An agent that can't be asked is named, but does not keep a restore from finishing. */
export const overlaySubnetsCheck: GateCheck<'overlay-subnets'> = async (_, ctx) => {
  const { well, saw, wanted } = await compareOverlaySubnets(ctx)
  const remedy = suggest`the repair needs a run of its own, which \`dcosctl check overlay-subnets\` names; first end this one:  ${gateOverrideCommandTemplate}`
  return { well, saw, wanted, ...(!well && { remedy }) }
}
