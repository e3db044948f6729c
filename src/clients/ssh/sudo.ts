// Explains sudo's errors, and how to fix them.
import { SudoRefused } from './errors.ts'
import { type Sudo, sudoAsksAgain } from './framing.ts'
import { quote } from './quote.ts'

/**
 * Recognizes a sudo failure in what stderr had before the script started (with LC_ALL=C). Returns undefined if sudo was
 * not the cause.
 */
export function sudoRefusal(node: string, user: string, sudo: Sudo, said: string): SudoRefused | undefined {
  if (sudo === 'none') return undefined
  const refuse = (what: string, ...next: string[]) =>
    new SudoRefused(node, { what, state: 'Nothing was run there.', next })
  // sudo reads these files in alphabetical order and the last matching line wins, hence the `zz-` prefix.
  const put = (line: string) => `on ${node}, as root, allow it:  echo ${quote(line)} >>/etc/sudoers.d/zz-dcosctl`
  const allow = put(`${user} ALL=(ALL) NOPASSWD: ALL`)
  if (/not in the sudoers file|may not run sudo|is not allowed to (execute|run)/i.test(said))
    return refuse(`${user} may not use sudo on ${node}`, allow)
  if (/must have a tty/i.test(said))
    return refuse(
      `sudo on ${node} requires a terminal for ${user} (requiretty), which dcosctl never opens`,
      put(`Defaults:${user} !requiretty`),
    )
  if (sudo === 'with-password' && (sudoAsksAgain(said) || /incorrect password|no password was provided/i.test(said)))
    return refuse(
      `sudo on ${node} does not take the password given for ${user}`,
      'correct what `ssh.sudoPassword` in the cluster file points to',
    )
  if (/password is required|terminal is required|askpass/i.test(said))
    return refuse(
      `sudo on ${node} requires a password for ${user}`,
      allow,
      'or set `ssh.sudoPassword` in the cluster file',
    )
  if (/sudo['’:]*\s.*(no such file|not found)/i.test(said))
    return refuse(`there is no sudo on ${node}`, 'install it there, or log in as root')
  return undefined
}
