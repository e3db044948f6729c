// Runs DC/OS' own checks on nodes: before and after a rollout works on them, and while it goes on.

import { type Suggestion, shell, suggest } from '../../../base/text/suggestion.ts'
import { compareNamesNaturally } from '../../../plan/facts/ranks.ts'
import type { CheckVerdict, NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import {
  hasDcosCheckRunner,
  isComponentsCheck,
  parseFailedDcosChecks,
  runDcosChecksScript,
} from '../../dcos/check-runner.ts'
import { buildSudoExecCommand } from '../../dcos/units.ts'
import { explainByDeadIamMembers, findMastersAwaitingIam } from '../../discovery/components/iam-members.ts'
import { fetchNodeStatus, runAsRootOnNode } from '../../discovery/nodes/node.ts'
import { createSharedAnswers } from '../../discovery/request-cache.ts'
import type { GateCheck } from '../checker.ts'
import { checkEveryNode, formatNOfNNodes, type NamedProblem } from '../every-node.ts'

export const dcosChecksTopic = "DC/OS' checks"

const replicationCheck = 'cockroachdb_replication'
const showWarnings = shell`journalctl -n 30 -b -p warning`

interface DcosCheckResults {
  readonly problems: readonly (NamedProblem & { readonly kind?: string })[]
  readonly hasRunner: boolean
  readonly warning?: string
}

const shareResults = createSharedAnswers<DcosCheckResults>()

export const runDcosChecks = (ctx: ClusterContext, node: NodeName, maxAgeMs = 0): Promise<DcosCheckResults> =>
  shareResults(ctx, node, maxAgeMs, async () => {
    const options = { purpose: "running DC/OS' checks", timeoutMs: 120_000 }
    const stdout = await runAsRootOnNode(ctx, node, runDcosChecksScript, options)
    const problems = parseFailedDcosChecks(stdout)
    const others = problems.filter(({ name }) => name !== replicationCheck)
    // It has other words for ranges that are unavailable, and for no answer (dcos/dcos-checks, cockroachdb).
    const lacksCopies = problems.some(
      ({ name, message }) => name === replicationCheck && message.includes('has underreplicated ranges'),
    )
    if (lacksCopies && (await findMastersAwaitingIam(ctx)).length > 0) return { problems: others, hasRunner: true }
    // That check counts a dead member's last report for ever.
    const warning = others.length < problems.length ? await explainByDeadIamMembers(ctx) : undefined
    if (warning) return { problems: others, hasRunner: true, warning }
    if (hasDcosCheckRunner(stdout)) return { problems, hasRunner: true }
    const { version } = await fetchNodeStatus(ctx, node)
    const mayLackRunner = version !== undefined && compareNamesNaturally(version, '1.12') < 0
    const missingRunner = { name: 'runner', message: 'its check runner is missing', isUnknown: true }
    return { problems: mayLackRunner ? [] : [missingRunner], hasRunner: false }
  })

export const suggestForFailedChecks = (node: NodeName, failed: readonly NamedProblem[] = []): Suggestion =>
  failed.some(({ name }) => isComponentsCheck(name))
    ? suggest`look for the reason, and start what is stopped:  ${buildSudoExecCommand([node], shell`'${showWarnings}; systemctl start --no-block dcos.target'`)}`
    : suggest`look for the reason:  ${buildSudoExecCommand([node], showWarnings)}`

/** @param lacksMaster ignores the checks about the whole cluster, which a master's absence may explain */
export async function checkNodesPassDcosChecks(
  ctx: ClusterContext,
  nodes: readonly NodeName[],
  { lacksMaster = false, maxAgeMs = 0 } = {},
): Promise<CheckVerdict> {
  const passText = `on ${formatNOfNNodes(nodes, 'node')}`
  const texts = {
    topic: dcosChecksTopic,
    passText,
    expected: "DC/OS' own checks passing",
    suggestion: suggestForFailedChecks,
  }
  let warning: string | undefined
  const verdict = await checkEveryNode(nodes, texts, async node => {
    const results = await runDcosChecks(ctx, node, maxAgeMs)
    warning ??= results.warning
    return results.problems
      .filter(({ kind, name }) => !lacksMaster || (kind !== 'cluster' && name !== replicationCheck))
      .map((problem, index) =>
        index === 0 ? { ...problem, message: `fails DC/OS' checks: ${problem.message}` } : problem,
      )
  })
  return { ...verdict, ...(warning && { warning }) }
}

export const nodeChecksCheck: GateCheck<'node-checks'> = ({ masters, except }, ctx) =>
  checkNodesPassDcosChecks(ctx, masters, { lacksMaster: except !== undefined })
