// Chooses how ZooKeeper is restored and rebuilt in this kind of cluster.

import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { selectByClusterKind } from '../../../plan/facts/cluster-kind.ts'
import { dcosZookeeperRestoreStrategy } from './dcos-target.ts'
import { ensembleRestoreStrategy } from './ensemble-target.ts'
import type { ClusterKindRestoreStrategy } from './target.ts'

export const getRestoreStrategyForClusterKind = ({ file }: ClusterContext): ClusterKindRestoreStrategy =>
  selectByClusterKind(file, { dcos: dcosZookeeperRestoreStrategy, zookeeper: ensembleRestoreStrategy })
