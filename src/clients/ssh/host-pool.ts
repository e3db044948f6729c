// Shares one SSH connection per node, and closes idle ones.

import { runAndLogOperation } from '../../base/debug-log.ts'
import type { Secret } from '../../base/secret.ts'
import { warnOnce } from '../../base/text/warn-once.ts'
import { ConnectedHost } from './connected-host.ts'
import type { SshConnection } from './connection.ts'
import { dialSsh } from './dial.ts'
import { convertTimeoutToUnreachableError, LoginRefusedError, UnsupportedSshSettingError } from './errors.ts'
import type { LoginTimeoutAndKeepalive } from './heartbeat.ts'
import type { Host, HostPool, LoginHistory } from './host.ts'
import { SshLogin } from './login.ts'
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
  /** While this is true, none is closed, unless they take half of the files that the process may open. */
  readonly keepsIdle?: () => boolean
  /** Returns the sudo password. It is read only after `afterLogin`, so that it is never sent to the wrong machine. */
  readonly sudoPassword?: () => Promise<Secret>
  readonly isSudoOff?: boolean
  /** Is kept up to date. Several pools may share it. */
  readonly logins?: LoginHistory | undefined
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
export function createHostPool(options: HostPoolOptions): HostPool & AsyncDisposable {
  return new SharedHosts(options)
}

/**
 * How long a refused login is remembered instead of retried. OpenSSH 9.8 counts 5 s for each refused login, and blocks
 * the address from 15 s on (PerSourcePenalties).
 */
const rememberRefusalMs = 10_000

let maxOpenFiles: number | undefined

function getMaxOpenFiles(): number {
  // Otherwise the report looks up the name of every socket's address.
  Object.assign(process.report, { excludeNetwork: true })
  maxOpenFiles ??= Number((process.report.getReport() as UserLimits).userLimits?.open_files.soft) || Infinity
  return maxOpenFiles
}

type UserLimits = { readonly userLimits?: { readonly open_files: { readonly soft: number | 'unlimited' } } }

interface PooledHost {
  readonly line: SshConnection
  readonly host: Host
}

class SharedHosts implements HostPool {
  readonly #options: HostPoolOptions
  readonly #nodeByName: ReadonlyMap<string, NodeSshAddress>
  readonly #hostByKey = new Map<string, Promise<PooledHost>>()
  readonly #jumpConnectionByRoute = new Map<string, Promise<SshConnection>>()
  readonly #relayPools = new Map<string, TcpRelayPool>()
  readonly #files = createSshFileCache()
  readonly #connections = new Set<SshConnection>()
  #idleCloseTimer: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(options: HostPoolOptions) {
    this.#options = options
    this.#nodeByName = new Map(options.nodes.map(nodeAddress => [nodeAddress.name, nodeAddress]))
  }

  async host(nodeName: string, rootScriptCount = 0): Promise<Host> {
    const node = this.#nodeByName.get(nodeName)
    if (!node) throw new UnsupportedSshSettingError(nodeName, { what: `there is no node ${nodeName} in the inventory` })
    const { host, line: connection } = await this.#shared(
      this.#hostByKey,
      nodeName,
      () => this.#reach(node, rootScriptCount),
      pooledHost => pooledHost.line,
    )
    connection.markUsed()
    return host
  }

  async close(): Promise<void> {
    this.#isClosed = true
    clearInterval(this.#idleCloseTimer)
    await Promise.allSettled([...this.#hostByKey.values(), ...this.#jumpConnectionByRoute.values()])
    for (const connection of this.#connections) connection.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #reach(node: NodeSshAddress, rootScriptCount: number): Promise<PooledHost> {
    const relayPool = this.#relayPools.get(node.name) ?? new TcpRelayPool(async () => (await this.#login(node)).line)
    this.#relayPools.set(node.name, relayPool)
    const { line: connection, password } = await this.#login(node, rootScriptCount)
    const sudoSettings = { isSudoOff: this.#options.isSudoOff, password }
    return { line: connection, host: new ConnectedHost(node.name, node.address, connection, relayPool, sudoSettings) }
  }

  /** Logs in, checks that this is the right node, and returns the connection and the sudo password. */
  async #login(node: NodeSshAddress, rootScriptCount = 0) {
    const sshHops = await resolveSshRoute(node, this.#options.ssh, this.#files)
    const connection = await this.#dialAlong(sshHops)
    try {
      const afterLoginPromise = this.#options.afterLogin(
        new ConnectedHost(node.name, node.address, connection, undefined, { isSudoOff: this.#options.isSudoOff }),
      )
      if (!this.#options.sudoPassword && !this.#options.isSudoOff) openSshSessionsInAdvance(connection, rootScriptCount)
      await afterLoginPromise
      return { line: connection, password: await this.#options.sudoPassword?.() }
    } catch (error) {
      connection.close()
      throw convertTimeoutToUnreachableError(error)
    }
  }

  async #dialAlong(route: readonly SshTarget[]): Promise<SshConnection> {
    const [destination, ...jumpHopsLastFirst] = route.toReversed()
    if (!destination) throw new Error('a way to a node has at least the node itself')
    const [lastJumpHop] = jumpHopsLastFirst
    if (!lastJumpHop) return this.#dial(destination, undefined)
    const jumpRoute = jumpHopsLastFirst.toReversed()
    const jumpRouteKey = jumpRoute
      .map(
        ({ alias, user, host: hostName, port, proxyCommand }) =>
          `${user}@${hostName}:${port}${proxyCommand ? ` (${proxyCommand.fileAndLine} for ${alias})` : ''}`,
      )
      .join(',')
    const jumpConnection = await this.#shared(
      this.#jumpConnectionByRoute,
      jumpRouteKey,
      () => this.#dialAlong(jumpRoute),
      connection => connection,
    )
    return this.#dial(destination, jumpConnection)
  }

  async #dial(target: SshTarget, jumpConnection: SshConnection | undefined): Promise<SshConnection> {
    const { name, user, host: hostName, port, proxyCommand, configNotes } = target
    for (const { concern, text } of configNotes) if (concern === 'always') warnOnce(text)
    const jumpOrProxyLabel = jumpConnection?.node ?? (proxyCommand && `the ProxyCommand in ${proxyCommand.fileAndLine}`)
    const loginLabel = `${user}@${hostName}:${port}${jumpOrProxyLabel ? ` via ${jumpOrProxyLabel}` : ''}`
    const { pulse, logins } = this.#options
    const login = new SshLogin(target)
    const connection = await runAndLogOperation({ kind: 'login', node: name, purpose: loginLabel }, () =>
      dialSsh(target, pulse, jumpConnection, login),
    ).catch((error: unknown) => {
      if (error instanceof LoginRefusedError) logins?.refusedBy.add(name)
      throw error
    })
    const { certificate } = login.record
    logins?.refusedBy.delete(name)
    if (certificate) logins?.certificates.set(certificate.place, certificate)
    return this.#watched(connection)
  }

  /** Tracks the connection and closes it when idle. A jump host is not idle while it carries a connection to a node. */
  #watched(connection: SshConnection): SshConnection {
    this.#connections.add(connection)
    if (this.#isClosed) {
      connection.close()
      return connection
    }
    const closeIdleAfterMs = this.#options.closeIdleAfterMs ?? 60_000
    const closeIdleConnections = () => {
      if (this.#options.keepsIdle?.() && this.#connections.size < getMaxOpenFiles() / 2) return
      for (const pooledConnection of this.#connections) {
        if (!pooledConnection.dropped && pooledConnection.idleMs >= closeIdleAfterMs) pooledConnection.close()
        if (pooledConnection.dropped) this.#connections.delete(pooledConnection)
      }
    }
    this.#idleCloseTimer ??= setInterval(closeIdleConnections, closeIdleAfterMs / 2).unref()
    return connection
  }

  /**
   * Returns the cached or pending value, or makes a new one if its connection has dropped. The only failure that is
   * cached is a refused login.
   */
  async #shared<T>(
    promiseByNodeOrRoute: Map<string, Promise<T>>,
    key: string,
    openNewConnection: () => Promise<T>,
    getConnection: (cachedValue: T) => SshConnection,
  ): Promise<T> {
    if (this.#isClosed) throw new UnsupportedSshSettingError(key, { what: 'the connections to the nodes were closed' })
    const cachedPromise = promiseByNodeOrRoute.get(key)
    if (cachedPromise) {
      const cachedValue = await cachedPromise
      if (!getConnection(cachedValue).dropped) return cachedValue
      if (promiseByNodeOrRoute.get(key) === cachedPromise) promiseByNodeOrRoute.delete(key)
      return this.#shared(promiseByNodeOrRoute, key, openNewConnection, getConnection)
    }
    const newPromise = openNewConnection()
    promiseByNodeOrRoute.set(key, newPromise)
    try {
      return await newPromise
    } catch (error) {
      const evictFailedPromise = () => promiseByNodeOrRoute.get(key) === newPromise && promiseByNodeOrRoute.delete(key)
      if (error instanceof LoginRefusedError) setTimeout(evictFailedPromise, rememberRefusalMs).unref()
      else evictFailedPromise()
      throw error
    }
  }
}
