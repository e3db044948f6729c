// Shows an error: what happened, the state of the cluster, what to type next.
import { because, type Code, codeBefore, DcosctlError, exitCodes } from '../base/errors.ts'
import { paint } from '../base/text/terminal.ts'
import { points, wrap } from '../base/text/wrap.ts'

interface Described {
  readonly code: Code
  readonly exit: number
  readonly what: string
  readonly state: string | undefined
  readonly next: readonly string[]
}

/** Returns true for oclif's own usage errors (unknown flag, missing argument), which have an `oclif` property. */
const isUsage = (error: Error): boolean => 'oclif' in error && !(error instanceof DcosctlError)

function describe(error: Error): Described {
  if (error instanceof DcosctlError) {
    return { code: error.code, exit: error.exitCode, what: error.message, state: error.state, next: error.next }
  }
  if (isUsage(error)) {
    return { code: 'USAGE', exit: exitCodes.USAGE.exit, what: error.message, state: 'Nothing was changed.', next: [] }
  }
  return {
    code: 'BUG',
    exit: exitCodes.BUG.exit,
    what: `Internal error: ${because(error)}`,
    state: undefined,
    next: [
      'this is a bug in dcosctl; for details, put DCOSCTL_DEBUG=1 before the command',
      'see how a run ended:  dcosctl run list',
    ],
  }
}

export const exitCodeOf = (error: Error): number => describe(error).exit

export function errorJson(error: Error) {
  const { code, exit, what, state, next } = describe(error)
  return { error: { code, was: codeBefore(code), exit, what, ...(state === undefined ? {} : { state }), next } }
}

/** `width` is the terminal column at which prose wraps. Suggested commands are never wrapped. */
export interface Display {
  readonly colours: boolean
  readonly width?: number
}

export function errorText(error: Error, { colours, width }: Display): string {
  const { code, exit, what, state, next } = describe(error)
  const prose = (text: string) =>
    width === undefined
      ? text
      : text
          .split('\n')
          .flatMap(line => wrap(line, width))
          .join('\n')
  const head = exit >= 20 ? 'Stopped:' : 'Error:'
  const lines = [prose(`${head} ${what}`).replace(head, paint.red(head, colours))]
  if (state) lines.push(prose(state))
  lines.push(`Code: ${code} (exit ${exit})`)
  if (next.length > 0) lines.push('Try this:', ...points(next, width ?? Number.POSITIVE_INFINITY))
  if (code === 'BUG' && process.env.DCOSCTL_DEBUG && error.stack) lines.push(error.stack)
  return `${lines.join('\n')}\n`
}
