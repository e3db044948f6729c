// The base class of all commands: common flags, output and error reporting.

import { existsSync } from 'node:fs'
import { Args, Command, Flags, type Interfaces } from '@oclif/core'
import type { CommandReport } from '../base/command-report.ts'
import { showDebugLog } from '../base/debug-log.ts'
import { DcosctlError, type ErrorCode, exitCodes, getExitCode, toErrorJson, usageError } from '../base/errors.ts'
import { exitEvenIfStoreCallsHang } from '../base/pending-calls.ts'
import { type Suggestion, setSuggestedAgeKey, setSuggestedConfig } from '../base/text/suggestion.ts'
import { canRedrawTerminal, writeStderr, writeStdout } from '../base/text/terminal.ts'
import { requiredClusterFeatureKey } from '../cluster/config/cluster-kinds.ts'
import type { ClusterFeature } from '../plan/facts/cluster-kind.ts'
import { type ErrorDisplayOptions, formatErrorText, formatRefusalAsQuestion, supportsColours } from './failure.ts'
import { outWithoutPlanError, planFileExistsError, planFlags, windowFlag } from './run-flags.ts'

export const formatExitCodeHelp = (codes: Partial<Record<ErrorCode, string>>): string =>
  [
    'Exit codes:',
    ...Object.entries(codes).map(([code, means]) => `${String(exitCodes[code as ErrorCode].exit).padEnd(3)}  ${means}`),
  ].join('\n')

/**
 * Returns true if `--verbose` or DCOSCTL_DEBUG is set. Ignores arguments after `--`, which belong to another program.
 */
function asksForVerbose(argv: readonly string[], { DCOSCTL_DEBUG: debugSetting = '' }: NodeJS.ProcessEnv): boolean {
  const ownArgs = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv
  return ownArgs.includes('--verbose') || !['', '0', 'false'].includes(debugSetting)
}

type ParsedValues = Record<string, unknown>

/** A suggested command has `…` where only the operator knows the value. */
function refusePlaceholders(flags: ParsedValues): void {
  const flagsToFill = Object.entries(flags)
    .filter(([, flagValue]) => [flagValue].flat().some(oneValue => oneValue === '…' || oneValue === 'SHA256:…'))
    .map(([flagName]) => `--${flagName}`)
  if (flagsToFill.length > 0) throw usageError(`Put your own value in place of … after ${flagsToFill.join(' and ')}.`)
}

export abstract class BaseCommand extends Command {
  static override enableJsonFlag = true

  /**
   * The cluster feature that the command requires. The help shows it, and `loadConfig` refuses a cluster without it.
   */
  static needs: ClusterFeature | undefined

  static override baseFlags = {
    config: Flags.string({
      description: 'cluster file (default: $DCOSCTL_CONFIG, ./dcosctl.yaml or ~/.config/dcosctl/config.yaml)',
      helpGroup: 'GLOBAL',
      helpValue: 'FILE',
    }),
    json: Flags.boolean({ description: 'print the result as JSON', helpGroup: 'GLOBAL' }),
    verbose: Flags.boolean({
      description: 'show all details, and log each login, script and request',
      helpGroup: 'GLOBAL',
    }),
  }

  /** True for a command of cron, which mails what is on stderr. It reports long waits only with `--plan` or `--progress`. */
  protected readonly isQuietWithoutTerminal: boolean = false

  #stopReportingWaits: (() => void) | undefined

  protected override async init(): Promise<void> {
    await super.init()
    if (asksForVerbose(this.argv, process.env)) showDebugLog()
    // Replace Node's warning handler, which would print control characters unescaped.
    process.removeAllListeners('warning')
    process.on('warning', ({ name, message }) => writeStderr(`${name}: ${message}\n`))
  }

  protected override async parse<F extends ParsedValues, B extends ParsedValues, A extends ParsedValues>(
    parserInput?: Interfaces.Input<F, B, A>,
    argv?: string[],
  ): Promise<Interfaces.ParserOutput<F, B, A>> {
    const parseResult = await super.parse(parserInput, argv)
    const { id = '', needs } = this.ctor as typeof BaseCommand
    Object.assign(parseResult.flags, {
      [requiredClusterFeatureKey]: { command: `dcosctl ${id.replaceAll(':', ' ')}`, needs },
    })
    refusePlaceholders(parseResult.flags)
    const { config: clusterFilePath, until, 'expect-plan': expectedPlan, plan, out } = parseResult.flags as ParsedValues
    if (this.ctor.flags?.out === planFlags.out && typeof out === 'string' && !plan) throw outWithoutPlanError(out)
    // Planning may take minutes, and uses these files only afterwards.
    if (plan && typeof out === 'string' && existsSync(out)) throw planFileExistsError(out)
    if (typeof expectedPlan === 'string' && !existsSync(expectedPlan))
      throw usageError(
        `There is no plan file ${expectedPlan}.`,
        'to save one, type --plan --out in place of --expect-plan',
      )
    // Not in the flag's own parser, whose errors oclif rewords.
    if (this.ctor.flags?.until === windowFlag.until && typeof until === 'string') {
      const { ambiguousMinutes, parseWindowEnd } = await import('./window.ts')
      const doubtMinutes = id.startsWith('run:') ? ambiguousMinutes.continuedRun : ambiguousMinutes.newRun
      Object.assign(parseResult.flags, { until: parseWindowEnd(until, Date.now(), doubtMinutes) })
    }
    setSuggestedConfig(typeof clusterFilePath === 'string' ? clusterFilePath : undefined)
    const { 'age-identity': ageKeyPath } = parseResult.flags as ParsedValues
    setSuggestedAgeKey({
      ofFlag: typeof ageKeyPath === 'string' ? ageKeyPath : undefined,
      ofEnvironment: process.env.DCOSCTL_AGE_IDENTITY || undefined,
    })
    if (this.#reportsLongWaits(parseResult.flags))
      this.#stopReportingWaits ??= (await import('./progress/command-waits.ts')).reportLongCommandWaits()
    return parseResult
  }

  /** A terminal has its own indicator, `jsonl` shares stderr, and `--follow` is meant to wait. */
  #reportsLongWaits({ quiet, progress, plan, follow }: ParsedValues): boolean {
    if (canRedrawTerminal(process.stderr) || quiet || progress === 'jsonl' || follow) return false
    return !this.isQuietWithoutTerminal || Boolean(plan || progress || process.stderr.isTTY)
  }

  protected override async finally(): Promise<void> {
    this.#stopReportingWaits?.()
    exitEvenIfStoreCallsHang()
  }

  override logJson(jsonOutput: unknown): void {
    writeStdout(`${JSON.stringify(jsonOutput, null, 2)}\n`)
  }

  printResult(resultText: Suggestion): void {
    const text = String(resultText)
    if (text !== '' && !this.jsonEnabled()) writeStdout(text.endsWith('\n') ? text : `${text}\n`)
  }

  /** Prints a line to stderr, separate from the command's result. */
  readonly printNote = (note: Suggestion): void => writeStderr(`${note}\n`)

  hasColours(): boolean {
    return supportsColours(process.stdout, process.env)
  }

  /**
   * Returns the colour and width settings for stderr. Text wraps at the width of the terminal; output to a file or a
   * pipe is not wrapped.
   */
  protected getDisplayOptions(): ErrorDisplayOptions {
    return {
      colours: supportsColours(process.stderr, process.env),
      ...(process.stderr.isTTY ? { width: process.stderr.columns || 80 } : {}),
    }
  }

  /** Shows the error and sets the exit code. Use it after printing a complete result that includes a failure. */
  showFailure(error: DcosctlError): void {
    process.exitCode = error.exitCode
    writeStderr(formatErrorText(error, this.getDisplayOptions()))
  }

  /** Prints the result, or shows the error and sets the exit code if there is one. Returns the JSON output. */
  report<Json extends object>({ text, json, error }: CommandReport<Json>): Json {
    if (!error) this.printResult(text)
    else this.showFailure(error)
    return error ? { ...json, ...toErrorJson(error) } : json
  }

  protected override async catch(cause: Error): Promise<void> {
    const { toUserFacingError } = await import('../cluster/context/operator-error.ts')
    const { toMistypedInputError } = await import('./did-you-mean.ts')
    const flags = Object.keys({ ...this.ctor.baseFlags, ...this.ctor.flags })
    const error =
      toMistypedInputError(cause, { id: this.ctor.id, flags, ids: this.config.commandIDs }) ?? toUserFacingError(cause)
    if (!(error instanceof DcosctlError) || error.missingFlags.length === 0) return this.#fail(error)
    // Planners are shared, and not every command has their flags.
    return error.missingFlags.every(({ name }) => flags.includes(name))
      ? this.#handleMissingFlags(error)
      : this.#fail(error)
  }

  /** On a terminal, asks for the flags and runs the command again. Elsewhere the refusal ends with the whole command. */
  async #handleMissingFlags(refusal: DcosctlError): Promise<void> {
    const { addFlags, askForMissingFlags, buildWholeCommand, forbidsQuestions, formatWholeCommand } = await import(
      './missing-flags.ts'
    )
    const { canPromptUser, promptUser } = await import('./prompt-user.ts')
    if (!canPromptUser() || forbidsQuestions(this.argv)) {
      this.#fail(refusal)
      const wholeCommand = buildWholeCommand([...this.ctor.id.split(':'), ...this.argv], refusal.missingFlags)
      return this.printNote(formatWholeCommand(wholeCommand, this.getDisplayOptions().width))
    }
    writeStderr(formatRefusalAsQuestion(refusal, process.stderr.columns || 80))
    const answeredFlagArgs = await askForMissingFlags(this.argv, refusal.missingFlags, promptUser)
    if (!answeredFlagArgs)
      return this.#fail(new DcosctlError(refusal.code, { what: 'You did not go on.', state: 'Nothing was changed.' }))
    this.argv = addFlags(this.argv, answeredFlagArgs)
    await this.run().catch(error => this.catch(error))
  }

  #fail(error: Error): void {
    process.exitCode = getExitCode(error)
    if (this.jsonEnabled()) this.logJson(toErrorJson(error))
    // A skipped backup needs no message: the exit code is enough.
    if (getExitCode(error) === exitCodes.SKIPPED.exit) return
    writeStderr(formatErrorText(error, this.getDisplayOptions()))
  }
}

/**
 * Defines a string argument that is never read from stdin. By default oclif reads a missing argument from stdin, and
 * would consume the input of a shell loop.
 */
export const stringArgumentWithoutStdin = Args.custom<string>({ ignoreStdin: true })
