// Helps with a refusal that only asks for more flags: prints the whole command, or asks for them on a terminal.

import { homedir } from 'node:os'
import type { MissingFlag } from '../base/errors.ts'
import { redactUrl } from '../base/redact-url.ts'
import { type ShellCommand, shell } from '../base/text/suggestion.ts'

const hasFlag = (argv: readonly string[], flagName: string): boolean =>
  argv.some(argument => argument === `--${flagName}` || argument.startsWith(`--${flagName}=`))

/** An acceptance needs a reason, and a command has only one. */
const withReason = (argv: readonly string[], missingFlags: readonly MissingFlag[]): readonly MissingFlag[] =>
  missingFlags.some(({ name }) => name === 'accept') && !hasFlag(argv, 'reason')
    ? [...missingFlags, { name: 'reason', value: '…', question: 'Your reason, for the journal' }]
    : missingFlags

/** @param typedArgs the command's name and arguments */
export function buildWholeCommand(typedArgs: readonly string[], missingFlags: readonly MissingFlag[]): ShellCommand {
  // A value that is only cut short would run, and do something else. The placeholder is refused.
  const redactedArgs = typedArgs.map(argument =>
    argument.replace(/\w+:\/\/\S*/g, redactUrl) === argument ? argument : argument.replace(/^(--[\w-]+=)?.*/s, '$1…'),
  )
  const isConfirmMissing = missingFlags.some(({ name }) => name === 'confirm')
  const keptArgs = redactedArgs.filter(
    (argument, index) => !isConfirmMissing || !(hasFlag([argument], 'confirm') || typedArgs[index - 1] === '--confirm'),
  )
  const addedArgs = withReason(typedArgs, missingFlags).flatMap(({ name, value }) => [`--${name}`, value ?? []].flat())
  return shell`dcosctl ${addFlags(keptArgs, addedArgs)}`
}

/** Continues a long command on further lines, so that a terminal breaks none of its words. */
export function formatWholeCommand({ args }: ShellCommand, maxColumns = Number.POSITIVE_INFINITY): string {
  const outputLines = [' ']
  for (const arg of args) {
    const line = outputLines.pop()
    outputLines.push(...(`${line} ${arg} \\`.length > maxColumns ? [`${line} \\`, `    ${arg}`] : [`${line} ${arg}`]))
  }
  return ['The whole command:', ...outputLines].join('\n')
}

/** After `--`, they would be arguments. */
export const addFlags = (argv: readonly string[], addedFlags: readonly string[]): string[] =>
  argv.toSpliced(argv.includes('--') ? argv.indexOf('--') : argv.length, 0, ...addedFlags)

/** True if a flag says that nobody is to be asked, or if a value is empty, which no answer would change. */
export const forbidsQuestions = (argv: readonly string[]): boolean =>
  ['json', 'confirm', 'plan', 'quiet', 'unattended'].some(flagName => hasFlag(argv, flagName)) ||
  argv.some(argument => /^(--[\w-]+=)?$/.test(argument))

/** Returns the arguments to add, or undefined as soon as the operator declines one. */
export async function askForMissingFlags(
  argv: readonly string[],
  missingFlags: readonly MissingFlag[],
  promptUser: (question: string) => Promise<string | undefined>,
): Promise<readonly string[] | undefined> {
  const answeredFlagArgs: string[] = []
  for (const { name, value, question } of withReason(argv, missingFlags)) {
    if (value === undefined) {
      if ((await promptUser(`Type \`yes\` to ${question}: `)) !== 'yes') return undefined
      answeredFlagArgs.push(`--${name}`)
      continue
    }
    const answer = await promptUser(question === undefined ? `Type \`${value}\` to ${name} that: ` : `${question}: `)
    if (!answer || (question === undefined && answer !== value)) return undefined
    // No shell has expanded the path.
    answeredFlagArgs.push(`--${name}=${answer.replace(/^~(?=\/)/, homedir)}`)
  }
  return answeredFlagArgs
}
