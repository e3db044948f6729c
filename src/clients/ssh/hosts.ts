// Shares one SSH connection per node, and closes idle ones.

import { logged } from '../../base/debug-log.ts'
import type { Secret } from '../../base/secret.ts'
import { ConnectedHost } from './connected-host.ts'
import type { SshConnection } from './connection.ts'
import { dial, type SshTarget } from './dial.ts'
import { LoginRefused, NotSupported, timeoutAsUnreachable } from './errors.ts'
import type { Keepalive } from './heartbeat.ts'
import type { Host, Hosts } from './host.ts'
import { Relays } from './relays.ts'
import { type NodeToReach, routeTo, type SshSettings } from './route.ts'
import { openSpareSessions } from './spare-sessions.ts'
import { sshFiles } from './ssh-files.ts'

export interface HostsOptions {
  readonly nodes: readonly NodeToReach[]
  readonly ssh: SshSettings
  readonly pulse: Keepalive
  /** A connection with no open channel is closed after this time, a minute by default. */
  readonly closeIdleAfterMs?: number
  /** Returns the sudo password. It is read only after `afterLogin`, so that it is never sent to the wrong machine. */
  readonly sudoPassword?: () => Promise<Secret>
  /**
   * Runs before the host is used, without the sudo password. If it throws, the connection is
   * closed.
   */
  readonly afterLogin: (host: Host) => Promise<void>
}

/** The default keepalive detects a frozen host after 15 s, which is three intervals. */
export const defaultKeepalive: Keepalive = { connectTimeoutMs: 20_000, keepaliveIntervalMs: 5_000, keepaliveMisses: 2 }

/** Creates a pool that connects to each node on first use. */
export function openHosts(options: HostsOptions): Hosts {
  return new SharedHosts(options)
}

/** OpenSSH 9.8 counts 5 s for each refused login, and blocks the address from 15 s on (PerSourcePenalties). */
const rememberRefusalMs = 10_000

interface Reached {
  readonly line: SshConnection
  readonly host: Host
}

class SharedHosts implements Hosts {
  readonly #options: HostsOptions
  readonly #nodes: ReadonlyMap<string, NodeToReach>
  readonly #reached = new Map<string, Promise<Reached>>()
  readonly #jumps = new Map<string, Promise<SshConnection>>()
  readonly #relays = new Map<string, Relays>()
  readonly #files = sshFiles()
  readonly #up = new Set<SshConnection>()
  #sweeping: NodeJS.Timeout | undefined
  #closed = false

  constructor(options: HostsOptions) {
    this.#options = options
    this.#nodes = new Map(options.nodes.map(node => [node.name, node]))
  }

  async host(name: string, rootScripts = 0): Promise<Host> {
    const node = this.#nodes.get(name)
    if (!node) throw new NotSupported(name, { what: `there is no node ${name} in the inventory` })
    const { host, line } = await this.#shared(
      this.#reached,
      name,
      () => this.#reach(node, rootScripts),
      reached => reached.line,
    )
    line.handedOut()
    return host
  }

  async close(): Promise<void> {
    this.#closed = true
    clearInterval(this.#sweeping)
    await Promise.allSettled([...this.#reached.values(), ...this.#jumps.values()])
    for (const line of this.#up) line.close()
  }

  async #reach(node: NodeToReach, rootScripts: number): Promise<Reached> {
    const relays = this.#relays.get(node.name) ?? new Relays(async () => (await this.#login(node)).line)
    this.#relays.set(node.name, relays)
    const { line, password } = await this.#login(node, rootScripts)
    return { line, host: new ConnectedHost(node.name, node.address, line, relays, password) }
  }

  /** Logs in, checks that this is the right node, and returns the connection and the sudo password. */
  async #login(node: NodeToReach, rootScripts = 0) {
    const way = await routeTo(node, this.#options.ssh, this.#files)
    const line = await this.#dialAlong(way)
    try {
      const identified = this.#options.afterLogin(
        new ConnectedHost(node.name, node.address, line, undefined, undefined),
      )
      if (!this.#options.sudoPassword) openSpareSessions(line, rootScripts)
      await identified
      return { line, password: await this.#options.sudoPassword?.() }
    } catch (error) {
      line.close()
      throw timeoutAsUnreachable(error)
    }
  }

  async #dialAlong(way: readonly SshTarget[]): Promise<SshConnection> {
    const [last, ...jumps] = way.toReversed()
    if (!last) throw new Error('a way to a node has at least the node itself')
    const [jump] = jumps
    if (!jump) return this.#dial(last, undefined)
    const via = jumps.toReversed()
    const key = via.map(({ user, host, port }) => `${user}@${host}:${port}`).join(',')
    const through = await this.#shared(
      this.#jumps,
      key,
      () => this.#dialAlong(via),
      line => line,
    )
    return this.#dial(last, through)
  }

  async #dial(target: SshTarget, jump: SshConnection | undefined): Promise<SshConnection> {
    const { name, user, host, port } = target
    const purpose = `${user}@${host}:${port}${jump ? ` via ${jump.node}` : ''}`
    return this.#watched(
      await logged({ kind: 'login', node: name, purpose }, () => dial(target, this.#options.pulse, jump)),
    )
  }

  /** Tracks the connection and closes it when idle. A jump host is not idle while it carries a connection to a node. */
  #watched(line: SshConnection): SshConnection {
    this.#up.add(line)
    if (this.#closed) {
      line.close()
      return line
    }
    const closeIdleAfterMs = this.#options.closeIdleAfterMs ?? 60_000
    const sweep = () => {
      for (const one of this.#up) {
        if (!one.dropped && one.idleFor >= closeIdleAfterMs) one.close()
        if (one.dropped) this.#up.delete(one)
      }
    }
    this.#sweeping ??= setInterval(sweep, closeIdleAfterMs / 2).unref()
    return line
  }

  /**
   * Returns the cached or pending value, or makes a new one if its connection has dropped. The only failure that is
   * cached is a refused login.
   */
  async #shared<T>(
    kept: Map<string, Promise<T>>,
    key: string,
    make: () => Promise<T>,
    lineOf: (value: T) => SshConnection,
  ): Promise<T> {
    if (this.#closed) throw new NotSupported(key, { what: 'the connections to the nodes were closed' })
    const there = kept.get(key)
    if (there) {
      const value = await there
      if (!lineOf(value).dropped) return value
      if (kept.get(key) === there) kept.delete(key)
      return this.#shared(kept, key, make, lineOf)
    }
    const made = make()
    kept.set(key, made)
    try {
      return await made
    } catch (error) {
      const forget = () => kept.get(key) === made && kept.delete(key)
      if (error instanceof LoginRefused) setTimeout(forget, rememberRefusalMs).unref()
      else forget()
      throw error
    }
  }
}
