// Asks one master's ZooKeeper server for its state.

import type { Duplex } from 'node:stream'
import { logged } from '../../base/debug-log.ts'
import { because } from '../../base/errors.ts'
import { waitingFor } from '../../base/text/waiting.ts'
import { blamingCarrier } from '../../clients/ssh/carriers.ts'
import { NodeError, PortClosed } from '../../clients/ssh/errors.ts'
import {
  askMntr,
  askSrvr,
  type Counters,
  NotServing,
  type ServerState,
  WordRefused,
} from '../../clients/zookeeper/session/four-letter.ts'
import type { NodeName } from '../../plan/types.ts'
import { zookeeperOn } from '../context/kind.ts'
import { masterNames, notRunning, type World } from '../context/world.ts'

const timeoutMs = 10_000

/** The server is starting, stopping, frozen or without a quorum. */
export class ZooKeeperDown extends NodeError {}

export class WaitsForQuorum extends ZooKeeperDown {}

/** @throws ZooKeeperDown, and errors of the connection to the node */
export const serverState = (world: Pick<World, 'hosts' | 'file'>, node: NodeName): Promise<ServerState> =>
  logged(
    { kind: 'zk', node, purpose: 'srvr' },
    () => asked(world, node, askSrvr),
    ({ mode }) => mode,
  )

/** @throws the same errors as `fetchZookeeperState` */
export const serverCounters = (world: Pick<World, 'hosts' | 'file'>, node: NodeName): Promise<Counters> =>
  logged({ kind: 'zk', node, purpose: 'mntr' }, () => asked(world, node, askMntr))

async function asked<T>(
  world: Pick<World, 'hosts' | 'file'>,
  node: NodeName,
  ask: (line: Duplex, milliseconds: number) => Promise<T>,
): Promise<T> {
  const host = await world.hosts.host(node)
  const { port, loopback = false } = zookeeperOn(world, node)
  const line = await host.connect(port, { timeoutMs, loopback }).catch((error: unknown) => {
    throw error instanceof PortClosed ? notRunning('ZooKeeper', node, port) : error
  })
  try {
    return await waitingFor('ZooKeeper on', node, blamingCarrier(line, ask(line, timeoutMs)))
  } catch (error) {
    throw named(node, error)
  }
}

/** Adds the node's name, which the ZooKeeper client does not know. */
function named(node: NodeName, error: unknown): NodeError {
  if (error instanceof NodeError) return error
  if (error instanceof WordRefused)
    return new NodeError(node, {
      what: `ZooKeeper on ${node} does not say how it is: ${error.message}`,
      next: [`add srvr to 4lw.commands.whitelist in the ZooKeeper configuration of ${node}`],
    })
  const how =
    error instanceof NotServing ? 'has no quorum' : `does not answer: ${because(error).replace(/^(srvr|mntr): /, '')}`
  return new (error instanceof NotServing ? WaitsForQuorum : ZooKeeperDown)(node, {
    what: `ZooKeeper on ${node} ${how}`,
    next: ['see why:  dcosctl check zookeeper-quorum'],
  })
}

/** Returns the oldest version among the servers that answer. Features that it lacks can't be used. */
export async function oldestServer(world: World): Promise<string | undefined> {
  const answers = await Promise.allSettled(masterNames(world).map(name => serverState(world, name)))
  const versions = answers.flatMap(answer => (answer.status === 'fulfilled' ? (answer.value.version ?? []) : []))
  return versions.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }))[0]
}
