// Shares one SSH connection per node, and closes idle ones.

import { runAndLogOperation } from '../../base/debug-log.ts'
import type { Secret } from '../../base/secret.ts'
import { warnOnce } from '../../base/text/warn-once.ts'
import { ConnectedHost } from './connected-host.ts'
import type { SshConnection } from './connection.ts'
import { dialSsh } from './dial.ts'
import { convertTimeoutToUnreachableError, LoginRefusedError, UnsupportedSshSettingError } from './errors.ts'
import type { LoginTimeoutAndKeepalive } from './heartbeat.ts'
import type { Host, HostPool } from './host.ts'
import { TcpRelayPool } from './relays.ts'
import { type NodeSshAddress, resolveSshRoute, type SshSettings } from './route.ts'
import { openSshSessionsInAdvance } from './spare-sessions.ts'
import { createSshFileCache } from './ssh-files.ts'
import type { SshTarget } from './target.ts'

export interface HostPoolOptions {
  readonly nodes: readonly NodeSshAddress[]
  readonly ssh: SshSettings
  readonly pulse: LoginTimeoutAndKeepalive
  /** A connection with no open channel is closed after this time, a minute by default. */
  readonly closeIdleAfterMs?: number
  /** Returns the sudo password. It is read only after `afterLogin`, so that it is never sent to the wrong machine. */
  readonly sudoPassword?: () => Promise<Secret>
  readonly isSudoOff?: boolean
  /**
   * Runs before the host is used, without the sudo password. If it throws, the connection is
   * closed.
   */
  readonly afterLogin: (host: Host) => Promise<void>
}

/**
 * The default login time limit and keepalive. The keepalive detects a frozen host after 15 s, which is three intervals.
 */
export const defaultLoginTimeoutAndKeepalive: LoginTimeoutAndKeepalive = {
  connectTimeoutMs: 20_000,
  keepaliveIntervalMs: 5_000,
  keepaliveMisses: 2,
}

/** Creates a pool that connects to each node on first use. */
export function createHostPool(options: HostPoolOptions): HostPool {
  return new SharedHosts(options)
}

/**
 * How long a refused login is remembered instead of retried. OpenSSH 9.8 counts 5 s for each refused login, and blocks
 * the address from 15 s on (PerSourcePenalties).
 */
const rememberRefusalMs = 10_000

interface PooledHost {
  readonly line: SshConnection
  readonly host: Host
}

class SharedHosts implements HostPool {
  readonly #options: HostPoolOptions
  readonly #nodes: ReadonlyMap<string, NodeSshAddress>
  readonly #reached = new Map<string, Promise<PooledHost>>()
  readonly #jumps = new Map<string, Promise<SshConnection>>()
  readonly #relays = new Map<string, TcpRelayPool>()
  readonly #files = createSshFileCache()
  readonly #up = new Set<SshConnection>()
  #sweeping: NodeJS.Timeout | undefined
  #closed = false

  constructor(options: HostPoolOptions) {
    this.#options = options
    this.#nodes = new Map(options.nodes.map(node => [node.name, node]))
  }

  async host(name: string, rootScripts = 0): Promise<Host> {
    const node = this.#nodes.get(name)
    if (!node) throw new UnsupportedSshSettingError(name, { what: `there is no node ${name} in the inventory` })
    const { host, line: connection } = await this.#shared(
      this.#reached,
      name,
      () => this.#reach(node, rootScripts),
      reached => reached.line,
    )
    connection.markUsed()
    return host
  }

  async close(): Promise<void> {
    this.#closed = true
    clearInterval(this.#sweeping)
    await Promise.allSettled([...this.#reached.values(), ...this.#jumps.values()])
    for (const connection of this.#up) connection.close()
  }

  async #reach(node: NodeSshAddress, rootScripts: number): Promise<PooledHost> {
    const relays = this.#relays.get(node.name) ?? new TcpRelayPool(async () => (await this.#login(node)).line)
    this.#relays.set(node.name, relays)
    const { line: connection, password } = await this.#login(node, rootScripts)
    const sudo = { isOff: this.#options.isSudoOff, password }
    return { line: connection, host: new ConnectedHost(node.name, node.address, connection, relays, sudo) }
  }

  /** Logs in, checks that this is the right node, and returns the connection and the sudo password. */
  async #login(node: NodeSshAddress, rootScripts = 0) {
    const way = await resolveSshRoute(node, this.#options.ssh, this.#files)
    const connection = await this.#dialAlong(way)
    try {
      const identified = this.#options.afterLogin(
        new ConnectedHost(node.name, node.address, connection, undefined, { isOff: this.#options.isSudoOff }),
      )
      if (!this.#options.sudoPassword && !this.#options.isSudoOff) openSshSessionsInAdvance(connection, rootScripts)
      await identified
      return { line: connection, password: await this.#options.sudoPassword?.() }
    } catch (error) {
      connection.close()
      throw convertTimeoutToUnreachableError(error)
    }
  }

  async #dialAlong(way: readonly SshTarget[]): Promise<SshConnection> {
    const [last, ...jumps] = way.toReversed()
    if (!last) throw new Error('a way to a node has at least the node itself')
    const [jump] = jumps
    if (!jump) return this.#dial(last, undefined)
    const via = jumps.toReversed()
    const key = via
      .map(
        ({ alias, user, host, port, proxyCommand }) =>
          `${user}@${host}:${port}${proxyCommand ? ` (${proxyCommand.where} for ${alias})` : ''}`,
      )
      .join(',')
    const through = await this.#shared(
      this.#jumps,
      key,
      () => this.#dialAlong(via),
      connection => connection,
    )
    return this.#dial(last, through)
  }

  async #dial(target: SshTarget, jump: SshConnection | undefined): Promise<SshConnection> {
    const { name, user, host, port, proxyCommand, notes } = target
    for (const { concern, text } of notes) if (concern === 'always') warnOnce(text)
    const via = jump?.node ?? (proxyCommand && `the ProxyCommand in ${proxyCommand.where}`)
    const purpose = `${user}@${host}:${port}${via ? ` via ${via}` : ''}`
    return this.#watched(
      await runAndLogOperation({ kind: 'login', node: name, purpose }, () =>
        dialSsh(target, this.#options.pulse, jump),
      ),
    )
  }

  /** Tracks the connection and closes it when idle. A jump host is not idle while it carries a connection to a node. */
  #watched(connection: SshConnection): SshConnection {
    this.#up.add(connection)
    if (this.#closed) {
      connection.close()
      return connection
    }
    const closeIdleAfterMs = this.#options.closeIdleAfterMs ?? 60_000
    const sweep = () => {
      for (const one of this.#up) {
        if (!one.dropped && one.idleMs >= closeIdleAfterMs) one.close()
        if (one.dropped) this.#up.delete(one)
      }
    }
    this.#sweeping ??= setInterval(sweep, closeIdleAfterMs / 2).unref()
    return connection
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
    if (this.#closed) throw new UnsupportedSshSettingError(key, { what: 'the connections to the nodes were closed' })
    const existing = kept.get(key)
    if (existing) {
      const value = await existing
      if (!lineOf(value).dropped) return value
      if (kept.get(key) === existing) kept.delete(key)
      return this.#shared(kept, key, make, lineOf)
    }
    const made = make()
    kept.set(key, made)
    try {
      return await made
    } catch (error) {
      const forget = () => kept.get(key) === made && kept.delete(key)
      if (error instanceof LoginRefusedError) setTimeout(forget, rememberRefusalMs).unref()
      else forget()
      throw error
    }
  }
}
