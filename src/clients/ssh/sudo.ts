// Decides whether a script needs sudo, and explains sudo's errors.

import type { Secret } from '../../base/secret.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { formatOutputTail, SudoRefusedError } from './errors.ts'
import { hasSudoPromptedTwice, type SudoMode } from './framing.ts'
import type { RunAs } from './host.ts'

export interface SudoSettings {
  /** Set if sudo must never be tried: each refusal would send a mail to root. */
  readonly isSudoOff?: boolean | undefined
  readonly password?: Secret | undefined
}

export const useSudoSuggestion = 'log in as a user who may use sudo: change `ssh.user`, and remove `ssh.sudo`'

/** @throws SudoRefusedError if the script needs sudo, and that is switched off */
export function chooseSudoMode(
  { node, user }: { readonly node: string; readonly user: string },
  runAs: RunAs,
  { isSudoOff, password }: SudoSettings,
): SudoMode {
  if (runAs === 'login' || user === 'root') return 'none'
  if (!isSudoOff) return password ? 'with-password' : 'without-password'
  const runAsUserName = typeof runAs === 'string' ? 'root' : 'user' in runAs ? runAs.user : runAs.owner
  if (runAs === 'root-if-allowed' || runAsUserName === user) return 'none'
  throw new SudoRefusedError(node, {
    what: `this needs sudo on ${node}, and the cluster file has \`sudo: false\``,
    state: 'Nothing was run there.',
    next: [useSudoSuggestion],
  })
}

/**
 * Recognizes a sudo failure in what stderr had before the script started (with LC_ALL=C). Returns undefined if sudo was
 * not the cause.
 */
export function detectSudoError(
  nodeName: string,
  loginUser: string,
  sudoMode: SudoMode,
  loginStderr: string,
): SudoRefusedError | undefined {
  if (sudoMode === 'none') return undefined
  const buildRefusedError = (problem: string, ...suggestions: Suggestion[]) =>
    new SudoRefusedError(nodeName, { what: problem, state: 'Nothing was run there.', next: suggestions })
  // sudo reads these files in alphabetical order and the last matching line wins, hence the `zz-` prefix.
  const suggestSudoersLine = (sudoersLine: string) =>
    suggest`on ${nodeName}, as root, allow it:  echo ${sudoersLine} >>/etc/sudoers.d/zz-dcosctl`
  const nopasswdSuggestion = suggestSudoersLine(`${loginUser} ALL=(ALL) NOPASSWD: ALL`)
  if (
    /not in the sudoers file|may not run sudo|is not allowed to (execute|run)|afraid I can't do that/i.test(loginStderr)
  )
    return buildRefusedError(`${loginUser} may not use sudo on ${nodeName}`, nopasswdSuggestion)
  if (/must have a tty/i.test(loginStderr))
    return buildRefusedError(
      `sudo on ${nodeName} requires a terminal for ${loginUser} (requiretty), which dcosctl never opens`,
      suggestSudoersLine(`Defaults:${loginUser} !requiretty`),
    )
  if (
    sudoMode === 'with-password' &&
    (hasSudoPromptedTwice(loginStderr) || /incorrect password|no password was provided/i.test(loginStderr))
  )
    return buildRefusedError(
      `sudo on ${nodeName} does not take the password given for ${loginUser}`,
      'correct what `ssh.sudoPassword` in the cluster file points to',
    )
  if (/(password|terminal|authentication) is required|askpass/i.test(loginStderr))
    return buildRefusedError(
      `sudo on ${nodeName} requires a password for ${loginUser}`,
      nopasswdSuggestion,
      'or set `ssh.sudoPassword` in the cluster file',
    )
  if (/sudo['’:]*\s.*(no such file|not found)/i.test(loginStderr))
    return buildRefusedError(`there is no sudo on ${nodeName}`, 'install it there, or log in as root')
  if (/^sudo(-rs)?: /m.test(loginStderr))
    return buildRefusedError(
      `sudo on ${nodeName} refuses ${loginUser}: ${formatOutputTail(loginStderr)}`,
      suggest`see why:  ssh -t ${`${loginUser}@${nodeName}`} sudo true`,
    )
  return undefined
}
