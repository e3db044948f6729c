// Plans `restore --node`: one master gets its data from the others, without a backup.
import { refusedError } from '../../base/errors.ts'
import { assertClusterHasFeature } from '../../cli/cluster-kinds.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { getMasterOrMemberNoun } from '../../cluster/context/kind.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { formatManualRebuild } from '../../plan/facts/member-comparison.ts'
import { type RestoreOptions, type RestoreScope, rejectInapplicableRestoreOptions } from './options.ts'
import { planReplicatedLogRebuild } from './replicated-log/plan-replicated-log.ts'
import { planZookeeperRebuild } from './zookeeper/plan-rebuild.ts'

type Rebuild = (ctx: ClusterContext, node: string, accepted: RestoreOptions['accepted']) => Promise<DcosPlan>

const rebuilds: { readonly [W in RestoreScope['what']]?: Rebuild } = {
  zookeeper: planZookeeperRebuild,
  'replicated-log': planReplicatedLogRebuild,
}

/**
 * Returns the plan for `--node`, or undefined if this restore needs a backup.
 * @throws DcosctlError USAGE, REFUSED
 */
export async function planRebuildFromOtherMasters(
  ctx: ClusterContext,
  named: string | null,
  options: RestoreOptions,
): Promise<DcosPlan | undefined> {
  const { node, only, accepted } = options
  const rebuild = node === undefined ? undefined : rebuilds[only.what]
  if (node === undefined || !rebuild) return undefined
  assertClusterHasFeature(
    ctx.file,
    'shell',
    '--node',
    ...(ctx.file.masters.length > 2 ? [formatManualRebuild(node)] : []),
  )
  rejectInapplicableRestoreOptions(options, ['at', 'into'])
  const masters = listMasterNames(ctx)
  if (!masters.includes(node))
    throw refusedError(
      `There is no ${getMasterOrMemberNoun(ctx)} ${node} in ${ctx.file.cluster.name}.`,
      `one of these:  ${masters.join(', ')}`,
    )
  const plan = await rebuild(ctx, node, accepted)
  if (named === null) return plan
  const unused = `The backup you named (${named}) is not used: ${node} gets its data from the other ${getMasterOrMemberNoun(ctx)}s.`
  return { ...plan, notes: [unused, ...plan.notes] }
}
