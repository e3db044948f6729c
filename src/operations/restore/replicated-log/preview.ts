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
import { changeNote, lossNote, type Note, wayBackNote } from '../../../plan/notes.ts'

type CurrentRegistry = RegistrySummary | { readonly why: string }

export interface LogRestorePreviewInput {
  /** The time when the backup was started. */
  readonly taken: string
  readonly images: PreparedLogs
  readonly current: CurrentRegistry
}

export function summarizeRegistryInLogs(images: PreparedLogs): RegistrySummary | undefined {
  const registry = images.get('replicated_log')?.replica.variables.get(registryVariableName)
  return registry && summarizeRegistryVariable(registry)
}

/** Names the agents that the restore takes out of service. One that is idle now may have tasks by then. */
export function describeTaskLoss(backup: RegistrySummary, current: CurrentRegistry): readonly string[] {
  const [agents, already] = 'why' in current ? [[], []] : [current.agents, listAgentsOutOfService(current)]
  const again = listAgentsOutOfService(backup)
    .map(agent => ({ ...agent, hostname: agent.hostname ?? agents.find(({ id }) => id === agent.id)?.hostname }))
    .filter(agent => !already.some(other => isSameAgent(agent, other)))
  return [...Map.groupBy(again, ({ why }) => why)].map(([reason, group]) =>
    describeAgentsOutOfService(
      reason,
      group.map(({ hostname, id = '' }) => hostname ?? id),
    ),
  )
}

export const describeAgentsOutOfService = (reason: string, names: readonly string[]): string =>
  `All tasks end on ${formatShortList(names)}, which the backup has as ${reason}.`

export const describeAgentsWithoutOffers = (names: readonly string[]): string =>
  `Deactivated in the restored registry, and given no new tasks until \`dcosctl node activate\`: ${formatShortList(names)}.`

export function previewLogRestore({ taken, images, current }: LogRestorePreviewInput): readonly Note[] {
  const registry = summarizeRegistryInLogs(images)
  return omitFalse<Note>(
    ...(registry ? describeRegistry(taken, registry, current) : []),
    ...[...images].flatMap(([log, { settled }]) =>
      settled.length > 0 ? [`${log}: the last write was under way when the backup was taken. It is kept.`] : [],
    ),
    !images.has('overlay_replicated_log') &&
      lossNote('The backup has no overlay log. It starts empty, and the overlay network assigns its subnets again.'),
  )
}

function describeRegistry(taken: string, backup: RegistrySummary, current: CurrentRegistry): readonly Note[] {
  const { agents, gone, quotas, weights, minimumCapabilities } = backup
  return omitFalse<Note>(
    lossNote(
      `The registry is from ${taken}: ${agents.length} agents, ${gone.length} marked gone, ${quotas.length} quotas, ${weights.length} weights. Everything Mesos recorded since then is lost.`,
    ),
    ...('why' in current
      ? [`The current registry can't be read (${current.why}), so the differences are unknown.`]
      : [...describeAgentChanges(backup, current), ...describeSettingChanges(backup, current)]),
    minimumCapabilities.length > 0 &&
      `It requires these capabilities, and a master without them will not start: ${minimumCapabilities.join(', ')}.`,
  )
}

function describeAgentChanges({ agents, gone }: RegistrySummary, current: RegistrySummary): readonly string[] {
  const idsOf = (list: readonly { readonly id: string }[]) => new Set(list.map(({ id }) => id))
  const backedUp = idsOf(agents)
  const live = idsOf(current.agents)
  const missing = [...live].filter(id => !backedUp.has(id))
  const returning = agents.filter(({ id }) => !live.has(id))
  const pardoned = [...idsOf(current.gone)].filter(id => !idsOf(gone).has(id))
  const listSetAside = (list: typeof agents, other: typeof agents) => {
    const working = idsOf(other.filter(({ deactivated }) => !deactivated))
    return list.flatMap(({ id, hostname, deactivated }) => (deactivated && working.has(id) ? [hostname] : []))
  }
  const deactivated = listSetAside(agents, current.agents)
  const activated = listSetAside(current.agents, agents)
  return omitFalse(
    missing.length + returning.length === 0
      ? `The registry has the same ${live.size} agents as now.`
      : `${missing.length} current agents are not in it and will register again. ${returning.length} agents in it are not registered now (${formatShortList(returning.map(({ hostname }) => hostname)) || 'none'}): Mesos will wait for them, then mark them unreachable.`,
    missing.length > 0 &&
      'Agents that register again may get another overlay subnet than they use. The last check finds them; they then need a drain and a reboot.',
    deactivated.length > 0 && describeAgentsWithoutOffers(deactivated),
    activated.length > 0 && `Deactivated or drained since then, and given tasks again: ${formatShortList(activated)}.`,
    pardoned.length > 0 &&
      `${pardoned.length} agents have been marked gone since then, and can register again: ${formatShortList(pardoned)}.`,
  )
}

function describeSettingChanges(backup: RegistrySummary, current: RegistrySummary): readonly Note[] {
  const { lacks, keeps } = diffRegistries(registryWithoutAgents(backup), registryWithoutAgents(current))
  return omitFalse<Note>(
    lacks.length > 0 && lossNote(`Lost by this restore: ${formatShortList(lacks)}.`),
    keeps.length > 0 && changeNote(`Back after it: ${formatShortList(keeps)}.`),
  )
}

export const previewLogRebuild = (node: string, others: readonly string[]): readonly Note[] => [
  changeNote(
    `${node} starts with empty logs and copies them from ${others.join(' and ')}. No backup is used: old logs on a single master could damage the others.`,
  ),
  `Until ${node} has caught up, no other master may go down.`,
  wayBackNote(
    'The old logs are kept in .dcosctl-restore-RUN/old, next to the new ones. Delete them when you no longer need them.',
  ),
]
