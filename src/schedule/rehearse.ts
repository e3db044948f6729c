// Tries a schedule's command with --plan, as its user and in cron's environment.

import { spawn } from 'node:child_process'
import { userInfo } from 'node:os'
import { z } from 'zod'
import { DcosctlError, exitCodes } from '../base/errors.ts'
import { formatFullList } from '../base/text/format.ts'
import { suggest } from '../base/text/suggestion.ts'
import type { UserAccount } from './account.ts'
import { buildScheduledArgv, quoteShellCommand } from './command-line.ts'
import type { Schedule } from './files.ts'
import { inheritedVariables } from './make.ts'
import { getNextStarts } from './start-times.ts'

const timeoutMs = 300_000

interface TrialResult {
  readonly warnings: string
  /** The stores in which the schedule's account may not delete. */
  readonly undeletableStores: readonly string[]
}

const trialOutputSchema = z.object({ undeletableStores: z.array(z.string()) })

/**
 * Runs the schedule's backup command with `--plan`, the way cron would, and lets it write and delete test objects.
 * @throws DcosctlError REFUSED with the output of the command
 */
export async function dryRunScheduledCommand(
  { command, environment, facts }: Schedule,
  account: UserAccount,
): Promise<TrialResult> {
  const nextStartMs = getNextStarts(facts, 1, new Date())[0]?.getTime() ?? 0
  const shellCommand = `${quoteShellCommand(buildScheduledArgv(command))} --next-start ${nextStartMs} --probe-stores --plan --json`
  const { exit, stdout, said: stderrText } = await runShellAsAccount(account, shellCommand, environment, timeoutMs)
  if (exit === 0) return { warnings: stderrText.trimEnd(), ...trialOutputSchema.parse(JSON.parse(stdout)) }
  const told = stderrText.trimEnd() || 'It printed nothing.'
  const lacking = Object.keys(process.env).filter(name => name.startsWith('AWS_') && !inheritedVariables.includes(name))
  const keptText = inheritedVariables.filter(name => !/proxy|_URL_/i.test(name)).join(', ')
  throw new DcosctlError('REFUSED', {
    what: [`The backup command fails when cron runs it as ${account.name} (exit ${exit}):`, '', ...indented(told), ''],
    state: [
      `Nothing was installed. Of your variables, the schedule has only ${formatFullList(Object.keys(environment))}.`,
      ...(lacking.length > 0 ? [`It never gets ${formatFullList(lacking)}.`] : []),
    ],
    next: [
      'fix that, then try again',
      ...(process.env.SUDO_USER
        ? [
            suggest`sudo drops variables. If you need ${keptText} or a proxy, pass it:  sudo NAME=VALUE dcosctl backup schedule …`,
          ]
        : []),
      suggest`or try it as ${account.name}:  env -i ${assignments(environment)} ${buildScheduledArgv(command)} --probe-stores --plan`,
    ],
  })
}

interface CommandResult {
  readonly exit: number
  readonly stdout: string
  /** The command's stderr. */
  readonly said: string
  readonly hasTimedOut: boolean
}

/** Runs a shell command the way cron does. Only root can run it as another user. */
export function runShellAsAccount(
  account: UserAccount,
  shellCommand: string,
  environment: Schedule['environment'],
  timeoutMs: number,
): Promise<CommandResult> {
  const setprivArgs = account.uid === userInfo().uid ? [] : buildSetprivArgs(account)
  const [program = '', ...programArgs] = [...setprivArgs, '/bin/sh', '-c', `cd "$HOME" && ${shellCommand}`]
  const { promise, resolve, reject } = Promise.withResolvers<CommandResult>()
  // In a new session there is no terminal, so nothing can ask for input.
  const shellProcess = spawn(program, programArgs, {
    cwd: '/',
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...environment, SHELL: '/bin/sh', LOGNAME: account.name, USER: account.name },
  })
  let stdout = ''
  let stderrText = ''
  let hasTimedOut = false
  shellProcess.stdout.setEncoding('utf8').on('data', (stdoutChunk: string) => {
    stdout += stdoutChunk
  })
  shellProcess.stderr.setEncoding('utf8').on('data', (stderrChunk: string) => {
    stderrText += stderrChunk
  })
  const killTimer = setTimeout(() => {
    hasTimedOut = true
    stderrText += `Killed after ${timeoutMs / 1000} s.\n`
    if (shellProcess.pid !== undefined) process.kill(-shellProcess.pid, 'SIGKILL')
  }, timeoutMs)
  shellProcess.on('error', reject)
  shellProcess.on('close', exitCode =>
    resolve({ exit: exitCode ?? exitCodes.BUG.exit, stdout, said: stderrText, hasTimedOut }),
  )
  return promise.finally(() => clearTimeout(killTimer))
}

/** Uses setpriv(1) to switch to the user and the groups that cron would set, without a PAM session. */
const buildSetprivArgs = ({ uid, gid }: UserAccount): readonly string[] => [
  ...['setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--init-groups', '--'],
]

const indented = (text: string): readonly string[] => text.split('\n').map(line => `    ${line}`.trimEnd())

export const assignments = (environment: Schedule['environment']): string[] =>
  Object.entries(environment).map(([variableName, variableValue]) => `${variableName}=${variableValue}`)
