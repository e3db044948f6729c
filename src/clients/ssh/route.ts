// Decides how to connect to a node: cluster file first, then ~/.ssh/config, then ssh's defaults.
import { userInfo } from 'node:os'
import { dirname, isAbsolute, resolve } from 'node:path'
import type { SshTarget } from './dial.ts'
import { UnsupportedSshSettingError } from './errors.ts'
import { defaultIdentityFiles, expandTilde, type SshIdentity } from './identities.ts'
import { findKnownHostKeys } from './known-hosts.ts'
import { parseJumpHost, resolveSshHostSettings, type SshHostSettings, UnsupportedDirectiveError } from './ssh-config.ts'
import { createSshFileCache, type SshFileCache } from './ssh-files.ts'
import { expandSshConfigTokens } from './tokens.ts'

export interface NodeSshAddress {
  readonly name: string
  /** A name, an address, or a Host of ~/.ssh/config. */
  readonly host: string
  readonly port?: number | undefined
  readonly user?: string | undefined
  /** The address that detect_ip prints on the node. */
  readonly address: string
  /** The jump hosts in ssh's notation: nearest first, separated by commas. `none` overrides ~/.ssh/config. */
  readonly jump?: string | undefined
}

export interface SshSettings {
  readonly user?: string | undefined
  readonly identities: readonly string[]
  /** known_hosts files to use besides the default ones and those in ~/.ssh/config. `init` adds keys to the first. */
  readonly knownHosts: readonly string[]
  /** The jump hosts for nodes that don't name their own. */
  readonly jump?: string | undefined
  /** Path of an ssh_config file, which need not exist. */
  readonly config: string
  /** Path of the SSH agent's socket ($SSH_AUTH_SOCK). */
  readonly agent?: string | undefined
}

/** Jump hosts, nearest first, and then the node itself. */
export type SshRoute = readonly SshTarget[]

/**
 * Returns the SSH settings of each hop to a node: its jump hosts, then the node itself.
 * @throws UnsupportedSshSettingError for settings that dcosctl can't follow, and files that can't be read
 */
export async function resolveSshRoute(node: NodeSshAddress, ssh: SshSettings, files: SshFileCache): Promise<SshRoute> {
  try {
    const config = await files.text(expandTilde(ssh.config))
    const settings = read(config, ssh, files, node.host, node.user ?? ssh.user)
    const jumps = jumpsOf(node.jump ?? ssh.jump) ?? settings.proxyJump ?? []
    const way: SshTarget[] = []
    for (const jump of jumps) {
      const { host, user, port } = parseJumpHost(jump)
      const through = read(config, ssh, files, host, user)
      if (through.proxyJump?.length && way.length === 0)
        throw new UnsupportedSshSettingError(node.name, {
          what: `the jump host ${host} of ${node.name} has a ProxyJump of its own`,
          next: [
            through.proxyJump.some(next => parseJumpHost(next).host === host)
              ? `keep it from jumping through itself: in ~/.ssh/config, add !${host} to the Host line above that ProxyJump`
              : `write the complete route: \`jump: ${through.proxyJump.join(',')},${jumps.join(',')}\``,
          ],
        })
      way.push(await target(host, host, { user: user ?? through.user, port, isJump: true }, through, ssh, files))
    }
    return [
      ...way,
      await target(node.name, node.host, { user: node.user ?? ssh.user, port: node.port }, settings, ssh, files),
    ]
  } catch (error) {
    throw notSupported(node.name, error)
  }
}

async function target(
  name: string,
  dialled: string,
  own: { readonly user?: string | undefined; readonly port?: number | undefined; readonly isJump?: true },
  settings: SshHostSettings,
  ssh: SshSettings,
  files: SshFileCache,
): Promise<SshTarget> {
  const login = loginOf(dialled, settings, own)
  const { host, port, user } = login
  const expand = (path: string) => expandSshConfigTokens(path, login)
  const configured = [...new Set([...ssh.identities, ...settings.identityFiles.map(expand)])]
  // As with `ssh -i KEY -J HOST`, the nodes' key does not replace the default keys for a jump host.
  const usual = (own.isJump ? settings.identityFiles : configured).length === 0 ? defaultIdentityFiles : []
  const exists = (identity: SshIdentity) => !identity.unusable?.includes('ENOENT') || identity.publicKey !== undefined
  // Host keys are always checked, so they need a place even with `UserKnownHostsFile /dev/null`.
  const kept = settings.userKnownHostsFiles?.filter(file => file !== '/dev/null' && file !== 'none').map(expand)
  const knownHosts = [...ssh.knownHosts, ...(kept?.length ? kept : defaultKnownHosts), ...globalKnownHosts]
  const agent = resolveAgentSocket(expand(settings.identityAgent ?? 'SSH_AUTH_SOCK'), ssh.agent)
  return {
    name,
    host,
    port,
    user,
    identities: [
      ...(await Promise.all(configured.map(files.identity))),
      ...(await Promise.all(usual.map(files.identity))).filter(exists),
    ],
    identitiesOnly: settings.identitiesOnly,
    ...(agent ? { agent } : {}),
    known: findKnownHostKeys((await Promise.all(knownHosts.map(files.knownKeys))).flat(), host, port),
    knownHostsFile: knownHosts[0] ?? '~/.ssh/known_hosts',
  }
}

const loginOf = (alias: string, settings: SshHostSettings, own: Pick<NodeSshAddress, 'user' | 'port'>) => ({
  alias,
  host: settings.hostName ?? alias,
  port: own.port ?? settings.port ?? 22,
  user: own.user ?? settings.user ?? userInfo().username,
})

/** Resolves the value of IdentityAgent (ssh_config(5)) to a socket path. */
function resolveAgentSocket(setting: string, usual: string | undefined): string | undefined {
  if (setting === 'none') return undefined
  if (/^\$?SSH_AUTH_SOCK$/.test(setting)) return usual
  return setting.startsWith('$') ? process.env[setting.slice(1)] : expandTilde(setting)
}

/** Returns the settings that ~/.ssh/config has for a host. @throws UnsupportedSshSettingError */
export async function loadSshHostSettings(host: string, ssh: SshSettings): Promise<SshHostSettings> {
  const files = createSshFileCache()
  try {
    const settings = read(await files.text(expandTilde(ssh.config)), ssh, files, host, ssh.user)
    const login = loginOf(host, settings, ssh)
    return { ...settings, identityFiles: settings.identityFiles.map(path => expandSshConfigTokens(path, login)) }
  } catch (error) {
    throw notSupported(host, error)
  }
}

function notSupported(node: string, error: unknown): UnsupportedSshSettingError {
  if (error instanceof UnsupportedDirectiveError)
    return new UnsupportedSshSettingError(node, { what: error.message, next: [error.instead] })
  if (error instanceof UnsupportedSshSettingError) return error
  const what = `can't find a way to reach ${node}: ${error instanceof Error ? error.message : String(error)}`
  return new UnsupportedSshSettingError(node, { what, cause: error })
}

const defaultKnownHosts: readonly string[] = ['~/.ssh/known_hosts', '~/.ssh/known_hosts2']
const globalKnownHosts: readonly string[] = ['/etc/ssh/ssh_known_hosts', '/etc/ssh/ssh_known_hosts2']

function read(
  config: string,
  ssh: SshSettings,
  files: SshFileCache,
  host: string,
  user: string | undefined,
): SshHostSettings {
  const folder = dirname(expandTilde(ssh.config))
  return resolveSshHostSettings(config, host, user ?? userInfo().username, {
    include: pattern => {
      const path = expandTilde(pattern)
      return files.matching(isAbsolute(path) ? path : resolve(folder, path))
    },
  })
}

function jumpsOf(jump: string | undefined): readonly string[] | undefined {
  if (jump === undefined) return undefined
  return jump === 'none' ? [] : jump.split(',').map(one => one.trim())
}
