// Builds the plan that deletes unused files from the nodes' disks.

import {
  type DeletableDiskItem,
  type DeletableDiskItemKind,
  type DiskPruneLimits,
  deletableDiskItemKinds,
} from '../src/plan/actions/node.ts'
import { nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { type Note, noUndoNote, toPlanNotes } from '../src/plan/notes.ts'
import type { NodeName } from '../src/plan/types.ts'

export interface FreeDiskOptions {
  readonly cluster: DcosPlan['cluster']
  readonly limits: DiskPruneLimits
  readonly nodes: readonly {
    readonly node: NodeName
    readonly address: string
    readonly itemsByKind: ReadonlyMap<DeletableDiskItemKind, readonly DeletableDiskItem[]>
  }[]
  /** True if ZooKeeper may be down, for example because its disk is full. */
  readonly mayLackZookeeper?: boolean
  readonly notes: readonly Note[]
}

const titles: Readonly<Record<DeletableDiskItemKind, string>> = {
  containers: 'Delete containers of finished tasks',
  images: 'Delete Docker images that no container uses',
  sandboxes: 'Delete sandboxes of finished tasks',
  packages: 'Delete packages of earlier versions of DC/OS',
  journal: 'Delete old journal files',
  zookeeper: 'Delete old snapshots and logs of ZooKeeper',
}

export function buildFreeDiskPlan({ cluster, limits, nodes, notes, mayLackZookeeper }: FreeDiskOptions): DcosPlan {
  const deleteSteps = deletableDiskItemKinds.flatMap(kind => {
    const perNode = nodes.flatMap(({ node, address, itemsByKind }) => {
      const deletableItems = itemsByKind.get(kind) ?? []
      return deletableItems.length > 0 ? [{ node, address, items: deletableItems }] : []
    })
    return perNode.length > 0 ? [step(kind, titles[kind], { type: 'free-disk', kind, limits, nodes: perNode })] : []
  })
  return {
    format: 1,
    runbook: 'free-disk',
    lock: mayLackZookeeper ? 'changing-without-zookeeper' : 'changing',
    onFailure: 'pause',
    cluster,
    title: `Free disk space on the nodes of ${cluster.name}`,
    notes: toPlanNotes([...notes, noUndoNote]),
    accepted: [],
    stages: nonEmptyStages(stage('delete', 'Delete unused files', deleteSteps)),
  }
}

interface FreeMemberDisksOptions extends Omit<FreeDiskOptions, 'mayLackZookeeper'> {
  readonly hasFullDisk: boolean
}

const noLockNote =
  'A disk is full, so this run takes no lock: it could not write one. Like the purge of ZooKeeper itself, it may run beside another run.'

/**
 * Both locks need room: one in ZooKeeper's log, and one on the members' disks. A run that has paused because of the full
 * disk would also keep its cure out. The step is safe without a lock, since it verifies what stays before it deletes.
 */
export function buildFreeMemberDisksPlan({ hasFullDisk, notes, ...options }: FreeMemberDisksOptions): DcosPlan {
  return {
    ...buildFreeDiskPlan({ ...options, notes: hasFullDisk ? [...notes, noLockNote] : notes }),
    runbook: 'free-member-disks',
    lock: hasFullDisk ? 'none' : 'changing-without-zookeeper',
    onFailure: 'end',
    title: `Free disk space on the members of ${options.cluster.name}`,
  }
}
