// What `dcosctl disk` does differently on DC/OS and on an ensemble.

import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { selectByClusterKind } from '../../plan/facts/cluster-kind.ts'
import type { NodeName } from '../../plan/types.ts'
import { lookOrDeleteOnDcosNode, measureDcosNode, planForDcosNodes } from './dcos-disks.ts'
import { lookOrDeleteOnMember, measureMemberDisks, planForMembers } from './member-disks.ts'
import type { NodeDisksAndDeletableItems, NodeItems } from './node-disks.ts'
import type { PruneRequest } from './prune-request.ts'

interface DiskStrategy {
  readonly hasAgents: boolean
  measure(ctx: ClusterContext, node: NodeName): Promise<NodeDisksAndDeletableItems>
  buildPlan(ctx: ClusterContext, request: PruneRequest): DcosPlan
  /** Returns the names of the items that still exist. After `delete`, these are the ones that had to be kept. */
  lookOrDelete(
    ctx: ClusterContext,
    action: ActionOf<'free-disk'>,
    nodeItems: NodeItems,
    mode: 'look' | 'delete',
  ): Promise<readonly string[]>
}

const dcosStrategy: DiskStrategy = {
  hasAgents: true,
  measure: measureDcosNode,
  buildPlan: planForDcosNodes,
  lookOrDelete: lookOrDeleteOnDcosNode,
}

const ensembleStrategy: DiskStrategy = {
  hasAgents: false,
  measure: measureMemberDisks,
  buildPlan: planForMembers,
  lookOrDelete: lookOrDeleteOnMember,
}

export const getDiskStrategy = ({ file }: ClusterContext): DiskStrategy =>
  selectByClusterKind(file, {
    dcos: dcosStrategy,
    zookeeper: ensembleStrategy,
    // The command needs a shell, so it refuses such a cluster before it gets here.
    'connection-string': ensembleStrategy,
  })
