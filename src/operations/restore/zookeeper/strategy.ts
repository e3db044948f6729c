// Chooses how ZooKeeper is restored and rebuilt in this kind of cluster.

import { shellRequiredError } from '../../../cluster/config/cluster-kinds.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { selectByClusterKind } from '../../../plan/facts/cluster-kind.ts'
import { planPathRestoreBelowChroot, planRestoreIntoEmptyEnsemble } from '../through-client-port.ts'
import { dcosZookeeperRestoreStrategy } from './dcos-target.ts'
import { ensembleRestoreStrategy } from './ensemble-target.ts'
import type { ClusterKindRestoreStrategy } from './target.ts'

/** Without a shell, no file of a server is replaced. */
const createConnectionStringStrategy = (clusterName: string): ClusterKindRestoreStrategy => {
  const throwShellRequired = (): never => {
    throw shellRequiredError(clusterName, "Replacing a server's files")
  }
  return {
    exampleScope: 'path:/',
    hasIdentityInTree: false,
    plannerOverrides: {
      path: planPathRestoreBelowChroot,
      zookeeper: planRestoreIntoEmptyEnsemble,
    },
    createTarget: throwShellRequired,
    estimateSnapshotBytes: throwShellRequired,
    describeRestart: throwShellRequired,
    planRebuild: throwShellRequired,
    findRejoinProblem: throwShellRequired,
  }
}

export const getRestoreStrategyForClusterKind = ({ file }: ClusterContext): ClusterKindRestoreStrategy =>
  selectByClusterKind(file, {
    dcos: dcosZookeeperRestoreStrategy,
    zookeeper: ensembleRestoreStrategy,
    'connection-string': createConnectionStringStrategy(file.cluster.name),
  })
