// Quotes the command of a schedule for crontabs and systemd units. Pure.
import { OperationError } from '../base/errors.ts'

export interface ScheduledCommand {
  readonly launcherPath: string
  readonly configPath: string
  /** The maximum start delay, such as `10m`. Undefined if systemd delays the start. */
  readonly maxStartDelay: string | undefined
  readonly waitIfBusy: string | undefined
  /** The stores in which the trial could not delete. */
  readonly unprunedStores?: readonly string[]
}

/**
 * Lists every flag of `dcosctl backup`, so that a test fails if a new one is not considered here. False means that the
 * flag is not passed.
 */
export const getScheduledBackupFlags = ({
  configPath,
  maxStartDelay,
  waitIfBusy,
  unprunedStores = [],
}: ScheduledCommand): Readonly<Record<string, string | boolean | readonly string[]>> => ({
  config: configPath,
  quiet: true,
  unattended: true,
  'skip-if-busy': waitIfBusy === undefined,
  'wait-if-busy': waitIfBusy ?? false,
  'start-within': maxStartDelay ?? false,
  upkeep: true,
  'no-prune-in': unprunedStores,
  // Nobody watches the output of a scheduled backup.
  json: false,
  plan: false,
  'probe-stores': false,
  'next-start': false,
  progress: false,
  verbose: false,
  // An operator chooses these flags for a single backup.
  way: false,
  store: false,
  accept: false,
  reason: false,
})

export const buildScheduledArgv = (scheduledCommand: ScheduledCommand): readonly string[] => [
  scheduledCommand.launcherPath,
  'backup',
  ...Object.entries(getScheduledBackupFlags(scheduledCommand)).flatMap(([flagName, flagValue]) => {
    if (flagValue === false) return []
    if (flagValue === true) return [`--${flagName}`]
    return [flagValue].flat().flatMap(value => [`--${flagName}`, value])
  }),
]

export class UnwritableScheduleValueError extends OperationError {
  override readonly name = 'UnwritableScheduleValueError'
}

/**
 * Quotes the words for a POSIX shell.
 * @throws UnwritableScheduleValueError for characters that a crontab can't contain
 */
export function quoteShellCommand(argv: readonly string[]): string {
  for (const argument of argv) {
    // Cron daemons treat backslashes differently (do_command.c of vixie-cron and of cronie).
    if (/[\\\p{Cc}]/u.test(argument))
      throw new UnwritableScheduleValueError(
        `'${argument}' has a backslash or a control character, which not every cron accepts`,
      )
  }
  return argv.map(word => (/^[\w@+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'"'"'`)}'`)).join(' ')
}

/** The longest cron command: MAX_COMMAND of vixie-cron, which silently cuts off longer lines. */
const maxCronCommandLength = 999

/**
 * Escapes % in a cron command, since an unescaped one ends the command (crontab(5)).
 * @throws UnwritableScheduleValueError if the line is too long
 */
export function escapeCronCommand(shellCommand: string): string {
  const escapedCommand = shellCommand.replaceAll('%', '\\%')
  if (escapedCommand.length <= maxCronCommandLength) return escapedCommand
  throw new UnwritableScheduleValueError(
    `the line has ${escapedCommand.length} characters; cron takes ${maxCronCommandLength}: use shorter paths`,
  )
}

/** Escapes specifiers, variables and quotes as described in systemd.service(5), "Command lines". */
export const quoteSystemdExecCommand = (commandArgv: readonly string[]): string =>
  commandArgv.map(argument => quoteSystemdSettingValue(argument.replaceAll('$', '$$$$'))).join(' ')

/**
 * Quotes a value for `Environment=` like a command word, except that $ is literal (systemd.exec(5)).
 * @throws UnwritableScheduleValueError
 */
export function quoteSystemdSettingValue(rawValue: string): string {
  if (/\p{Cc}/u.test(rawValue))
    throw new UnwritableScheduleValueError(`'${rawValue}' has a control character, which a systemd unit can't contain`)
  const escaped = rawValue.replaceAll('%', '%%')
  return /^[\w@+=:,./%$-]+$/.test(escaped) ? escaped : `"${escaped.replace(/["\\]/g, match => `\\${match}`)}"`
}
