// Runs one script over SSH: starts it, streams its output, and reports its exit.

import { Readable } from 'node:stream'
import type { Secret } from '../../base/secret.ts'
import type { Limits, SshConnection } from './connection.ts'
import { type Deadline, progressBytes, startDeadline } from './deadline.ts'
import { endOfOutput, type NodeError, ScriptFailed, StrangeAnswer } from './errors.ts'
import { type FailedProgram, reportingFailures, takeFailures } from './failed-program.ts'
import { payload, type Sudo, sudoAsksAgain, unframer } from './framing.ts'
import type { RunAs, ScriptResult } from './host.ts'
import { scriptAsUser } from './other-user.ts'
import { sendInput } from './send-input.ts'
import { takeSession } from './spare-sessions.ts'
import { sudoRefusal } from './sudo.ts'

/** Only this many bytes from the end of stderr are kept for error messages. */
const stderrKept = 65_536
/** A leftover child process may keep the channel open after the script exits, so we close it after this delay. */
const closeDelayMs = 500

export interface ScriptRequest {
  readonly purpose: string
  readonly script: string
  readonly as: RunAs
  readonly args: readonly string[]
  readonly stdin: Uint8Array | undefined
  readonly sudoPassword: Secret | undefined
  /** Whether an exit other than 0 destroys stdout with ScriptFailed. */
  readonly strict: boolean
  /** The longest wait for the next byte while the reader wants more. */
  readonly idleTimeoutMs: number | undefined
}

export interface RunningScript {
  readonly stdout: Readable
  /** Rejects with the reason why the script's output ended early. */
  readonly ended: Promise<Omit<ScriptResult, 'stdout'>>
  cut(error: NodeError): void
  /** Registers a listener that is called with the number of further stdin bytes that have arrived. */
  onSent(listener: (bytes: number) => void): void
}

/**
 * Starts a script, and resolves once sudo has succeeded and the script can run.
 * @throws SudoRefused, StrangeAnswer, and the errors of `SshConnection.wait`
 */
export async function runOver(line: SshConnection, talk: ScriptRequest, limits: Limits): Promise<RunningScript> {
  const sudo: Sudo =
    talk.as === 'login' || line.user === 'root' ? 'none' : talk.sudoPassword ? 'with-password' : 'without-password'
  const { channel, release, token } = await takeSession(line, sudo, limits)
  const out = unframer(token, true)
  const err = unframer(token, false)
  let noise = Buffer.alloc(0)
  let stderr: Buffer = Buffer.alloc(0)
  let lastFailed: FailedProgram | undefined
  let over = false
  let idle: Deadline | undefined
  let sent = (_bytes: number): void => {}
  const ready = Promise.withResolvers<void>()
  const ended = Promise.withResolvers<Omit<ScriptResult, 'stdout'>>()
  ready.promise.catch(() => {}) // Awaited below. A failure after the deadline has already been reported.
  ended.promise.catch(() => {}) // stdout reports the same error, and callers may read only that.

  const stdout = new Readable({
    read() {
      watchIdle()
      channel.resume()
    },
    destroy(error, done) {
      if (!over) finish(line.calledOff('reading'))
      done(error)
    },
  })

  stdout.on('error', () => {}) // Later readers still get the error.

  const watchIdle = () => {
    if (talk.idleTimeoutMs === undefined || over) return
    const late = (trouble?: NodeError) => finish(trouble ?? line.late('the next output', talk.idleTimeoutMs ?? 0))
    if (idle) idle.moved(progressBytes)
    else idle = startDeadline(line, talk.idleTimeoutMs, late)
  }
  const restIdle = () => {
    idle?.clear()
    idle = undefined
  }

  const finish = (trouble?: NodeError) => {
    if (over) return
    over = true
    restIdle()
    forget()
    channel.close()
    release()
    const exit = out.exit
    if (trouble || exit === undefined) {
      const error = trouble ?? new StrangeAnswer(line.node, { what: `a script on ${line.node} ended without an exit` })
      ready.reject(error)
      ended.reject(error)
      stdout.destroy(error)
      return
    }
    const failedProgram =
      exit !== 0 && lastFailed ? { name: lastFailed.name, exit: lastFailed.exit || exit } : undefined
    ended.resolve({ exit, stderr: stderr.toString(), ...(failedProgram && { failedProgram }) })
    if (talk.strict && exit !== 0)
      stdout.destroy(new ScriptFailed(line.node, exit, stderr.toString(), talk.purpose, failedProgram))
    else stdout.push(null)
  }
  const forget = line.onDrop(finish)

  channel.on('data', (chunk: Buffer) => {
    const begun = out.begun
    const bytes = out.take(chunk)
    if (!begun && out.begun) {
      const reporting = reportingFailures(talk.script, token)
      const script = typeof talk.as === 'string' ? reporting : scriptAsUser(talk.as, reporting)
      channel.write(payload(token, script, talk.args))
      void sendInput(line, channel, talk.stdin ?? new Uint8Array(), bytes => sent(bytes))
      ready.resolve()
    }
    watchIdle()
    if (bytes.length && !over && !stdout.push(bytes)) {
      channel.pause()
      restIdle()
    }
    if (out.exit !== undefined && !over) setTimeout(() => finish(), closeDelayMs).unref()
  })
  channel.stderr.on('data', (chunk: Buffer) => {
    if (!err.begun) noise = Buffer.concat([noise, chunk]).subarray(-stderrKept)
    const { rest, last } = takeFailures(Buffer.concat([stderr, err.take(chunk)]), token)
    stderr = rest.subarray(-stderrKept)
    lastFailed = last ?? lastFailed
    // Close stdin, or sudo would wait for another password.
    if (!err.begun && sudoAsksAgain(noise.toString())) channel.end()
  })
  let signalled: string | undefined
  channel.on('exit', (_code: number | null, signal?: string) => {
    signalled = signal
  })
  channel.on('error', (error: Error) =>
    finish(new StrangeAnswer(line.node, { what: `a channel of ${line.node} broke`, cause: error })),
  )
  channel.on('close', () => {
    if (line.dropped) return finish(line.dropped)
    if (out.exit !== undefined) return finish()
    if (out.begun) {
      const how = signalled ? `it was killed by ${signalled}` : 'its shell was killed, or the output was cut off'
      return finish(
        new StrangeAnswer(line.node, { what: `a script on ${line.node} ended without its exit mark: ${how}` }),
      )
    }
    finish(sudoRefusal(line.node, line.user, sudo, noise.toString()) ?? noShell(line.node, noise.toString()))
  })

  if (sudo === 'with-password') channel.write(`${talk.sudoPassword?.reveal()}\n`)
  channel.resume()
  const onSent = (listener: typeof sent) => {
    sent = listener
  }
  const conversation = { stdout, ended: ended.promise, cut: finish, onSent }
  try {
    await line.wait<void>('the login shell', limits, (resolve, reject) => ready.promise.then(resolve, reject))
  } catch (error) {
    if (!over) finish(line.late('the login shell', limits.timeoutMs))
    throw error
  }
  return conversation
}

function noShell(node: string, noise: string): StrangeAnswer {
  const said = noise.trim() ? `: ${endOfOutput(noise)}` : ', without a message'
  return new StrangeAnswer(node, {
    what: `the login on ${node} ended before dcosctl's script began${said}`,
    next: [`see whether a login shell such as nologin or a forced command is in the way:  ssh ${node} true`],
  })
}
