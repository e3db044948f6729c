// Connects to ZooKeeper through the masters' SSH connections.
import { setTimeout as pause } from 'node:timers/promises'
import { bootClock } from '../../clients/zookeeper/session/clock.ts'
import type { SessionOptions } from '../../clients/zookeeper/session/connection.ts'
import { NoServer } from '../../clients/zookeeper/session/errors.ts'
import type { NodeName } from '../../plan/types.ts'
import { readSecret } from '../config/secret-source.ts'
import { seconds } from '../config/time-limits.ts'
import { zookeeperOn } from '../context/kind.ts'
import { masterNames, type World } from '../context/world.ts'
import { isKnownOdd } from './odd-members.ts'
import { isConnectionFailure } from './outage.ts'

/** @throws NodeError if none of them can be reached */
export async function reachOne(world: World, masters: readonly NodeName[]): Promise<void> {
  try {
    await Promise.any(masters.map(async name => world.hosts.host(name)))
  } catch (error) {
    throw error instanceof AggregateError ? error.errors[0] : error
  }
}

/** Logs in first: it can take longer than ZooKeeper's time-out. @throws NodeError if that fails */
export async function connectionOptions(world: World, masters: readonly NodeName[]) {
  await reachOne(world, masters)
  const { auth, sessionTimeout } = world.file.zookeeper
  // Try diverged members last: they may lack the lock, or the znodes that a restore compares with.
  const inOrder = masters.toSorted((a, b) => Number(isKnownOdd(world, a)) - Number(isKnownOdd(world, b)))
  return {
    dial: inOrder.map(name => ({
      name,
      async connect(timeoutMs: number) {
        const { port, loopback = false } = zookeeperOn(world, name)
        return (await world.hosts.host(name)).connect(port, { timeoutMs, loopback })
      },
    })),
    timeoutMs: seconds(sessionTimeout) * 1000,
    ...(auth ? { auth: await readSecret('The ZooKeeper credentials', auth, process.env) } : {}),
  }
}

/** @throws NodeError if no master can be reached */
export const sessionOptions = async (world: World): Promise<SessionOptions> => ({
  ...(await connectionOptions(world, masterNames(world))),
  clock: bootClock,
})

const portTimeoutMs = 5000

/**
 * Opens a session. Callers take `NoServer` to mean that ZooKeeper is down, and go on without its lock.
 * @throws the connection error instead, if the tunnel to a running master fails and the masters that we can't ask could
 * form a quorum
 */
export async function openUnlessCutOff<T>(world: World, open: (options: SessionOptions) => Promise<T>): Promise<T> {
  const options = await sessionOptions(world)
  try {
    return await open(options)
  } catch (error) {
    if (!(error instanceof NoServer)) throw error
    const ways = await Promise.all(masterNames(world).map(name => wayToPort(world, name)))
    const unasked = ways.filter(way => way !== 'works')
    const broken = unasked.find(way => way !== 'no-login')
    if (broken && unasked.length > ways.length / 2) throw broken.error
    if (unasked.length === ways.length) await reachOne(world, masterNames(world))
    throw error
  }
}

async function wayToPort(world: World, name: NodeName): Promise<'works' | 'no-login' | { readonly error: unknown }> {
  // The session has just tried every master, so don't wait again for a login that has not succeeded.
  const host = await Promise.race([
    world.hosts.host(name).catch(() => undefined),
    pause(1000, undefined, { ref: false }),
  ])
  if (!host) return 'no-login'
  const { port, loopback = false } = zookeeperOn(world, name)
  try {
    const line = await host.connect(port, { timeoutMs: portTimeoutMs, loopback })
    line.on('error', () => {}).destroy()
    return 'works'
  } catch (error) {
    return isConnectionFailure(error) ? { error } : 'works'
  }
}
