// Implements a Host on top of one SSH connection.

import { basename, dirname } from 'node:path/posix'
import { Duplex, PassThrough, type Readable } from 'node:stream'
import { formatErrorForLog, logOperation, runAndLogOperation } from '../../base/debug-log.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { withWaitIndicator } from '../../base/text/waiting.ts'
import type { ServiceResponse } from '../http/service.ts'
import type { SshConnection } from './connection.ts'
import { startExtendableDeadline } from './deadline.ts'
import { ForwardingRefusedError, formatScriptExit, TooMuchOutputError } from './errors.ts'
import type { Host, HttpRequest, RunAs, RunScriptOptions, ScriptResult, StreamScriptOptions } from './host.ts'
import { sendHttpOverTunnel } from './http-exchange.ts'
import type { TcpRelayPool } from './relays.ts'
import { runScriptOrThrow } from './run-or-throw.ts'
import { startRemoteScript } from './run-script.ts'
import type { SudoSettings } from './sudo.ts'
import { getTunnelSshConnection, rememberTunnelSshConnection } from './tunnels.ts'

const defaultMaxOutputBytes = 4 * 1024 * 1024

/**
 * The time limit for writing a file to a node. It can be fixed, because only small files such as scripts and settings
 * are written this way.
 */
const putTimeoutMs = 60_000

const putScript = readScript(import.meta, 'scripts/put-file.sh')

export class ConnectedHost implements Host {
  readonly name: string
  readonly address: string
  readonly #connection: SshConnection
  readonly #relays: TcpRelayPool | undefined
  readonly #sudo: SudoSettings
  #forwards = true

  /** @param relays the fallback for a node whose sshd does not allow TCP forwarding */
  constructor(
    name: string,
    address: string,
    connection: SshConnection,
    relays: TcpRelayPool | undefined,
    sudo: SudoSettings,
  ) {
    this.name = name
    this.address = address
    this.#connection = connection
    this.#relays = relays
    this.#sudo = sudo
  }

  async run(script: string, options: RunScriptOptions): Promise<ScriptResult> {
    const operation = { kind: 'script', node: this.name, purpose: options.purpose } as const
    return withWaitIndicator(
      'a command on',
      this.name,
      runAndLogOperation(operation, () => this.#collect(script, options), formatScriptExit),
    )
  }

  stream(script: string, options: StreamScriptOptions): Promise<Readable> {
    return this.#stream(script, options, undefined)
  }

  async converse(script: string, options: StreamScriptOptions): Promise<Duplex> {
    const stdin = new PassThrough()
    const stdout = await this.#stream(script, options, stdin)
    const duplex = new Duplex({
      read: () => void stdout.resume(),
      write: (chunk: Buffer, _, callback) => void stdin.write(chunk, callback),
      destroy(error, callback) {
        stdout.destroy()
        callback(error)
      },
    })
    stdout.on('data', (chunk: Buffer) => duplex.push(chunk) || stdout.pause())
    stdout.on('end', () => duplex.push(null)).on('error', error => duplex.destroy(error))
    return duplex.on('error', () => {}) // Its user may not listen yet.
  }

  async #stream(script: string, options: StreamScriptOptions, stdin: Readable | undefined): Promise<Readable> {
    const { purpose, runAs, args = [], signal, idleTimeoutMs } = options
    const invocation = {
      purpose,
      script: withVariables(script, options.variables),
      as: runAs,
      args,
      stdin,
      sudo: this.#sudo,
      strict: true,
      idleTimeoutMs,
    }
    const startedAt = performance.now()
    const log = (result: string) => logOperation({ kind: 'script', node: this.name, purpose }, startedAt, result)
    const runningScript = startRemoteScript(this.#connection, invocation, { timeoutMs: idleTimeoutMs, signal })
    runningScript
      .then(({ ended }) => ended)
      .then(formatScriptExit, formatErrorForLog)
      .then(log)
    const { stdout, cut } = await runningScript
    const stop = () => cut(this.#connection.abortError('a stream'))
    signal?.addEventListener('abort', stop, { once: true })
    if (signal?.aborted) stop()
    stdout.once('close', () => signal?.removeEventListener('abort', stop))
    return stdout
  }

  async connect(
    port: number,
    { timeoutMs, loopback = false }: { readonly timeoutMs: number; readonly loopback?: boolean },
  ): Promise<Duplex> {
    const address = loopback ? '127.0.0.1' : this.address
    if (this.#forwards || !this.#relays) {
      try {
        const tunnel = await this.#connection.forward(address, port, { timeoutMs })
        return rememberTunnelSshConnection(this.#connection, tunnel)
      } catch (error) {
        if (!(error instanceof ForwardingRefusedError) || !this.#relays) throw error
        this.#forwards = false
      }
    }
    return this.#relays.connect(this.name, address, port, { timeoutMs })
  }

  http(request: HttpRequest): Promise<ServiceResponse> {
    const { method = 'GET', port, path } = request
    const purpose = `${method} :${port}${path.replace(/[?#].*/s, '')}`
    return runAndLogOperation(
      { kind: 'http', node: this.name, purpose },
      () => this.#exchange(request),
      ({ status }) => String(status),
    )
  }

  async #exchange(request: HttpRequest): Promise<ServiceResponse> {
    const connection = await this.connect(request.port, request)
    return sendHttpOverTunnel(
      { node: this.name, address: this.address },
      request,
      connection,
      getTunnelSshConnection(connection) ?? this.#connection,
    )
  }

  async put(
    path: string,
    bytes: Uint8Array,
    { runAs, mode }: { readonly runAs: RunAs; readonly mode: number },
  ): Promise<void> {
    const octal = mode.toString(8).padStart(4, '0')
    const variables = { folder: dirname(path), name: basename(path), mode: octal, bytes: bytes.length }
    await runScriptOrThrow(this, `writing ${path}`, putScript, {
      runAs,
      variables,
      stdin: bytes,
      timeoutMs: putTimeoutMs,
    })
  }

  async #collect(script: string, options: RunScriptOptions): Promise<ScriptResult> {
    const { purpose, runAs, args = [], stdin, timeoutMs, signal, maxBytes = defaultMaxOutputBytes } = options
    const invocation = {
      purpose,
      script: withVariables(script, options.variables),
      as: runAs,
      args,
      stdin,
      sudo: this.#sudo,
      strict: false,
      idleTimeoutMs: undefined,
    }
    const { stdout, ended, cut, onSent } = await startRemoteScript(this.#connection, invocation, { timeoutMs, signal })
    const deadline = startExtendableDeadline(this.#connection, timeoutMs, error =>
      cut(error ?? this.#connection.timeoutError('a script', timeoutMs)),
    )
    onSent(deadline.moved)
    const stop = () => cut(this.#connection.abortError('a script'))
    signal?.addEventListener('abort', stop, { once: true })
    if (signal?.aborted) stop()
    try {
      const chunks: Buffer[] = []
      let size = 0
      for await (const chunk of stdout) {
        chunks.push(chunk)
        size += chunk.length
        deadline.moved(chunk.length)
        if (size > maxBytes)
          throw new TooMuchOutputError(this.name, {
            what: `a script on ${this.name} printed more than ${maxBytes} bytes`,
          })
      }
      return { ...(await ended), stdout: Buffer.concat(chunks).toString('utf8') }
    } finally {
      deadline.clear()
      signal?.removeEventListener('abort', stop)
    }
  }
}
