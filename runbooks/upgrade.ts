// Upgrades or reconfigures a cluster in place: masters first, leaders last, then agents with a canary.

import type { Action, Role, UpgradeScript } from '../src/plan/actions.ts'
import type { Baseline } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { Facts } from '../src/plan/facts/facts.ts'
import { byRank, compareNames } from '../src/plan/facts/ranks.ts'
import type { Acceptance, PartId, Step } from '../src/plan/types.ts'
import { gate, optional, stage, stages, step } from '../src/plan/words.ts'
import { type BackupOptions, backUp, type Contents } from './backup.ts'
import { type BundlePlace, serveToNewNodes } from './bundle.ts'
import { asBefore, hostsReady } from './gates.ts'
import {
  type AgentLimits,
  agentsInTurn,
  clusterIsHealthy,
  lockFor,
  mastersInTurn,
  type Waits,
  type Work,
} from './node-by-node.ts'
import { notesOfConfiguration, notesOfUpgrade, titleOfUpgrade } from './upgrade-notes.ts'

export interface UpgradeOptions {
  readonly script: UpgradeScript
  readonly backup: BackupOptions & Contents & { readonly way: 'files' }
  /** The names of the other stores that backups are copied to. */
  readonly copies?: readonly string[]
  readonly agents: AgentLimits
  readonly patience: Waits
  readonly accepted: readonly Acceptance[]
  /** Agents that Mesos lists as unreachable. */
  readonly unreachable?: Baseline['unreachable']
  /** The bundle to serve afterwards, if `upgrade prepare` generated the script. */
  readonly bundle?: BundlePlace
}

export function upgrade(facts: Facts, options: UpgradeOptions): DcosPlan {
  const { script, patience } = options
  const masters = byRank(facts.masters).map(({ name }) => name)
  const agents = facts.agents.toSorted((a, b) => compareNames(a.name, b.name))
  const everyNode = [...masters, ...agents.map(({ name }) => name)]
  const isUpgrade = script.from !== script.to
  const verb = isUpgrade ? 'Upgrade' : 'Reconfigure'
  const work = (role: Role): Work => ({
    step: node => step('upgrade', `${verb} ${node}`, { do: 'upgrade-node', node, role, script }),
    version: () => script.to,
    reinstalls: true,
    ...(script.packages !== undefined && { packages: script.packages }),
  })

  return {
    format: 1,
    runbook: isUpgrade ? 'upgrade' : 'reconfigure',
    lock: lockFor(masters),
    onFailure: 'pause',
    cluster: facts.cluster,
    title: isUpgrade
      ? titleOfUpgrade(facts, script)
      : `Install a new configuration of DC/OS ${script.to} on ${facts.cluster.name}`,
    notes: isUpgrade ? notesOfUpgrade(facts, script) : notesOfConfiguration(facts),
    accepted: options.accepted,
    stages: stages(
      stage('preflight', 'Check that the cluster is healthy', [
        ...clusterIsHealthy(masters, 'all-known', patience.cluster),
        hostsReady(masters, patience.cluster),
        gate(
          'script-reachable',
          'Every node can download the upgrade script',
          { ask: 'script-reachable', nodes: everyNode, script },
          patience.cluster,
        ),
      ]),

      stage('backup', 'Take a backup', [
        ...backUp({ ...options.backup, purpose: 'before-upgrade' }, patience.cluster),
        ...copyTo(options.copies),
      ]),

      stage('masters', `${verb} the masters one at a time, the Mesos leader last`, [
        mastersInTurn(masters, masters, 'all-known', work('master'), patience),
        gate(
          'one-version',
          `All masters run ${script.to}`,
          { ask: 'one-version', nodes: masters, version: script.to },
          patience.cluster,
        ),
      ]),

      // Back up again: ZooKeeper and Mesos files only fit the version that wrote them, and the agents can take days.
      stage('backup-2', 'Back up the upgraded masters', isUpgrade ? backUpAgain(options) : []),

      stage('agents', `${verb} the agents, starting with a canary`, [
        agentsInTurn(agents, facts.marathon.apps, work('agent'), options.agents, patience),
      ]),

      stage('after', 'Compare with the cluster before the upgrade', [
        gate(
          'one-version',
          `Every node of the plan runs ${script.to}`,
          { ask: 'one-version', nodes: everyNode, version: script.to },
          patience.cluster,
        ),
        asBefore(agents, facts.marathon, patience.cluster, { unreachable: options.unreachable }),
        ...(options.bundle ? serveToNewNodes(options.bundle) : []),
      ]),
    ),
  }
}

const backUpAgain = ({ backup: { store, encryption }, copies }: UpgradeOptions): readonly Step<Action>[] => [
  optional(step('take', `Back up to ${store}`, { do: 'take-second-backup', store, encryption })),
  ...copyTo(copies, { takenBy: 'backup-2/take' }),
]

const copyTo = (to: readonly string[] = [], which: { readonly takenBy?: PartId } = {}): readonly Step<Action>[] =>
  to.length === 0 ? [] : [optional(step('copy', `Copy it to ${to.join(', ')}`, { do: 'copy-backup', to, ...which }))]
