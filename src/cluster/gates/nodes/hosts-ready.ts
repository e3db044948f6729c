// Checks the hosts, ZooKeeper's data and the upgrade script before an upgrade. Warnings don't stop it, errors do.
import type { NodeCheckProblem } from '../../../base/findings.ts'
import { redactUrl } from '../../../base/redact-url.ts'
import { formatNodeProblems } from '../../../base/text/node-problems.ts'
import { type Suggestion, suggest } from '../../../base/text/suggestion.ts'
import { compareNamesNaturally } from '../../../plan/facts/ranks.ts'
import { formatCancelRebootCommand, formatScheduledReboot } from '../../../plan/facts/scheduled-reboot.ts'
import type { CheckVerdict, NodeName } from '../../../plan/types.ts'
import { oncePerContext } from '../../context/cache.ts'
import { type ClusterContext, listMasterNames } from '../../context/cluster-context.ts'
import {
  findClockSyncProblem,
  findInterruptedPackageSwap,
  findLowDiskSpaceProblem,
  freeDiskSpaceLimit,
} from '../../dcos/host-problems.ts'
import { fetchScriptDigest } from '../../dcos/upgrade-script.ts'
import { findLeadingMaster } from '../../discovery/mesos/mesos-leader.ts'
import { sampleAgents } from '../../discovery/mesos/sample-agents.ts'
import { fetchBasicHostFacts, findWhyNodeCannotRunSteps } from '../../discovery/nodes/host-facts.ts'
import type { GateCheck } from '../checker.ts'
import { checkEveryNode, formatNOfNNodes, mergeFailures, type NamedProblem } from '../every-node.ts'
import { checkAllMembersHaveSameData } from '../zookeeper/members-agree.ts'

/** When each agent has passed the first checks, by `performance.now()`. */
const getReadyTimes = oncePerContext(() => new Map<NodeName, number>())

/** Disks and clocks change slowly. */
const staysReadyMs = 10 * 60_000

export const wasHostJustReady = (ctx: ClusterContext, agent: NodeName): boolean =>
  performance.now() - (getReadyTimes(ctx).get(agent) ?? Number.NEGATIVE_INFINITY) < staysReadyMs

export const hostsReadyCheck: GateCheck<'hosts-ready'> = async ({ masters: masterNames }, ctx) => {
  // Without a leader, the sample would only be empty.
  await findLeadingMaster(ctx)
  const { agents: sampledAgents, sampleNote } = await sampleAgents(ctx)
  const activeAgentNames = sampledAgents.flatMap(({ name, state }) => (state === 'active' ? [name] : []))
  const hostsVerdict = await checkHosts(ctx, [...masterNames, ...activeAgentNames], { asksSteps: true })
  getReadyTimes(ctx).clear()
  if (hostsVerdict.passed) for (const name of activeAgentNames) getReadyTimes(ctx).set(name, performance.now())
  const zkDataMismatchVerdict = await checkAllMembersHaveSameData(ctx, masterNames)
  if (zkDataMismatchVerdict && hostsVerdict.passed) return zkDataMismatchVerdict
  const verdict =
    (zkDataMismatchVerdict && mergeFailures([hostsVerdict, zkDataMismatchVerdict], hostsVerdict.expected)) ??
    hostsVerdict
  if (!sampleNote) return verdict
  const warning = [verdict.warning ?? [], `${sampleNote} yet; each is checked right before its upgrade`]
    .flat()
    .join('; ')
  return { ...verdict, observed: `${verdict.observed}; ${sampleNote}`, warning }
}

/** What a host can't measure is a warning. */
export async function checkHosts(
  ctx: ClusterContext,
  nodes: readonly NodeName[],
  { asksSteps = false } = {},
): Promise<CheckVerdict> {
  const warnings: { readonly node: NodeName; readonly message: string }[] = []
  const suggestionByNode = new Map<NodeName, Suggestion | undefined>()
  const verdictWording = {
    topic: 'host',
    passText: `on ${formatNOfNNodes(nodes, 'node')}`,
    expected:
      'hosts that can run steps, clocks in sync, free disk space, complete installations, and no scheduled reboot of a master',
    suggestion: (node: NodeName) =>
      suggestionByNode.get(node) ?? suggest`see what to do about it:  dcosctl check --all`,
  }
  const verdict = await checkEveryNode(nodes, verdictWording, async node => {
    const problems = await findHostProblems(ctx, node, asksSteps)
    const errors = problems.filter(({ isError }) => isError)
    suggestionByNode.set(node, errors[0]?.suggestion)
    for (const { isError, message } of problems) if (!isError) warnings.push({ node, message: `${node} ${message}` })
    return errors
  })
  warnings.sort((a, b) => compareNamesNaturally(a.node, b.node))
  return warnings.length > 0 ? { ...verdict, warning: formatNodeProblems(warnings) } : verdict
}

interface HostProblem extends NamedProblem {
  readonly isError: boolean
}

async function findHostProblems(
  ctx: ClusterContext,
  node: NodeName,
  asksSteps: boolean,
): Promise<readonly HostProblem[]> {
  const [facts, stepBlocker] = await Promise.all([
    fetchBasicHostFacts(ctx, node),
    asksSteps ? findWhyNodeCannotRunSteps(ctx, node) : undefined,
  ])
  const freeDiskLimit = ctx.file.checks.limits[freeDiskSpaceLimit.id] ?? freeDiskSpaceLimit.usual
  const subjectProblemPairs: readonly (readonly [what: string, complaint: NodeCheckProblem])[] = [
    ['clock', findClockSyncProblem(facts)],
    ['disks', findLowDiskSpaceProblem(facts, freeDiskLimit)],
    ['packages', findInterruptedPackageSwap(facts)],
  ]
  const healthProblems = subjectProblemPairs.flatMap(([name, problem]) => {
    if (problem === undefined) return []
    const isError = typeof problem === 'string'
    return [{ name, isError, message: `has a problem with its ${name}: ${isError ? problem : problem.message}` }]
  })
  // A scheduled reboot could hit this master while another one is down for its upgrade.
  const plannedRebootProblems = (listMasterNames(ctx).includes(node) ? facts.scheduledReboots : []).map(
    scheduledReboot => ({
      name: 'reboot',
      isError: true,
      message: formatScheduledReboot(scheduledReboot),
      suggestion: suggest`cancel it:  ${formatCancelRebootCommand(node, scheduledReboot)}`,
    }),
  )
  const stepProblems =
    stepBlocker === undefined ? [] : [{ name: 'steps', isError: true, message: `can't run steps: ${stepBlocker}` }]
  return [...plannedRebootProblems, ...stepProblems, ...healthProblems]
}

export const scriptReachableCheck: GateCheck<'script-reachable'> = ({ nodes: plannedNodes, script }, ctx, { run }) => {
  const nodes = plannedNodes.filter(node => !run.dropped.has(node) && !run.held.has(node))
  return checkEveryNode(
    nodes,
    {
      passText: `on ${formatNOfNNodes(nodes, 'node')}`,
      expected: `the script with sha256 ${script.sha256.slice(0, 12)}…`,
      suggestion: () => suggest`check the bootstrap server:  curl -fsI ${redactUrl(script.url)}`,
    },
    async node => {
      const fetchedHash = await fetchScriptDigest(await ctx.hosts.host(node), script.url)
      return fetchedHash === script.sha256 ? undefined : `gets a different script (sha256 ${fetchedHash.slice(0, 12)}…)`
    },
  )
}
