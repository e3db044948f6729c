// A ZooKeeper ensemble that is reached as its clients do: the cluster file has only its connection string.

import { refusedError } from '../../base/errors.ts'
import { formatFullList } from '../../base/text/format.ts'
import { shell } from '../../base/text/suggestion.ts'
import { shellRequiredError } from '../config/cluster-kinds.ts'
import { createDirectClientPort } from './client-port.ts'
import type { ClusterKindAdapter, ContextWithClusterFile } from './cluster-kind.ts'
import { createViaClientPort, logInVia } from './container-port.ts'

function refuseWithoutShell({ file }: ContextWithClusterFile): never {
  throw shellRequiredError(file.cluster.name, 'This')
}

function findServer({ file }: ContextWithClusterFile, serverName: string) {
  const { host, port } = file.masters.find(({ name }) => name === serverName) ?? {}
  if (host !== undefined && port !== undefined)
    return { host, port, via: new Map(Object.entries(file.via ?? {})).get(host) }
  throw refusedError(`There is no server ${serverName} in the connection string of ${file.cluster.name}.`)
}

export const connectionStringAdapter: ClusterKindAdapter = {
  knowsAllServers: () => false,
  lagSuggestion: 'look at the load and the disks',
  listMastersWithShell: () => [],
  async logIn(ctx, serverName) {
    const { via } = findServer(ctx, serverName)
    return via && logInVia(ctx, via)
  },
  getClientPort(ctx, serverName) {
    const { via, ...address } = findServer(ctx, serverName)
    return via ? createViaClientPort(ctx, address, via) : createDirectClientPort(serverName, address)
  },
  getLogins: () => undefined,
  getExpectedClusterId: () => undefined,
  listDcosMasters: () => [],
  assertDiscoverable: refuseWithoutShell,
  noNodesChosenError: () => refusedError('There are no nodes to choose from.'),
  getZookeeperServer: refuseWithoutShell,
  listZookeeperPeers: refuseWithoutShell,
  getServiceLayout: refuseWithoutShell,
  moveDataAdvice: 'move it to a disk',
  hostSoftware: 'kernel and Java',
  isObserver: () => false,
  findZookeeperProcess: async () => undefined,
  buildZookeeperLogsCommand: () => shell`dcosctl status`,
  async suggestZookeeperFix({ file }, membersOutOfQuorum, checkAwaitingQuorum) {
    if (membersOutOfQuorum.length === 0)
      return 'name the servers of one ensemble alone in the connection string, and check their zoo.cfg'
    const isAwaitingQuorumFlags = await Promise.all(membersOutOfQuorum.map(checkAwaitingQuorum))
    const downMembers = membersOutOfQuorum.filter((_, absentMemberIndex) => !isAwaitingQuorumFlags[absentMemberIndex])
    if (downMembers.length > 0 && downMembers.every(name => findServer({ file }, name).via?.container))
      return `start the container of ${formatFullList(downMembers)}, as with \`docker compose up -d\`; if its log says that it can't read its files, keep those volumes, give it empty ones, and restore if no other server has the data`
    const mayNeedTls = !file.zookeeper.tls && downMembers.length === file.masters.length
    return downMembers.length === 0
      ? 'ZooKeeper runs; make sure that most of its servers do, and that they reach each other'
      : `read the log of ZooKeeper on ${formatFullList(downMembers)}, and start it if it has stopped${mayNeedTls ? '; if that port takes only TLS, set zookeeper.tls' : ''}`
  },
  describeForeignZnodes: () => [],
}
