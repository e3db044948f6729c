// Notes the ports of the members that stay, and looks for them again after the change of members.

import { suggest } from '../../../base/text/suggestion.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import type { MemberPorts } from '../../../plan/checks.ts'
import { atThisGate, gateOverrideCommandTemplate } from '../../../plan/override.ts'
import type { NodeName } from '../../../plan/types.ts'
import { passVerdict } from '../../../plan/verdict.ts'
import { readListeningPorts } from '../server-traits.ts'

/** Leaves out a server that does not run. */
export async function readMemberPorts(ctx: ClusterContext, nodes: readonly NodeName[]): Promise<MemberPorts> {
  const members = await Promise.all(nodes.map(async node => ({ node, ports: await readListeningPorts(ctx, node) })))
  return members.flatMap(({ node, ports }) => (ports ? [{ node, ports }] : []))
}

async function listLostPorts(ctx: ClusterContext, { node, ports }: MemberPorts[number]): Promise<readonly string[]> {
  const openPorts = (await readListeningPorts(ctx, node)) ?? []
  return ports.filter(port => !openPorts.includes(port)).map(port => `${node} no longer listens on port ${port}`)
}

export const samePortsCheck: GateCheck<'same-ports'> = async ({ members }, ctx) => {
  const expected = 'the ports that each had before'
  const lostPorts = (await Promise.all(members.map(member => listLostPorts(ctx, member)))).flat()
  if (lostPorts.length === 0) return passVerdict(expected, expected)

  const suggestion = suggest`put the port back into its settings, and restart that server by hand; or accept that:  ${gateOverrideCommandTemplate}`
  return { passed: false, observed: lostPorts.join('; '), expected, suggestion, ...atThisGate(lostPorts) }
}
