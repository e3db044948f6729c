// The settings for one SSH server, and how messages refer to it.

import { type ShellCommand, shell } from '../../base/text/suggestion.ts'
import type { LoginCertificate } from './certificates.ts'
import type { SshConfigNote } from './config/applicable-lines.ts'
import type { SshConcern } from './config/keywords.ts'
import type { ProxyCommand } from './config/proxy-command.ts'
import { expandTilde, type SshIdentity } from './identities.ts'
import type { KnownHostKey } from './known-hosts.ts'
import type { RevokedKeys } from './revoked-keys.ts'

/** From the cluster file and ~/.ssh/config. */
export interface SshTarget {
  /** The node's name or, for a jump host, its alias. */
  readonly name: string
  /** The host as it was written, before ~/.ssh/config was applied. */
  readonly alias: string
  readonly isJumpHost: boolean
  readonly host: string
  readonly port: number
  readonly user: string
  readonly addressFamily: 4 | 6 | undefined
  /** Only the first hop of a route can have one. */
  readonly proxyCommand: ProxyCommand | undefined
  readonly identities: readonly SshIdentity[]
  /** Whether the agent may only offer keys that `identities` name. */
  readonly identitiesOnly: boolean
  /** Those in files. */
  readonly certificates: readonly LoginCertificate[]
  /** Path of the agent's socket. */
  readonly agent: string | undefined
  /** The server's name in known_hosts: its host and port, or its HostKeyAlias. */
  readonly knownAs: { readonly host: string; readonly port: number }
  /** The lines of known_hosts about this server. */
  readonly known: readonly KnownHostKey[]
  readonly revokedKeys?: RevokedKeys | undefined
  /** The file to which an unknown key would be added. Used in messages. */
  readonly knownHostsFile: string
  readonly configFile: string
  readonly configNotes: readonly SshConfigNote[]
}

export function describeTarget({ name, host, port }: SshTarget): string {
  return name === host ? `${host}:${port}` : `${name} (${host}:${port})`
}

/** Returns a command that tries the same server with ssh. With a ProxyCommand, ssh must find the same Host block. */
export function buildSshTestCommand({ alias, host, port, user, proxyCommand, configFile }: SshTarget): ShellCommand {
  const configFileArgs = proxyCommand && configFile !== '~/.ssh/config' ? ['-F', expandTilde(configFile)] : []
  return shell`ssh ${configFileArgs} -p ${port} ${`${user}@${proxyCommand ? alias : host}`} true`
}

/** Returns the `state` of an error before the login, with the lines of ~/.ssh/config that may explain it. */
export const describeStateBeforeLogin = ({ configNotes }: SshTarget, affectedPhase: SshConcern): readonly string[] => [
  'This attempt ran nothing on it.',
  ...new Set(configNotes.filter(configNote => configNote.concern === affectedPhase).map(({ text }) => text)),
]
