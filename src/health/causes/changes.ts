// Adds to the worst cause what has changed on the sick nodes.

import { formatFullList } from '../../base/text/format-list.ts'
import { formatUtcMinute } from '../../base/text/format-time.ts'
import { splitCommand, suggest } from '../../base/text/suggestion.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { buildSudoExecCommand } from '../../cluster/dcos/units.ts'
import { findNodeChanges, type NodeComparison } from '../../cluster/discovery/node-changes.ts'
import { buildFirewallRuleRemoval, describeFactChange } from '../../cluster/host/fact-changes.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import type { NodeName } from '../../plan/types.ts'
import { type DiagnosedCause, unitFailingCauseId } from '../cluster-status.ts'
import { wrapChange } from './format-causes.ts'
import { stepStillRunningRule } from './running-steps-and-outdated-agents.ts'

const maxQueriedNodes = 5
const maxLines = 5

/** A node that refuses the login can't be asked, and one with a running step is being changed on purpose. */
const isSickCause = ({ id, nodes, explains }: DiagnosedCause): boolean =>
  id !== stepStillRunningRule.id &&
  nodes.length > 0 &&
  (explains.length > 0 || id === unitFailingCauseId) &&
  !explains.some(symptom => symptom.startsWith('login:'))

const listSickNodes = (causes: readonly DiagnosedCause[]): readonly NodeName[] => [
  ...new Set(causes.filter(isSickCause).flatMap(({ nodes }) => nodes)),
]

/** Asks the nodes of the worst causes. Also asks the masters about themselves, since all nodes depend on them. */
export async function findChangesOfSickNodes(
  ctx: ClusterContext,
  causes: readonly DiagnosedCause[],
  answering: readonly NodeName[],
): Promise<readonly NodeComparison[]> {
  const own = listSickNodes(causes).slice(0, maxQueriedNodes)
  if (own.length === 0) return []
  const sick = new Set(causes.flatMap(({ nodes }) => nodes))
  const isSilent = (node: NodeName) => listMasterNames(ctx).includes(node) && !answering.includes(node)
  const comparisons = await Promise.all(
    [...new Set([...own, ...answering])].map(node =>
      findNodeChanges(ctx, node, peer => own.includes(node) && !sick.has(peer) && !isSilent(peer)).catch(
        () => undefined,
      ),
    ),
  )
  return comparisons.filter(comparison => comparison !== undefined)
}

export const hasNewBlockingRule = (comparisons: readonly NodeComparison[]): boolean =>
  comparisons.some(({ changes }) => changes.some(change => buildFirewallRuleRemoval(change) !== undefined))

/** Shows the changes of the cause's own nodes first. Of healthy masters, it shows only what can cut others off. */
export function addChangesToCauses(
  causes: readonly DiagnosedCause[],
  comparisons: readonly NodeComparison[],
): readonly DiagnosedCause[] {
  const cause = causes.find(isSickCause)
  const sick = listSickNodes(causes)
  const isOwn = ({ node }: Pick<NodeComparison, 'node'>) =>
    Number(cause?.nodes.includes(node)) + Number(sick.includes(node))
  const all = comparisons
    .toSorted((a, b) => isOwn(b) - isOwn(a))
    .flatMap(({ changes, ...from }) => changes.map(change => ({ ...from, change })))
    .filter(
      ({ change, ...from }) => !change.isExpected && (isOwn(from) || ['firewall', 'network'].includes(change.kind)),
    )
  const groups = [...Map.groupBy(all, ({ change, peer }) => describeFactChange(change, peer ?? undefined))]
  const described = groups.map(([text, group]) => {
    const nodes = group.map(({ node }) => node).toSorted(compareNamesNaturally)
    const [first] = group
    const since = first?.peer === null ? `, since ${formatUtcMinute(first.at)}` : ''
    return {
      nodes,
      line: `${formatFullList(nodes)}${since}: ${text}`,
      removal: first && buildFirewallRuleRemoval(first.change),
    }
  })
  let lines = 0
  const shown = described.filter(({ line }) => {
    const height = wrapChange(line).length
    if (lines + height > maxLines) return false
    lines += height
    return true
  })
  const node = all[0]?.node
  if (!cause || node === undefined) return causes
  const removals = shown.flatMap(({ nodes, removal }) =>
    removal === undefined
      ? []
      : [suggest`if that rule is a mistake, remove it:  ${buildSudoExecCommand(nodes, splitCommand(removal))}`],
  )
  const more = shown.length < described.length ? [suggest`see all that has changed:  dcosctl node diff ${node}`] : []
  const extended = { ...cause, changes: shown.map(({ line }) => line), next: [...removals, ...cause.next, ...more] }
  return causes.map(other => (other === cause ? extended : other))
}
