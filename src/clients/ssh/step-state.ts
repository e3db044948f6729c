// Interprets a node's answer about a step. If in doubt, the step is `lost`.
import { Failed } from '../../base/errors.ts'
import { unescapeName } from './step-name.ts'

export type StepState =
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

export interface StepAnswer {
  readonly step: StepState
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
export function readStepAnswer(printed: string): StepAnswer {
  const fenced = /^fenced=(.*)/.exec(printed)?.[1]
  if (fenced !== undefined) return { step: { state: 'absent' }, rest: '', fenced }
  const busy = readRunningStep(printed)
  if (busy) return { step: { state: 'absent' }, rest: '', busy }
  const end = printed.indexOf('end=look\n')
  if (end < 0) throw new Failed(`the answer about a step was cut short: ${JSON.stringify(printed.slice(-80))}`)
  const said = new Map(
    printed
      .slice(0, end)
      .split('\n')
      .map(line => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
  )
  const start = said.get('start')
  return {
    step: stateOf(said),
    rest: printed.slice(end + 'end=look\n'.length),
    ...(start === 'begun' || start === 'found' ? { start } : {}),
  }
}

/** Parses a `busy=` line. Returns undefined if there is none. @throws Error if it names a step that is not ours */
export function readRunningStep(printed: string): RunningStep | undefined {
  if (!printed.startsWith('busy=')) return undefined
  const named =
    /^busy=(?<unit>dcosctl-[\w.-]+) (?<run>[^\s/]+)\/(?<part>[^\s/]+) (?<since>\d{0,11})(?: (?<now>\d{1,11}) (?<printedAt>\d{0,11}))?\n$/.exec(
      printed,
    )?.groups
  if (!named) throw new Failed(`the step at work reads ${JSON.stringify(printed)}, which names none`)
  const { unit = '', run = '', part = '', since = '', now, printedAt } = named
  const ago = (time: string) => Math.max(0, Number(now) - Number(time))
  return {
    unit,
    run: unescapeName(run),
    part: unescapeName(part),
    since: since ? Number(since) : undefined,
    ...(now && since && { ageSeconds: ago(since) }),
    ...(now && printedAt && { silentSeconds: ago(printedAt) }),
  }
}

function stateOf(said: ReadonlyMap<string, string>): StepState {
  const outputBytes = number(said, 'output') ?? 0
  const exit = number(said, 'exit')
  if (exit !== undefined) return { state: 'ended', exit, outputBytes }

  const active = ['active', 'activating', 'reloading'].includes(said.get('ActiveState') ?? '')
  const started = said.get('started')
  if (started === undefined) {
    if (active) {
      if (said.get('SubState') === 'exited')
        return { state: 'lost', why: 'its unit ended without a result', outputBytes }
      return { state: 'running', since: undefined, outputBytes }
    }
    return { state: said.has('folder') ? 'claimed' : 'absent' }
  }

  const lost = (why: string): StepState => ({ state: 'lost', why, outputBytes })
  const [boot, invocation, , since] = started.split(' ')
  if (boot !== said.get('boot')) return lost('the node restarted while the step was running')
  if (!active) return lost(`its unit is ${said.get('ActiveState') ?? 'unknown'} and left no exit`)
  if (said.get('SubState') === 'exited') return lost('its unit ended without leaving an exit')
  const now = said.get('InvocationID')
  if (now && invocation !== 'none' && now !== invocation)
    return lost('its unit was started a second time by somebody else')
  // Negative if the node's clock was set back.
  const silentSeconds = Number(said.get('silent'))
  return { state: 'running', since: Number(since), outputBytes, ...(silentSeconds > 0 && { silentSeconds }) }
}

function number(said: ReadonlyMap<string, string>, key: string): number | undefined {
  const text = said.get(key)
  if (text === undefined) return undefined
  if (!/^\s*\d+\s*$/.test(text)) throw new Failed(`a step's ${key} reads ${JSON.stringify(text)}, which is no number`)
  return Number(text)
}
