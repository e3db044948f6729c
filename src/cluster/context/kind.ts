// Chooses the adapter for a DC/OS cluster or a ZooKeeper ensemble, and has shortcuts for its most used methods. Shared
// code calls all nodes that run ZooKeeper `masters`; in an ensemble they are members.

import { getKindFacts, selectByKind } from '../../plan/facts/cluster-kind.ts'
import type { ZookeeperServer } from '../../plan/facts/zookeeper-server.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterKind, FileContext } from './cluster-kind.ts'
import { dcosKind } from './dcos-kind.ts'
import { ensembleKind } from './ensemble-kind.ts'

export const getClusterKind = ({ file }: FileContext): ClusterKind =>
  selectByKind(file, { dcos: dcosKind, zookeeper: ensembleKind })

export const isEnsemble = ({ file }: FileContext): boolean => file.kind === 'zookeeper'

export const getNodeNoun = ({ file }: FileContext): 'master' | 'member' => getKindFacts(file).nodeNoun

export const getZookeeperServer = (ctx: FileContext, node: NodeName): ZookeeperServer =>
  getClusterKind(ctx).getZookeeperServer(ctx, node)

export const isObserver = (ctx: FileContext, node: NodeName): boolean => getClusterKind(ctx).isObserver(ctx, node)

export const listVoters = (ctx: FileContext): readonly NodeName[] =>
  ctx.file.masters.map(({ name }) => name).filter(name => !isObserver(ctx, name))

export const buildZookeeperLogsCommand = (ctx: FileContext, ...nodes: readonly NodeName[]): string =>
  getClusterKind(ctx).buildZookeeperLogsCommand(ctx, nodes)

export const getExpectedClusterId = (ctx: FileContext): string | undefined =>
  getClusterKind(ctx).getExpectedClusterId(ctx)
