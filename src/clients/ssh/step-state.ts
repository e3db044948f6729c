// Interprets a node's answer about a step. If in doubt, the step is `lost`.
import { OperationError } from '../../base/errors.ts'
import { unescapeUnitName } from './step-name.ts'

export type NodeStepState =
  | { readonly state: 'absent' }
  /** The step's folder exists, but nothing has run yet, so it can be started. */
  | { readonly state: 'claimed' }
  | {
      readonly state: 'running'
      readonly since: number | undefined
      readonly outputBytes: number
      /** The time since the step's last output, by the node's clock. */
      readonly silentSeconds?: number
    }
  | { readonly state: 'ended'; readonly exit: number; readonly outputBytes: number }
  /** The step started but did not end properly. Inspect the node to see what it did. */
  | { readonly state: 'lost'; readonly why: string; readonly outputBytes: number }

/** A running step, of any run. */
export interface RunningStep {
  readonly run: string
  readonly part: string
  /** The systemd unit's name, without `.service`. */
  readonly unit: string
  /** The start time in Unix seconds, by the node's clock. Unknown for a moment after the start. */
  readonly since: number | undefined
  readonly ageSeconds?: number
  /** The time since the step's last output. */
  readonly silentSeconds?: number
}

export interface StepScriptOutput {
  readonly step: NodeStepState
  /** The text that follows the state report. */
  readonly rest: string
  /**
   * The outcome of a start: whether the step was started or found (`start`), a higher token and its owner (`fenced`),
   * or another running step (`busy`).
   */
  readonly start?: 'begun' | 'found'
  readonly fenced?: string
  readonly busy?: RunningStep
}

/** Parses the output of a step script. @throws Error if it is incomplete or not from our scripts */
export function parseStepScriptOutput(printed: string): StepScriptOutput {
  const fenced = /^fenced=(.*)/.exec(printed)?.[1]
  if (fenced !== undefined) return { step: { state: 'absent' }, rest: '', fenced }
  const busy = parseRunningStep(printed)
  if (busy) return { step: { state: 'absent' }, rest: '', busy }
  const end = printed.indexOf('end=look\n')
  if (end < 0) throw new OperationError(`the answer about a step was cut short: ${JSON.stringify(printed.slice(-80))}`)
  const answer = new Map(
    printed
      .slice(0, end)
      .split('\n')
      .map(line => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
  )
  const start = answer.get('start')
  return {
    step: stateOf(answer),
    rest: printed.slice(end + 'end=look\n'.length),
    ...(start === 'begun' || start === 'found' ? { start } : {}),
  }
}

/** Parses a `busy=` line. Returns undefined if there is none. @throws Error if it names a step that is not ours */
export function parseRunningStep(printed: string): RunningStep | undefined {
  if (!printed.startsWith('busy=')) return undefined
  const named =
    /^busy=(?<unit>dcosctl-[\w.-]+) (?<run>[^\s/]+)\/(?<part>[^\s/]+) (?<since>\d{0,11})(?: (?<now>\d{1,11}) (?<printedAt>\d{0,11}))?\n$/.exec(
      printed,
    )?.groups
  if (!named) throw new OperationError(`the step at work reads ${JSON.stringify(printed)}, which names none`)
  const { unit = '', run = '', part = '', since = '', now, printedAt } = named
  const ago = (time: string) => Math.max(0, Number(now) - Number(time))
  return {
    unit,
    run: unescapeUnitName(run),
    part: unescapeUnitName(part),
    since: since ? Number(since) : undefined,
    ...(now && since && { ageSeconds: ago(since) }),
    ...(now && printedAt && { silentSeconds: ago(printedAt) }),
  }
}

function stateOf(answer: ReadonlyMap<string, string>): NodeStepState {
  const outputBytes = number(answer, 'output') ?? 0
  const exit = number(answer, 'exit')
  if (exit !== undefined) return { state: 'ended', exit, outputBytes }

  const active = ['active', 'activating', 'reloading'].includes(answer.get('ActiveState') ?? '')
  const started = answer.get('started')
  if (started === undefined) {
    if (active) {
      if (answer.get('SubState') === 'exited')
        return { state: 'lost', why: 'its unit ended without a result', outputBytes }
      return { state: 'running', since: undefined, outputBytes }
    }
    return { state: answer.has('folder') ? 'claimed' : 'absent' }
  }

  const lost = (why: string): NodeStepState => ({ state: 'lost', why, outputBytes })
  const [boot, invocation, , since] = started.split(' ')
  if (boot !== answer.get('boot')) return lost('the node restarted while the step was running')
  if (!active) return lost(`its unit is ${answer.get('ActiveState') ?? 'unknown'} and left no exit`)
  if (answer.get('SubState') === 'exited') return lost('its unit ended without leaving an exit')
  const now = answer.get('InvocationID')
  if (now && invocation !== 'none' && now !== invocation)
    return lost('its unit was started a second time by somebody else')
  // The time since the step's last output. It is negative if the node's clock was set back.
  const silentSeconds = Number(answer.get('silent'))
  return { state: 'running', since: Number(since), outputBytes, ...(silentSeconds > 0 && { silentSeconds }) }
}

function number(answer: ReadonlyMap<string, string>, key: string): number | undefined {
  const text = answer.get(key)
  if (text === undefined) return undefined
  if (!/^\s*\d+\s*$/.test(text))
    throw new OperationError(`a step's ${key} reads ${JSON.stringify(text)}, which is no number`)
  return Number(text)
}
