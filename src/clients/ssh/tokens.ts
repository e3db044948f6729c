// Expands `%d` and `${HOME}` in paths of ~/.ssh/config (ssh_config(5), TOKENS).
import { homedir, hostname, userInfo } from 'node:os'

interface Login {
  /** The host as it was typed. */
  readonly alias: string
  readonly host: string
  readonly port: number
  readonly user: string
}

/**
 * Expands the tokens in a path. Unknown tokens are left in place, so that the error about the missing file shows them.
 */
export function expandSshConfigTokens(path: string, { alias, host, port, user }: Login): string {
  const tokens: Readonly<Record<string, () => unknown>> = {
    '%': () => '%',
    d: homedir,
    h: () => host,
    i: () => process.getuid?.(),
    k: () => alias,
    L: () => hostname().split('.')[0],
    l: hostname,
    n: () => alias,
    p: () => port,
    r: () => user,
    u: () => userInfo().username,
  }
  return path.replaceAll(/%(.)|\$\{(\w+)\}/g, (written, token: string | undefined, variable: string) =>
    String((token === undefined ? process.env[variable] : tokens[token]?.()) ?? written),
  )
}
