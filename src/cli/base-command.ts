// The base class of all commands: common flags, output and error reporting.

import { Command, Flags } from '@oclif/core'
import { showDebugLog } from '../base/debug-log.ts'
import { type Code, type DcosctlError, exitCodes } from '../base/errors.ts'
import { exitDespitePendingCalls } from '../base/pending-calls.ts'
import { toStderr, toStdout } from '../base/text/terminal.ts'
import { hasColours } from './colours.ts'
import { type Display, errorJson, errorText, exitCodeOf } from './failure.ts'
import { commandBegins } from './kinds.ts'

/** A command's result as text and as JSON, with the error if it failed. */
export interface Report<Json> {
  readonly text: string
  readonly json: Json
  readonly ending: DcosctlError | undefined
}

export const exitList = (codes: Partial<Record<Code, string>>): string =>
  [
    'Exit codes:',
    ...Object.entries(codes).map(([code, means]) => `${String(exitCodes[code as Code].exit).padEnd(3)}  ${means}`),
  ].join('\n')

/** Ignores arguments after `--`, which belong to another program. */
function isVerbose(argv: readonly string[], { DCOSCTL_DEBUG: debug = '' }: NodeJS.ProcessEnv): boolean {
  const own = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv
  return own.includes('--verbose') || !['', '0', 'false'].includes(debug)
}

export abstract class BaseCommand extends Command {
  static override enableJsonFlag = true

  static override baseFlags = {
    config: Flags.string({
      description: 'cluster file (default: $DCOSCTL_CONFIG, ./dcosctl.yaml or ~/.config/dcosctl/config.yaml)',
      helpGroup: 'GLOBAL',
      helpValue: 'FILE',
    }),
    json: Flags.boolean({ description: 'print the result as JSON', helpGroup: 'GLOBAL' }),
    verbose: Flags.boolean({ description: 'log each login, script and request to stderr', helpGroup: 'GLOBAL' }),
  }

  protected override async init(): Promise<void> {
    await super.init()
    commandBegins(this.id)
    if (isVerbose(this.argv, process.env)) showDebugLog()
    // Replace Node's warning handler, which would print control characters unescaped.
    process.removeAllListeners('warning')
    process.on('warning', ({ name, message }) => toStderr(`${name}: ${message}\n`))
  }

  protected override async finally(): Promise<void> {
    exitDespitePendingCalls()
  }

  override logJson(json: unknown): void {
    toStdout(`${JSON.stringify(json, null, 2)}\n`)
  }

  answer(text: string): void {
    if (text !== '' && !this.jsonEnabled()) toStdout(text.endsWith('\n') ? text : `${text}\n`)
  }

  /** Prints a line to stderr, separate from the command's result. */
  readonly tell = (text: string): void => toStderr(`${text}\n`)

  hasColours(): boolean {
    return hasColours(process.stdout, process.env)
  }

  /** Wraps at the width of the terminal; output to a file or a pipe is not wrapped. */
  protected shown(): Display {
    return {
      colours: hasColours(process.stderr, process.env),
      ...(process.stderr.isTTY ? { width: process.stderr.columns || 80 } : {}),
    }
  }

  /** Shows the error and sets the exit code. Use it after printing a complete result that includes a failure. */
  showFailure(ending: DcosctlError): void {
    process.exitCode = ending.exitCode
    toStderr(errorText(ending, this.shown()))
  }

  /** Prints the result, or shows the error and sets the exit code if there is one. Returns the JSON output. */
  report<Json extends object>({ text, json, ending }: Report<Json>): Json {
    if (!ending) this.answer(text)
    else this.showFailure(ending)
    return ending ? { ...json, ...errorJson(ending) } : json
  }

  protected override async catch(thrown: Error): Promise<void> {
    const { toOperatorError } = await import('./operator-error.ts')
    const { mistyped } = await import('./did-you-mean.ts')
    const flags = Object.keys({ ...this.ctor.baseFlags, ...this.ctor.flags })
    const error = mistyped(thrown, { id: this.ctor.id, flags, ids: this.config.commandIDs }) ?? toOperatorError(thrown)
    process.exitCode = exitCodeOf(error)
    if (this.jsonEnabled()) this.logJson(errorJson(error))
    // A skipped backup needs no message: the exit code is enough.
    if (exitCodeOf(error) === exitCodes.SKIPPED.exit) return
    toStderr(errorText(error, this.shown()))
  }
}
