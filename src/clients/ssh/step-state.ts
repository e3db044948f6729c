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
  | { readonly state: 'lost'; readonly reason: string; readonly outputBytes: number }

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
export function parseStepScriptOutput(stdout: string): StepScriptOutput {
  const fenced = /^fenced=(.*)/.exec(stdout)?.[1]
  if (fenced !== undefined) return { step: { state: 'absent' }, rest: '', fenced }
  const busy = parseRunningStep(stdout)
  if (busy) return { step: { state: 'absent' }, rest: '', busy }
  const end = stdout.indexOf('end=look\n')
  if (end < 0) throw new OperationError(`the answer about a step was cut short: ${JSON.stringify(stdout.slice(-80))}`)
  const fields = new Map(
    stdout
      .slice(0, end)
      .split('\n')
      .map(line => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
  )
  const start = fields.get('start')
  return {
    step: stateOf(fields),
    rest: stdout.slice(end + 'end=look\n'.length),
    ...(start === 'begun' || start === 'found' ? { start } : {}),
  }
}

/** Parses a `busy=` line. Returns undefined if there is none. @throws Error if it names a step that is not ours */
export function parseRunningStep(stdout: string): RunningStep | undefined {
  if (!stdout.startsWith('busy=')) return undefined
  const busyFields =
    /^busy=(?<unit>dcosctl-[\w.-]+) (?<run>[^\s/]+)\/(?<part>[^\s/]+) (?<since>\d{0,11})(?: (?<now>\d{1,11}) (?<printedAt>\d{0,11}))?\n$/.exec(
      stdout,
    )?.groups
  if (!busyFields) throw new OperationError(`the step at work reads ${JSON.stringify(stdout)}, which names none`)
  const { unit = '', run = '', part = '', since = '', now, printedAt } = busyFields
  const secondsSince = (unixSeconds: string) => Math.max(0, Number(now) - Number(unixSeconds))
  return {
    unit,
    run: unescapeUnitName(run),
    part: unescapeUnitName(part),
    since: since ? Number(since) : undefined,
    ...(now && since && { ageSeconds: secondsSince(since) }),
    ...(now && printedAt && { silentSeconds: secondsSince(printedAt) }),
  }
}

function stateOf(fields: ReadonlyMap<string, string>): NodeStepState {
  const outputBytes = number(fields, 'output') ?? 0
  const exit = number(fields, 'exit')
  if (exit !== undefined) return { state: 'ended', exit, outputBytes }

  const isUnitActive = ['active', 'activating', 'reloading'].includes(fields.get('ActiveState') ?? '')
  const startRecord = fields.get('started')
  if (startRecord === undefined) {
    if (isUnitActive) {
      if (fields.get('SubState') === 'exited')
        return { state: 'lost', reason: 'its unit ended without a result', outputBytes }
      return { state: 'running', since: undefined, outputBytes }
    }
    return { state: fields.has('folder') ? 'claimed' : 'absent' }
  }

  const toLostState = (reason: string): NodeStepState => ({ state: 'lost', reason, outputBytes })
  const [startBootId, invocationId, , startedAt] = startRecord.split(' ')
  if (startBootId !== fields.get('boot')) return toLostState('the node restarted while the step was running')
  if (!isUnitActive) return toLostState(`its unit is ${fields.get('ActiveState') ?? 'unknown'} and left no exit`)
  if (fields.get('SubState') === 'exited') return toLostState('its unit ended without leaving an exit')
  const liveInvocationId = fields.get('InvocationID')
  if (liveInvocationId && invocationId !== 'none' && liveInvocationId !== invocationId)
    return toLostState('its unit was started a second time by somebody else')
  // The time since the step's last output. It is negative if the node's clock was set back.
  const silentSeconds = Number(fields.get('silent'))
  return { state: 'running', since: Number(startedAt), outputBytes, ...(silentSeconds > 0 && { silentSeconds }) }
}

function number(fields: ReadonlyMap<string, string>, fieldName: string): number | undefined {
  const fieldText = fields.get(fieldName)
  if (fieldText === undefined) return undefined
  if (!/^\s*\d+\s*$/.test(fieldText))
    throw new OperationError(`a step's ${fieldName} reads ${JSON.stringify(fieldText)}, which is no number`)
  return Number(fieldText)
}
