// Asks a node about its boots.

import { OperationError } from '../../../base/errors.ts'
import type { ScriptVariables } from '../../../base/shell/script.ts'
import { agentPort } from '../../../clients/mesos/agents.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { getClusterKindAdapter } from '../../context/kind.ts'
import { parseKeyValues } from '../../dcos/key-values.ts'
import { listPortsByRole } from '../../ensemble/installation.ts'
import { type BootFacts, inspectBootScript, parseBootFacts } from '../../host/boot-facts.ts'
import type { Packet } from '../../host/firewall-rules.ts'
import { type MachineState, machineScript, parseMachineState } from '../../host/machine-state.ts'
import { judgeNextBoot, type NextBoot, nextBootScript } from '../../host/next-boot.ts'
import { runAsRootOnNode } from './node.ts'

/** @throws OperationError, and connection errors */
export async function fetchBootFacts(ctx: ClusterContext, nodeName: NodeName): Promise<BootFacts> {
  await ctx.hosts.host(nodeName)
  const inspectBootStdout = await runAsRootOnNode(ctx, nodeName, inspectBootScript, {
    purpose: 'reading its versions',
    runAs: 'root-if-allowed',
    timeoutMs: 57_000,
  })
  const bootFacts = parseBootFacts(inspectBootStdout)
  if (!bootFacts) throw new OperationError(`${nodeName} did not say all about its boot`)
  return bootFacts
}

async function runWithServiceLayout(
  ctx: ClusterContext,
  node: NodeName,
  purpose: string,
  script: string,
  planned: ScriptVariables = {},
) {
  await ctx.hosts.host(node)
  const variables = { ...getClusterKindAdapter(ctx).getServiceLayout(ctx, node), ...planned }
  const options = { purpose, runAs: 'root-if-allowed', variables, timeoutMs: 120_000 } as const
  const lines = parseKeyValues(await runAsRootOnNode(ctx, node, script, options))
  if (lines.getValue('complete') === 'yes') return lines
  throw new OperationError(`${purpose} on ${node} was cut short`)
}

/**
 * @param plannedFolders stand for those of today
 * @throws OperationError, and connection errors
 */
export async function fetchNextBoot(
  ctx: ClusterContext,
  node: NodeName,
  plannedFolders?: { readonly dataDir: string; readonly logDir: string },
): Promise<NextBoot> {
  await ctx.hosts.host(node)
  const peerNames = getClusterKindAdapter(ctx)
    .listZookeeperPeers(ctx, node)
    .flatMap(({ name, host }) => (name !== node && /^[a-z][\w.-]*$/i.test(host) ? [host] : []))
  const variables = { ...plannedFolders, peerNames: peerNames.join(' ') }
  const lines = await runWithServiceLayout(ctx, node, 'inspecting its next boot', nextBootScript, variables)
  return judgeNextBoot(lines, getClusterKindAdapter(ctx).moveDataAdvice, listConnectionsTo(ctx, node))
}

function listConnectionsTo(ctx: ClusterContext, node: NodeName): readonly Packet[] {
  const { role, address: destinationIp = '' } = ctx.nodes.get(node) ?? {}
  const voter = getClusterKindAdapter(ctx)
    .listZookeeperPeers(ctx, node)
    .find(({ name }) => name === node)
  const ports = voter ? [voter.quorumPort, voter.electionPort] : role === 'master' ? [] : [agentPort]
  return ctx.file.masters
    .filter(({ name }) => name !== node)
    .flatMap(({ address: sourceIp }) => ports.map(port => ({ sourceIp, destinationIp, port })))
}

export const survivesRebootWanted = 'a boot that starts its services, and mounts their data'

/** DC/OS' masters have it too. */
const usualQuorumPort = 2888

/** @throws OperationError, and connection errors */
export async function fetchMachineState(ctx: ClusterContext, node: NodeName): Promise<MachineState> {
  const lines = await runWithServiceLayout(ctx, node, 'listing its mounts and services', machineScript)
  const setup = ctx.setupAtLogin?.get(node)
  return parseMachineState(lines, setup ? listPortsByRole(setup) : [usualQuorumPort])
}
