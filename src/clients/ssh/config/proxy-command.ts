// Turns a ProxyCommand line into the command for one host, if it is safe to run.
import type { ActionableProblem } from '../../../base/findings.ts'
import { type SshConfigLine, SshConfigLineError } from './config-file.ts'
import { getTokenValue, type SshTokenValues } from './tokens.ts'

export interface ProxyCommand {
  /** For a shell. It may contain a secret, so messages show `fileAndLine` instead. */
  readonly command: string
  /** `file:line`. */
  readonly fileAndLine: string
}

/**
 * Host names can come from the cluster or a backup, and the line decides how they are quoted. So only characters are
 * allowed that mean nothing to a shell, and none at the start that a program would take for an option.
 */
const plainHost = /^[\w:][\w.:-]*$/
const plainUser = /^\w[\w.@-]*$/

/**
 * Expands the tokens of a ProxyCommand.
 * @param unsafeFile a file that was read for this host, and that somebody else could have written
 * @throws SshConfigLineError
 */
export function buildProxyCommand(
  line: SshConfigLine,
  tokenValues: SshTokenValues,
  unsafeFile: ActionableProblem | undefined,
): ProxyCommand {
  if (unsafeFile)
    throw new SshConfigLineError(line, `ProxyCommand is not run: ${unsafeFile.message}`, unsafeFile.suggestion)
  const expandedCommand = line.rawValue.replaceAll(/%(.?)/g, (tokenText, tokenLetter: string) => {
    const tokenValue = /[%hknpr]/.test(tokenLetter) ? getTokenValue(tokenLetter, tokenValues) : undefined
    if (tokenValue === undefined)
      throw new SshConfigLineError(line, `ProxyCommand has no token ${tokenText}`, 'write %% for a percent sign')
    if (tokenLetter === '%' || (tokenLetter === 'r' ? plainUser : plainHost).test(tokenValue)) return tokenValue
    throw new SshConfigLineError(
      line,
      `ProxyCommand is not run: ${tokenText} would be ${JSON.stringify(tokenValue)}, which is not a plain name`,
      `if that name is right, give it a Host block whose ProxyCommand has no ${tokenText}`,
    )
  })
  return { command: expandedCommand, fileAndLine: line.location }
}
