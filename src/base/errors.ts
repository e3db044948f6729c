// The one table of exit codes, and the error that carries them: what happened, what state things are in, what to type next.
import { joinLines, withoutLineBreaks } from './line-breaks.ts'

/**
 * Every ending has one of these names; `--help` of the command and runbooks/exit-codes.md print this table.
 * `was`: its name in 0.1.0, which programs written then still read in JSON.
 */
export const exitCodes = {
  BUG: { exit: 1, means: 'internal error' },
  USAGE: { exit: 2, means: 'wrong usage or invalid cluster file; nothing was changed' },
  CHECK_FAILED: {
    exit: 3,
    was: 'UNWELL',
    means: 'a check, verify or inspect found a problem, or a backup lacks something',
  },
  FAILED: { exit: 4, was: 'NO_RESULT', means: 'the backup or prune failed; no half-finished backup is left behind' },
  SKIPPED: { exit: 5, means: 'skipped because another run is active' },
  REFUSED: { exit: 10, means: 'refused before it started; nothing was changed' },
  LOCKED: { exit: 11, was: 'CLAIMED', means: 'another run holds the lock on this cluster' },
  PAUSED_GATE: { exit: 20, means: 'paused because a check did not pass in time' },
  PAUSED_STEP: { exit: 21, means: 'paused because a step failed' },
  PAUSED_DOUBT: { exit: 22, means: 'paused because only you can tell whether a step was completed' },
  PAUSED_BUDGET: { exit: 23, means: 'paused because too many nodes failed' },
  PAUSED_LOCK: { exit: 24, was: 'PAUSED_CLAIM', means: 'paused because the lock on the cluster was lost' },
  INTERRUPTED: { exit: 130, means: 'interrupted by Ctrl-C or a signal, at a safe point' },
} as const

export type Code = keyof typeof exitCodes

/** As 0.1.0 called it. `DONE` is the end of a backup that succeeded. */
export function codeBefore(code: Code | 'DONE'): string {
  const row = code === 'DONE' ? undefined : exitCodes[code]
  return row && 'was' in row ? row.was : code
}

/** A list has a line for each of its texts. */
type Lines = string | readonly string[]

const textOf = (lines: Lines): string => [lines].flat().map(withoutLineBreaks).join('\n')

export interface Ending {
  /** The thing, the value seen and the value wanted, in one or two sentences. */
  readonly what: Lines
  /** What state the cluster (or the store, or the file) is in now. */
  readonly state?: Lines
  /** What to type or do next, a line each. */
  readonly next?: readonly string[]
  readonly cause?: unknown
}

/** An error meant for the operator. Everything else that reaches the top is a BUG. */
export class DcosctlError extends Error {
  readonly code: Code
  readonly exitCode: number
  readonly state: string | undefined
  readonly next: readonly string[]
  /** Read by oclif. */
  readonly oclif: { readonly exit: number }

  constructor(code: Code, ending: Ending) {
    super(textOf(ending.what), ending.cause === undefined ? undefined : { cause: ending.cause })
    this.name = 'DcosctlError'
    this.code = code
    this.exitCode = exitCodes[code].exit
    this.state = ending.state && textOf(ending.state)
    this.next = (ending.next ?? []).map(withoutLineBreaks)
    this.oclif = { exit: this.exitCode }
  }
}

/**
 * Something did not work, and why, so that it fits behind "because". Steps, checks and longer errors quote it; if it reaches the
 * top, dcosctl refuses. A bare `Error` is a mistake in our own code.
 */
export class Failed extends Error {
  override name = 'Failed'
}

const nothingChanged =
  (code: 'REFUSED' | 'USAGE') =>
  (what: Lines, ...next: readonly string[]): DcosctlError =>
    new DcosctlError(code, { what, state: 'Nothing was changed.', next })

/** Refused before anything began: what is in the way, and what to type next, a line each. */
export const refused = nothingChanged('REFUSED')
/** Something on the command line or in a file of the operator is wrong. */
export const wrongUsage = nothingChanged('USAGE')

/** Characters. Journals keep what a node says, and are read whole. */
const longest = 4000

export const inShort = (text: string): string => (text.length > longest ? `${text.slice(0, longest)}…` : text)

/** The message of anything thrown, with the messages of its causes, for a sentence that ends in "because …". */
export function because(thrown: unknown): string {
  const messages: string[] = []
  for (
    let at: unknown = thrown;
    at !== undefined && messages.length < 5;
    at = at instanceof Error ? at.cause : undefined
  ) {
    // In one line: a node that says several must not write what looks like our advice.
    const message = joinLines((at instanceof Error ? at.message || at.name : String(at)).trim(), '; ')
    if (message && !messages.some(said => said.includes(message))) messages.push(message)
  }
  return inShort(messages.join(': '))
}

/** Whether it is an error of the operating system with one of these codes. */
export const hasCode = (error: unknown, ...codes: readonly string[]): boolean =>
  typeof error === 'object' && error !== null && 'code' in error && codes.includes(String(error.code))

const isNoSuchFile = (error: unknown): boolean => hasCode(error, 'ENOENT', 'ENOTDIR')

/** What is asked for; undefined if it is not there, which `isMissing` knows by the error. */
export const ifThere = <T>(asked: Promise<T>, isMissing = isNoSuchFile): Promise<T | undefined> =>
  asked.catch((error: unknown) => {
    if (isMissing(error)) return undefined
    throw error
  })

/** What to do first about anything thrown, if it or one of its causes says so. */
export function remedyOf(thrown: unknown): string | undefined {
  if (!(thrown instanceof Error)) return undefined
  if (thrown instanceof DcosctlError && thrown.next[0] !== undefined) return thrown.next[0]
  return 'remedy' in thrown && typeof thrown.remedy === 'string' ? thrown.remedy : remedyOf(thrown.cause)
}
