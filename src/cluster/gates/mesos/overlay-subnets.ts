// Checks that agents use the overlay subnets that the master has on record for them. After a restore they may not: the
// master gives an agent that it has forgotten the lowest free subnet, and the agent keeps its old one.

import { mapParallel, maxParallelNodes } from '../../../base/parallel.ts'
import { isInSubnet } from '../../../base/subnet.ts'
import { formatCount, formatShortList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { fetchOverlayAgents, fetchOverlaysOfAgent, type OverlayAgent } from '../../../clients/mesos/overlay.ts'
import { omitFalse } from '../../../plan/builders.ts'
import { atThisGate, gateOverrideCommandTemplate } from '../../../plan/override.ts'
import type { CheckVerdict } from '../../../plan/types.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../context/cluster-context.ts'
import { discoverAgents, getMesosLeaderClient, type NamedAgent } from '../../discovery/mesos/mesos-leader.ts'
import { fetchNodeStatus, maxNodeStatusAgeForPlanningMs } from '../../discovery/nodes/node.ts'
import type { GateCheck } from '../checker.ts'

/**
 * Returns how an agent differs from the master's record, if it does.
 * @param interfaceAddresses those of its interfaces. A restarted agent takes the master's subnet, but Docker's bridge keeps the old
 */
export function findOverlayMismatch(
  agentReport: OverlayAgent,
  masterRecordOfAgent: OverlayAgent | undefined,
  interfaceAddresses: readonly string[],
): string | undefined {
  // An agent that has just started reports none yet, but its bridges are there.
  const agentOverlays = agentReport.overlays.length > 0 ? agentReport.overlays : (masterRecordOfAgent?.overlays ?? [])
  return agentOverlays.flatMap(({ info, subnet, backend }) => {
    const recordedOverlay = masterRecordOfAgent?.overlays.find(recorded => recorded.info.name === info.name)
    if (!recordedOverlay) return [`uses ${subnet ?? info.name}, of which the master has no record`]
    if (subnet !== recordedOverlay.subnet) return [`uses ${subnet}, not ${recordedOverlay.subnet}`]
    const agentVtep = backend?.vxlan?.vtep_ip
    const recordedVtep = recordedOverlay.backend?.vxlan?.vtep_ip
    if (agentVtep !== recordedVtep) return [`has the VTEP ${agentVtep}, not ${recordedVtep}`]
    return interfaceAddresses
      .filter(linkIp => linkIp !== agentReport.ip && isInSubnet(linkIp, info.subnet) && !isInSubnet(linkIp, subnet))
      .map(strayBridgeAddress => `has a bridge at ${strayBridgeAddress}, outside its ${subnet}`)
  })[0]
}

export type OverlayVerdict = CheckVerdict & {
  /** The first agent that differs. */
  readonly node?: string
  readonly isComplete: boolean
}

/** @param maxAgentsToAsk asks only this many agents: those that got their subnets last, as the forgotten ones do */
export async function compareOverlaySubnets(ctx: ClusterContext, maxAgentsToAsk = Infinity): Promise<OverlayVerdict> {
  const expected = 'the subnets that the master has on record'
  const masterRecords = await fetchOverlayAgents(await getMesosLeaderClient(ctx))
  if (!masterRecords)
    return { passed: true, observed: 'this cluster has no overlay network', expected, isComplete: true }
  const recordByAddress = new Map(masterRecords.map((record, index) => [record.ip, { ...record, order: index }]))
  const findAgentMismatch = async (agentName: string) => {
    const agentReport = await fetchOverlaysOfAgent(createNodeServiceHttpClient(ctx, agentName, 'agent'))
    const { addresses: interfaceIps } = await fetchNodeStatus(ctx, agentName, maxNodeStatusAgeForPlanningMs)
    return agentReport && findOverlayMismatch(agentReport, recordByAddress.get(agentReport.ip), interfaceIps)
  }
  const getRecordIndex = ({ address }: NamedAgent) => recordByAddress.get(address)?.order ?? masterRecords.length
  const inMesos = (await discoverAgents(ctx)).filter(({ state }) => state !== 'not active')
  const sample = inMesos.toSorted((a, b) => getRecordIndex(a) - getRecordIndex(b)).slice(-maxAgentsToAsk)
  const mismatchPerAgent = await mapParallel(sample, maxParallelNodes, ({ name: agentName }) =>
    findAgentMismatch(agentName).then(
      mismatchText => ({ name: agentName, mismatch: mismatchText, hasAnswered: true }),
      () => ({ name: agentName, mismatch: undefined, hasAnswered: false }),
    ),
  )
  const mismatchedAgents = mismatchPerAgent.filter(({ mismatch }) => mismatch !== undefined)
  const silentAgentNames = mismatchPerAgent.flatMap(({ name, hasAnswered }) => (hasAnswered ? [] : [name]))
  const mismatchTexts = mismatchedAgents.map(({ name, mismatch }) => `${name} ${mismatch}`)
  const observedText = omitFalse(
    mismatchedAgents.length > 0
      ? formatShortList(mismatchTexts, '; ')
      : `right on ${formatCount(mismatchPerAgent.length - silentAgentNames.length, 'agent')}`,
    silentAgentNames.length > 0 && `${formatShortList(silentAgentNames)} can't be asked`,
    sample.length < inMesos.length && `${formatCount(inMesos.length - sample.length, 'older agent')} not checked`,
  ).join('; ')
  return {
    passed: mismatchedAgents.length === 0,
    observed: observedText,
    expected,
    isComplete: silentAgentNames.length === 0,
    ...(mismatchedAgents[0] && { node: mismatchedAgents[0].name, differences: mismatchTexts }),
  }
}

/** An agent that can't be asked is named, but does not keep a restore from finishing. */
export const overlaySubnetsCheck: GateCheck<'overlay-subnets'> = async (_, ctx) => {
  const { passed, observed, expected, isComplete, differences = [] } = await compareOverlaySubnets(ctx)
  const repairSuggestion = suggest`the repair needs a run of its own, which \`dcosctl check overlay-subnets\` names; first end this one:  ${gateOverrideCommandTemplate}`
  return {
    passed,
    observed,
    expected,
    ...(!passed && { suggestion: repairSuggestion, ...atThisGate(differences) }),
    ...(!isComplete && { warning: `overlay subnets: ${observed}` }),
  }
}
