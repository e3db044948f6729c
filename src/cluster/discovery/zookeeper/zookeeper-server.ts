// Asks one master's ZooKeeper server for its state.
import type { Duplex } from 'node:stream'
import { runAndLogOperation } from '../../../base/debug-log.ts'
import { errorMessage, OperationError } from '../../../base/errors.ts'
import { readScript, type ScriptVariables } from '../../../base/shell/script.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { withWaitIndicator } from '../../../base/text/waiting.ts'
import { NodeError, PortClosedError } from '../../../clients/ssh/errors.ts'
import { withSshFailureDetection } from '../../../clients/ssh/tunnels.ts'
import { findRefusal } from '../../../clients/zookeeper/session/errors.ts'
import {
  FourLetterWordRefusedError,
  type MntrCounters,
  sendMntrCommand,
  sendSrvrCommand,
  ZookeeperNotServingError,
  type ZookeeperServerState,
} from '../../../clients/zookeeper/session/four-letter.ts'
import type { ZookeeperServerSettings } from '../../../plan/facts/zookeeper-server.ts'
import type { NodeName } from '../../../plan/types.ts'
import { type ClusterContext, listMasterNames, serviceNotRunningError } from '../../context/cluster-context.ts'
import { getClusterKindAdapter } from '../../context/kind.ts'
import { getZookeeperProperty } from '../../ensemble/installation.ts'
import { sharePendingRequest } from '../request-cache.ts'
import { leadsOnlyItself } from './lone-leader.ts'
import { noteSeenRelease } from './seen-releases.ts'
import { describeStray, isStray, noteWhetherStray } from './stray-members.ts'
import { openZookeeperSocket } from './zookeeper-socket.ts'

export type ZookeeperQueryContext = Pick<
  ClusterContext,
  'hosts' | 'cache' | 'survey' | 'file' | 'setupAtLogin' | 'changingMembers'
>

const timeoutMs = 10_000

/** The server is starting, stopping, frozen or without a quorum. */
export class ZookeeperDownError extends NodeError {}

export class AwaitingQuorumError extends ZookeeperDownError {}

/** With readonlymode.enabled, a server without a quorum answers `srvr`, but gives dcosctl no session. */
export class ReadOnlyModeError extends AwaitingQuorumError {}

/** The server serves a tree of its own, so for the ensemble it is down. */
export class StrayServerError extends ZookeeperDownError {}

export const strayServerError = (node: NodeName): StrayServerError =>
  new StrayServerError(node, { what: describeStray(node), next: [suggest`see what to do:  dcosctl status`] })

const quorumSuggestion = suggest`see why:  dcosctl check zookeeper-quorum`

/** The server runs, but TLS keeps us from asking it anything. */
export class ZookeeperUnaskableError extends NodeError {}

/**
 * Returns the answer to `srvr` of a ZooKeeper server that serves, which includes its mode and zxid.
 * @throws ZookeeperDownError, ZookeeperHangsUpError, and errors of the connection to the node
 */
export async function fetchZookeeperState(ctx: ZookeeperQueryContext, node: NodeName): Promise<ZookeeperServerState> {
  const serverState = await fetchZookeeperStateEvenIfReadOnly(ctx, node)
  if (serverState.mode === 'standalone' && isStray(ctx, node)) throw strayServerError(node)
  if (serverState.mode !== 'read-only') return serverState
  const errorText = `ZooKeeper on ${node} is read-only, because it has no quorum`
  throw new ReadOnlyModeError(node, { what: errorText, next: [quorumSuggestion] })
}

/** For tables that show a server's mode. To decide anything, use `fetchZookeeperState`. */
export const fetchZookeeperStateEvenIfReadOnly = (
  ctx: ZookeeperQueryContext,
  node: NodeName,
): Promise<ZookeeperServerState> =>
  sendSrvr(ctx, node).then(
    async answer => {
      const isAlone = await leadsOnlyItself(ctx, node, answer, () => sendSrvr(ctx, node))
      const state = isAlone ? ({ ...answer, mode: 'standalone' } as const) : answer
      noteWhetherStray(ctx, node, state)
      noteSeenRelease(ctx, state.version)
      return state
    },
    async (error: unknown) => {
      const hiddenLeaderState = error instanceof AwaitingQuorumError && (await findHiddenLeaderState(ctx, node))
      if (hiddenLeaderState) return hiddenLeaderState
      throw error
    },
  )

const sendSrvr = sharePendingRequest(
  (ctx: ZookeeperQueryContext, node: NodeName): Promise<ZookeeperServerState> =>
    runAndLogOperation(
      { kind: 'zk', node, purpose: 'srvr' },
      () => sendFourLetterWord(ctx, node, sendSrvrCommand),
      ({ mode }) => mode,
    ),
)

/**
 * Returns a ZooKeeper server's answer to `mntr`.
 * @throws the same errors as `fetchZookeeperState`
 */
export const fetchZookeeperMntrCounters = (
  ctx: Pick<ClusterContext, 'hosts' | 'file'>,
  node: NodeName,
): Promise<MntrCounters> =>
  runAndLogOperation({ kind: 'zk', node, purpose: 'mntr' }, () => sendFourLetterWord(ctx, node, sendMntrCommand))

async function sendFourLetterWord<T>(
  ctx: Pick<ClusterContext, 'hosts' | 'file'>,
  node: NodeName,
  sendWord: (socket: Duplex, timeLimitMs: number) => Promise<T>,
): Promise<T> {
  const socket = await openZookeeperSocket(ctx, node, timeoutMs).catch((error: unknown) => {
    if (error instanceof OperationError) throw toNodeError(node, error)
    if (!(error instanceof PortClosedError)) throw error
    throw serviceNotRunningError('ZooKeeper', node, getClusterKindAdapter(ctx).getClientPort(ctx, node).port)
  })
  try {
    return await withWaitIndicator('ZooKeeper on', node, withSshFailureDetection(socket, sendWord(socket, timeoutMs)))
  } catch (error) {
    throw toNodeError(node, error)
  }
}

/** Converts an error of the ZooKeeper client into one that names the node, which the client does not know. */
function toNodeError(node: NodeName, error: unknown): NodeError {
  if (error instanceof NodeError) return error
  const tlsRefusal = findRefusal(error)
  if (tlsRefusal)
    return new ZookeeperUnaskableError(node, {
      what: `ZooKeeper on ${node} can't be asked: ${tlsRefusal.message}`,
      next: [tlsRefusal.suggestion],
    })
  if (error instanceof FourLetterWordRefusedError)
    return new NodeError(node, {
      what: `ZooKeeper on ${node} does not say how it is: ${error.message}`,
      next: [`add srvr to 4lw.commands.whitelist in the ZooKeeper configuration of ${node}`],
    })
  const suggestions = [quorumSuggestion]
  if (error instanceof ZookeeperNotServingError)
    return new AwaitingQuorumError(node, { what: `ZooKeeper on ${node} has no quorum`, next: suggestions })
  const reason = errorMessage(error).replace(/^(srvr|mntr): /, '')
  return new ZookeeperDownError(node, { what: `ZooKeeper on ${node} does not answer: ${reason}`, next: suggestions })
}

/** Returns the oldest version among the servers that answer. Features that it lacks can't be used. */
export async function findOldestZookeeperVersion(ctx: ClusterContext): Promise<string | undefined> {
  const stateResults = await Promise.allSettled(listMasterNames(ctx).map(master => fetchZookeeperState(ctx, master)))
  const versions = stateResults.flatMap(result => (result.status === 'fulfilled' ? (result.value.version ?? []) : []))
  return versions.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }))[0]
}

const listensScript = readScript(import.meta, 'scripts/is-listening.sh')

/**
 * Recognizes a leader that takes no clients. With leaderServes=no, it answers `srvr` like a server without a quorum.
 * Returns the node's state if it is such a leader: only a leader listens on its quorum port, and a server follows only
 * while it has a leader with a quorum. The zxid is that of the newest follower, which the leader has too.
 */
async function findHiddenLeaderState(
  ctx: ZookeeperQueryContext,
  node: NodeName,
): Promise<ZookeeperServerState | undefined> {
  const ownSetup = ctx.setupAtLogin?.get(node)
  const quorumPort = ownSetup?.servers.find(({ id }) => id === ownSetup.myid)?.quorumPort
  if (!ownSetup || quorumPort === undefined || getZookeeperProperty(ownSetup, 'leaderServes') !== 'no') return undefined
  const portCheckOptions = {
    purpose: 'checking whether it leads',
    runAs: 'login',
    variables: { port: quorumPort },
    timeoutMs: 10_000,
  } as const
  if ((await (await ctx.hosts.host(node)).run(listensScript, portCheckOptions)).exit !== 0) return undefined
  const peerResults = await Promise.allSettled(
    listMasterNames(ctx).flatMap(otherMaster => (otherMaster === node ? [] : [sendSrvr(ctx, otherMaster)])),
  )
  const peerStates = peerResults.flatMap(peerResult => (peerResult.status === 'fulfilled' ? [peerResult.value] : []))
  const [topFollower] = peerStates.filter(({ mode }) => mode === 'follower').toSorted((a, b) => Number(b.zxid - a.zxid))
  if (!topFollower || peerStates.some(({ mode }) => mode === 'leader')) return undefined
  return { mode: 'leader', zxid: topFollower.zxid, version: undefined, takesNoClients: true }
}

/** Tells a script where a ZooKeeper server keeps its data. */
export function getDataFolderVariables(serverSettings: ZookeeperServerSettings): ScriptVariables {
  const { root, dataDir, dataLogDir, logDataFolder } = serverSettings
  return { root, dataDir, dataLogDir, logRoot: logDataFolder }
}
