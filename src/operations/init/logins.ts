// Logs in to nodes without a cluster file, and works out the SSH settings for that file.

import { appendFile } from 'node:fs/promises'
import { isIPv6 } from 'node:net'
import { DcosctlError } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import type { Reporter } from '../../base/reporter.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { HostKeyUnknownError, NodeUnreachableError, type OfferedHostKey } from '../../clients/ssh/errors.ts'
import type { Host, HostPool } from '../../clients/ssh/host.ts'
import { createHostPool, defaultLoginTimeoutAndKeepalive } from '../../clients/ssh/host-pool.ts'
import { formatKnownHostsLine, formatKnownHostsName, getSshKeyType } from '../../clients/ssh/known-hosts.ts'
import { loadSshHostSettings, type NodeSshAddress, type SshSettings } from '../../clients/ssh/route.ts'
import { sshKeyFingerprint } from '../../formats/ssh-key.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'

/** The settings for the `ssh:` section of the cluster file. */
export type DiscoveredSshSettings = Pick<SshSettings, 'user' | 'identities' | 'knownHosts' | 'jump'>

/** The login error of each node that failed. */
type Failures = ReadonlyMap<string, unknown>

/** Returns the nodes that are logged in to next, so that one question can cover their host keys too. */
type NextNodesFinder = () => Promise<readonly NodeSshAddress[]>

const toNode = (address: string): NodeSshAddress => ({ name: address, host: address, address })

export class DiscoverySshHostPool implements HostPool {
  access: DiscoveredSshSettings
  /** The node that discovery starts from. Its name is the host that the operator typed. */
  firstNode: NodeSshAddress
  readonly #newKnownHostsPath: string
  readonly #reporter: Reporter
  readonly #poolByNodeName = new Map<string, HostPool>()
  readonly #pools: HostPool[] = []
  #hasProbedOtherNodes = false

  /**
   * Creates the pool without logging in yet.
   * @param hostsPath the known_hosts file that confirmed keys are saved to
   */
  constructor(firstHost: string, sshAccess: DiscoveredSshSettings, hostsPath: string, reporter: Reporter) {
    this.access = sshAccess
    this.firstNode = { name: firstHost, host: firstHost, address: firstHost }
    this.#newKnownHostsPath = hostsPath
    this.#reporter = reporter
  }

  host(nodeName: string): Promise<Host> {
    const pool = this.#poolByNodeName.get(nodeName)
    if (!pool) throw new Error(`nobody has logged in to ${nodeName}`)
    return pool.host(nodeName)
  }

  async close(): Promise<void> {
    await Promise.all(this.#pools.map(pool => pool.close()))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /**
   * Logs in to the first node.
   * @param nodeAddress the address that its services listen on, once that is known
   */
  async reachFirst(nodeAddress: string = this.firstNode.address): Promise<Host> {
    this.firstNode = { ...this.firstNode, address: nodeAddress }
    throwFirstLoginFailure(await this.#login([this.firstNode]))
    return this.host(this.firstNode.name)
  }

  /**
   * Logs in to the other nodes, using their addresses as names, and returns the failures.
   * @param findNextAddresses is called only if the operator must be asked about host keys
   */
  async reachOthers(
    addresses: readonly string[],
    findNextAddresses: () => Promise<readonly string[]> = async () => [],
  ): Promise<Failures> {
    const nodes = addresses.map(toNode)
    const findNextNodes = async () => (await findNextAddresses()).map(toNode)
    const [sampleAddress] = addresses
    if (sampleAddress === undefined || this.#hasProbedOtherNodes) return this.#login(nodes, findNextNodes)
    this.#hasProbedOtherNodes = true
    await this.#borrowSettings(sampleAddress)
    const directLoginFailures = await this.#login(nodes, findNextNodes)
    const needsJumpHost =
      this.firstNode.host !== this.firstNode.address &&
      this.access.jump === undefined &&
      // A node that is known by IPv6 may well answer directly at its IPv4 address.
      addresses.every(address => directLoginFailures.get(address) instanceof NodeUnreachableError && !isIPv6(address))
    return (needsJumpHost && (await this.#throughFirst(nodes, findNextNodes))) || directLoginFailures
  }

  get #settings(): SshSettings {
    return { ...this.access, config: '~/.ssh/config', agent: process.env.SSH_AUTH_SOCK }
  }

  /**
   * Copies the first host's user, keys and jump host from ~/.ssh/config for the other nodes, because an alias there
   * usually names one master only.
   */
  async #borrowSettings(address: string): Promise<void> {
    const alias = await loadSshHostSettings(this.firstNode.host, this.#settings)
    const other = await loadSshHostSettings(address, this.#settings)
    const { user, identities, jump } = this.access
    this.access = {
      ...this.access,
      user: user ?? (alias.hasExplicitUser && !other.hasExplicitUser ? alias.user : undefined),
      identities: [...identities, ...(alias.identityFiles ?? []).filter(file => !other.identityFiles?.includes(file))],
      jump: jump ?? ((!other.proxyJump && !other.proxyCommand && alias.proxyJump?.jumpHosts.join(',')) || undefined),
    }
  }

  /**
   * Retries with the first master as a jump host, like `dcos node ssh --master-proxy`. Undefined if that reaches no
   * node either.
   */
  async #throughFirst(
    nodesToRetry: readonly NodeSshAddress[],
    findNextNodes: NextNodesFinder,
  ): Promise<Failures | undefined> {
    const { host: firstHost } = this.firstNode
    const jumpHostSpec = this.access.user === undefined ? firstHost : `${this.access.user}@${firstHost}`
    this.#reporter.note(`The other nodes don't answer directly. Trying through ${firstHost} …`)
    const withJump = (node: NodeSshAddress): NodeSshAddress => ({ ...node, jumpHosts: jumpHostSpec })
    const loginFailures = await this.#login(nodesToRetry.map(withJump), async () =>
      (await findNextNodes()).map(withJump),
    )
    if (loginFailures.size === nodesToRetry.length) return undefined
    this.access = { ...this.access, jump: jumpHostSpec }
    this.firstNode = { ...this.firstNode, jumpHosts: 'none' }
    this.#reporter.note(
      `That works. While ${firstHost} is down, dcosctl reaches no node.\nIf you have a bastion, put it under ssh.jump in the cluster file.`,
    )
    return loginFailures
  }

  /**
   * Logs in, asking to confirm new host keys. It repeats, because a host's key is only seen once its jump host is
   * trusted.
   * @throws DcosctlError REFUSED
   */
  async #login(nodes: readonly NodeSshAddress[], findNextNodes: NextNodesFinder = async () => []): Promise<Failures> {
    const errorByNode = await this.#tryLogins(nodes)
    if (listOfferedKeys(errorByNode).length === 0) return errorByNode

    // A login to a host with an unknown key ends before anything of ours is sent.
    const nextFailures = await this.#tryLogins(await findNextNodes())
    const offeredKeys = [...listOfferedKeys(errorByNode), ...listOfferedKeys(nextFailures)]
    const offers = new Map(offeredKeys.map(offer => [formatKnownHostsLine(offer.host, offer.port, offer.key), offer]))
    if (nodes.includes(this.firstNode))
      this.#reporter.note('Only a login there tells which other nodes exist, so their keys come later.')
    await confirmHostKeys([...offers.values()], this.#reporter)
    await appendFile(this.#newKnownHostsPath, [...offers.keys()].join(''), { mode: 0o600 })
    this.access = { ...this.access, knownHosts: [...new Set([...this.access.knownHosts, this.#newKnownHostsPath])] }
    const failures = await this.#login(nodes.filter(({ name }) => errorByNode.get(name) instanceof HostKeyUnknownError))
    return new Map([...[...errorByNode].filter(([, error]) => !(error instanceof HostKeyUnknownError)), ...failures])
  }

  async #tryLogins(nodes: readonly NodeSshAddress[]): Promise<Failures> {
    if (nodes.length === 0) return new Map()

    const pool = createHostPool({
      nodes,
      ssh: this.#settings,
      pulse: defaultLoginTimeoutAndKeepalive,
      afterLogin: async () => {},
    })
    this.#pools.push(pool)
    const errorByNode = new Map<string, unknown>()
    await mapParallel(nodes, maxParallelNodes, async ({ name }) => {
      this.#poolByNodeName.set(name, pool)
      await pool.host(name).catch((error: unknown) => errorByNode.set(name, error))
    })
    return errorByNode
  }
}

const listOfferedKeys = (failures: Failures): readonly OfferedHostKey[] =>
  [...failures.values()].filter(error => error instanceof HostKeyUnknownError).map(({ offered }) => offered)

export function throwFirstLoginFailure(loginErrorByNode: Failures): void {
  for (const error of loginErrorByNode.values()) throw error
}

/**
 * Asks whether to trust new host keys, as ssh does. Typing a fingerprint confirms that key; `yes` confirms all.
 * @throws DcosctlError REFUSED
 */
async function confirmHostKeys(offeredKeys: readonly OfferedHostKey[], reporter: Reporter): Promise<void> {
  const nothingWrittenNote = 'No cluster file was written.'
  reporter.note('These hosts are not in your known_hosts files yet:')
  for (const { host, port, key } of offeredKeys.toSorted((a, b) => compareNamesNaturally(a.host, b.host)))
    reporter.note(
      `  ${formatKnownHostsName(host, port)}  ${getSshKeyType(key.toString('base64'))}  ${sshKeyFingerprint(key)}`,
    )
  if (!reporter.canAsk()) {
    throw new DcosctlError('REFUSED', {
      what: 'New host keys need your confirmation, and there is no terminal to ask on.',
      state: nothingWrittenNote,
      next: ['run the command on a terminal', suggest`or pass a file that contains them:  --known-hosts FILE`],
    })
  }
  const openFingerprints = new Set(offeredKeys.map(({ key }) => sshKeyFingerprint(key)))
  let question = 'Do you trust these keys (yes/no/[fingerprint])? '
  while (openFingerprints.size > 0) {
    const answer = await reporter.ask(question)
    if (answer?.toLowerCase() === 'yes') return
    if (!answer || answer.toLowerCase() === 'no')
      throw new DcosctlError('REFUSED', { what: 'You did not confirm the host keys.', state: nothingWrittenNote })
    question = "Please type 'yes', 'no' or the fingerprint: "
    if (openFingerprints.delete(answer)) question = `That one matches, ${openFingerprints.size} to go. ${question}`
    else if (answer.startsWith('SHA256:')) reporter.note('None of the unconfirmed keys has that fingerprint.')
  }
}
