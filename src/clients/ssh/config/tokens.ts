// Expands `%h`, `${HOME}` and `~` in an SSH configuration (ssh_config(5), TOKENS).
import { createHash } from 'node:crypto'
import { homedir, hostname, userInfo } from 'node:os'
import { expandTilde } from '../identities.ts'

/** What the tokens stand for. */
export interface SshTokenValues {
  /** The host as it was typed. */
  readonly hostAlias: string
  readonly host: string
  readonly port: number
  readonly user: string
  readonly hostKeyAlias?: string | undefined
  /** The last jump host. */
  readonly jumpHost?: string | undefined
}

/** Returns the value of a token such as `h`, or undefined if there is no such token. */
export function getTokenValue(tokenLetter: string, tokenValues: SshTokenValues): string | undefined {
  const { hostAlias, host, port, user, hostKeyAlias, jumpHost = '' } = tokenValues
  const getterByToken: Readonly<Record<string, () => unknown>> = {
    '%': () => '%',
    C: () => createHash('sha1').update(`${hostname()}${host}${port}${user}${jumpHost}`).digest('hex'),
    d: homedir,
    h: () => host,
    i: () => process.getuid?.(),
    j: () => jumpHost,
    k: () => hostKeyAlias ?? hostAlias,
    L: () => hostname().split('.')[0],
    l: hostname,
    n: () => hostAlias,
    p: () => port,
    r: () => user,
    u: () => userInfo().username,
  }
  return getterByToken[tokenLetter]?.()?.toString()
}

/** Expands a path, except for a leading `~/`. What can't be expanded stays in place, and is passed to `onUnknown`. */
export function expandPathTokens(path: string, values: SshTokenValues, onUnknown: (tokenText: string) => void): string {
  return path.replaceAll(/^~[^/]+|%(.?)|\$\{([^}]*)\}/g, (tokenText, letter?: string, envName?: string) => {
    const getOwnHome = () => (tokenText === `~${userInfo().username}` ? expandTilde('~') : undefined)
    const tokenValue =
      letter !== undefined ? getTokenValue(letter, values) : envName !== undefined ? process.env[envName] : getOwnHome()
    if (tokenValue === undefined) onUnknown(tokenText)
    return tokenValue ?? tokenText
  })
}
