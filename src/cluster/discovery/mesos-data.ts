// Finds where the Mesos master of a node keeps its data.

import { OperationError } from '../../base/errors.ts'
import { readScript } from '../../base/shell/script.ts'
import type { ServiceDataLocation } from '../../clients/ssh/other-user.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { defaultMesosMasterDataLocation } from '../dcos/service-data.ts'
import { runAsRootOnNode } from './node.ts'

export const masterWorkDirScript = readScript(import.meta, '../dcos/scripts/master-work-dir.sh')

/** Caches each master's data location, since a restore needs it at every step. */
const answers = new WeakMap<ClusterContext['hosts'], Map<NodeName, Promise<ServiceDataLocation>>>()

/**
 * Returns the unit and work directory of the Mesos master on a node.
 * @throws OperationError if the path has unusual characters, because it is used in scripts and units
 */
export function findMesosMasterDataLocation(
  ctx: Pick<ClusterContext, 'hosts'>,
  node: NodeName,
): Promise<ServiceDataLocation> {
  const known = answers.get(ctx.hosts) ?? new Map<NodeName, Promise<ServiceDataLocation>>()
  answers.set(ctx.hosts, known)
  const answer = known.get(node) ?? ask(ctx, node)
  known.set(node, answer)
  answer.catch(() => known.delete(node))
  return answer
}

async function ask(ctx: Pick<ClusterContext, 'hosts'>, node: NodeName): Promise<ServiceDataLocation> {
  const root = (
    await runAsRootOnNode(ctx, node, masterWorkDirScript, { purpose: "finding Mesos' data", timeoutMs: 15_000 })
  ).trim()
  if (/^(\/[\w.+@-]+)+$/.test(root) && !root.split('/').includes('..'))
    return { ...defaultMesosMasterDataLocation, root }
  throw new OperationError(`the work directory of Mesos on ${node} has a name that dcosctl can't use: ${root}`)
}
