// The operations that differ between the kinds of clusters. `kind.ts` chooses the implementation.

import type { Duplex } from 'node:stream'
import type { DcosctlError } from '../../base/errors.ts'
import type { ScriptVariables } from '../../base/shell/script.ts'
import type { ShellCommand, Suggestion } from '../../base/text/suggestion.ts'
import type { HostPoolOptions } from '../../clients/ssh/host-pool.ts'
import type { ZooCfgServer } from '../../formats/zookeeper/zoo-cfg.ts'
import type { ZookeeperServerSettings } from '../../plan/facts/zookeeper-server.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterFile } from '../config/schema.ts'
import type { ZookeeperSetup } from '../ensemble/installation.ts'
import type { ZookeeperProcess } from '../ensemble/processes.ts'
import type { ClusterContext, ClusterNode, NodeStatusAtLogin } from './cluster-context.ts'

export type ContextWithClusterFile = Pick<ClusterContext, 'file' | 'changingMembers' | 'setupAtLogin' | 'pinnedMembers'>
export type ContextWithSshHosts = Pick<ClusterContext, 'file' | 'hosts' | 'setupAtLogin'>

/** The parts of the context that logins read and fill. */
interface LoginRecords extends Pick<ClusterContext, 'changingMembers' | 'pinnedMembers'> {
  readonly statusAtLogin: Map<NodeName, NodeStatusAtLogin>
  readonly setupAtLogin: Map<NodeName, ZookeeperSetup>
  readonly acceptedEmptyNodes: ReadonlySet<NodeName>
  readonly temporaryClusterIds?: ReadonlySet<string>
}

export interface ZookeeperClientPort {
  readonly port: number
  /** The names for which the server's certificate may be made out. */
  readonly hostNames: readonly string[]
  /** @throws PortClosedError, and errors of the connection to the node */
  connect(timeoutMs: number): Promise<Duplex>
  /** Connects so that the server sees another address of the client. Only a login on the node can do that. */
  connectOtherWay?(timeoutMs: number): Promise<Duplex>
  /** A container's published port takes connections while nothing listens within. A refusal of this way proves that. */
  connectPastProxy?(timeoutMs: number): Promise<Duplex>
}

/** Where a ZooKeeper server looks for one of the voters. */
export interface ZookeeperPeer extends Pick<ZooCfgServer, 'host' | 'quorumPort' | 'electionPort'> {
  readonly name: NodeName
}

export interface ClusterKindAdapter {
  /** False if the ensemble may have servers that the cluster file lacks, so that any of them may lead or observe. */
  knowsAllServers(ctx: Pick<ClusterContext, 'file' | 'setupAtLogin'>): boolean
  /** Returns the masters on which dcosctl can run scripts. */
  listMastersWithShell(ctx: ContextWithClusterFile): readonly NodeName[]
  /** Waits for the login that the way to the node's client port needs, if any. @throws NodeError */
  logIn(ctx: ContextWithSshHosts, nodeName: NodeName): Promise<unknown>
  getClientPort(ctx: ContextWithSshHosts, nodeName: NodeName): ZookeeperClientPort
  /** Returns how these nodes are reached, and the identity check that follows each login; undefined without SSH. */
  getLogins(
    clusterFile: ClusterFile,
    nodes: readonly ClusterNode[],
    loginRecords: LoginRecords,
  ): Pick<HostPoolOptions, 'nodes' | 'afterLogin'> | undefined
  /** Returns the id that ZooKeeper's /cluster-id must hold, if there is one. */
  getExpectedClusterId(ctx: ContextWithClusterFile): string | undefined
  /** Returns the masters that can be asked for their version of DC/OS. */
  listDcosMasters(ctx: ContextWithClusterFile): readonly NodeName[]
  /**
   * Checks that a node name that is not in the cluster file could still be discovered.
   * @throws DcosctlError REFUSED
   */
  assertDiscoverable(ctx: ContextWithClusterFile, nodeName: string): void
  noNodesChosenError(): DcosctlError
  getZookeeperServer(ctx: ContextWithClusterFile, nodeName: NodeName): ZookeeperServerSettings
  /** Returns the voters as this node's settings name them, itself included. Call it after the login. */
  listZookeeperPeers(ctx: Pick<ClusterContext, 'file' | 'setupAtLogin'>, nodeName: NodeName): readonly ZookeeperPeer[]
  /** Returns the beginning of a script that names the node's services and data folders. */
  getServiceLayout(ctx: Pick<ClusterContext, 'file' | 'setupAtLogin'>, nodeName: NodeName): ScriptVariables
  /** What to do about data that a boot would lose. */
  readonly moveDataAdvice: Suggestion
  /** The software of a host whose change a maintenance reports, as a list in a sentence. */
  readonly hostSoftware: string
  /** Returns true if the node is a ZooKeeper observer, which has all the data but no vote. */
  isObserver(ctx: ContextWithClusterFile, nodeName: NodeName): boolean
  /**
   * Returns the running ZooKeeper process, for clusters where only its command line shows where ZooKeeper is installed.
   */
  findZookeeperProcess(ctx: ContextWithSshHosts, nodeName: NodeName): Promise<ZookeeperProcess | undefined>
  /** Returns the command that shows ZooKeeper's log on these nodes, or on all. */
  buildZookeeperLogsCommand(ctx: ContextWithClusterFile, nodeNames: readonly NodeName[]): ShellCommand
  /** Advice for a follower that lags behind. */
  readonly lagSuggestion: Suggestion
  /** Returns advice for servers that are out of the quorum. It never suggests restarting one that only waits. */
  suggestZookeeperFix(
    ctx: ContextWithSshHosts,
    membersOutOfQuorum: readonly NodeName[],
    checkAwaitingQuorum: (node: NodeName) => Promise<boolean>,
  ): Promise<Suggestion>
  /** Returns the lines of a report about top-level znodes that DC/OS did not create. */
  describeForeignZnodes(nonDcosZnodePaths: readonly string[]): readonly string[]
}
