// Reads the settings for a host from ~/.ssh/config, and refuses what dcosctl can't do.

import SSHConfig, { glob, type Line, LineType } from 'ssh-config'
import { OperationError } from '../../base/errors.ts'

export interface SshHostSettings {
  readonly hostName?: string
  readonly user?: string
  readonly port?: number
  readonly identityFiles: readonly string[]
  readonly identitiesOnly: boolean
  readonly identityAgent?: string
  /** The jump hosts, nearest first. Undefined if not configured, and empty for `none`. */
  readonly proxyJump?: readonly string[]
  readonly userKnownHostsFiles?: readonly string[]
}

export interface SshIncludeResolver {
  /** Returns the files that match an Include pattern. */
  include(pattern: string): readonly { readonly path: string; readonly text: string }[]
}

/** Directives that we would have to follow but can't, and what to do instead. */
const refused: Readonly<Record<string, string>> = {
  proxycommand: 'use ProxyJump, or `jump:` in the cluster file',
  certificatefile: 'certificates are not supported: use a plain key or an agent that holds one',
  canonicalizehostname: 'set `CanonicalizeHostname no` for your nodes, and use their full names',
  hostkeyalias: 'put the key into known_hosts under the name that is dialled',
  knownhostscommand: 'put the keys into a known_hosts file',
}

const followed = /^(hostname|user|port|identityfile|identitiesonly|identityagent|proxyjump|userknownhostsfile)$/

/**
 * Whether a block applies to a host. We never run `Match exec`, which matters only if the block sets something that we
 * need.
 */
type Applies = boolean | { readonly dependsOn: string }

/** The deepest nesting of Include directives, the same as in ssh (readconf.c, READCONF_MAX_DEPTH). */
const maxIncludeDepth = 16

export class UnsupportedDirectiveError extends OperationError {
  readonly instead: string
  constructor(directive: string, instead: string, host: string) {
    super(`~/.ssh/config sets ${directive} for ${host}, which dcosctl does not support`)
    this.name = 'UnsupportedDirectiveError'
    this.instead = instead
  }
}

/**
 * Returns the settings for a host. The first value found wins, as in ssh_config(5).
 * @throws UnsupportedDirectiveError if ProxyCommand, Match exec, certificates or the like apply to this host
 */
export function resolveSshHostSettings(
  text: string,
  host: string,
  user: string,
  files: SshIncludeResolver,
): SshHostSettings {
  const found = new Map<string, string[][]>()
  const first = (name: string): readonly string[] | undefined => found.get(name)?.[0]

  const matches = (criterion: string, patterns: string): boolean | undefined => {
    if (criterion.startsWith('!')) {
      const result = matches(criterion.slice(1), patterns)
      return result === undefined ? undefined : !result
    }
    if (criterion === 'all') return true
    if (criterion === 'host') return glob(patterns, first('hostname')?.[0] ?? host)
    if (criterion === 'originalhost') return glob(patterns, host)
    return criterion === 'user' ? glob(patterns, first('user')?.[0] ?? user) : undefined
  }

  const applies = (line: Extract<Line, { param: string }>): Applies => {
    if (!('criteria' in line)) return glob(valuesOf(line), host)
    let result: Applies = true
    for (const [criterion, wanted] of Object.entries(line.criteria)) {
      const patterns = typeof wanted === 'string' ? wanted : wanted.map(({ val }) => val).join(',')
      const match = matches(criterion.toLowerCase(), patterns)
      if (match === false) return false
      if (match === undefined) result = { dependsOn: criterion }
    }
    return result
  }

  const walk = (lines: readonly Line[], active: Applies, depth: number): void => {
    if (!active) return
    if (depth > maxIncludeDepth)
      throw new OperationError(`~/.ssh/config includes itself, or nests deeper than ${maxIncludeDepth} files`)
    for (const line of lines) {
      if (line.type !== LineType.DIRECTIVE) continue
      const name = line.param.toLowerCase()
      if ('config' in line) {
        const inner = applies(line)
        walk(line.config, inner === true ? active : inner, depth)
      } else if (name === 'include') {
        const included = valuesOf(line).flatMap(pattern => files.include(pattern))
        for (const file of included) walk(SSHConfig.parse(file.text), active, depth + 1)
      } else if (active === true) {
        found.set(name, [...(found.get(name) ?? []), valuesOf(line)])
      } else if (!found.has(name) && (followed.test(name) || Object.hasOwn(refused, name))) {
        const instead = `limit that block to other hosts, or set ${line.param} for ${host} above it`
        throw new UnsupportedDirectiveError(`Match ${active.dependsOn}`, instead, host)
      }
    }
  }
  walk(SSHConfig.parse(text), true, 0)

  for (const [directive, instead] of Object.entries(refused)) {
    const value = first(directive)?.join(' ').toLowerCase()
    if (value !== undefined && value !== 'none' && value !== 'no')
      throw new UnsupportedDirectiveError(directive, instead, host)
  }
  return {
    ...optional('hostName', first('hostname')?.[0]?.replaceAll('%h', host)),
    ...optional('user', first('user')?.[0]),
    ...optional('port', portOf(first('port')?.[0])),
    identityFiles: (found.get('identityfile') ?? []).flat(),
    identitiesOnly: first('identitiesonly')?.[0]?.toLowerCase() === 'yes',
    ...optional('identityAgent', first('identityagent')?.[0]),
    ...optional('proxyJump', jumpsOf(first('proxyjump')?.join(''))),
    ...optional('userKnownHostsFiles', first('userknownhostsfile')),
  }
}

/** Parses `user@host:port`, `host`, `[v6]:port` or `ssh://user@host:port`. */
export function parseJumpHost(jump: string): { readonly host: string; readonly user?: string; readonly port?: number } {
  const parts = /^(?:ssh:\/\/)?(?:(?<user>[^@]+)@)?(?:\[(?<v6>[^\]]+)\]|(?<host>[^:]+))(?::(?<port>\d+))?\/?$/.exec(
    jump,
  )?.groups
  const host = parts?.v6 ?? parts?.host
  if (!host) throw new OperationError(`'${jump}' is not a jump host: write user@host:port`)
  return { host, ...optional('user', parts?.user), ...optional('port', portOf(parts?.port)) }
}

function jumpsOf(value: string | undefined): readonly string[] | undefined {
  if (value === undefined) return undefined
  return value.toLowerCase() === 'none' ? [] : value.split(',').filter(jump => jump !== '')
}

function portOf(value: string | undefined): number | undefined {
  if (value === undefined) return undefined
  const port = Number(value)
  if (!Number.isInteger(port) || port < 1 || port > 65535) throw new OperationError(`'${value}' is not a port`)
  return port
}

function valuesOf(line: Extract<Line, { param: string }>): string[] {
  return typeof line.value === 'string' ? [line.value] : line.value.map(({ val }) => val)
}

function optional<K extends string, V>(key: K, value: V | undefined): { [P in K]?: V } {
  const part: { [P in K]?: V } = {}
  if (value !== undefined) part[key] = value
  return part
}
