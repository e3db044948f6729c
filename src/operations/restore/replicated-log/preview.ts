// Describes what a restore of the replicated logs would change.

import { formatShortList } from '../../../base/text/format.ts'
import { diffRegistries, registryWithoutAgents } from '../../../formats/replicated-log/compare-registries.ts'
import { isSameAgent, listAgentsOutOfService } from '../../../formats/replicated-log/out-of-service.ts'
import type { PreparedLogs } from '../../../formats/replicated-log/prepare-for-restore.ts'
import {
  type RegistrySummary,
  registryVariableName,
  summarizeRegistryVariable,
} from '../../../formats/replicated-log/registry.ts'
import { omitFalse } from '../../../plan/builders.ts'
import { taskLossRisk } from '../../../plan/facts/tasks.ts'
import { toLoss } from '../../../plan/losses.ts'
import { changeNote, lossNote, type Note, warningNote, wayBackNote } from '../../../plan/notes.ts'
import type { Risk } from '../../../plan/risks.ts'

type CurrentRegistry = RegistrySummary | { readonly reason: string }

export interface LogRestorePreviewInput {
  /** The time when the backup was started. */
  readonly takenAt: string
  readonly preparedLogs: PreparedLogs
  readonly liveRegistry: CurrentRegistry
}

export function summarizeRegistryInLogs(preparedLogs: PreparedLogs): RegistrySummary | undefined {
  const registryVariable = preparedLogs.get('replicated_log')?.replica.variables.get(registryVariableName)
  return registryVariable && summarizeRegistryVariable(registryVariable)
}

/** Returns the cluster file's name for a host of the registry. */
type HostNamer = (hostname: string) => string

/** Names the agents that the restore takes out of service. One that is idle now may have tasks by then. */
export function describeTaskLoss(
  backupRegistry: RegistrySummary,
  live: CurrentRegistry,
  nameHost: HostNamer,
): readonly Risk[] {
  const [liveAgents, alreadyOut] = 'reason' in live ? [[], []] : [live.agents, listAgentsOutOfService(live)]
  const newlyOutAgents = listAgentsOutOfService(backupRegistry)
    .map(agent => ({ ...agent, hostname: agent.hostname ?? liveAgents.find(({ id }) => id === agent.id)?.hostname }))
    .filter(agent => !alreadyOut.some(alreadyOutAgent => isSameAgent(agent, alreadyOutAgent)))
  return [...Map.groupBy(newlyOutAgents, ({ reason }) => reason)].map(([reason, agentGroup]) =>
    describeAgentsOutOfService(
      reason,
      agentGroup.map(({ hostname, id = '' }) => (hostname === undefined ? id : nameHost(hostname))),
    ),
  )
}

export const describeAgentsOutOfService = (outOfServiceReason: string, agentNames: readonly string[]): Risk => ({
  name: taskLossRisk,
  description: `All tasks end on ${formatShortList(agentNames)}, which the backup has as ${outOfServiceReason}.`,
  extent: agentNames,
})

export const describeAgentsWithoutOffers = (agentNames: readonly string[]): string =>
  `Deactivated in the restored registry, and given no new tasks until \`dcosctl node activate\`: ${formatShortList(agentNames)}.`

export function previewLogRestore(
  { takenAt, preparedLogs, liveRegistry }: LogRestorePreviewInput,
  nameHost: HostNamer,
): readonly Note[] {
  const backupRegistry = summarizeRegistryInLogs(preparedLogs)
  return omitFalse<Note>(
    ...(backupRegistry ? describeRegistry(takenAt, backupRegistry, liveRegistry, nameHost) : []),
    ...[...preparedLogs].flatMap(([logName, { settled }]) =>
      settled.length > 0 ? [`${logName}: the last write was under way when the backup was taken. It is kept.`] : [],
    ),
    !preparedLogs.has('overlay_replicated_log') &&
      warningNote(
        'The backup has no overlay log. It starts empty, and the overlay network assigns its subnets again.',
        'an empty overlay log',
      ),
  )
}

const settingsLoss = "the loss of Mesos' settings"

function describeRegistry(
  backupTime: string,
  backup: RegistrySummary,
  liveRegistry: CurrentRegistry,
  nameHost: HostNamer,
): readonly Note[] {
  const { agents, gone, quotas, weights, minimumCapabilities } = backup
  return omitFalse<Note>(
    lossNote(
      `The registry is from ${backupTime}: ${agents.length} agents, ${gone.length} marked gone, ${quotas.length} quotas, ${weights.length} weights. Everything Mesos recorded since then is lost.`,
      'reason' in liveRegistry ? [toLoss(settingsLoss, 'unknown')] : [],
    ),
    ...('reason' in liveRegistry
      ? [`The current registry can't be read (${liveRegistry.reason}), so the differences are unknown.`]
      : [...describeAgentChanges(backup, liveRegistry, nameHost), ...describeSettingChanges(backup, liveRegistry)]),
    minimumCapabilities.length > 0 &&
      `It requires these capabilities, and a master without them will not start: ${minimumCapabilities.join(', ')}.`,
  )
}

function describeAgentChanges(
  { agents, gone }: RegistrySummary,
  liveRegistry: RegistrySummary,
  nameHost: HostNamer,
): readonly string[] {
  const toIdSet = (agentList: readonly { readonly id: string }[]) => new Set(agentList.map(({ id }) => id))
  const backupAgentIds = toIdSet(agents)
  const liveAgentIds = toIdSet(liveRegistry.agents)
  const liveOnlyAgentIds = [...liveAgentIds].filter(agentId => !backupAgentIds.has(agentId))
  const backupOnlyAgents = agents.filter(({ id }) => !liveAgentIds.has(id))
  const idsGoneSinceBackup = [...toIdSet(liveRegistry.gone)].filter(agentId => !toIdSet(gone).has(agentId))
  const listDeactivatedHosts = (agentList: typeof agents, otherRegistryAgents: typeof agents) => {
    const activeIds = toIdSet(otherRegistryAgents.filter(({ deactivated }) => !deactivated))
    return agentList.flatMap(({ id, hostname, deactivated }) =>
      deactivated && activeIds.has(id) ? [nameHost(hostname)] : [],
    )
  }
  const deactivatedHosts = listDeactivatedHosts(agents, liveRegistry.agents)
  const activated = listDeactivatedHosts(liveRegistry.agents, agents)
  return omitFalse(
    liveOnlyAgentIds.length + backupOnlyAgents.length === 0
      ? `The registry has the same ${liveAgentIds.size} agents as now.`
      : `${liveOnlyAgentIds.length} current agents are not in it and will register again. ${backupOnlyAgents.length} agents in it are not registered now (${formatShortList(backupOnlyAgents.map(({ hostname }) => nameHost(hostname))) || 'none'}): Mesos will wait for them, then mark them unreachable.`,
    liveOnlyAgentIds.length > 0 &&
      'Agents that register again may get another overlay subnet than they use. The last check finds them; they then need a drain and a reboot.',
    deactivatedHosts.length > 0 && describeAgentsWithoutOffers(deactivatedHosts),
    activated.length > 0 && `Deactivated or drained since then, and given tasks again: ${formatShortList(activated)}.`,
    idsGoneSinceBackup.length > 0 &&
      `${idsGoneSinceBackup.length} agents have been marked gone since then, and can register again: ${formatShortList(idsGoneSinceBackup)}.`,
  )
}

function describeSettingChanges(backupRegistry: RegistrySummary, liveRegistry: RegistrySummary): readonly Note[] {
  const { missing, stale } = diffRegistries(registryWithoutAgents(backupRegistry), registryWithoutAgents(liveRegistry))
  return omitFalse<Note>(
    missing.length > 0 &&
      lossNote(`Lost by this restore: ${formatShortList(missing)}.`, [toLoss(settingsLoss, missing)]),
    stale.length > 0 && changeNote(`Back after it: ${formatShortList(stale)}.`),
  )
}

export const previewLogRebuild = (node: string, otherMasters: readonly string[]): readonly Note[] => [
  changeNote(
    `${node} starts with empty logs and copies them from ${otherMasters.join(' and ')}. No backup is used: old logs on a single master could damage the others.`,
  ),
  `Until ${node} has caught up, no other master may go down.`,
  wayBackNote(
    'The old logs are kept in .dcosctl-restore-RUN/old, next to the new ones. Delete them when you no longer need them.',
  ),
]
