// Rebuilds ZooKeeper on one master or member, which starts empty and copies from the others.
import type { Action } from '../src/plan/actions.ts'
import type { Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { Gate, Step } from '../src/plan/types.ts'
import { gate, neverOverridden, stage, stages, step } from '../src/plan/words.ts'
import { registrarRecovered } from './gates.ts'
import { giveUnit } from './restore-ensemble.ts'
import { type SwapOptions, whileStopped } from './restore-zookeeper.ts'

export interface RebuildOptions extends Omit<SwapOptions, 'masters'> {
  readonly node: string
  /** The masters that the rebuilt node copies its data from. */
  readonly others: readonly string[]
}

export function rebuildZookeeper(options: RebuildOptions): DcosPlan {
  const { node, others, version, room, patience } = options
  return rebuild(options, {
    runbook: 'rebuild-zookeeper',
    word: 'master',
    gates: [
      registrarRecovered('Mesos: the other masters have their registrar logs', others, patience.cluster),
      gate(
        'ready',
        `${node} is reachable and has enough disk space`,
        { ask: 'ready-for-swap', what: 'zookeeper', masters: [node], version, room },
        patience.cluster,
      ),
    ],
    steps: [],
  })
}

type OfAnyKind = Omit<RebuildOptions, 'version'>

export function rebuildMember(options: OfAnyKind & { readonly hasNoUnit: boolean }): DcosPlan {
  const { node, room, patience, hasNoUnit } = options
  return rebuild(options, {
    runbook: 'rebuild-member',
    word: 'member',
    gates: [
      gate(
        'ready',
        `${node} is reachable, can be stopped and started, and has enough disk space`,
        { ask: 'members-ready', members: [node], room },
        patience.cluster,
      ),
    ],
    steps: hasNoUnit ? [giveUnit(node)] : [],
  })
}

/** The parts of the plan that differ between DC/OS and a standalone ensemble. */
interface OfKind {
  readonly runbook: string
  readonly word: 'master' | 'member'
  readonly gates: readonly Gate<Check>[]
  readonly steps: readonly Step<Action>[]
}

function rebuild(options: OfAnyKind, { runbook, word, gates, steps }: OfKind): DcosPlan {
  const { cluster, node, others, room, notes, accepted, patience } = options
  const masters = [node]
  const from = others.join(' and ')
  const othersInSync = (id: string) =>
    neverOverridden(
      `${node} starts with nothing, so writes that only ${node} has would be lost`,
      gate(
        id,
        `ZooKeeper is healthy and in sync on ${from}`,
        { ask: 'others-can-fill', node, others },
        patience.cluster,
      ),
    )
  const stopped = whileStopped('zookeeper', 'ZooKeeper', { masters, patience })
  return {
    format: 1,
    runbook,
    lock: 'changing',
    onFailure: 'pause',
    cluster,
    notes,
    accepted,
    title: `Rebuild ZooKeeper on ${node} in ${cluster.name} from ${from}`,
    stages: stages(
      stage('preflight', `Check that the other ${word}s can do without ${node}`, [
        othersInSync('others-can-fill'),
        ...gates,
      ]),
      stage('lay', 'Prepare an empty data folder', [
        step('empty', `Prepare an empty data folder on ${node}`, { do: 'lay-empty-zookeeper', node, room }),
        ...steps,
      ]),
      stage('swap', `Stop ZooKeeper on ${node} and switch to the empty folder`, [
        // Check again after the stop: the others must have everything the node wrote until then.
        { ...stopped, parts: [othersInSync('swap/others-can-fill'), ...stopped.parts] },
      ]),
      stage('after', `Check that ${node} has the data of the others`, [
        gate(
          'member-is-filled',
          `${node} follows the leader and is in sync`,
          { ask: 'member-is-filled', node, others },
          patience.master,
        ),
      ]),
    ),
  }
}
