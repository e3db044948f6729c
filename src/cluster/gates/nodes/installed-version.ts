// Checks the DC/OS that nodes run: that it works on one node after its upgrade, and that all have the same version.

import { formatShortList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { Check } from '../../../plan/checks.ts'
import { compareNamesNaturally } from '../../../plan/facts/ranks.ts'
import { atThisGate } from '../../../plan/override.ts'
import { collapseNameRanges } from '../../../plan/ranges.ts'
import type { CheckVerdict, NodeName } from '../../../plan/types.ts'
import { failVerdict, passVerdict } from '../../../plan/verdict.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { interruptedInstallSuggestion } from '../../dcos/interrupted-swap.ts'
import { dcosVersionFile } from '../../dcos/master-files.ts'
import { dcosUnits, suggestUnitRestart } from '../../dcos/units.ts'
import { fetchNodeStatus } from '../../discovery/nodes/node.ts'
import type { GateCheck } from '../checker.ts'
import { checkEveryNode, formatNOfNNodes, nameDifferences } from '../every-node.ts'
import { dcosChecksTopic, runDcosChecks, suggestForFailedChecks } from './dcos-checks.ts'

export const nodeIsWellCheck: GateCheck<'node-is-well'> = async ({ node, role, version, packages }, ctx) => {
  const expectedText = `DC/OS ${version}, services running, DC/OS' own checks passing`
  const nodeStatus = await fetchNodeStatus(ctx, node)
  const problems: string[] = []
  if (nodeStatus.brokenSwap) problems.push(`a package installation was interrupted (${nodeStatus.brokenSwap})`)
  if (nodeStatus.version !== version) problems.push(`it runs ${nodeStatus.version ?? 'an unknown version'}`)
  else if (packages !== undefined && nodeStatus.packages !== packages) problems.push('it lacks the new configuration')
  const unitId = role === 'master' ? 'mesosMaster' : 'agent'
  const isDown = ![dcosUnits[unitId], dcosUnits.publicAgent].some(unitName => nodeStatus.activeUnits.includes(unitName))
  if (isDown) problems.push(`${dcosUnits[unitId]} is not running`)
  // The script of an abandoned upgrade may have changed the version since the plan was made. Waiting won't fix that.
  const hasOtherVersion = nodeStatus.version !== undefined && nodeStatus.version !== version && !nodeStatus.brokenSwap
  const fixSuggestion = isDown
    ? suggestUnitRestart(node, unitId)
    : hasOtherVersion
      ? suggest`the plan no longer fits ${node}; end this run, and start a new one:  dcosctl run abandon --reason '…'`
      : suggestForFailedChecks(node)
  if (problems.length > 0) return failVerdict(problems.join('; '), expectedText, fixSuggestion)
  const { problems: failedChecks, hasRunner, warning } = await runDcosChecks(ctx, node)
  const observed = `DC/OS ${version}, ${hasRunner ? 'checks pass' : 'this release has no checks of its own'}`
  if (failedChecks.length === 0) return passVerdict(observed, expectedText, warning)
  return {
    passed: false,
    ...(failedChecks.every(({ isUnknown }) => isUnknown) && { unknown: true }),
    observed: failedChecks.map(({ message }) => message).join('; '),
    expected: expectedText,
    suggestion: suggestForFailedChecks(node, failedChecks),
    differences: failedChecks.flatMap(check => nameDifferences(dcosChecksTopic, node, check)),
  }
}

export const oneVersionCheck: GateCheck<'one-version'> = async (check, ctx, { run }) => {
  const undroppedNodes = check.nodes.filter(node => !run.dropped.has(node))
  return (await compareNodeVersions({ ...check, nodes: undroppedNodes }, ctx)).verdict
}

/** Returns the verdict and the number of distinct versions, which is 0 if a node could not report its own. */
export async function compareNodeVersions(
  { nodes, version }: Pick<Extract<Check, { type: 'one-version' }>, 'nodes' | 'version'>,
  ctx: ClusterContext,
): Promise<{ readonly verdict: CheckVerdict; readonly versionCount: number }> {
  const nodesByVersion = new Map<string, NodeName[]>()
  let isBroken = false
  const verdict = await checkEveryNode(
    nodes,
    { passText: '', expected: version ?? 'one version on all nodes' },
    async node => {
      const nodeStatus = await fetchNodeStatus(ctx, node)
      if (nodeStatus.brokenSwap) {
        isBroken = true
        return `has an interrupted package installation (${nodeStatus.brokenSwap})`
      }
      if (!nodeStatus.version) return `has no readable /${dcosVersionFile}`
      nodesByVersion.getOrInsertComputed(nodeStatus.version, () => []).push(node)
      return undefined
    },
  )
  if (!verdict.passed)
    return {
      verdict: {
        suggestion: isBroken ? interruptedInstallSuggestion : 'check that node before anything else',
        ...verdict,
      },
      versionCount: 0,
    }
  const { expected } = verdict
  const versions = [...nodesByVersion.keys()]
  if (versions.length === 1 && (version === undefined || versions[0] === version)) {
    const onNodeCountText = `on ${formatNOfNNodes(nodes, 'node')}`
    const observedText = version === undefined ? `${versions[0]} ${onNodeCountText}` : onNodeCountText
    return { verdict: passVerdict(observedText, expected), versionCount: 1 }
  }
  const versionSummaries = [...nodesByVersion].map(
    ([dcosVersion, nodesOnThisVersion]) =>
      `${dcosVersion} on ${formatShortList(collapseNameRanges(nodesOnThisVersion.toSorted(compareNamesNaturally)))}`,
  )
  const suggestion =
    version === undefined
      ? suggest`if no upgrade is running, finish the last one:  dcosctl upgrade`
      : suggest`see all masters:  dcosctl status`
  const names = [...nodesByVersion].flatMap(([found, nodes]) =>
    found === version ? [] : nodes.map(node => `${node} runs ${found}`),
  )
  return {
    verdict: {
      passed: false,
      observed: versionSummaries.join('; '),
      expected,
      suggestion,
      ...atThisGate(names.toSorted()),
    },
    versionCount: versions.length,
  }
}
