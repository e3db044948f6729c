// Decides how to connect to a node: cluster file first, then ~/.ssh/config, then ssh's defaults.
import { errorMessage } from '../../base/errors.ts'
import { readCertificates } from './certificates.ts'
import type { SshDestination } from './config/applicable-lines.ts'
import { SshConfigLineError } from './config/config-file.ts'
import { resolveSshHostSettings, type SshHostSettings } from './config/host-settings.ts'
import { parseJumpHost } from './config/jump-host.ts'
import { UnsupportedSshSettingError } from './errors.ts'
import { defaultIdentityFiles, expandTilde, readSshIdentity, type SshIdentity } from './identities.ts'
import { findKnownHostKeys } from './known-hosts.ts'
import { createSshFileCache, type SshFileCache } from './ssh-files.ts'
import type { SshTarget } from './target.ts'

export interface NodeSshAddress {
  readonly name: string
  /** A name, an address, or a Host of ~/.ssh/config. */
  readonly host: string
  readonly port?: number | undefined
  readonly user?: string | undefined
  /** The address that detect_ip prints on the node. */
  readonly address: string
  /**
   * The jump hosts in ssh's notation: nearest first, separated by commas. They override ProxyJump and ProxyCommand;
   * `none` overrides only ProxyJump.
   */
  readonly jumpHosts?: string | undefined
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

/** A longer route can only be a loop. */
const maxJumpHosts = 16

/**
 * Returns the SSH settings of each hop to a node: its jump hosts, then the node itself.
 * @throws UnsupportedSshSettingError for settings that dcosctl can't follow, and files that can't be read
 */
export async function resolveSshRoute(node: NodeSshAddress, ssh: SshSettings, cache: SshFileCache): Promise<SshRoute> {
  try {
    const hops = await findHops(node, ssh, cache)
    return await Promise.all(
      hops.map((hop, hopIndex) => createTarget(hopIndex === hops.length - 1 ? node.name : undefined, hop, ssh, cache)),
    )
  } catch (error) {
    throw noRouteError(node.name, error)
  }
}

/** Works from the node outwards. As in ssh, only the first of several jump hosts is reached by its own settings. */
async function findHops(node: NodeSshAddress, ssh: SshSettings, fileCache: SshFileCache): Promise<SshHostSettings[]> {
  const laterHops: SshHostSettings[] = []
  let hopDestination: SshDestination = { host: node.host, user: node.user ?? ssh.user, port: node.port }
  let explicitJumpHosts = splitJumpHosts(node.jumpHosts ?? ssh.jump)
  let jumpLine: SshHostSettings['proxyJump']
  for (;;) {
    const hasJumpHosts = Boolean(explicitJumpHosts?.length)
    const hop = await resolveSshHostSettings(expandTilde(ssh.config), { ...hopDestination, hasJumpHosts }, fileCache)
    if (explicitJumpHosts === undefined) jumpLine = hop.proxyJump
    const jumpHosts = explicitJumpHosts ?? jumpLine?.jumpHosts ?? []
    const lastJumpHostText = jumpHosts.at(-1)
    if (lastJumpHostText === undefined) return [hop, ...laterHops]
    const loop = `${hop.hostAlias} is reached through itself`
    if (jumpLine && explicitJumpHosts === undefined && laterHops.length >= maxJumpHosts)
      throw new SshConfigLineError(jumpLine, loop, `add !${hop.hostAlias} to the Host line above that ProxyJump`)
    hopDestination = parseJumpHost(lastJumpHostText)
    explicitJumpHosts = jumpHosts.length > 1 ? jumpHosts.slice(0, -1) : undefined
    const { host, port = 22, user = hop.user } = hopDestination
    const isOwnJumpHost = host === hop.host && port === hop.port && user === hop.user
    const note = jumpLine && ({ concern: 'always', text: `${jumpLine.location}: ${loop}, which ssh refuses.` } as const)
    laterHops.unshift(note && isOwnJumpHost ? { ...hop, notes: [...hop.notes, note] } : hop)
  }
}

/** @param node the node's name, or undefined for a jump host */
async function createTarget(
  node: string | undefined,
  hostSettings: SshHostSettings,
  ssh: SshSettings,
  files: SshFileCache,
): Promise<SshTarget> {
  const { hostAlias, host, port, user, hostKeyAlias, identityFiles, revokedKeysFile } = hostSettings
  const identityPaths = [...new Set([...ssh.identities, ...(identityFiles ?? [])])]
  // As with `ssh -i KEY -J HOST`, the nodes' key does not replace the default keys for a jump host.
  const defaultKeyFiles = identityFiles || (node !== undefined && ssh.identities.length > 0) ? [] : defaultIdentityFiles
  const isOnDisk = (identity: SshIdentity) => !identity.unusable?.includes('ENOENT') || identity.publicKey !== undefined
  const hostKeyFiles = [
    ...ssh.knownHosts,
    ...keepRealFiles(hostSettings.userKnownHostsFiles, ['~/.ssh/known_hosts', '~/.ssh/known_hosts2']),
    ...keepRealFiles(hostSettings.globalKnownHostsFiles, ['/etc/ssh/ssh_known_hosts', '/etc/ssh/ssh_known_hosts2']),
  ]
  const readIdentities = async (read: SshFileCache['readIdentity']) => [
    ...(await Promise.all(identityPaths.map(read))),
    ...(await Promise.all(defaultKeyFiles.map(read))).filter(isOnDisk),
  ]
  const cachedIdentities = await readIdentities(files.readIdentity)
  const certificates = await readCertificates([
    ...hostSettings.certificateFiles,
    ...cachedIdentities.map(({ file, isCertificate }) => (isCertificate ? file : `${file}-cert.pub`)),
  ])
  const knownAs = hostKeyAlias === undefined ? { host, port } : { host: hostKeyAlias, port: 22 }
  return {
    name: node ?? hostAlias,
    alias: hostAlias,
    isJumpHost: node === undefined,
    host,
    port,
    user,
    addressFamily: hostSettings.addressFamily,
    proxyCommand: hostSettings.proxyCommand,
    // A renewal may replace the key too.
    identities: certificates.length > 0 ? await readIdentities(readSshIdentity) : cachedIdentities,
    identitiesOnly: hostSettings.identitiesOnly,
    certificates,
    agent: resolveAgentSocket(hostSettings.identityAgent ?? 'SSH_AUTH_SOCK', ssh.agent) || undefined,
    knownAs,
    known: findKnownHostKeys((await Promise.all(hostKeyFiles.map(files.knownKeys))).flat(), knownAs.host, knownAs.port),
    revokedKeys: revokedKeysFile === undefined ? undefined : await files.revokedKeys(revokedKeysFile),
    knownHostsFile: hostKeyFiles[0] ?? '~/.ssh/known_hosts',
    configFile: ssh.config,
    configNotes: hostSettings.notes,
  }
}

/** Host keys are always checked, so they need a place even with `UserKnownHostsFile /dev/null`. */
function keepRealFiles(configuredFiles: readonly string[] | undefined, defaults: readonly string[]): readonly string[] {
  const nonDevNullFiles = configuredFiles?.filter(file => file !== '/dev/null' && file.toLowerCase() !== 'none')
  return nonDevNullFiles?.length ? nonDevNullFiles : defaults
}

/** Resolves the value of IdentityAgent (ssh_config(5)) to a socket path. */
function resolveAgentSocket(identityAgent: string, sshAuthSockPath: string | undefined): string | undefined {
  if (identityAgent === 'none') return undefined
  if (/^\$?SSH_AUTH_SOCK$/.test(identityAgent)) return sshAuthSockPath
  return identityAgent.startsWith('$') ? process.env[identityAgent.slice(1)] : expandTilde(identityAgent)
}

/** Returns the settings that ~/.ssh/config has for a host. @throws UnsupportedSshSettingError */
export function loadSshHostSettings(host: string, ssh: SshSettings): Promise<SshHostSettings> {
  return resolveSshHostSettings(expandTilde(ssh.config), { host, user: ssh.user }, createSshFileCache()).catch(error =>
    Promise.reject(noRouteError(host, error)),
  )
}

const noRouteError = (nodeOrHostName: string, error: unknown): UnsupportedSshSettingError =>
  new UnsupportedSshSettingError(nodeOrHostName, {
    what: `can't find a way to reach ${nodeOrHostName}: ${errorMessage(error)}`,
    next: error instanceof SshConfigLineError ? [error.suggestion] : [],
    cause: error,
  })

function splitJumpHosts(jumpHostsText: string | undefined): readonly string[] | undefined {
  if (jumpHostsText === undefined) return undefined
  return jumpHostsText === 'none' ? [] : jumpHostsText.split(',').map(jumpHost => jumpHost.trim())
}
