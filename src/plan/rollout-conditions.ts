// The list of what the masters of DC/OS must keep true during a rollout.

import { gate } from './builders.ts'
import type { Check } from './checks.ts'
import type { Gate, GateTiming, NodeName } from './types.ts'

type MasterCheck = Extract<
  Check,
  {
    type:
      | 'all-serving'
      | 'zookeeper-quorum'
      | 'one-mesos-leader'
      | 'registrar-recovered'
      | 'marathon-connected'
      | 'databases-healthy'
      | 'node-checks'
  }
>

/**
 * A rollout begins with these gates, and `still-healthy` asks their checks again all the way.
 * @param repairedMaster nothing is asked of it, and what its absence explains is ignored
 */
export function listMasterConditions(
  masters: readonly NodeName[],
  timing: GateTiming,
  repairedMaster?: NodeName,
): readonly Gate<MasterCheck>[] {
  const others = masters.filter(master => master !== repairedMaster)
  // Without a second master, the cluster serves only if this one does.
  const except = repairedMaster !== undefined && others.length > 0 ? { except: repairedMaster } : undefined
  const serving = except ? others : masters
  const every = except ? 'every other master' : 'every master'
  const conditions: readonly (readonly [id: string, title: string, check: MasterCheck])[] = [
    ['all-serving', `Exhibitor: ${every} is serving`, { type: 'all-serving', masters, ...except }],
    [
      'zookeeper-quorum',
      'ZooKeeper: one leader, all others follow',
      { type: 'zookeeper-quorum', masters: serving, ...(except && { unreached: [except.except] }) },
    ],
    ['one-mesos-leader', 'Mesos: one master leads', { type: 'one-mesos-leader', masters, ...except }],
    ['registrar-recovered', 'Mesos: registrar logs recovered', { type: 'registrar-recovered', masters: serving }],
    [
      'marathon-connected',
      `Marathon: it runs on ${every}, and can launch tasks`,
      { type: 'marathon-connected', masters, ...except },
    ],
    ['databases', 'Overlay log, CockroachDB and etcd have all copies', { type: 'databases-healthy', masters: others }],
    ['node-checks', `DC/OS' own checks pass on ${every}`, { type: 'node-checks', masters: others, ...except }],
  ]
  return conditions.map(([id, title, check]) => ({ ...gate(id, title, check, timing), check }))
}
