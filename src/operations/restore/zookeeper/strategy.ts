// Chooses how ZooKeeper is restored and rebuilt in this kind of cluster.

import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { selectByKind } from '../../../plan/facts/cluster-kind.ts'
import { dcosRestores } from './dcos-target.ts'
import { ensembleRestores } from './ensemble-target.ts'
import type { RestoreStrategy } from './target.ts'

export const getRestoreStrategy = ({ file }: ClusterContext): RestoreStrategy =>
  selectByKind(file, { dcos: dcosRestores, zookeeper: ensembleRestores })
