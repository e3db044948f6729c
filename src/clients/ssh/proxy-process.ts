// Runs a ProxyCommand, whose stdin and stdout carry an SSH connection.
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { Duplex } from 'node:stream'
import type { ProxyCommand } from './config/proxy-command.ts'

/** How long to wait for the exit status after stdout has ended. A daemon that the command left may hold stderr open. */
const exitGraceMs = 1000
const maxStderrLength = 4000

/** The process is stopped when this stream is destroyed, and the stream ends when the process does. */
export class ProxyProcess extends Duplex {
  readonly #child: ChildProcessWithoutNullStreams
  #stderr = ''

  constructor({ command }: ProxyCommand) {
    super()
    // A session of its own keeps Ctrl-C and a closed terminal from it: a run needs its connections to stop safely.
    const proxyCommandProcess = spawn(findShell(), ['-c', `exec ${command}`], { detached: true })
    this.#child = proxyCommandProcess
    proxyCommandProcess.on('error', error => this.destroy(error))
    proxyCommandProcess.stdin.on('error', () => {}) // The end of stdout follows.
    proxyCommandProcess.stderr.setEncoding('utf8').on('data', (stderrChunk: string) => {
      this.#stderr = (this.#stderr + stderrChunk).slice(-maxStderrLength)
    })
    proxyCommandProcess.stdout.on('data', stdoutChunk => this.push(stdoutChunk) || proxyCommandProcess.stdout.pause())
    const endStream = () => this.push(null)
    proxyCommandProcess.on('close', endStream)
    proxyCommandProcess.stdout.on('close', () => setTimeout(endStream, exitGraceMs).unref())
    this.on('end', () => this.destroy())
  }

  /** The end of what the command has printed on stderr. */
  get stderr(): string {
    return this.#stderr
  }

  /** Such as `exit 1`. Undefined while the command runs. */
  get exitDescription(): string | undefined {
    const { exitCode, signalCode } = this.#child
    return signalCode ?? (exitCode === null || exitCode < 0 ? undefined : `exit ${exitCode}`)
  }

  override _read(): void {
    this.#child.stdout.resume()
  }

  override _writev(chunks: readonly { chunk: Buffer }[], onWritten: () => void): void {
    this.#child.stdin.write(Buffer.concat(chunks.map(({ chunk }) => chunk)), () => onWritten())
  }

  override _final(onFinished: () => void): void {
    this.#child.stdin.end()
    onFinished()
  }

  override _destroy(error: Error | null, onDestroyed: (error: Error | null) => void): void {
    const { pid, stdin, stdout, stderr } = this.#child
    for (const childStdioPipe of [stdin, stdout, stderr]) childStdioPipe.destroy()
    this.#child.unref()
    try {
      // ssh sends the same signal. After the exit, the id may be somebody else's.
      if (pid !== undefined && this.exitDescription === undefined) process.kill(-pid, 'SIGHUP')
    } catch {
      // It runs as another user, and ends when it finds its pipes closed.
    }
    onDestroyed(error)
  }
}

/** The user's shell, as for ssh. The account of a nightly backup may have none. */
function findShell(): string {
  const { SHELL: userShellPath } = process.env
  return userShellPath && !/\/(nologin|false)$/.test(userShellPath) ? userShellPath : '/bin/sh'
}
