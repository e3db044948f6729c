// Discovers a ZooKeeper ensemble from one of its members.

import { lookup } from 'node:dns/promises'
import { isIP, isIPv4, isIPv6 } from 'node:net'
import { type DcosctlError, errorMessage } from '../../base/errors.ts'
import { readScript } from '../../base/shell/script.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { type EnsembleMember, ensembleMemberSchema } from '../../cluster/config/schema.ts'
import { describePlainMesos } from '../../cluster/discovery/mesos/plain-mesos.ts'
import { toContainerReference } from '../../cluster/ensemble/container/facts.ts'
import { withUnpublishedPorts } from '../../cluster/ensemble/container/inspect.ts'
import { findStartingUnit } from '../../cluster/ensemble/container/starting-unit.ts'
import {
  getZookeeperProperty,
  hasClientPort,
  type InspectionUser,
  type ZookeeperSetup,
} from '../../cluster/ensemble/installation.ts'
import type { ZookeeperProcess } from '../../cluster/ensemble/processes.ts'
import { isLoopbackHost, isWildcardAddress, isZooFlagOn, type ZooCfgServer } from '../../formats/zookeeper/zoo-cfg.ts'
import { assignNodeNames } from '../../plan/facts/node-name.ts'
import { type DiscoveredPorts, describeClientPorts } from './client-ports.ts'
import { describeFormerMembership } from './known-ensembles.ts'
import { type DiscoveredSshSettings, type DiscoverySshHostPool, throwFirstLoginFailure } from './logins.ts'
import {
  chooseEnsemble,
  connectInstead,
  initRefusal,
  listServersOnHost,
  noServerError,
  type ServersOnHost,
  type WantedServer,
} from './servers-on-host.ts'

export interface DiscoveredEnsemble {
  readonly members: readonly EnsembleMember[]
  readonly access: DiscoveredSshSettings
  /** True if the login user may not use sudo, but runs the servers. */
  readonly isWithoutSudo?: boolean
  /** Set for a standalone server that has been one of several. */
  readonly warning?: string | undefined
}

interface RunningServer extends ZookeeperSetup {
  readonly host: Host
  readonly hostname: string
  readonly address: string
  readonly process: ZookeeperProcess
  readonly unit: string | undefined
  readonly isUnpublished?: true
}

const timeoutMs = 30_000

const oneHostRefusal = (): DcosctlError =>
  initRefusal('Several members of this ensemble share a host, on which not all of them were found.', connectInstead)

/**
 * Discovers all members, starting from the first host.
 * @throws DcosctlError REFUSED
 */
export async function discoverEnsemble(
  hostPool: DiscoverySshHostPool,
  as: InspectionUser,
  { server: wantedServer, usesTls = false }: WantedServer,
  log: (message: string) => void,
): Promise<DiscoveredEnsemble | DiscoveredPorts> {
  const host = await hostPool.host(hostPool.firstNode.name)
  const usePorts = (servers: Parameters<typeof describeClientPorts>[0], reason: string) =>
    describeClientPorts(servers, reason, { access: hostPool.access, isWithoutSudo: as === 'login', usesTls })
  const onFirstHost = await listServersOnHost(host, as)
  const neighbours = chooseEnsemble(host, onFirstHost, wantedServer)
  if (neighbours.length > 1) return usePorts(neighbours, 'several members share one host')
  const firstServer = await findServer(host, onFirstHost, { as, usesTls }, setup => setup === neighbours[0])
  const hosts = firstServer.servers.map(line => (isWildcardAddress(line.host) ? firstServer.address : line.host))
  if (hosts.length > 0) log(`Members: ${hosts.join(', ')}.`)
  const peerServerLines = await Promise.all(
    firstServer.servers
      .filter(({ id }) => id !== firstServer.myid)
      .map(async serverLine => ({ ...serverLine, address: await resolveOnHost(host, serverLine.host) })),
  )
  const addresses = [firstServer.address, ...peerServerLines.map(({ address }) => address)]
  if (new Set(addresses).size < addresses.length || peerServerLines.some(peerLine => isLoopbackHost(peerLine.address)))
    throw oneHostRefusal()
  const peerHostNames = await Promise.all(
    peerServerLines.map(peer => (isIPv4(host.name) ? peer.address : preferResolvableName(peer.host, peer.address))),
  )
  hostPool.firstNode = { ...hostPool.firstNode, address: firstServer.address }
  const loginErrorByHost = await hostPool.reachOthers(peerHostNames)
  const failedIpv6Address = [...loginErrorByHost.keys()].find(isIPv6)
  if (failedIpv6Address !== undefined)
    throw initRefusal(
      `The server lines have only the IPv6 address ${failedIpv6Address} of a member, and the login there failed: ${errorMessage(loginErrorByHost.get(failedIpv6Address))}`,
      `on ${host.name}, give each member's IPv6 and IPv4 address the same name in /etc/hosts or in DNS`,
    )
  throwFirstLoginFailure(loginErrorByHost)
  const peerServerPromises = peerServerLines.map(async (peerLine, peerIndex) => {
    const peerHost = await hostPool.host(peerHostNames[peerIndex] ?? '')
    const onPeerHost = await listServersOnHost(peerHost, as)
    refuseIfPeerIsApart(host.name, peerHost.name, peerLine, onPeerHost.setups, firstServer.clientPort)
    return findServer(
      peerHost,
      onPeerHost,
      { as, usesTls },
      zookeeperSetup => matchesZooCfgServerLine(peerLine, zookeeperSetup),
      firstServer.clientPort,
    )
  })
  const allServers = [firstServer, ...(await Promise.all(peerServerPromises))].toSorted(
    (a, b) => (a.myid ?? 0) - (b.myid ?? 0),
  )
  const formatServerIds = ({ servers }: RunningServer) => servers.map(({ id }) => id).join(', ')
  const serverWithOtherIds = allServers.find(server => formatServerIds(server) !== formatServerIds(firstServer))
  if (serverWithOtherIds)
    throw initRefusal(
      `The members disagree: ${host.name} lists the servers ${formatServerIds(firstServer)}, and ${serverWithOtherIds.host.name} lists ${formatServerIds(serverWithOtherIds)}.`,
      `compare the server lines of ${serverWithOtherIds.dynamicConfig ?? serverWithOtherIds.config} on both`,
    )
  const [portsReason] = allServers.flatMap(({ container, whyDataIsOutOfReach }) =>
    container && as === 'login' ? 'the login user has no sudo without a password' : (whyDataIsOutOfReach ?? []),
  )
  if (portsReason !== undefined) return usePorts(allServers, portsReason)
  const members = allServers.map(server =>
    toMember(server, allServers, server === firstServer ? hostPool.firstNode.jumpHosts : undefined),
  )
  const isWithoutSudo = as === 'login' && (await ownsAllServers(allServers))
  if (isWithoutSudo) log('The login user runs ZooKeeper, so checks and backups work without sudo. A restore needs it.')
  for (const note of describePlainMesos(allServers.map(server => [server.hostname, server]))) log(note)
  const onlyMember = members.length === 1 ? members[0] : undefined
  const warning = onlyMember && (await describeFormerMembership(host, as, onlyMember))
  return { members, access: hostPool.access, isWithoutSudo, warning }
}

/** Refuses if the server that should be this peer runs with no list or another id. It must not be suggested instead. */
export function refuseIfPeerIsApart(
  firstName: string,
  peerName: string,
  peerLine: ZooCfgServer,
  setups: readonly ZookeeperSetup[],
  clientPort: number | undefined,
): void {
  const setup = setups.find(candidate => hasClientPort(candidate, peerLine.clientPort ?? clientPort ?? 0))
  if (!setup || setups.some(candidate => matchesZooCfgServerLine(peerLine, candidate))) return
  const { myid, config, dataDir } = setup
  const intro = `${firstName} lists ${peerName} as server ${peerLine.id}, but ZooKeeper there`
  if (myid === undefined)
    throw initRefusal(
      `${intro} runs standalone. Clients may write to two trees.`,
      `on ${peerName}: stop it, put the server lines back into ${config}, move version-2 out of each data folder, and start it`,
    )
  if (myid !== peerLine.id)
    throw initRefusal(`${intro} has the myid ${myid}.`, `correct ${dataDir}/myid on ${peerName}, or the server lines`)
}

async function ownsAllServers(runningServers: readonly RunningServer[]): Promise<boolean> {
  const isOwnedPromises = runningServers.map(async ({ host, process }) => {
    const { stdout } = await host.run('id -un', { purpose: 'reading the login user', runAs: 'login', timeoutMs })
    return stdout.trim() === process.user
  })
  return (await Promise.all(isOwnedPromises)).every(Boolean)
}

/**
 * True if the ZooKeeper server has the id and quorum port of this zoo.cfg `server` line. A second ensemble on the same
 * hosts has the same ids, and a restore must never touch it.
 */
export const matchesZooCfgServerLine = (
  { id, quorumPort }: ZooCfgServer,
  { myid, servers }: Pick<ZookeeperSetup, 'myid' | 'servers'>,
): boolean => myid === id && servers.some(serverLine => serverLine.id === id && serverLine.quorumPort === quorumPort)

/**
 * Finds the matching ZooKeeper server on a host.
 * @param preferredPort the client port to prefer if several servers match
 */
async function findServer(
  host: Host,
  { addresses, setups, setupResults }: ServersOnHost,
  { as, usesTls }: { readonly as: InspectionUser; readonly usesTls: boolean },
  isWantedServer: (zookeeperSetup: ZookeeperSetup) => boolean,
  preferredPort?: number,
): Promise<RunningServer> {
  const matches = setups.filter(isWantedServer)
  const matchingServer =
    matches.length === 1 ? matches[0] : matches.find(match => preferredPort && hasClientPort(match, preferredPort))
  if (!matchingServer) throw noServerError(host, setupResults, matches.length)
  const found = { ...matchingServer, ...chooseClientPort(host, matchingServer, usesTls) }
  if (isIPv6(found.clientHost ?? ''))
    throw initRefusal(
      `ZooKeeper on ${host.name} takes clients only at ${found.clientHost}, and dcosctl connects over IPv4.`,
      'let it listen on all addresses: remove the address before its client port, or clientPortAddress',
    )
  const ownHost = found.servers.find(({ id }) => id === found.myid)?.host
  const names = [found.clientHost, ownHost].filter(name => name !== undefined).filter(name => !isWildcardAddress(name))
  // Collect the member's possible addresses, and prefer one that the host has itself. Behind NAT, the address that the
  // other members use is not one of the host's own.
  const possibleAddresses = [
    ...(await Promise.all(names.map(declaredName => resolveOnHost(host, declaredName)))),
    host.name,
    ...addresses,
  ].filter(hostOrAddress => isIPv4(hostOrAddress))
  const memberAddress = possibleAddresses.find(address => addresses.includes(address)) ?? possibleAddresses[0]
  if (memberAddress === undefined)
    throw initRefusal(
      `${host.name} has no IPv4 address. Members may talk to each other over IPv6, but dcosctl knows each by an IPv4 address.`,
    )
  const unit =
    found.container && as === 'root' ? (await findStartingUnit(host, found.container))?.unit : found.process.unit
  return { ...found, host, unit, address: memberAddress, hostname: await readHostName(host) }
}

/** Returns the port that dcosctl will connect to. */
function chooseClientPort(
  { name: hostName }: Pick<Host, 'name'>,
  zookeeperSetup: ZookeeperSetup,
  usesTls: boolean,
): Pick<RunningServer, 'clientPort' | 'clientHost' | 'isUnpublished'> {
  const ownSetup = zookeeperSetup.container?.ownSetup
  const key =
    ownSetup?.clientPort === undefined || (usesTls && ownSetup.secureClientPort) ? 'secureClientPort' : 'clientPort'
  if (ownSetup?.[key] && zookeeperSetup[key] === undefined)
    return { ...chooseClientPort({ name: hostName }, withUnpublishedPorts(ownSetup), usesTls), isUnpublished: true }
  const { clientPort, clientHost, secureClientPort, secureClientHost } = zookeeperSetup
  if (usesTls && secureClientPort !== undefined) return { clientPort: secureClientPort, clientHost: secureClientHost }
  if (usesTls && !isZooFlagOn(getZookeeperProperty(zookeeperSetup, 'client.portUnification')))
    throw initRefusal(`ZooKeeper on ${hostName} has no secureClientPort.`, 'leave out the flags for TLS')
  if (clientPort !== undefined) return { clientPort, clientHost }
  if (secureClientPort === undefined) throw initRefusal(`ZooKeeper on ${hostName} has no client port.`)
  throw initRefusal(
    `ZooKeeper on ${hostName} takes clients only with TLS.`,
    suggest`name its CA, and a client certificate:  --tls-ca FILE --tls-cert FILE --tls-key FILE`,
  )
}

const resolveScript = readScript(import.meta, 'resolve-name.sh')

/** Resolves a name on the member itself, because this host may not know the name. It prefers IPv4. */
export async function resolveOnHost(host: Host, hostName: string): Promise<string> {
  if (isIPv4(hostName)) return hostName
  const { stdout } = await host.run(resolveScript, {
    purpose: "resolving a member's name",
    runAs: 'login',
    variables: { name: hostName },
    timeoutMs,
  })
  const [resolvedAddress = ''] = stdout.split(/\s/)
  if (isIP(resolvedAddress)) return resolvedAddress
  throw initRefusal(`${host.name} knows no address of the member ${hostName}.`, 'add it to DNS, or to /etc/hosts there')
}

/**
 * Returns the host name if it resolves to this address here, else the address. Names are preferred because known_hosts
 * and ~/.ssh/config then use them too.
 */
const preferResolvableName = (hostName: string, expectedAddress: string): Promise<string> =>
  lookup(hostName, { family: 4 }).then(
    dnsAnswer => (dnsAnswer.address === expectedAddress ? hostName : expectedAddress),
    () => expectedAddress,
  )

function toMember(
  server: RunningServer,
  allServers: readonly RunningServer[],
  jumpHost: string | undefined,
): EnsembleMember {
  const { myid, address, host: sshHost, process, config, dataDir, dataLogDir, clientPort, clientHost = '' } = server
  const serverLinesOfMember = allServers.flatMap(({ servers }) => servers.filter(({ id }) => id === myid))
  const hostAliases = [...new Set(serverLinesOfMember.map(serverLine => serverLine.host))].filter(
    alias => alias !== address && !isWildcardAddress(alias) && !isLoopbackHost(alias),
  )
  const memberParseResult = ensembleMemberSchema.safeParse({
    name: assignNodeNames(allServers, []).get(address),
    address,
    ...(sshHost.name !== address && { host: sshHost.name }),
    jump: jumpHost,
    id: myid,
    ...(hostAliases.length > 0 && { knownAs: hostAliases }),
    ...(serverLinesOfMember.some(({ isObserver }) => isObserver) && { observer: true }),
    unit: server.unit,
    ...(server.container && {
      container: {
        ...toContainerReference(server.container),
        dataDir: server.container.ownSetup.dataDir,
        dataLogDir: server.container.ownSetup.dataLogDir,
        ...(server.isUnpublished && { published: false }),
      },
    }),
    runAs: process.user,
    config,
    dataDir,
    ...(dataLogDir !== dataDir && { dataLogDir }),
    clientPort,
    ...(isLoopbackHost(clientHost) && { loopback: true }),
  })
  if (memberParseResult.success) return memberParseResult.data
  const pathSettings: Readonly<Record<string, unknown>> = { config, dataDir, dataLogDir }
  const schemaProblemTexts = memberParseResult.error.issues.map(({ path: keyPath, message }) => {
    const settingValue = pathSettings[keyPath.join('.')]
    return `its ${keyPath.join('.')} ${settingValue === undefined ? '' : `${JSON.stringify(settingValue)} `}${message}`
  })
  const dataDirHasHashSign = `${dataDir}${dataLogDir}`.includes('#')
  throw initRefusal(
    `dcosctl can't work with ZooKeeper on ${sshHost.name}: ${schemaProblemTexts.join('; ')}.${dataDirHasHashSign ? ` In ${config}, a comment behind a value is part of that value, so the folder really has this name.` : ''}`,
    ...(memberParseResult.error.issues.some(({ path }) => Object.hasOwn(pathSettings, path.join('.')))
      ? [`one member at a time: stop it, rename the folder, and write the new name into ${config}, alone on its line`]
      : []),
  )
}

/** Returns the host name without its domain. */
export async function readHostName(host: Host): Promise<string> {
  return (await host.run('hostname -s', { purpose: 'reading its host name', runAs: 'login', timeoutMs })).stdout.trim()
}
