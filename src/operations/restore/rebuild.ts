// Plans `restore --node`: one master gets its data from the others, without a backup.
import { refused } from '../../base/errors.ts'
import { nodeWord } from '../../cluster/context/kind.ts'
import { masterNames, type World } from '../../cluster/context/world.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { type Only, type RestoreOptions, refuseOptions } from './options.ts'
import { planRebuiltLogs } from './replicated-log/plan-replicated-log.ts'
import { planRebuiltZookeeper } from './zookeeper/plan-rebuild.ts'

type Rebuild = (world: World, node: string, accepted: RestoreOptions['accepted']) => Promise<DcosPlan>

const rebuilds: { readonly [W in Only['what']]?: Rebuild } = {
  zookeeper: planRebuiltZookeeper,
  'replicated-log': planRebuiltLogs,
}

/**
 * Returns the plan for `--node`, or undefined if this restore needs a backup.
 * @throws DcosctlError USAGE, REFUSED
 */
export async function planRebuild(
  world: World,
  named: string | null,
  options: RestoreOptions,
): Promise<DcosPlan | undefined> {
  const { node, only, accepted } = options
  const rebuild = node === undefined ? undefined : rebuilds[only.what]
  if (node === undefined || !rebuild) return undefined
  refuseOptions(options, ['at', 'into'])
  const masters = masterNames(world)
  if (!masters.includes(node))
    throw refused(
      `There is no ${nodeWord(world)} ${node} in ${world.file.cluster.name}.`,
      `one of these:  ${masters.join(', ')}`,
    )
  const plan = await rebuild(world, node, accepted)
  if (named === null) return plan
  const unused = `The backup you named (${named}) is not used: ${node} gets its data from the other ${nodeWord(world)}s.`
  return { ...plan, notes: [unused, ...plan.notes] }
}
