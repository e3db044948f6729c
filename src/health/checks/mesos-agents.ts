// Health checks for agents, based on Mesos' data because logging in to thousands of them is too slow.

import { notMeasuredWarning } from '../../base/findings.ts'
import { formatCount, formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { MesosAgentSummary, ResourceAmounts } from '../../clients/mesos/cluster-summary.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import { evaluateRespondingNodes, findMesosLeaderMetrics, withAgentGaps } from '../checklist/combine-answers.ts'
import type { HealthCheck } from '../checklist/health-check.ts'
import { runLoginCheckSuggestion } from '../checklist/host-checks.ts'

const monitoringDocsUrl = 'https://mesos.apache.org/documentation/latest/monitoring/'

/** The installer of DC/OS reserves all resources of public agents for this role. */
const publicAgentRole = 'slave_public'

export const agentHealthChecks: readonly HealthCheck[] = [
  {
    id: 'agents-connected',
    title: 'Mesos: every agent is connected',
    category: 'agents',
    severity: 'error',
    why: 'If an agent is disconnected for some minutes, Mesos gives up on it, and its tasks are started elsewhere. Below the limit, this is a warning, unless there are more than at the last reading (dcosctl check --record).',
    source: `${monitoringDocsUrl} (our own limit)`,
    limit: { usual: 5, unit: '% of the agents' },
    async ask({ fetchMetrics, runGate, past: history }, limitPct) {
      const expected = 'no agent disconnected or unreachable'
      const leaderStats = findMesosLeaderMetrics(await fetchMetrics())
      if (!leaderStats) return failVerdict('no master leads', expected, 'dcosctl check one-mesos-leader')
      const [connectedCount, offlineCount, lost] = ['connected', 'disconnected', 'unreachable'].map(
        connectionState => leaderStats[`master/slaves_${connectionState}`],
      )
      if (connectedCount === undefined || offlineCount === undefined || lost === undefined)
        return failVerdict('the leading master does not count them', expected, 'dcosctl node list')
      const observed = `${connectedCount} connected, ${offlineCount} disconnected, ${lost} unreachable`
      if (offlineCount + lost === 0) return passVerdict(observed, expected)
      // Ask the `agents-registered` gate too, because Mesos' counters include agents that were drained and switched off
      // on purpose.
      const registrationVerdict = await runGate({ type: 'agents-registered', expected: 'all-known' })
      if (registrationVerdict.passed) return passVerdict(registrationVerdict.observed, expected)
      const before = history.findLast(({ leader }) => leader?.away !== undefined)?.leader?.away ?? offlineCount + lost
      const isOnlyWarning =
        offlineCount + lost <= before && (offlineCount + lost) * 100 < (connectedCount + offlineCount + lost) * limitPct
      const remedy = suggest`see which:  dcosctl check agents-registered`
      const awaySuffix = offlineCount + lost > before ? `; at the last reading, ${before} were not connected` : ''
      return {
        passed: false,
        observed: observed + awaySuffix,
        expected,
        suggestion: remedy,
        ...(isOnlyWarning && { severity: 'warning' }),
      }
    },
  },
  {
    id: 'overlay-subnets',
    title: 'Agents: each uses its own overlay subnet',
    category: 'agents',
    severity: 'error',
    why: 'After a restore, the master can give an agent another subnet than the one that it uses. Containers on two agents then get the same addresses.',
    source: 'https://github.com/dcos/dcos-mesos-modules/blob/master/overlay/master.cpp',
    async ask({ compareOverlay }) {
      const { node: conflictingAgent, isComplete, ...overlayVerdict } = await compareOverlay()
      if (conflictingAgent === undefined)
        return isComplete
          ? overlayVerdict
          : {
              ...overlayVerdict,
              passed: false,
              unknown: true,
              severity: 'warning',
              suggestion: runLoginCheckSuggestion,
            }
      const overlaySuggestions = [
        suggest`move the tasks off each such agent:  dcosctl node drain ${conflictingAgent} --reason '…'`,
        suggest`remove its overlay networks from Docker, and reboot it:  dcosctl node exec ${conflictingAgent} --sudo -- 'docker network rm dcos dcos6; reboot'`,
        suggest`give it work again:  dcosctl node activate ${conflictingAgent}`,
      ]
      return { ...overlayVerdict, next: overlaySuggestions }
    },
  },
  {
    id: 'agent-attributes',
    title: 'Agents: all have the same attributes',
    category: 'agents',
    severity: 'warning',
    why: 'Apps are spread over agents by attributes such as rack or zone. An agent without that attribute gets none of these apps, and you must not change the attributes of a running agent. If no agent has any, this is a note.',
    source:
      'https://mesos.apache.org/documentation/latest/attributes-resources/ (what most agents have, all should have)',
    async ask({ fetchSummary }) {
      const { agents } = await fetchSummary()
      const expected = 'every agent has the attributes that most agents have'
      if (agents.length > 0 && agents.every(({ attributeNames }) => attributeNames.length === 0)) {
        const suggestion = 'set racks or zones when you install agents: apps can then be spread over them'
        return { passed: false, observed: 'no agent has any', expected, suggestion, severity: 'note' }
      }
      const attributeProblems = [...countOccurrences(agents.flatMap(({ attributeNames }) => attributeNames))]
        .filter(([, agentsWithItCount]) => agentsWithItCount > agents.length / 2 && agentsWithItCount < agents.length)
        .map(([attributeName]) => {
          const agentsWithoutAttribute = agents.filter(({ attributeNames }) => !attributeNames.includes(attributeName))
          return `${formatShortList(agentsWithoutAttribute.map(({ hostname }) => hostname))} without ${attributeName}`
        })
      if (attributeProblems.length === 0) return passVerdict('no agent lacks one that most have', expected)
      return failVerdict(formatShortList(attributeProblems, '; '), expected, 'set it when you reinstall that agent')
    },
  },
  {
    id: 'reservations-used',
    title: 'Mesos: every reservation is in use',
    category: 'agents',
    severity: 'warning',
    why: 'A service that was removed without being uninstalled leaves reservations and volumes behind. No other service can use them.',
    source: 'https://mesos.apache.org/documentation/latest/reservation/',
    async ask({ fetchSummary, fetchRoles }) {
      const [{ agents }, usedRoles] = await Promise.all([fetchSummary(), fetchRoles()])
      const countByRole = countOccurrences(agents.flatMap(({ reserved }) => Object.keys(reserved)))
      const unusedRolesAndCounts = [...countByRole].filter(([role]) => role !== publicAgentRole && !usedRoles.has(role))
      const expected = 'a framework for each role that has reservations'
      if (unusedRolesAndCounts.length === 0)
        return passVerdict(`${formatCount(countByRole.size, 'role')} with reservations, all in use`, expected)
      const unusedRoleTexts = unusedRolesAndCounts.map(([role, count]) => `${role} on ${formatCount(count, 'agent')}`)
      const unusedRolesText = formatShortList(unusedRoleTexts, '; ')
      return failVerdict(
        unusedRolesText,
        expected,
        suggest`see what is reserved, and how to free it:  dcosctl frameworks list`,
      )
    },
  },
  {
    id: 'reserved-share',
    title: 'Mesos: most resources are unreserved',
    category: 'agents',
    severity: 'note',
    why: 'Resources that are reserved for one role stay idle when that role does not need them. Other apps then wait, although the cluster looks empty.',
    source: 'https://mesos.apache.org/documentation/latest/reservation/ (our own limit)',
    limit: { usual: 50, unit: '% reserved' },
    async ask({ fetchSummary }, maxReservedPercent) {
      const { agents } = await fetchSummary()
      const reservedPercentages = resourceKinds.map(kind => {
        let totalCapacity = 0
        let heldSum = 0
        for (const { total: agentCapacity, reserved } of agents) {
          totalCapacity += agentCapacity[kind]
          for (const [role, amounts] of Object.entries(reserved)) if (role !== publicAgentRole) heldSum += amounts[kind]
        }
        return { resourceKind: kind, percent: totalCapacity > 0 ? (heldSum / totalCapacity) * 100 : 0 }
      })
      const saw = reservedPercentages
        .map(({ resourceKind, percent }) => `${Math.round(percent)} % of the ${resourceLabels[resourceKind]}`)
        .join(', ')
      const expected = `at most ${maxReservedPercent} % reserved`
      if (reservedPercentages.every(({ percent }) => percent <= maxReservedPercent)) return passVerdict(saw, expected)
      return failVerdict(saw, expected, suggest`see for whom:  dcosctl frameworks list`)
    },
  },
  /**
   * Checks that each agent keeps some memory for its host. By default an agent offers all of its host's memory except 1
   * GB (apache/mesos, containerizer.cpp).
   */
  {
    id: 'agent-headroom',
    title: 'Agents: some memory is left for the host',
    category: 'agents',
    severity: 'warning',
    why: 'DC/OS, Docker and your own services on an agent need memory, too. If tasks may take all of it, the kernel kills one of them.',
    source: 'https://mesos.apache.org/documentation/latest/attributes-resources/ (our own limit)',
    limit: { usual: 1000, unit: 'MB' },
    async ask({ fetchSummary, inspectNodes, ctx }, minSpareMb) {
      const [{ agents }, { hosts: hostAnswers, ...agentGaps }] = await Promise.all([fetchSummary(), inspectNodes()])
      const offeredMemMbByHost = new Map(agents.map(({ hostname, total }) => [hostname, total.mem]))
      const agentMemoryAnswers = hostAnswers.flatMap(answer => {
        const mem = offeredMemMbByHost.get(ctx.nodes.get(answer.node)?.address ?? answer.node)
        if (mem === undefined) return []
        return ['value' in answer ? { node: answer.node, value: { mem, kib: answer.value.memoryKib } } : answer]
      })
      const expected = `at least ${minSpareMb} MB that Mesos does not offer`
      if (agentMemoryAnswers.length === 0)
        return { passed: agents.length === 0, observed: 'no agent was checked', expected }
      const suggestion = 'offer less memory in MESOS_RESOURCES of that agent'
      const wording = { observed: 'enough on all of them', expected, suggestion }
      const finding = evaluateRespondingNodes(agentMemoryAnswers, wording, runLoginCheckSuggestion, ({ mem, kib }) => {
        if (kib === undefined) return notMeasuredWarning('how much memory it has')
        const unofferedMemoryMb = Math.round(kib / 1024 - mem)
        return unofferedMemoryMb < minSpareMb ? `${unofferedMemoryMb} MB left` : undefined
      })
      return withAgentGaps(finding, agentGaps, 'warning')
    },
  },
  {
    id: 'capacity',
    title: 'Agents: the others have room if one is lost',
    category: 'agents',
    severity: 'warning',
    why: 'When an agent is lost or drained, its tasks need room on other agents. This check compares totals, so a large task may still not fit anywhere.',
    source: `${monitoringDocsUrl} (more than 90 % in use)`,
    limit: { usual: 90, unit: '% in use' },
    async ask({ fetchSummary }, maxUsedPercent) {
      const enabledAgents = (await fetchSummary()).agents.filter(({ isDeactivated }) => !isDeactivated)
      const expected = `at most ${maxUsedPercent} % in use, and as much free as the largest agent has`
      const shortageTexts = resourceKinds.flatMap(resource => describeShortage(enabledAgents, resource, maxUsedPercent))
      if (shortageTexts.length === 0) return passVerdict('enough free processors, memory and disk', expected)
      return failVerdict(shortageTexts.join('; '), expected, 'add agents, or scale apps down')
    },
  },
]

const resourceKinds = ['cpus', 'mem', 'disk'] as const
const resourceLabels: { readonly [W in keyof ResourceAmounts]: string } = {
  cpus: 'processors',
  mem: 'memory',
  disk: 'disk',
}

function describeShortage(
  enabledAgents: readonly MesosAgentSummary[],
  resourceKind: keyof ResourceAmounts,
  maxUsedPercent: number,
): readonly string[] {
  let totalCapacity = 0
  let usedTotal = 0
  let largestAgentCapacity = 0
  for (const { total: oneAgentCapacity, usage: agentUsage } of enabledAgents) {
    totalCapacity += oneAgentCapacity[resourceKind]
    usedTotal += agentUsage[resourceKind]
    largestAgentCapacity = Math.max(largestAgentCapacity, oneAgentCapacity[resourceKind])
  }
  if (usedTotal === 0) return []
  const usageText = `${Math.round((usedTotal / totalCapacity) * 100)} % of the ${resourceLabels[resourceKind]} in use`
  if (usedTotal * 100 > totalCapacity * maxUsedPercent) return [usageText]
  return totalCapacity - usedTotal < largestAgentCapacity ? [`${usageText}, less free than the largest agent has`] : []
}

function countOccurrences(names: readonly string[]): ReadonlyMap<string, number> {
  const countByName = new Map<string, number>()
  for (const name of names) countByName.set(name, (countByName.get(name) ?? 0) + 1)
  return countByName
}
