// Runs a step on a node so that it survives a lost connection.
import { StringDecoder } from 'node:string_decoder'
import { setTimeout as wait } from 'node:timers/promises'
import { because } from '../../base/errors.ts'
import {
  Fenced,
  LoginRefused,
  SshConnectionLost,
  StepBusy,
  StrangeAnswer,
  TimeLimitPassed,
  Unreachable,
} from './errors.ts'
import type { Host } from './host.ts'
import { outputOf } from './output-of.ts'
import { nodeBase, type StepName, stepPaths } from './step-name.ts'
import {
  followScript,
  otherRunningStepScript,
  probeScript,
  removeScript,
  startScript,
  stepStateScript,
  unitScript,
} from './step-scripts.ts'
import { type RunningStep, readRunningStep, readStepAnswer, type StepAnswer, type StepState } from './step-state.ts'

/** The limit must allow for a start that waits 20 s for another one. */
const requestTimeoutMs = 60_000

/** How many times the node polls for new output, every 0.2 s, before it answers. */
const maxPolls = 50

/** Lines of output kept for the result. */
const tailLines = 20

/** A longer line is emitted in parts, so that a line without an end is never buffered whole. */
const longestLine = 4096

export interface StepOrder extends StepName {
  /** POSIX sh, run by root with HOME and PATH set and an empty stdin. */
  readonly script: string
  /** The lock's fencing token, which increases with every new owner. */
  readonly token: number
}

export interface FollowStepOptions {
  /** Called once for each line of output. */
  say(line: string): void
  /** Called with the reason each time the node can't be reached. */
  unreachable?(why: string): void
  /**
   * Called each time the node has no new output. If it throws, `followStep` ends with that error.
   * @param totalSeconds the time since the last output
   * @param followedSeconds the part of that time that this call has waited
   */
  silent?(totalSeconds: number, followedSeconds: number): void
  readonly signal?: AbortSignal
  /** How long to keep trying without contact to the node. A step that reboots needs minutes. */
  readonly giveUpAfterMs: number
  /** The delay before the first retry, 1000 by default. It doubles up to 16 times this value. */
  readonly retryDelayMs?: number
}

export type EndedStep = Exclude<StepState, { state: 'running' }> & { readonly tail: readonly string[] }

/** Returns the state of a step on the node. Changes nothing. */
export async function lookAtStep(host: Host, name: StepName): Promise<StepState> {
  const { folder, unit } = stepPaths(name)
  return (await ask(host, stepStateScript, [folder, unit], 'looking at a step')).step
}

/** Also returns another step that runs on the node while this one does not. Changes nothing. */
export async function lookAtStepAndOthers(
  host: Host,
  name: StepName,
): Promise<{ readonly step: StepState; readonly other?: RunningStep | undefined }> {
  const { base, folder, unit } = stepPaths(name)
  const { step, rest } = await ask(host, stepStateScript, [folder, unit, base], 'looking at a step')
  if (step.state === 'running' || rest === 'other=none\n') return { step }
  return { step, other: await otherRunningStep(host, name) }
}

/**
 * Checks, without changing anything, that steps can be started and followed on the node.
 * @throws ScriptFailed or StrangeAnswer, saying what would fail
 */
export async function probeSteps(host: Host, place: Pick<StepName, 'base'> = {}): Promise<void> {
  const { base, folder, unit } = stepPaths({ ...place, run: 'probe', part: 'probe' })
  await ask(host, probeScript, [base, folder, unit], 'looking at a step')
}

/** Removes the unit of a run's only step, and all that the run has left on the node. */
export async function removeStep(host: Host, name: StepName): Promise<void> {
  const { base, runFolder, unit } = stepPaths(name)
  await outputOf(host, `removing ${name.part}`, removeScript, {
    as: 'root',
    args: [base, runFolder, unit],
    timeoutMs: requestTimeoutMs,
  })
}

/** Finds a step other than this one that is running on the node, from any run. Changes nothing. */
async function otherRunningStep(host: Host, name: StepName): Promise<RunningStep | undefined> {
  const { base, unit } = stepPaths(name)
  return await answered(host, otherRunningStepScript, [base, unit], 'asking for a step at work', readRunningStep)
}

/** Finds the step that is running on the node, from any run. Changes nothing. */
export const findRunningStep = (host: Host): Promise<RunningStep | undefined> =>
  answered(host, otherRunningStepScript, [nodeBase, ''], 'asking for a step at work', readRunningStep)

/**
 * Starts a step, or finds it if it was already started.
 * @throws Fenced if a process with a higher fencing token has used this node
 * @throws StepBusy if another step is running there; nothing was started
 */
export async function startStep(
  host: Host,
  order: StepOrder,
): Promise<{ readonly start: 'begun' | 'found'; readonly step: StepState }> {
  const { base, runFolder, folder, unit } = stepPaths(order)
  if (!Number.isSafeInteger(order.token) || order.token < 0) throw new RangeError(`${order.token} is no fencing token`)
  const script = Buffer.from(`${order.script}\n`)
  const args = [base, runFolder, folder, unit, String(order.token), order.run, String(script.length), unitScript]
  const { fenced, busy, start, step } = await ask(host, startScript, args, `starting ${order.part}`, script)
  if (fenced !== undefined) {
    const [token, run] = fenced.split(' ')
    throw new Fenced(host.name, {
      what: `${host.name} obeys run ${run}, whose token ${token} is higher than our ${order.token}`,
      state: `${order.part} was not started.`,
      next: [
        'see who holds the lock:  dcosctl status',
        `if ZooKeeper was set back since, remove ${base}/token on ${host.name}`,
      ],
    })
  }
  if (busy) throw new StepBusy(host.name, busy, order.part)
  if (start === undefined)
    throw new StrangeAnswer(host.name, { what: `${host.name} did not say whether it started ${order.part}` })
  return { start, step }
}

/**
 * Shows the output of a step until it ends, across lost connections and reboots.
 * Aborting leaves the step running.
 * @throws the last error if the node could not be reached for too long
 */
export async function followStep(
  reach: () => Promise<Host>,
  name: StepName,
  following: FollowStepOptions,
): Promise<EndedStep> {
  const { folder, unit } = stepPaths(name)
  const { signal, giveUpAfterMs, retryDelayMs = 1_000 } = following
  const lines = lineSayer(following.say)
  let offset = 0
  let touched = performance.now()
  let heardAt = touched
  let pause = retryDelayMs
  for (;;) {
    try {
      const host = await reach()
      const args = [folder, unit, String(offset), String(maxPolls)]
      const { step, rest } = await ask(host, followScript, args, `following ${name.part}`, undefined, signal)
      touched = performance.now()
      pause = retryDelayMs
      const chunk = Buffer.from(rest, 'base64')
      offset += chunk.length
      lines.take(chunk)
      if (chunk.length > 0) heardAt = touched
      else if (step.state === 'running') {
        const followedSeconds = (touched - heardAt) / 1000
        following.silent?.(Math.max(followedSeconds, step.silentSeconds ?? 0), followedSeconds)
      }
      if (step.state === 'running') continue
      if ('outputBytes' in step && offset < step.outputBytes && chunk.length) continue
      return { ...step, tail: lines.end() }
    } catch (error) {
      signal?.throwIfAborted()
      if (!passes(error) || performance.now() - touched > giveUpAfterMs) throw error
      following.unreachable?.(because(error))
      await wait(pause, undefined, signal ? { signal } : {})
      pause = Math.min(pause * 2, retryDelayMs * 16)
    }
  }
}

/** Whether to retry. A node that boots refuses logins for a while (pam_nologin). */
function passes(error: unknown): boolean {
  return [SshConnectionLost, Unreachable, TimeLimitPassed, LoginRefused, StrangeAnswer].some(
    kind => error instanceof kind,
  )
}

const ask = (
  host: Host,
  script: string,
  args: readonly string[],
  what: string,
  stdin?: Uint8Array,
  signal?: AbortSignal,
): Promise<StepAnswer> => answered(host, script, args, what, readStepAnswer, stdin, signal)

async function answered<T>(
  host: Host,
  script: string,
  args: readonly string[],
  what: string,
  read: (printed: string) => T,
  stdin?: Uint8Array,
  signal?: AbortSignal,
): Promise<T> {
  const limits = { timeoutMs: requestTimeoutMs, ...(signal ? { signal } : {}), ...(stdin ? { stdin } : {}) }
  const printed = await outputOf(host, what, script, { as: 'root', args, ...limits })
  try {
    return read(printed)
  } catch (cause) {
    throw new StrangeAnswer(host.name, { what: `${what} on ${host.name} gave an answer that makes no sense`, cause })
  }
}

function lineSayer(say: (line: string) => void): { take(chunk: Buffer): void; end(): readonly string[] } {
  const decoder = new StringDecoder('utf8')
  const tail: string[] = []
  let open = ''
  const tell = (line: string) => {
    say(line)
    tail.push(line)
    if (tail.length > tailLines) tail.shift()
  }
  return {
    take(chunk) {
      const [...whole] = (open + decoder.write(chunk)).split('\n')
      open = whole.pop() ?? ''
      for (const line of whole) tell(line)
      if (open.length <= longestLine) return
      tell(open)
      open = ''
    },
    end() {
      const last = open + decoder.end()
      if (last) tell(last)
      return tail
    },
  }
}
