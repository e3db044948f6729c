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
  object: string,
  verdicts: readonly ReplicatedLogCheckResult[],
): RegistryAgentList[] {
  return verdicts.flatMap(verdict => {
    const variable = verdict.sound ? verdict.settledReplica.variables.get(registryVariableName) : undefined
    return variable ? agentsOf(object, summarizeRegistryVariable(variable)) : []
  })
}

/** Lists the agents in a response of `/registrar(1)/registry`. @throws ZodError if `body` is not such a response */
export const listAgentsInRegistry = (object: string, body: unknown): RegistryAgentList =>
  agentsOf(object, parseRegistry(body))

const agentsOf = (object: string, registry: RegistrySummary): RegistryAgentList => ({
  object,
  registry,
  agents: new Map(registry.agents.map(({ id, hostname }) => [id, hostname])),
})

/**
 * Describes what the log lacks compared with the leader, apart from agents, which come and go. Needed for backups by
 * releases that did not compare the two while copying the log.
 */
export const describeStaleRegistrySettingsInLog = (log: RegistryAgentList, leader: RegistryAgentList): string[] =>
  formatRegistryDiff(diffRegistries(registryWithoutAgents(log.registry), registryWithoutAgents(leader.registry)))

/**
 * Compares the agents in two copies. Some may come and go in between, but copies with no agent in common are an error:
 * one is stale or from another cluster.
 */
export function compareAgentsInLogAndRegistry(
  log: RegistryAgentList,
  registry: RegistryAgentList,
): { remark?: string; finding?: DamagedObject } {
  const onlyIn = (list: RegistryAgentList, otherList: RegistryAgentList) =>
    [...list.agents].filter(([id]) => !otherList.agents.has(id))
  const onlyInLog = onlyIn(log, registry)
  const onlyInRegistry = onlyIn(registry, log)
  if (onlyInLog.length + onlyInRegistry.length === 0) return {}
  const nothingInCommon = onlyInLog.length === log.agents.size && onlyInRegistry.length === registry.agents.size
  if (nothingInCommon && log.agents.size > 0 && registry.agents.size > 0) {
    const saw = `${log.agents.size} agents, none of them in ${registry.object}`
    return {
      finding: { object: log.object, fault: 'contradicts', saw, wanted: `the ${registry.agents.size} agents there` },
    }
  }
  const formatHosts = (agents: readonly (readonly [string, string])[]) =>
    formatShortList(agents.map(([, hostname]) => hostname))
  const parts = [
    ...(onlyInLog.length > 0 ? [`${formatHosts(onlyInLog)} only in ${log.object}`] : []),
    ...(onlyInRegistry.length > 0 ? [`${formatHosts(onlyInRegistry)} only in ${registry.object}`] : []),
  ]
  return { remark: `Agents came or went between the two copies: ${parts.join('; ')}.` }
}
