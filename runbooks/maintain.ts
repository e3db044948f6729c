// What the plans that patch and reboot hosts share, for both kinds of clusters.

import type { HostVersions, RebootMode } from '../src/plan/actions/maintenance.ts'
import type { Action } from '../src/plan/actions.ts'
import { gate, omitFalse, step } from '../src/plan/builders.ts'
import type { Check } from '../src/plan/checks.ts'
import { compareNamesNaturally } from '../src/plan/facts/ranks.ts'
import { changeNote, type Note, stopNote } from '../src/plan/notes.ts'
import { collapseNameRanges } from '../src/plan/ranges.ts'
import type { Gate, GateTiming, NodeName, Step } from '../src/plan/types.ts'
import type { InstallCommand } from './member-by-member.ts'

export interface MaintenanceWork {
  readonly command: InstallCommand | undefined
  readonly reboot: RebootMode
  readonly bootTimeoutSeconds: number
  readonly reason: string
  /** The nodes of the plan through which dcosctl reaches the others. */
  readonly jumpHosts: readonly NodeName[]
  /** It has every node of the plan. */
  readonly versionsByNode: ReadonlyMap<NodeName, HostVersions>
}

export type LaneParts = readonly (Step<Action> | Gate<Check>)[]

/** A node may go down twice, with the same gates. Those around its reboot get ids of their own, but its first guard. */
export const aroundReboot = (laneParts: LaneParts, isFirstStop = false): LaneParts =>
  laneParts.map(part =>
    part.kind === 'gate' && !(isFirstStop && part.guardsRollout) ? { ...part, id: `reboot-${part.id}` } : part,
  )

export function rebootStep(nodeName: NodeName, { reboot, bootTimeoutSeconds }: MaintenanceWork): Step<Action> {
  const onlyIfNeeded = reboot === 'if-needed'
  const stepTitle = `Reboot ${nodeName}${onlyIfNeeded ? ' if it needs that' : ''}`
  return step('reboot', stepTitle, { type: 'reboot-node', node: nodeName, onlyIfNeeded, timeLimit: bootTimeoutSeconds })
}

export function survivesRebootGates(
  nodeNames: readonly NodeName[],
  maintenanceWork: MaintenanceWork,
  timing: GateTiming,
): Gate<Check>[] {
  if (maintenanceWork.reboot === 'never' || nodeNames.length === 0) return []
  const gateTitle = `${nodeNames.length === 1 ? nodeNames[0] : 'Each node'} will come back from a boot`
  return [gate('comes-back', gateTitle, { type: 'survives-reboot', nodes: nodeNames }, { ...timing, steady: 0 })]
}

export const sameMachineGate = (node: NodeName, timing: GateTiming): Gate<Check> =>
  gate(
    'same-machine',
    `${node} has its mounts and services back`,
    { type: 'same-machine', node },
    { ...timing, steady: 0 },
  )

export function hostChangesGate(nodeName: NodeName, maintenanceWork: MaintenanceWork, timing: GateTiming): Gate<Check> {
  const hostVersionsBefore = maintenanceWork.versionsByNode.get(nodeName) ?? {}
  return gate(
    'changes',
    `${nodeName} says what has changed`,
    { type: 'host-changes', node: nodeName, before: hostVersionsBefore },
    { ...timing, steady: 0 },
  )
}

export function formatMaintenanceTitle({ command, reboot, versionsByNode }: MaintenanceWork, cluster: string): string {
  const nodeNamesText = collapseNameRanges([...versionsByNode.keys()].toSorted(compareNamesNaturally)).join(', ')
  if (nodeNamesText === '')
    return `Check ${cluster}, where no node ${!command && reboot === 'if-needed' ? 'needs a reboot' : 'can be maintained'}`
  return `${command ? (reboot === 'never' ? 'Patch' : 'Patch and reboot') : 'Reboot'} ${nodeNamesText} of ${cluster}`
}

export const buildMaintenanceWorkNotes = ({ command, reboot, reason, jumpHosts }: MaintenanceWork): readonly Note[] =>
  omitFalse<Note>(
    `Reason: ${reason}`,
    command !== undefined && changeNote('Your command runs as root on each node.'),
    reboot !== 'never' &&
      changeNote(`Each node is rebooted${reboot === 'if-needed' ? ' if its system asks for that' : ''}.`),
    ...(reboot === 'never' ? [] : jumpHosts).map(jumpHost =>
      stopNote(`${jumpHost} is your jump host. Until it is back, dcosctl reaches no node, and the run may pause.`),
    ),
  )
