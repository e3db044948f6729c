// Asks a node about its boots.

import { OperationError } from '../../base/errors.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { getClusterKindAdapter } from '../context/kind.ts'
import { type BootFacts, inspectBootScript, parseBootFacts } from '../host/boot-facts.ts'
import { runAsRootOnNode } from './node.ts'

/** @throws OperationError, and connection errors */
export async function fetchBootFacts(ctx: ClusterContext, nodeName: NodeName): Promise<BootFacts> {
  await ctx.hosts.host(nodeName)
  const inspectBootStdout = await runAsRootOnNode(ctx, nodeName, inspectBootScript, {
    purpose: 'inspecting its next boot',
    runAs: 'root-if-allowed',
    variables: getClusterKindAdapter(ctx).getServiceLayout(ctx, nodeName),
    timeoutMs: 57_000,
  })
  const bootFacts = parseBootFacts(inspectBootStdout)
  if (!bootFacts) throw new OperationError(`${nodeName} did not say all about its next boot`)
  return bootFacts
}

export const survivesRebootTexts = {
  wanted: 'enabled units, and data on mounts that return',
  remedy: 'enable such a unit with `systemctl enable` (DC/OS: dcos.target), and put such a mount into /etc/fstab',
}
