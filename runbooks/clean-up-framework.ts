// Frees what one removed framework left behind: its volumes, its reservations and its znodes. Pure.

import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { Acceptance, NodeName, TimeLimit } from '../src/plan/types.ts'
import { stage, stages, step } from '../src/plan/words.ts'
import { type BackupOptions, backUp, type Contents } from './backup.ts'
import { oneMesosLeader, zookeeperQuorum } from './gates.ts'

export interface FrameworkToCleanUp {
  readonly name: string
  readonly key: string
  readonly agents: readonly {
    readonly node: NodeName
    readonly id: string
    readonly roles: readonly string[]
    readonly volumes: readonly { readonly id: string; readonly mib: number }[]
  }[]
  /** Null: it keeps none, and no backup is needed. */
  readonly znodes: {
    readonly path: string
    readonly upTo: string
    readonly backup: BackupOptions & Contents & { readonly way: 'files' }
  } | null
}

export interface CleanUpOptions {
  readonly cluster: DcosPlan['cluster']
  readonly masters: readonly NodeName[]
  readonly notes: readonly string[]
  readonly accepted: readonly Acceptance[]
  readonly patience: TimeLimit
}

export function cleanUpFramework(
  { name, key: framework, agents, znodes }: FrameworkToCleanUp,
  { cluster, masters, notes, accepted, patience }: CleanUpOptions,
): DcosPlan {
  return {
    format: 1,
    runbook: 'clean-up-framework',
    lock: 'changing',
    onFailure: 'pause',
    cluster,
    title: `Delete what ${name} left behind in ${cluster.name}`,
    notes,
    accepted,
    stages: stages(
      stage('preflight', 'Check ZooKeeper and Mesos', [
        zookeeperQuorum(masters, patience),
        oneMesosLeader(masters, patience),
      ]),
      stage('backup', 'Take a backup', znodes ? backUp(znodes.backup, patience) : []),
      // Mesos doesn't unreserve a disk with a volume on it.
      stage(
        'volumes',
        'Destroy its volumes',
        agents
          .filter(({ volumes }) => volumes.length > 0)
          .map(({ node, id, roles, volumes }) =>
            step(node, `Destroy its volumes on ${node}`, {
              do: 'destroy-volumes',
              framework,
              agent: id,
              roles,
              volumes,
            }),
          ),
      ),
      stage(
        'reservations',
        'Free its reserved resources',
        agents.map(({ node, id, roles }) =>
          step(node, `Free its resources on ${node}`, { do: 'unreserve', framework, agent: id, roles }),
        ),
      ),
      // Last: as long as they are there, a person can see what the framework was.
      stage(
        'znodes',
        'Delete its znodes',
        znodes
          ? [
              step('delete', `Delete ${znodes.path}`, {
                do: 'delete-service-znodes',
                framework,
                path: znodes.path,
                upTo: znodes.upTo,
              }),
            ]
          : [],
      ),
    ),
  }
}
