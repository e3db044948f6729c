// Compares the registry in a replicated log with the one that the leading master reported.
import { formatShortList } from '../../base/text/format.ts'
import { parseRegistry } from '../../clients/mesos/registry.ts'
import type { ReplicatedLogCheckResult } from '../../formats/replicated-log/archive.ts'
import {
  diffRegistries,
  formatRegistryDiff,
  registryWithoutAgents,
} from '../../formats/replicated-log/compare-registries.ts'
import {
  type RegistrySummary,
  registryVariableName,
  summarizeRegistryVariable,
} from '../../formats/replicated-log/registry.ts'
import type { DamagedObject } from '../../store/verify-backup.ts'

export interface RegistryAgentList {
  readonly registry: RegistrySummary
  readonly object: string
  /** Host names by agent id. */
  readonly agents: ReadonlyMap<string, string>
}

export function listAgentsInReplicatedLog(
  objectName: string,
  logCheckResults: readonly ReplicatedLogCheckResult[],
): RegistryAgentList[] {
  return logCheckResults.flatMap(logCheck => {
    const registryVariable = logCheck.sound ? logCheck.settledReplica.variables.get(registryVariableName) : undefined
    return registryVariable ? agentsOf(objectName, summarizeRegistryVariable(registryVariable)) : []
  })
}

/** Lists the agents in a response of `/registrar(1)/registry`. @throws ZodError if it is not such a response */
export const listAgentsInRegistry = (objectName: string, registryResponseJson: unknown): RegistryAgentList =>
  agentsOf(objectName, parseRegistry(registryResponseJson))

const agentsOf = (objectName: string, registry: RegistrySummary): RegistryAgentList => ({
  object: objectName,
  registry,
  agents: new Map(registry.agents.map(({ id, hostname }) => [id, hostname])),
})

/**
 * Describes what the log lacks compared with the leader, apart from agents, which come and go. Needed for backups by
 * releases that did not compare the two while copying the log.
 */
export const describeStaleRegistrySettingsInLog = (logAgents: RegistryAgentList, leader: RegistryAgentList): string[] =>
  formatRegistryDiff(diffRegistries(registryWithoutAgents(logAgents.registry), registryWithoutAgents(leader.registry)))

/**
 * Compares the agents in two copies. Some may come and go in between, but copies with no agent in common are an error:
 * one is stale or from another cluster.
 */
export function compareAgentsInLogAndRegistry(
  log: RegistryAgentList,
  leaderList: RegistryAgentList,
): { remark?: string; finding?: DamagedObject } {
  const listAgentsOnlyIn = (agentList: RegistryAgentList, otherList: RegistryAgentList) =>
    [...agentList.agents].filter(([agentId]) => !otherList.agents.has(agentId))
  const onlyInLog = listAgentsOnlyIn(log, leaderList)
  const onlyInRegistry = listAgentsOnlyIn(leaderList, log)
  if (onlyInLog.length + onlyInRegistry.length === 0) return {}
  const hasNoCommonAgent = onlyInLog.length === log.agents.size && onlyInRegistry.length === leaderList.agents.size
  if (hasNoCommonAgent && log.agents.size > 0 && leaderList.agents.size > 0) {
    const observed = `${log.agents.size} agents, none of them in ${leaderList.object}`
    return {
      finding: {
        object: log.object,
        fault: 'contradicts',
        observed,
        expected: `the ${leaderList.agents.size} agents there`,
      },
    }
  }
  const formatHosts = (agentEntries: readonly (readonly [string, string])[]) =>
    formatShortList(agentEntries.map(([, hostname]) => hostname))
  const differenceTexts = [
    ...(onlyInLog.length > 0 ? [`${formatHosts(onlyInLog)} only in ${log.object}`] : []),
    ...(onlyInRegistry.length > 0 ? [`${formatHosts(onlyInRegistry)} only in ${leaderList.object}`] : []),
  ]
  return { remark: `Agents came or went between the two copies: ${differenceTexts.join('; ')}.` }
}
