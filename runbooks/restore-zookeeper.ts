// Restores all of ZooKeeper, on every master or on none.

import type { Action, ReplacedData } from '../src/plan/actions.ts'
import type { Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { Acceptance, Gate, TimeLimit } from '../src/plan/types.ts'
import { gate, stage, stages, step } from '../src/plan/words.ts'
import { allServing, mesosIsWell, zookeeperQuorum } from './gates.ts'

export interface SwapOptions {
  readonly cluster: { readonly name: string; readonly id: string }
  readonly masters: readonly string[]
  /** DC/OS version that the masters must run. */
  readonly version: string
  /** KiB that each master must have free. */
  readonly room: number
  readonly notes: readonly string[]
  readonly accepted: readonly Acceptance[]
  readonly patience: { readonly cluster: TimeLimit; readonly master: TimeLimit }
}

export interface RestoreZookeeperOptions extends SwapOptions {
  readonly lay: Extract<Action, { do: 'lay-zookeeper-image' }>
  readonly sample: readonly { readonly path: string; readonly czxid: string }[]
}

export function restoreZookeeper(options: RestoreZookeeperOptions): DcosPlan {
  const { masters, version, room, patience, lay } = options
  return {
    ...restoreFrame(options),
    runbook: 'restore-zookeeper',
    stages: stages(
      stage('preflight', 'Check that every master is ready', [
        gate(
          'ready',
          `Every master is reachable, runs DC/OS ${version} and has enough disk space`,
          { ask: 'ready-for-swap', what: 'zookeeper', masters, version, room },
          patience.cluster,
        ),
      ]),
      // Do everything slow or likely to fail (store, network, full disk) first, while ZooKeeper still runs.
      stage('lay', 'Copy the restored data to every master', [
        step('image', 'Copy the same data to every master', lay),
      ]),
      stage('swap', 'Stop ZooKeeper and switch to the restored data', [
        whileStopped('zookeeper', 'ZooKeeper', options),
      ]),
      stage('after', 'Check the restored cluster', [
        allServing(masters, patience.master),
        zookeeperQuorum(masters, patience.master),
        servesRestoredData(options),
        // Mesos masters and agents reconnect once their old ZooKeeper sessions have expired.
        ...mesosIsWell(masters, 'all-known', patience.master),
        gate('marathon-answers', 'Marathon answers', { ask: 'marathon-answers' }, patience.master),
      ]),
    ),
  }
}

type OfAnyKind = Omit<RestoreZookeeperOptions, 'version'>

export const restoreFrame = ({ cluster, lay, notes, accepted }: OfAnyKind): Omit<DcosPlan, 'runbook' | 'stages'> => ({
  format: 1,
  lock: 'changing-without-zookeeper',
  onFailure: 'pause',
  cluster,
  title: `Restore ZooKeeper of ${cluster.name} from ${lay.source.backup}`,
  notes,
  accepted,
})

export const servesRestoredData = ({ masters, lay, sample, patience }: OfAnyKind): Gate<Check> =>
  gate(
    'restored',
    'ZooKeeper serves the restored data',
    { ask: 'restored-data-serves', what: 'zookeeper', masters, image: `${lay.source.sha256}@${lay.at}`, sample },
    patience.cluster,
  )

/** Stops the service, swaps its data and starts it again. Either all masters get the new data or none does. */
export const whileStopped = (
  what: ReplacedData,
  says: string,
  { masters, patience }: Pick<SwapOptions, 'masters' | 'patience'>,
) => {
  const backAfter = patience.master.within
  return {
    kind: 'during' as const,
    id: 'swap/while-stopped',
    title: `While ${says} is stopped on ${masters.join(', ')}`,
    open: step('swap/stop', `Stop ${says} on ${masters.join(', ')}`, { do: 'stop-for-swap', what, masters, backAfter }),
    parts: [step('swap/data', 'Switch to the new data', { do: 'swap-data', what, masters, backAfter })],
    close: step('swap/start', `Start ${says}`, { do: 'start-after-swap', what, masters }),
  }
}
