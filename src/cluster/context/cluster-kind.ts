// The operations that differ between a DC/OS cluster and a plain ZooKeeper ensemble. `kind.ts` chooses the
// implementation.

import type { DcosctlError } from '../../base/errors.ts'
import type { HostPoolOptions } from '../../clients/ssh/hosts.ts'
import type { ZookeeperServer } from '../../plan/facts/zookeeper-server.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterFile } from '../config/schema.ts'
import type { ZookeeperSetup } from '../ensemble/installation.ts'
import type { ZookeeperProcess } from '../ensemble/processes.ts'
import type { ClusterContext, ClusterNode, LoginStatus } from './cluster-context.ts'

export type FileContext = Pick<ClusterContext, 'file'>
export type HostsContext = Pick<ClusterContext, 'file' | 'hosts'>

/** The parts of the context that logins read and fill. */
interface LoginRecords {
  readonly atLogin: Map<NodeName, LoginStatus>
  readonly setupAtLogin: Map<NodeName, ZookeeperSetup>
  readonly mayBeEmpty: ReadonlySet<NodeName>
}

export interface ClusterKind {
  /** Returns how these nodes are reached, and the identity check that follows each login. */
  getLogins(
    file: ClusterFile,
    nodes: readonly ClusterNode[],
    records: LoginRecords,
  ): Pick<HostPoolOptions, 'nodes' | 'afterLogin'>
  /** Returns the id that ZooKeeper's /cluster-id must hold, if there is one. */
  getExpectedClusterId(ctx: FileContext): string | undefined
  /** Returns the masters that can be asked for their version of DC/OS. */
  listDcosMasters(ctx: FileContext): readonly NodeName[]
  /**
   * Checks that a node name that is not in the cluster file could still be discovered.
   * @throws DcosctlError REFUSED
   */
  assertDiscoverable(ctx: FileContext, name: string): void
  noNodesChosenError(): DcosctlError
  getZookeeperServer(ctx: FileContext, node: NodeName): ZookeeperServer
  /** Returns true if the node is a ZooKeeper observer, which has all the data but no vote. */
  isObserver(ctx: FileContext, node: NodeName): boolean
  /**
   * Returns the running ZooKeeper process, for clusters where only its command line shows where ZooKeeper is installed.
   */
  findZookeeperProcess(ctx: HostsContext, node: NodeName): Promise<ZookeeperProcess | undefined>
  /** Returns the command that shows ZooKeeper's log on these nodes, or on all. */
  buildZookeeperLogsCommand(ctx: FileContext, nodes: readonly NodeName[]): string
  /** Returns advice for servers that are out of the quorum. It never suggests restarting one that only waits. */
  suggestZookeeperFix(
    ctx: HostsContext,
    out: readonly NodeName[],
    isWaiting: (node: NodeName) => Promise<boolean>,
  ): Promise<string>
  /** Returns the lines of a report about top-level znodes that DC/OS did not create. */
  describeForeignZnodes(paths: readonly string[]): readonly string[]
}
