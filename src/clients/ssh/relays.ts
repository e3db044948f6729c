// Relays TCP connections through bash in an SSH session, for nodes whose sshd does not forward.
import { randomBytes } from 'node:crypto'
import type { Duplex } from 'node:stream'
import type { ClientChannel } from 'ssh2'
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

/**
 * Connects to address `$2`, port `$3`; `$1` is the token. When either side or the SSH connection closes, `kill 0` ends
 * all its processes, since sshd gives each command its own process group. It must contain no single quotes and no `!`,
 * because the login shell reads it first.
 */
const relayScript = [
  'exec 3<>/dev/tcp/$2/$3 || exit',
  'printf "\\n%s ready\\n" "$1"',
  '{ cat <&3; kill 0; } & cat >&3',
  'kill 0',
].join('; ')

/**
 * Opens TCP connections through bash on a node. The relays use their own SSH connections: with `MaxSessions 1`, a
 * long-lived relay would block every script.
 */
export class TcpRelayPool {
  readonly #dial: () => Promise<SshConnection>
  #lines: readonly SshConnection[] = []
  #lastTask: Promise<unknown> = Promise.resolve()

  constructor(dial: () => Promise<SshConnection>) {
    this.#dial = dial
  }

  /**
   * Opens a TCP connection from the node to `address:port` through a bash relay.
   * @throws PortClosedError, ForwardingRefusedError, NodeUnreachableError, and any error from opening the SSH
   * connection
   */
  async connect(node: string, address: string, port: number, { timeoutMs }: SshWaitOptions): Promise<Duplex> {
    const startedAt = performance.now()
    const getLimitsLeft = () => ({ timeoutMs: Math.max(1, timeoutMs - (performance.now() - startedAt)) })
    const token = randomBytes(16).toString('hex')
    const command = `exec env LC_ALL=C bash --norc -c ${shellQuote(relayScript)} dcosctl ${token} ${shellQuote(address)} ${port}`
    const { line: connection, channel } = await this.#inTurn(() => this.#session(command, getLimitsLeft())).catch(
      (error: unknown) => {
        throw convertTimeoutToUnreachableError(error)
      },
    )
    const readyPromise = waitUntilConnected(channel, token, output => refusal(node, address, port, output))
    readyPromise.catch(() => {}) // Avoids an unhandled rejection: `wait` never awaits this promise if the connection is already lost.
    try {
      const operation = `connecting to ${address}:${port}`
      return rememberTunnelSshConnection(
        connection,
        await connection.wait<Duplex>(operation, getLimitsLeft(), (resolve, reject) =>
          readyPromise.then(resolve, reject),
        ),
      )
    } catch (error) {
      channel.destroy()
      // A login shell that hangs looks the same as a port that does not answer.
      throw convertTimeoutToUnreachableError(error)
    }
  }

  /** Runs work one call at a time, so that concurrent callers share a new SSH connection. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#lastTask.then(work)
    this.#lastTask = result.catch(() => {})
    return result
  }

  async #session(command: string, limits: SshWaitOptions) {
    this.#lines = this.#lines.filter(({ dropped }) => !dropped)
    for (const connection of this.#lines) {
      const session = await connection.execIfFree(command, limits)
      if (session) return held(connection, session)
    }
    const line = await this.#dial()
    this.#lines = [...this.#lines, line]
    return held(line, await line.exec(command, limits))
  }
}

function held(connection: SshConnection, { channel, release }: Awaited<ReturnType<SshConnection['exec']>>) {
  channel.once('close', release)
  return { line: connection, channel }
}

/** Resolves with the channel once the relay has connected. Anything that the login prints before that is dropped. */
function waitUntilConnected(
  channel: ClientChannel,
  token: string,
  toError: (output: string) => Error,
): Promise<Duplex> {
  const { promise, resolve, reject } = Promise.withResolvers<Duplex>()
  const parser = createScriptOutputParser(token, false)
  let output = ''
  const onStderr = (chunk: Buffer) => {
    output = (output + chunk.toString()).slice(-4096)
  }
  const onClose = () => reject(toError(output))
  const onReadable = () => {
    for (let chunk: Buffer | null = channel.read(); chunk !== null; chunk = channel.read()) {
      const payload = parser.take(chunk)
      if (!parser.hasBegun) continue
      channel.off('readable', onReadable).off('close', onClose)
      channel.stderr.off('data', onStderr).resume()
      if (payload.length > 0) channel.unshift(payload)
      return resolve(channel)
    }
  }
  channel.stderr.on('data', onStderr)
  channel.on('close', onClose)
  channel.on('readable', onReadable)
  return promise
}

function refusal(node: string, address: string, port: number, output: string): Error {
  const [, reason] = /\/dev\/tcp\/\S+: (.+)/.exec(output) ?? []
  if (reason === 'Connection refused') return nothingListensError(node, address, port)
  if (reason !== undefined && !reason.startsWith('No such file'))
    return new NodeUnreachableError(node, { what: `${node} opened no connection to ${address}:${port}: ${reason}` })
  return new ForwardingRefusedError(node, {
    what: `sshd on ${node} does not forward to ${address}:${port}, and bash can't connect there: ${formatOutputTail(output)}`,
    next: [`on ${node}, allow it with \`AllowTcpForwarding local\` and PermitOpen in its sshd_config, or install bash`],
  })
}
