// Checks that all nodes run the same version of DC/OS.

import { formatShortList } from '../../base/text/format-list.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { Check } from '../../plan/checks.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import { collapseNameRanges } from '../../plan/ranges.ts'
import type { CheckVerdict, NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { interruptedInstallSuggestion } from '../dcos/interrupted-swap.ts'
import { dcosVersionFile } from '../dcos/master-files.ts'
import { fetchNodeStatus } from '../discovery/node.ts'
import type { GateCheck } from './checker.ts'
import { checkEveryNode, formatNOfNNodes } from './every-node.ts'

export const sameVersionCheck: GateCheck<'one-version'> = async (check, ctx, _signal, _again, excused) => {
  const nodes = check.nodes.filter(node => !excused?.dropped.has(node))
  return (await compareNodeVersions({ ...check, nodes }, ctx)).verdict
}

/** Returns the verdict and the number of distinct `versions`, which is 0 if a node could not report its own. */
export async function compareNodeVersions(
  { nodes, version }: Pick<Extract<Check, { ask: 'one-version' }>, 'nodes' | 'version'>,
  ctx: ClusterContext,
): Promise<{ readonly verdict: CheckVerdict; readonly versions: number }> {
  const found = new Map<string, NodeName[]>()
  let isTorn = false
  const verdict = await checkEveryNode(
    nodes,
    { well: '', wanted: version ?? 'one version on all nodes' },
    async node => {
      const answer = await fetchNodeStatus(ctx, node)
      if (answer.brokenSwap) {
        isTorn = true
        return `has an interrupted package installation (${answer.brokenSwap})`
      }
      if (!answer.version) return `has no readable /${dcosVersionFile}`
      const same = found.get(answer.version)
      if (same) same.push(node)
      else found.set(answer.version, [node])
      return undefined
    },
  )
  if (!verdict.well)
    return {
      verdict: { remedy: isTorn ? interruptedInstallSuggestion : 'check that node before anything else', ...verdict },
      versions: 0,
    }
  const { wanted } = verdict
  const versions = [...found.keys()]
  if (versions.length === 1 && (version === undefined || versions[0] === version)) {
    const saw =
      version === undefined
        ? `${versions[0]} on ${formatNOfNNodes(nodes, 'node')}`
        : `on ${formatNOfNNodes(nodes, 'node')}`
    return { verdict: { well: true, saw, wanted }, versions: 1 }
  }
  const descriptions = [...found].map(
    ([what, where]) => `${what} on ${formatShortList(collapseNameRanges(where.toSorted(compareNamesNaturally)))}`,
  )
  const remedy =
    version === undefined
      ? suggest`if no upgrade is running, finish the last one:  dcosctl upgrade`
      : suggest`see all masters:  dcosctl status`
  return { verdict: { well: false, saw: descriptions.join('; '), wanted, remedy }, versions: versions.length }
}
