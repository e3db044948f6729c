// Adds clues to causes: what has changed on the unhealthy nodes, and their recent errors if a cause does not say why.
import { formatCount, formatFullList, formatUtcMinute } from '../../base/text/format.ts'
import { splitCommand, suggest } from '../../base/text/suggestion.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { buildSudoExecCommand } from '../../cluster/dcos/units.ts'
import { runAsRootOnNode } from '../../cluster/discovery/nodes/node.ts'
import { findNodeChanges, type NodeComparison } from '../../cluster/discovery/nodes/node-changes.ts'
import { readNodeRecords } from '../../cluster/discovery/nodes/node-records.ts'
import { buildFirewallRuleRemoval, describeFactChange } from '../../cluster/host/fact-changes.ts'
import { listProcessLines } from '../../cluster/host/log-file-diagnostics.ts'
import {
  formatAsJournal,
  parseRecentErrors,
  type RecentError,
  recentErrorsScript,
} from '../../cluster/host/recent-errors.ts'
import { isIpv4Address } from '../../plan/facts/node-name.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import type { NodeName } from '../../plan/types.ts'
import {
  type DiagnosedCause,
  startingCauseId,
  unexplainedCauseId,
  unitFailingCauseId,
} from '../status/cluster-status.ts'
import { getRedactor, readMemberLogFiles } from './collect-evidence.ts'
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
  liveMasterNames: readonly NodeName[],
): Promise<readonly NodeComparison[]> {
  const queriedNodes = listSickNodes(causes).slice(0, maxQueriedNodes)
  if (queriedNodes.length === 0) return []
  const causeNodes = new Set(causes.flatMap(({ nodes }) => nodes))
  const isSilent = (anyNode: NodeName) => listMasterNames(ctx).includes(anyNode) && !liveMasterNames.includes(anyNode)
  const changesPerNode = await Promise.all(
    [...new Set([...queriedNodes, ...liveMasterNames])].map(node =>
      findNodeChanges(ctx, node, peer => queriedNodes.includes(node) && !causeNodes.has(peer) && !isSilent(peer)).catch(
        () => undefined,
      ),
    ),
  )
  return changesPerNode.filter(nodeComparison => nodeComparison !== undefined)
}

export const hasNewBlockingRule = (nodeComparisons: readonly NodeComparison[]): boolean =>
  nodeComparisons.some(({ changes }) => changes.some(change => buildFirewallRuleRemoval(change) !== undefined))

/** Shows the changes of the cause's own nodes first. Of healthy masters, it shows only what can cut others off. */
export function addChangesToCauses(
  causes: readonly DiagnosedCause[],
  nodeComparisons: readonly NodeComparison[],
): readonly DiagnosedCause[] {
  const cause = causes.find(isSickCause)
  const sickNodeNames = listSickNodes(causes)
  const isOwn = ({ node: comparedNode }: Pick<NodeComparison, 'node'>) =>
    Number(cause?.nodes.includes(comparedNode)) + Number(sickNodeNames.includes(comparedNode))
  const relevantChanges = nodeComparisons
    .toSorted((a, b) => isOwn(b) - isOwn(a))
    .flatMap(({ changes, ...comparison }) => changes.map(change => ({ ...comparison, change })))
    .filter(
      ({ change, ...source }) => !change.isExpected && (isOwn(source) || ['firewall', 'network'].includes(change.kind)),
    )
  const groups = [...Map.groupBy(relevantChanges, ({ change, peer }) => describeFactChange(change, peer ?? undefined))]
  const entries = groups.map(([changeText, sameTextChanges]) => {
    const changedNodeNames = sameTextChanges.map(({ node }) => node).toSorted(compareNamesNaturally)
    const [firstChange] = sameTextChanges
    const sinceTimeSuffix = firstChange?.peer === null ? `, since ${formatUtcMinute(firstChange.at)}` : ''
    return {
      nodes: changedNodeNames,
      line: `${formatFullList(changedNodeNames)}${sinceTimeSuffix}: ${changeText}`,
      removal: firstChange && buildFirewallRuleRemoval(firstChange.change),
    }
  })
  let usedLineCount = 0
  const shown = entries.filter(({ line }) => {
    const wrappedLineCount = wrapChange(line).length
    if (usedLineCount + wrappedLineCount > maxLines) return false
    usedLineCount += wrappedLineCount
    return true
  })
  const node = relevantChanges[0]?.node
  if (!cause || node === undefined) return causes
  const removals = shown.flatMap(({ nodes, removal: removalCommand }) =>
    removalCommand === undefined
      ? []
      : [suggest`if that rule is a mistake, remove it:  ${buildSudoExecCommand(nodes, splitCommand(removalCommand))}`],
  )
  const diffHint = shown.length < entries.length ? [suggest`see all that has changed:  dcosctl node diff ${node}`] : []
  const newCause = { ...cause, changes: shown.map(({ line }) => line), next: [...removals, ...cause.next, ...diffHint] }
  return causes.map(existingCause => (existingCause === cause ? newCause : existingCause))
}

const vagueCauseIds: readonly string[] = [
  startingCauseId,
  unexplainedCauseId,
  'hung',
  'zookeeper-cut-off',
  'agent-cut-off',
  'framework-disconnected',
  'etcd-unhealthy',
]

const findVagueCause = (causes: readonly DiagnosedCause[]): DiagnosedCause | undefined =>
  causes.find(({ id, nodes }) => nodes.length > 0 && vagueCauseIds.includes(id))

/**
 * Returns at most two lines: what the cause's node logs, and what the masters log about that node. Only the other side
 * knows why it refuses a connection.
 */
export async function findRecentErrors(
  ctx: ClusterContext,
  causes: readonly DiagnosedCause[],
  liveMasters: readonly NodeName[],
): Promise<readonly string[]> {
  const [sickNode] = findVagueCause(causes)?.nodes ?? []
  if (sickNode === undefined) return []
  const sickNodeAddress = ctx.nodes.get(sickNode)?.address ?? ''
  const otherMasterNames = isIpv4Address(sickNodeAddress) ? liveMasters.filter(liveName => liveName !== sickNode) : []
  const [sickNodeErrors = [], ...errorsPerMaster] = await Promise.all([
    fetchRecentErrors(ctx, sickNode, []),
    ...otherMasterNames.map(masterName => fetchRecentErrors(ctx, masterName, [sickNodeAddress])),
  ])
  const topErrorPerMaster = errorsPerMaster.flatMap(errors => errors.slice(0, 1)).toSorted((a, b) => b.count - a.count)
  return [...topErrorPerMaster.slice(0, 1), ...sickNodeErrors]
    .slice(0, 2)
    .map(({ node, program, count, excerpt }) => `${node}, ${program}, ${formatCount(count, 'time')}: "${excerpt}"`)
}

/** Returns none if the node can't be asked. */
async function fetchRecentErrors(
  ctx: ClusterContext,
  node: NodeName,
  args: readonly string[],
): Promise<readonly (RecentError & { readonly node: NodeName })[]> {
  const stdin = formatAsJournal(listProcessLines(await readMemberLogFiles(ctx, node)))
  const options = { purpose: 'reading its recent errors', args, stdin, timeoutMs: 10_000, maxOutputBytes: 1024 * 1024 }
  const output = await runAsRootOnNode(ctx, node, recentErrorsScript, { ...options, runAs: 'root-if-allowed' }).catch(
    () => '',
  )
  if (output === '') return []
  const [lastRecord] = await readNodeRecords(ctx, node)
  const secondsSinceHealthy = lastRecord ? (Date.now() - Date.parse(lastRecord.at)) / 1000 : Number.POSITIVE_INFINITY
  return parseRecentErrors(output, secondsSinceHealthy, await getRedactor(ctx)).map(error => ({ ...error, node }))
}

export function addRecentErrorsToCauses(
  causes: readonly DiagnosedCause[],
  recentErrors: readonly string[],
): readonly DiagnosedCause[] {
  const vagueCause = recentErrors.length > 0 && findVagueCause(causes)
  return causes.map(listedCause => (listedCause === vagueCause ? { ...listedCause, recentErrors } : listedCause))
}
