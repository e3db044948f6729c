// Relays TCP connections through an SSH session, for nodes whose sshd does not forward.
import { randomBytes } from 'node:crypto'
import type { Duplex } from 'node:stream'
import type { ClientChannel } from 'ssh2'
import { readScript } from '../../base/shell/script.ts'
import { shellQuote } from '../../base/text/shell-quote.ts'
import type { SshConnection, SshWaitOptions } from './connection.ts'
import {
  convertTimeoutToUnreachableError,
  ForwardingRefusedError,
  formatOutputTail,
  NodeUnreachableError,
  nothingListensError,
} from './errors.ts'
import { createScriptOutputParser } from './framing.ts'
import { rememberTunnelSshConnection } from './tunnels.ts'

const relayScript = readScript(import.meta, 'relay.sh')

/** Reads the script from stdin, because the login shell reads the command first. It may be csh, which takes one line. */
const startRelayCommand = `exec /bin/sh -c 'eval "$(head -c ${Buffer.byteLength(relayScript)})"' dcosctl-relay`

/**
 * Opens TCP connections through a script on a node. The relays use their own SSH connections: with `MaxSessions 1`, a
 * long-lived relay would block every script.
 */
export class TcpRelayPool {
  readonly #dialConnection: () => Promise<SshConnection>
  #connections: readonly SshConnection[] = []
  #queueTail: Promise<unknown> = Promise.resolve()

  constructor(dialConnection: () => Promise<SshConnection>) {
    this.#dialConnection = dialConnection
  }

  /**
   * Opens a TCP connection from the node to `address:port` through a relay.
   * @throws PortClosedError, ForwardingRefusedError, NodeUnreachableError, and any error from opening the SSH
   * connection
   */
  async connect(nodeName: string, address: string, port: number, { timeoutMs }: SshWaitOptions): Promise<Duplex> {
    const connectStartMs = performance.now()
    const getLimitsLeft = () => ({ timeoutMs: Math.max(1, timeoutMs - (performance.now() - connectStartMs)) })
    const markToken = randomBytes(16).toString('hex')
    const relayCommand = `${startRelayCommand} ${markToken} ${shellQuote(address)} ${port}`
    const { line: connection, channel } = await this.#inTurn(() => this.#session(relayCommand, getLimitsLeft())).catch(
      (error: unknown) => {
        throw convertTimeoutToUnreachableError(error)
      },
    )
    channel.write(relayScript)
    const relayConnected = waitUntilConnected(channel, markToken, stderr => refusal(nodeName, address, port, stderr))
    relayConnected.catch(() => {}) // Avoids an unhandled rejection: `wait` never awaits this promise if the connection is already lost.
    try {
      const operationLabel = `connecting to ${address}:${port}`
      return rememberTunnelSshConnection(
        connection,
        await connection.wait<Duplex>(operationLabel, getLimitsLeft(), (resolve, reject) =>
          relayConnected.then(resolve, reject),
        ),
      )
    } catch (error) {
      channel.destroy()
      // A login shell that hangs looks the same as a port that does not answer.
      throw convertTimeoutToUnreachableError(error)
    }
  }

  /** Runs work one call at a time, so that concurrent callers share a new SSH connection. */
  #inTurn<T>(runTask: () => Promise<T>): Promise<T> {
    const queuedTaskPromise = this.#queueTail.then(runTask)
    this.#queueTail = queuedTaskPromise.catch(() => {})
    return queuedTaskPromise
  }

  async #session(relayCommand: string, waitLimits: SshWaitOptions) {
    this.#connections = this.#connections.filter(({ dropped }) => !dropped)
    for (const connection of this.#connections) {
      const relaySession = await connection.execIfFree(relayCommand, waitLimits)
      if (relaySession) return held(connection, relaySession)
    }
    const newConnection = await this.#dialConnection()
    this.#connections = [...this.#connections, newConnection]
    return held(newConnection, await newConnection.exec(relayCommand, waitLimits))
  }
}

function held(sshConnection: SshConnection, { channel, release }: Awaited<ReturnType<SshConnection['exec']>>) {
  channel.once('close', release)
  return { line: sshConnection, channel }
}

/** Resolves with the channel once the relay has connected. Anything that the login prints before that is dropped. */
function waitUntilConnected(
  channel: ClientChannel,
  markToken: string,
  stderrToError: (stderr: string) => Error,
): Promise<Duplex> {
  const { promise, resolve, reject } = Promise.withResolvers<Duplex>()
  const outputParser = createScriptOutputParser(markToken, false)
  let stderrTail = ''
  const isOpen = () => /\/dev\/tcp\/\S+: open\n/.test(stderrTail)
  const resolveIfConnected = () => {
    if (!outputParser.isReady || !isOpen()) return

    channel.off('close', onClose)
    channel.stderr.off('data', onStderr).off('end', onStderrEnd).resume()
    resolve(channel)
  }
  const onStderr = (stderrChunk: Buffer) => {
    stderrTail = (stderrTail + stderrChunk.toString()).slice(-4096)
    resolveIfConnected()
  }
  const onClose = () => reject(stderrToError(stderrTail))
  // The channel closes only once stdout has been read to its end.
  const onStderrEnd = () => {
    if (!isOpen()) channel.resume()
  }
  const onReadable = () => {
    for (let stdoutChunk: Buffer | null = channel.read(); stdoutChunk !== null; stdoutChunk = channel.read()) {
      const relayedBytes = outputParser.extractOutput(stdoutChunk)
      if (!outputParser.isReady) continue

      channel.off('readable', onReadable)
      if (relayedBytes.length > 0) channel.unshift(relayedBytes)
      return resolveIfConnected()
    }
  }
  channel.stderr.on('data', onStderr).on('end', onStderrEnd)
  channel.on('close', onClose)
  channel.on('readable', onReadable)
  return promise
}

function refusal(node: string, address: string, port: number, relayStderr: string): Error {
  const [, reason] = /\/dev\/tcp\/\S+: (.+)/.exec(relayStderr) ?? []
  if (reason === 'Connection refused') return nothingListensError(node, address, port)
  if (reason !== undefined)
    return new NodeUnreachableError(node, { what: `${node} opened no connection to ${address}:${port}: ${reason}` })
  return new ForwardingRefusedError(node, {
    what: `sshd on ${node} does not forward to ${address}:${port}, and no relay can connect there: ${formatOutputTail(relayStderr)}`,
    next: [
      `on ${node}, allow it with \`AllowTcpForwarding local\` and PermitOpen in its sshd_config, or install what is missing`,
    ],
  })
}
