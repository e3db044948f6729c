// Formats the sections of `dcosctl status`, shared by the terminal and HTML pages.

import { formatRoughDuration } from '../../base/text/durations.ts'
import { formatCount, formatShortList } from '../../base/text/format.ts'
import { describeUnreachableAgent } from '../../cluster/discovery/mesos/unreachable-agents.ts'
import { describeDeactivatedAgents, describeMaintenance } from '../../plan/facts/agent-status.ts'
import { formatCauseSuffix } from '../causes/format-causes.ts'
import { noLoginRule } from '../causes/hosts.ts'
import { mastersLostRule } from '../causes/lost-masters.ts'
import { countMesosQuorum, countZookeeperQuorum, type Quorum } from '../quorum.ts'
import {
  type AgentsSummary,
  type AppsSummary,
  type DiagnosedCause,
  type HealthChecksSummary,
  type MasterStatusRow,
  type QueryResult,
  type SdkServiceState,
  unexplainedCauseId,
} from './cluster-status.ts'

/** The text of a status section, one string per paragraph. */
export type StatusParagraphs = readonly string[]

/** Returns the nodes whose failed login is reported as a cause, and so needs no second mention. */
export const listNodesWithoutLogin = (causes: readonly DiagnosedCause[]): readonly string[] =>
  causes.flatMap(({ id, nodes }) => (id === noLoginRule.id || id === mastersLostRule.id ? nodes : []))

/** Lists why masters could not be queried, each reason once per master. */
export function formatMasterQueryFailures(
  masters: readonly MasterStatusRow[],
  now: Date,
  causes: readonly DiagnosedCause[],
): StatusParagraphs {
  return masters.flatMap(({ name, version: login, zookeeper, mesos, marathon }) => {
    if (listNodesWithoutLogin(causes).includes(name) && !('trouble' in zookeeper && zookeeper.last)) return []
    const lastAnswerAt = new Map<string, number | undefined>()
    for (const [service, answer] of Object.entries({ login, zookeeper, mesos, marathon })) {
      if ('value' in answer) continue
      const explainingCause = causes.find(
        ({ id, explains: symptoms }) =>
          id !== unexplainedCauseId && !answer.isPending && symptoms.some(symptom => symptom === `${service}:${name}`),
      )
      const problem = answer.trouble + formatCauseSuffix(explainingCause?.id)
      lastAnswerAt.set(problem, Math.max(lastAnswerAt.get(problem) ?? 0, answer.last?.at.getTime() ?? 0) || undefined)
    }
    return [...lastAnswerAt].map(([problemText, lastAnswerMs]) =>
      lastAnswerMs === undefined
        ? `${name}: ${problemText}`
        : `${name}: ${problemText} (last answer ${formatRoughDuration((now.getTime() - lastAnswerMs) / 1000)} ago)`,
    )
  })
}

/** Reports how many masters take part in the ZooKeeper and Mesos quorums. */
export function formatQuorumStatus(masters: readonly MasterStatusRow[]): StatusParagraphs {
  const format = ({ serving, of, unknown, state }: Quorum): string => {
    const suffixes = { up: '', unknown: `, ${unknown} unknown`, 'no leader': ', NO LEADER', 'no quorum': ', NO QUORUM' }
    return `${serving} of ${of}${suffixes[state]}`
  }
  const zookeeper = countZookeeperQuorum(masters.map(master => master.zookeeper))
  return [`ZooKeeper ${format(zookeeper)}; Mesos ${format(countMesosQuorum(masters.map(master => master.mesos)))}`]
}

export function formatAgentsSummary(agentsSummary: AgentsSummary): StatusParagraphs {
  const { active, inactive, deactivated, unreachable: unreachableAgents, mesos, used } = agentsSummary
  const { missing = [], inMaintenance = [], refused: refusalReasons = [] } = agentsSummary
  const inactiveAgentsText = inactive.length > 0 ? `, not active: ${formatShortList(inactive)}` : ''
  const versionCountTexts = Object.entries(mesos).map(([mesosVersion, agents]) => `${agents} run Mesos ${mesosVersion}`)
  const mesosVersionsText = versionCountTexts.length > 1 ? formatShortList(versionCountTexts) : ''
  const summaryParts = [
    `${active} active${inactiveAgentsText}`,
    missing.length > 0 ? `not in Mesos: ${formatShortList(missing)}` : '',
    describeDeactivatedAgents(deactivated),
    describeMaintenance(inMaintenance),
    mesosVersionsText,
    formatShortList(unreachableAgents.map(describeUnreachableAgent), '; '),
    formatShortList(refusalReasons, '; '),
  ]
  return [summaryParts.filter(Boolean).join('; '), formatUsage(used)]
}

const percent = (fraction: number): string => `${Math.round(fraction * 100)}%`

const formatUsage = ({ cpus, memory, disk }: AgentsSummary['used']): string =>
  `In use: ${percent(cpus)} of the CPUs, ${percent(memory)} of the memory, ${percent(disk)} of the disks`

export function formatAppsSummary({
  all: appCount,
  pods,
  unhealthy: unhealthyForMarathon,
  ghosts = [],
  deploying,
  services,
}: AppsSummary): StatusParagraphs {
  const unhealthy = [...new Set([...unhealthyForMarathon, ...ghosts.map(({ appId }) => appId)])].toSorted()
  const both = pods > 0 ? `${appCount} and ${formatCount(pods, 'pod')}` : appCount
  const appsText = unhealthy.length > 0 ? `${both}, unhealthy: ${formatShortList(unhealthy)}` : `${both}, all healthy`
  const { deployments: deploymentCount, apps: deployingAppIds } = deploying
  const servicesText = services ? [`SDK services: ${formatSdkServices(services)}`] : []
  if (deploymentCount === 0) return [appsText, ...servicesText]
  return [
    `${appsText}; ${formatCount(deploymentCount, 'deployment')} in progress: ${formatShortList(deployingAppIds)}`,
    ...servicesText,
  ]
}

export function formatSdkServices(services: QueryResult<readonly SdkServiceState[]>): string {
  if ('trouble' in services) return `? ${services.trouble}`
  const lists = (['unhealthy', 'unknown', 'deploying'] as const).flatMap(wanted => {
    const names = services.value.flatMap(({ name, state }) => (state === wanted ? name : []))
    return names.length > 0 ? `${wanted}: ${formatShortList(names)}` : []
  })
  return `${services.value.length}, ${lists.join('; ') || 'all healthy'}`
}

export function formatChecksSummary({ at, all, failed }: HealthChecksSummary, now: Date): StatusParagraphs {
  const checkedAgoText = `${formatRoughDuration((now.getTime() - at.getTime()) / 1000)} ago`
  if (failed.length === 0) return [`${all} passed ${checkedAgoText}`]
  const open = failed.filter(({ unknown }) => unknown).length
  const counts = [failed.length > open ? `${failed.length - open} failed` : [], open > 0 ? `${open} got no answer` : []]
  return [
    `Of ${all}, ${counts.flat().join(', ')} ${checkedAgoText}`,
    ...failed.map(({ id, observed }) => `${id}: ${observed}`),
  ]
}

/**
 * Formats a query's value. If the query failed, shows the last known value, if any, followed by its age and the reason
 * for the failure.
 */
export function formatQueryResult<T>(
  queryResult: QueryResult<T>,
  formatValue: (value: T) => StatusParagraphs,
  now: Date,
): StatusParagraphs {
  if ('value' in queryResult) return formatValue(queryResult.value)
  const { trouble, last: lastAnswer } = queryResult
  if (!lastAnswer) return [`? ${trouble}`]
  const lastValueAgeText = formatRoughDuration((now.getTime() - lastAnswer.at.getTime()) / 1000)
  return [...formatValue(lastAnswer.value), `This is ${lastValueAgeText} old: ${trouble}`]
}
