// Implements `node diff`: shows all that differs between a node and its last healthy record, or a peer.

import type { CommandReport } from '../../base/command-report.ts'
import { refusedError } from '../../base/errors.ts'
import { formatCount, formatUtcMinute } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { defaultWrapColumns, wrapText } from '../../base/text/wrap.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { compareTwoNodes, findNodeChanges, type NodeComparison } from '../../cluster/discovery/nodes/node-changes.ts'
import { describeFactChange } from '../../cluster/host/fact-changes.ts'
import { resolveNodeSelection } from './choose-nodes.ts'

/** @throws DcosctlError REFUSED if there is nothing to compare with, and connection errors */
export async function reportNodeChanges(
  ctx: ClusterContext,
  nameOrAddress: string,
  givenPeer: string | undefined,
): Promise<CommandReport<NodeComparison>> {
  const [nodeName = nameOrAddress, peer] = await resolveNodeSelection(ctx, {
    names: givenPeer === undefined ? [nameOrAddress] : [nameOrAddress, givenPeer],
  })
  if (givenPeer !== undefined && peer === undefined) throw refusedError(`${nodeName} can't be compared with itself.`)
  const comparison = await (peer === undefined ? findNodeChanges(ctx, nodeName) : compareTwoNodes(ctx, nodeName, peer))
  if (!comparison)
    throw refusedError(
      `This host has no record of ${nodeName}, and no healthy node of its kind was found.`,
      suggest`compare it with any other node:  dcosctl node diff ${nodeName} --peer NODE`,
    )
  return { text: formatNodeComparison(comparison), json: comparison, error: undefined }
}

function formatNodeComparison({ node, peer, at, changes }: NodeComparison): string {
  const baselineText = peer ?? `its healthy record of ${formatUtcMinute(at)}`
  if (changes.length === 0) return `${node} has no difference from ${baselineText}.`
  return [
    `${node} has ${formatCount(changes.length, 'difference')} from ${baselineText}:`,
    ...changes.flatMap(factChange =>
      wrapText(`  ${describeFactChange(factChange, peer ?? undefined)}`, defaultWrapColumns, '    '),
    ),
  ].join('\n')
}
