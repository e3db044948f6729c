// Sets up the way through the client ports, for servers that dcosctl can reach but not stop and start.

import { formatFullList } from '../../base/text/format.ts'
import type { ScriptHost } from '../../clients/ssh/host.ts'
import type { Via } from '../../cluster/config/schema.ts'
import { toContainerReference } from '../../cluster/ensemble/container/facts.ts'
import { listLooseFolders } from '../../cluster/ensemble/container/inspect.ts'
import type { ZookeeperSetup } from '../../cluster/ensemble/installation.ts'
import { formatZookeeperAddress } from '../../formats/zookeeper/connection-string.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { DiscoveredSshSettings } from './logins.ts'

export interface DiscoveredPorts {
  readonly connect: string
  readonly via: Readonly<Record<string, Via>>
  readonly access: DiscoveredSshSettings | undefined
  readonly isWithoutSudo: boolean
  readonly notes: readonly string[]
}

type Server = ZookeeperSetup & { readonly host: ScriptHost; readonly address?: string }

/** Containers know each other by names that their host does not know, so this can't go by addresses. */
export function isSameEnsemble(a: ZookeeperSetup, b: ZookeeperSetup): boolean {
  const getProject = ({ container }: ZookeeperSetup) => container && toContainerReference(container).compose?.project
  // Each may write its own address in another way.
  const listLines = (setup: ZookeeperSetup) =>
    (setup.container?.ownSetup ?? setup).servers
      .map(({ id, host, quorumPort }) =>
        id === a.myid || id === b.myid ? `${id}:${quorumPort}` : `${id}=${host}:${quorumPort}`,
      )
      .toSorted()
      .join()
  return (
    a === b ||
    (a.myid !== b.myid && a.servers.length > 1 && getProject(a) === getProject(b) && listLines(a) === listLines(b))
  )
}

/** Ways to name servers in containers, the most lasting first. */
const namings: readonly ((server: Server) => string | undefined)[] = [
  ({ container }) => container && toContainerReference(container).compose?.service,
  ({ container }) => container?.name,
  ({ host }) => host.name,
]

/**
 * @param reason why it is this way, as the end of a sentence
 * @param access undefined if the servers run on this machine
 */
export function describeClientPorts(
  foundServers: readonly Server[],
  reason: string,
  options: Pick<DiscoveredPorts, 'access' | 'isWithoutSudo'> & { readonly usesTls: boolean },
): DiscoveredPorts {
  const { access, isWithoutSudo, usesTls } = options
  const servers = foundServers.toSorted((a, b) => (a.myid ?? 0) - (b.myid ?? 0))
  const names = namings
    .map(naming => servers.map(naming))
    .find(all => new Set(all.filter(Boolean)).size === servers.length)
  const entries = servers.map((server, index) => {
    const { container, host, clientHost, address = '127.0.0.1', myid } = server
    const { clientPort, secureClientPort } = container?.ownSetup ?? server
    const port = (usesTls ? (secureClientPort ?? clientPort) : (clientPort ?? secureClientPort)) ?? 0
    const via = { ...(access && { host: host.name }), ...(container && { container: toContainerReference(container) }) }
    return { host: container ? (names?.[index] ?? `server-${myid}`) : (clientHost ?? address), port, via, server }
  })
  const loose = entries.filter(
    ({ server }) => listLooseFolders(server, 'anonymous').length + listLooseFolders(server, 'none').length > 0,
  )
  return {
    connect: entries.map(formatZookeeperAddress).join(),
    via: Object.fromEntries(entries.map(({ host, via }) => [host, via])),
    ...{ access, isWithoutSudo },
    notes: omitFalse(
      `dcosctl uses only the client port, because ${reason}. It checks, backs up and restores while ZooKeeper serves. It can't restart, upgrade or rebuild a server, check its host, or drill there.`,
      loose.length > 0 &&
        `Warning: ${formatFullList(loose.map(({ host }) => host))} may start empty in a new container. Put the data on named volumes.`,
    ),
  }
}
