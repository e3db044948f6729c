// Checks the flags of `node maintain`, and whether the chosen hosts can do what they ask.

import type { MaintenanceWork } from '../../../runbooks/maintain.ts'
import { refusedError, usageError } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { NodeUnreachableError } from '../../clients/ssh/errors.ts'
import { durationToSeconds } from '../../cluster/config/time-limits.ts'
import { type ClusterContext, getSshTarget } from '../../cluster/context/cluster-context.ts'
import { discoverAgents } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { fetchBootFacts } from '../../cluster/discovery/nodes/boot.ts'
import type { BootFacts } from '../../cluster/host/boot-facts.ts'
import type { RebootMode } from '../../plan/actions/maintenance.ts'
import type { PlanFlags } from '../../plan/expected-plan.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import type { NodeName } from '../../plan/types.ts'
import { installCommandSchema } from '../../plan/values.ts'
import { parseInstallCommand, readInstallSecrets } from '../members/upgrade-request.ts'
import { type NodeSelection, resolveNodeSelection } from '../nodes/choose-nodes.ts'
import { isControlHost } from './steps.ts'

export interface MaintainFlags extends NodeSelection, PlanFlags {
  readonly command?: string | undefined
  readonly reboot: RebootMode
  readonly keepsTasks?: boolean | undefined
  readonly reason: string | undefined
  readonly accept?: readonly string[] | undefined
}

interface MaintenanceRequest {
  readonly work: MaintenanceWork
  readonly factsByNode: ReadonlyMap<NodeName, BootFacts>
  /** Agents that `--agents` would include, but that are out of service and don't answer. */
  readonly skippedAgents: readonly NodeName[]
}

/** @throws DcosctlError USAGE or REFUSED */
export async function checkMaintenanceRequest(ctx: ClusterContext, flags: MaintainFlags): Promise<MaintenanceRequest> {
  const { reboot, reason } = flags
  if (flags.command === undefined && reboot === 'never')
    throw usageError(
      'Say what to do on each node.',
      suggest`run a command:  --command '…'`,
      suggest`reboot, or do both:  --reboot always`,
    )
  if (flags.keepsTasks && reboot !== 'never')
    throw usageError("--keep-tasks can't be used with a reboot, which ends all tasks.")
  if (!reason && !flags.plan)
    throw usageError('A maintenance needs a reason, for the journal.', suggest`say why:  --reason '…'`)
  if (!installCommandSchema.optional().safeParse(flags.command).success)
    throw usageError('--command is empty, has invisible characters, or has more than 4096.')
  const command = flags.command === undefined ? undefined : parseInstallCommand(ctx.file, flags.command)
  if (command) await readInstallSecrets(ctx.file)

  const chosenNodes = (await resolveNodeSelection(ctx, flags)).toSorted(compareNamesNaturally)
  const inactiveAgents = (flags.agents ? await discoverAgents(ctx) : []).filter(({ state }) => state !== 'active')
  const bootFactsPerNode = await mapParallel(chosenNodes, maxParallelNodes, async node => {
    try {
      return { node, ...(await fetchBootFacts(ctx, node)) }
    } catch (error) {
      if (error instanceof NodeUnreachableError && inactiveAgents.some(({ name }) => name === node)) return undefined
      throw error
    }
  })
  const reachedHosts = bootFactsPerNode.filter(oneNodeFacts => oneNodeFacts !== undefined)
  // Without a command, nothing changes the answer, so the others are not even drained.
  const dueHosts = reachedHosts.filter(({ needsReboot }) => command || reboot !== 'if-needed' || needsReboot !== false)
  if (reboot !== 'never') await refuseUnsafeReboots(dueHosts, reboot)
  return {
    factsByNode: new Map(dueHosts.map(dueHost => [dueHost.node, dueHost])),
    skippedAgents: chosenNodes.filter((_, nodeIndex) => bootFactsPerNode[nodeIndex] === undefined),
    work: {
      command,
      reboot,
      bootTimeoutSeconds: Math.max(1, Math.ceil(durationToSeconds(ctx.file.patience.reboot))),
      reason: reason || 'not given yet',
      jumpHosts: dueHosts.map(({ node }) => node).filter(node => isJumpHost(ctx, node)),
      versionsByNode: new Map(dueHosts.map(({ node, versions }) => [node, versions])),
    },
  }
}

function isJumpHost({ file, nodes: nodeMap }: ClusterContext, nodeName: NodeName): boolean {
  const { address, host } = getSshTarget(file, { name: nodeName, address: nodeMap.get(nodeName)?.address ?? nodeName })
  const jumpSpecParts = file.ssh.jump?.split(/[,@:]/) ?? []
  return [nodeName, address, host].some(nodeNameOrAddress => jumpSpecParts.includes(nodeNameOrAddress))
}

async function refuseUnsafeReboots(
  nodeBootFacts: readonly (BootFacts & { readonly node: NodeName })[],
  rebootMode: RebootMode,
): Promise<void> {
  for (const [bootId, sameHost] of Map.groupBy(nodeBootFacts, ({ bootId }) => bootId)) {
    const nodesText = formatShortList(sameHost.map(({ node }) => node))
    if (await isControlHost(bootId))
      throw refusedError(
        `dcosctl runs on ${nodesText}, and never reboots its own host.`,
        'name only the other nodes, or run it on another host',
      )
    if (sameHost.length > 1) throw refusedError(`${nodesText} share a host, so a reboot would take them down together.`)
  }
  const nodesThatCannotTell = nodeBootFacts.flatMap(({ node, needsReboot }) => (needsReboot === undefined ? node : []))
  if (rebootMode === 'if-needed' && nodesThatCannotTell.length > 0)
    throw refusedError(
      `${formatShortList(nodesThatCannotTell)} can't tell whether a reboot is needed.`,
      'on Red Hat and CentOS, install yum-utils, which has needs-restarting',
      suggest`or reboot in any case:  --reboot always`,
    )
}
