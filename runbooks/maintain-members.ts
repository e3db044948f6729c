// Patches and reboots the members of an ensemble, one at a time.

import { formatFullList } from '../src/base/text/format.ts'
import type { Action } from '../src/plan/actions.ts'
import { gate, lane, nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { type Note, stopNote, toPlanNotes } from '../src/plan/notes.ts'
import type { Gate, NodeName, PlanPart } from '../src/plan/types.ts'
import { oneNodeAtATime } from './common.ts'
import {
  aroundReboot,
  buildMaintenanceWorkNotes,
  formatMaintenanceTitle,
  hostChangesGate,
  type LaneParts,
  type MaintenanceWork,
  rebootStep,
  sameMachineGate,
  survivesRebootGates,
} from './maintain.ts'
import {
  buildCommonMemberPlanFields,
  buildMemberParts,
  buildMemberRolloutNotes,
  type MemberRolloutOptions,
  membersReadyGate,
  membersServeGate,
  rolloutOrderTitle,
  trialStage,
  trialStartGate,
} from './member-by-member.ts'
import { installZookeeperUnitStep } from './restore-zookeeper.ts'
import { describeRollout, rollout } from './rollout.ts'

interface MemberMaintenanceOptions extends MemberRolloutOptions {
  readonly members: readonly NodeName[]
  /** The version of ZooKeeper that each tells now. */
  readonly versionByNode: ReadonlyMap<NodeName, string | undefined>
  readonly allMembers: readonly NodeName[]
  /** The members on whose hosts a Kafka broker runs. */
  readonly brokerHosts: readonly NodeName[]
  readonly kafkaRoots: readonly string[]
  readonly backup: readonly PlanPart<Action, Check>[]
  readonly notes: readonly Note[]
}

export function buildMemberMaintenancePlan(maintenance: MaintenanceWork, options: MemberMaintenanceOptions): DcosPlan {
  const { members, allMembers, timeouts } = options
  const memberLanes = members.map(node => lane(node, buildLane(node, maintenance, options)))
  return describeRollout(
    options,
    { canaries: 'members' },
    {
      ...buildCommonMemberPlanFields(options),
      runbook: 'maintain-nodes',
      title: formatMaintenanceTitle(maintenance, options.cluster.name),
      notes: toPlanNotes([
        ...buildMaintenanceWorkNotes(maintenance),
        ...buildMemberRolloutNotes(options),
        ...describeBrokers(options),
        ...options.notes,
      ]),
      stages: nonEmptyStages(
        stage('preflight', 'Check the ensemble and its hosts', [
          membersServeGate(allMembers, timeouts),
          membersReadyGate(members, 0, timeouts),
          ...survivesRebootGates(members, maintenance, timeouts.cluster),
          ...options.noUnitNodes.map(installZookeeperUnitStep),
        ]),
        trialStage(members.map(node => ({ node, ...(!maintenance.command && { beforeBoot: true }) }))),
        stage('backup', 'Take a backup', options.backup),
        stage('members', `Maintain ${rolloutOrderTitle}`, [
          rollout('members', 'Members', oneNodeAtATime('by-rank', timeouts.cluster), memberLanes, options),
        ]),
        stage('after', 'Check the ensemble', members.length > 0 ? [membersServeGate(allMembers, timeouts)] : []),
      ),
    },
  )
}

function buildLane(node: NodeName, work: MaintenanceWork, options: MemberMaintenanceOptions): LaneParts {
  const { members: targets, timeouts, brokerHosts, kafkaRoots: roots } = options
  const hasKnownBroker = brokerHosts.includes(node) && roots.length > 0
  const buildKafkaGate = (id: string): Gate<Check> =>
    gate(
      id,
      hasKnownBroker ? "Kafka's replicas are in sync" : `${node} has no Kafka broker, or all replicas are in sync`,
      { type: 'kafka-in-sync', roots, ...(!hasKnownBroker && { ifBrokerOn: node }) },
      { ...timeouts.master, steady: 0 },
    )
  const partGroups: LaneParts[] = []
  if (work.command) {
    const restart = step('command', `Patch ${node}`, { type: 'run-install-command', node, ...work.command })
    partGroups.push(
      buildMemberParts(
        { node, gates: [buildKafkaGate('kafka')], restart, mustStaySame: true },
        options,
        targets.length,
      ),
    )
  }
  if (work.reboot !== 'never') {
    // The command, or the time since the first trial, may have changed its files.
    const trialGate = trialStartGate([{ node, beforeBoot: true }])
    const gates = [...survivesRebootGates([node], work, timeouts.cluster), trialGate, buildKafkaGate('kafka')]
    const reboot = { node, gates, restart: rebootStep(node, work), postParts: [sameMachineGate(node, timeouts.master)] }
    const rebootParts = buildMemberParts(reboot, options, targets.length)
    // That comparison would report each unit that the boot has restarted.
    partGroups.push(aroundReboot(rebootParts.filter(part => part.kind === 'step' || part.check.type !== 'same-server')))
  }
  return [
    ...partGroups.flat(),
    ...notDowngradedGates(node, options),
    ...(hasKnownBroker ? [buildKafkaGate('kafka-back')] : []),
    hostChangesGate(node, work, timeouts.cluster),
  ]
}

/** The command or the boot may itself run configuration management, which no gate before the stop can see. */
function notDowngradedGates(node: NodeName, options: MemberMaintenanceOptions): readonly Gate<Check>[] {
  const version = options.nextReleases?.acceptedByNode.get(node) ?? options.versionByNode.get(node)
  if (version === undefined) return []
  const timing = { ...options.timeouts.cluster, steady: 0 }
  return [
    gate('not-older', `${node} has no older ZooKeeper than planned`, { type: 'not-downgraded', node, version }, timing),
  ]
}

function describeBrokers({ brokerHosts, kafkaRoots }: MemberMaintenanceOptions): readonly Note[] {
  if (brokerHosts.length === 0) return []
  const replicaWaitText =
    kafkaRoots.length > 0
      ? 'Each waits until all replicas are in sync. A partition with one replica is offline while its broker is down.'
      : "dcosctl has not found them in this ensemble, so it can't wait for their replicas. Do that in a hook."
  return [stopNote(`Kafka's brokers run on ${formatFullList(brokerHosts)}. ${replicaWaitText}`)]
}
