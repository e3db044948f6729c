// Checks that a node's services can start again, before they are stopped.

import { errorMessage } from '../../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../../base/parallel.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { shell } from '../../../base/text/suggestion.ts'
import { agentPort } from '../../../clients/mesos/agents.ts'
import { fetchMesosFlags } from '../../../clients/mesos/master-metrics.ts'
import { atThisGate } from '../../../plan/override.ts'
import type { CheckVerdict, NodeName } from '../../../plan/types.ts'
import { passVerdict, unknownVerdict } from '../../../plan/verdict.ts'
import { type ClusterContext, createNodeServiceHttpClient, listMasterNames } from '../../context/cluster-context.ts'
import { dcosInstallDir } from '../../dcos/install-script.ts'
import { dcosUnits, suggestUnitRestart } from '../../dcos/units.ts'
import { discoverAgents, fetchAgents, findLeadingMaster, getAgentName } from '../../discovery/mesos/mesos-leader.ts'
import { fetchNextStart } from '../../discovery/nodes/next-start.ts'
import { isConnectionFailure, provesServiceDown } from '../../discovery/outage.ts'
import { createCachedRequest } from '../../discovery/request-cache.ts'
import { fetchZookeeperState } from '../../discovery/zookeeper/zookeeper-server.ts'
import { findAgentIdentityProblems } from '../../next-start/agent-identity.ts'
import { findAgentProblems } from '../../next-start/agent-problems.ts'
import { findMasterProblems } from '../../next-start/master-problems.ts'
import { findInvalidFlags } from '../../next-start/mesos-problems.ts'
import { isFlagOn, type MesosStart } from '../../next-start/mesos-start.ts'
import { findStartProblems, type NextStart, suggestStartFix, type UnitProblem } from '../../next-start/next-start.ts'
import { collectProblems, type FoundProblems } from '../../next-start/problem.ts'
import { type GateCheck, mayRepairNode } from '../checker.ts'
import { probeRegistration } from './registration.ts'

const expected = 'nothing that keeps it from starting'

/** A reinstallation replaces the programs and their settings, and leaves all other files. */
const isInKeptFile = ({ suggestion }: UnitProblem): boolean =>
  typeof suggestion === 'object' &&
  'fileToEdit' in suggestion &&
  !suggestion.fileToEdit.startsWith(`${dcosInstallDir}/`)

export const attributesKeptCheck: GateCheck<'attributes-kept'> = async (
  { node, version, reinstalls, onlyIdentity: checksOnlyIdentity },
  ctx,
) => {
  const nextStartConfig = await fetchNextStart(ctx, node, reinstalls)
  // Pass if the agent is already down, since the following steps may start it again.
  const notComparedText = `the agent on ${node} is not running, so its next start was not checked`
  if (!nextStartConfig) return passVerdict(notComparedText, expected, notComparedText)
  const { mesos: start } = nextStartConfig
  // MESOS_RECONFIGURATION_POLICY=additive came with DC/OS 1.11 (dcos/dcos gen/dcos-config.yaml).
  const reconfigurationPolicy = version.startsWith('1.10.') ? 'equal' : 'additive'
  const findIdentityProblems = () => findAgentIdentityProblems(start, reinstalls ? reconfigurationPolicy : undefined)
  if (checksOnlyIdentity) {
    const identityProblems = findInvalidFlags(start).length > 0 ? [] : await findIdentityProblems()
    const settingsProblems = (await findStartProblems(nextStartConfig, async () => [])).filter(isInKeptFile)
    const problems = [
      ...identityProblems.map(problem => ({ ...problem, unitName: start.unit.name })),
      ...settingsProblems,
    ]
    return toVerdict(new Map([[node, problems]]))
  }
  const [{ agents }, mesosLeaderName, { address }] = await Promise.all([
    fetchAgents(ctx),
    findLeadingMaster(ctx),
    ctx.hosts.host(node),
  ])
  const registeredId = agents.find(listed => getAgentName(ctx, listed) === node && listed.state !== 'not active')?.id
  let warning: string | undefined
  async function findBlockedRegistration(): Promise<FoundProblems> {
    const agent = { node, address, port: Number(start.running?.get('port') ?? agentPort), probes: start.probes }
    const { failure, wasTried } = await probeRegistration(ctx, agent, mesosLeaderName)
    if (!wasTried) warning = `new connections between ${node} and ${mesosLeaderName} could not be tried`
    const suggestion = { words: "see the firewall's rules", command: shell`iptables-save` }
    return failure !== undefined && { message: failure, suggestion }
  }
  const startProblems = await findStartProblems(nextStartConfig, () =>
    collectProblems([
      findIdentityProblems(),
      findAgentProblems(start, { address, agentId: registeredId }),
      findBlockedRegistration(),
      findRefusedDomain(ctx, start, mesosLeaderName),
    ]),
  )
  return { ...toVerdict(new Map([[node, startProblems]])), ...(warning && { warning }) }
}

const getMasterFlags = createCachedRequest(fetchMesosFlags, 2000)

/** A leader without a fault domain ignores an agent that has one (Master::_reregisterSlave). */
async function findRefusedDomain(
  ctx: ClusterContext,
  { flags, isChanged: hasNewFlag, blame: blameFlag }: MesosStart,
  leader: NodeName,
): Promise<FoundProblems> {
  if (!flags.has('domain') || !hasNewFlag('domain') || 'domain' in (await getMasterFlags(ctx, leader))) return undefined
  return blameFlag('domain', `gives it a fault domain, and ${leader} has none`)
}

export const mastersCanStartCheck: GateCheck<'masters-can-start'> = async (
  { masters, reinstalls, onlyKeptSettings },
  ctx,
  { isRetry, run },
) => {
  const problemsPerMaster = await Promise.all(
    masters.map(async masterName => {
      const nextStartConfig = await fetchNextStart(ctx, masterName, reinstalls).catch(error => {
        // What is reinstalled may have no units left.
        if (!onlyKeptSettings) throw error
      })
      if (!nextStartConfig) return []
      const startProblems = await findProblemsOfMaster(ctx, masterName, nextStartConfig)
      return [[masterName, onlyKeptSettings ? startProblems.filter(isInKeptFile) : startProblems] as const]
    }),
  )
  const byMaster = new Map(problemsPerMaster.flat())
  const verdict = toVerdict(byMaster)
  const stopped = masters.filter(master => !byMaster.has(master))
  if (!verdict.passed || stopped.length === 0) return verdict
  const observed = `Mesos is not running on ${formatShortList(stopped)}, so dcosctl can't tell how it would start`
  if (onlyKeptSettings || mayRepairNode(isRetry, run)) return passVerdict(observed, expected, observed)
  return unknownVerdict(observed, expected, suggestUnitRestart(stopped[0] ?? '', 'mesosMaster'))
}

function findProblemsOfMaster(
  ctx: ClusterContext,
  node: NodeName,
  nextStart: NextStart,
): Promise<readonly UnitProblem[]> {
  const master = { address: ctx.nodes.get(node)?.address ?? '', masterCount: listMasterNames(ctx).length }
  return findStartProblems(nextStart, () =>
    collectProblems([findMasterProblems(nextStart.mesos, master), findLockedOutAgents(ctx, nextStart.mesos)]),
  )
}

/** An emergency must not wait: a master whose ZooKeeper is down is not checked, and one that can't be checked passes. */
export const servicesCanStartCheck: GateCheck<'services-can-start'> = async ({ what, masters }, ctx) => {
  const isRestarted = async ({ unitName, suggestion }: UnitProblem): Promise<boolean> => {
    if (what === 'etcd') return unitName === dcosUnits.etcd
    if (unitName === dcosUnits.mesosMaster) return what === 'zookeeper' || suggestion !== 'rebuild-log'
    if (what !== 'zookeeper') return false
    // Mesos and Marathon exit when they lose their sessions. Marathon's unit waits for a leader, who may need this restore.
    if (unitName === dcosUnits.marathon) return findLeadingMaster(ctx).then(Boolean, () => false)
    return unitName === dcosUnits.zookeeper
  }
  /** Returns its problems, or why it was not checked. */
  async function check(node: NodeName): Promise<readonly UnitProblem[] | string> {
    if (what === 'zookeeper' && (await fetchZookeeperState(ctx, node).then(() => false, provesServiceDown)))
      return 'ZooKeeper does not serve anyway'
    try {
      const nextStart = await fetchNextStart(ctx, node, false)
      if (!nextStart) return 'Mesos is not running'
      const problems = await findProblemsOfMaster(ctx, node, nextStart)
      const counts = await Promise.all(problems.map(isRestarted))
      return problems.filter((_, index) => counts[index])
    } catch (error) {
      // The restore could not go on without that master either.
      if (isConnectionFailure(error)) throw error
      await ctx.hosts.host(node)
      return errorMessage(error)
    }
  }
  const found = await Promise.all(masters.map(async node => [node, await check(node)] as const))
  const verdict = toVerdict(
    new Map(found.map(([node, problems]) => [node, typeof problems === 'string' ? [] : problems])),
  )
  const warning = found
    .flatMap(([node, reason]) => (typeof reason === 'string' ? `not checked on ${node}: ${reason}` : []))
    .join('; ')
  return verdict.passed && warning ? { ...verdict, observed: warning, warning } : verdict
}

/** A master with the first flag refuses each agent without the second (Master::reregisterSlave). */
const admissionFlags = [
  ['authenticate_agents', 'credential'],
  ['require_agent_domain', 'domain'],
] as const

async function findLockedOutAgents(ctx: ClusterContext, mesosStart: MesosStart): Promise<FoundProblems> {
  const newAdmissionFlags = admissionFlags.filter(([flag]) => mesosStart.isChanged(flag) && isFlagOn(mesosStart, flag))
  if (newAdmissionFlags.length === 0) return undefined
  const activeAgents = (await discoverAgents(ctx)).filter(({ state }) => state === 'active')
  const agentsWithFlags = await mapParallel(activeAgents, maxParallelNodes, async ({ name }) => ({
    name,
    flags: await fetchMesosFlags(createNodeServiceHttpClient(ctx, name, 'agent')).catch(() => undefined),
  }))
  return newAdmissionFlags.flatMap(([masterFlag, agentFlag]) => {
    const lockedOutAgents = agentsWithFlags.flatMap(({ name, flags }) => (flags && !(agentFlag in flags) ? name : []))
    const lockoutMessage = `would lock out the agents without MESOS_${agentFlag.toUpperCase()}: ${formatShortList(lockedOutAgents)}`
    return lockedOutAgents.length > 0 ? mesosStart.blame(masterFlag, lockoutMessage) : []
  })
}

function toVerdict(problemsByNode: ReadonlyMap<NodeName, readonly UnitProblem[]>): CheckVerdict {
  const allProblems = [...problemsByNode].flatMap(([node, problems]) => problems.map(problem => ({ node, problem })))
  const [first] = allProblems
  if (!first) return passVerdict('nothing speaks against it', expected)
  const problemsByUnit = Map.groupBy(allProblems, ({ node, problem }) => `${problem.unitName} on ${node}`)
  const lines = [...problemsByUnit].map(([unitOnNodeLabel, unitProblems]) => {
    const problemMessages = unitProblems.map(({ problem }) => problem.message)
    return `${unitOnNodeLabel} would not start again: ${problemMessages.join('; ')}`
  })
  const names = allProblems.map(({ node, problem }) => `${problem.unitName} on ${node}: ${problem.message}`)
  const suggestion = suggestStartFix(first.node, first.problem)
  // None is left out, since an override accepts them all.
  return { passed: false, observed: lines.join('; '), expected, suggestion, ...atThisGate(names) }
}
