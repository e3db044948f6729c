// Reads the list that a server runs with, and changes it with ZooKeeper's own request. Both exist from 3.5 on.

import { ignoreMissing, OperationError } from '../../../base/errors.ts'
import { pollUntil } from '../../../base/poll.ts'
import { formatFullList } from '../../../base/text/format.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { opCodes } from '../../../clients/zookeeper/batch/protocol.ts'
import {
  BadVersionError,
  isAccessDenied,
  ZookeeperConnectionLostError,
} from '../../../clients/zookeeper/session/errors.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { withBatchClient } from '../../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { parseZooCfg, parseZooCfgServers, type ZooCfgServer } from '../../../formats/zookeeper/zoo-cfg.ts'
import { describeServerRoles, formatServerList, haveSameRoles } from '../../../plan/server-lines.ts'
import type { NodeName } from '../../../plan/types.ts'
import { listKeyPattern } from './list-edits.ts'

const configPath = '/zookeeper/config'

interface RunningList {
  readonly servers: readonly ZooCfgServer[]
  readonly version: bigint
  /** The lines and keys that a list of dcosctl's would lack. */
  readonly unknownParts: readonly string[]
}

async function readRunningList(client: BatchClient): Promise<RunningList> {
  await client.sync()
  const getDataReply = await client.call(opCodes.getData, `getData ${configPath}`, requestWriter =>
    requestWriter.string(configPath).boolean(false),
  )
  const dynamicSettings = parseZooCfg(getDataReply.buffer()?.toString() ?? '')
  const [versionHex = '0'] = /^[0-9a-f]{1,16}$/.exec(dynamicSettings.get('version') ?? '') ?? []
  const servers = parseZooCfgServers(dynamicSettings)
  const unknownParts = [
    ...servers.filter(({ isUnderstood }) => !isUnderstood).map(({ line }) => line),
    ...[...dynamicSettings.keys()].filter(key => key !== 'version' && !listKeyPattern.test(key)),
  ]
  return { servers, version: BigInt(`0x${versionHex}`), unknownParts }
}

const fetchRunningList = (ctx: ClusterContext, serversToAsk: readonly NodeName[]): Promise<RunningList> =>
  withBatchClient(ctx, readRunningList, { masters: serversToAsk })

/** Returns undefined if the server does not tell, as before 3.5. */
export const findRunningList = (ctx: ClusterContext, node: NodeName): Promise<readonly ZooCfgServer[] | undefined> =>
  fetchRunningList(ctx, [node]).then(
    ({ servers }) => (servers.length > 0 ? servers : undefined),
    () => undefined,
  )

/** A reconfig needs the right to write that znode. A server checks the right before the version, which no znode has. */
export const mayReconfig = (ctx: ClusterContext, serversToAsk: readonly NodeName[]): Promise<boolean> =>
  withBatchClient(
    ctx,
    client =>
      client.call(opCodes.setData, `setData ${configPath}`, requestWriter =>
        requestWriter
          .string(configPath)
          .buffer(null)
          .int(2 ** 31 - 1),
      ),
    { masters: serversToAsk },
  ).then(
    () => true,
    (error: unknown) => {
      if (error instanceof BadVersionError || isAccessDenied(error)) return error instanceof BadVersionError
      throw error
    },
  )

/** A leader that leaves hands over, and all clients reconnect. */
const handOverSeconds = 60

export const reconfigHandler: ActionHandler<'reconfig'> = {
  /** `perform` looks first, and its request names the version that it has seen. */
  probe: async () => 'absent',
  async perform({ nodes, from, to }, ctx, { signal }) {
    // A new server tells its own list.
    const existingNodes = nodes.filter(node => from.some(({ name }) => name === node))
    const sendReconfig = async (client: BatchClient): Promise<void> => {
      const { servers: running, version, unknownParts } = await readRunningList(client)
      if (haveSameRoles(running, to)) return
      if (!haveSameRoles(running, from))
        throw new OperationError(`ZooKeeper runs with ${describeServerRoles(running)}, which the plan does not expect`)
      if (unknownParts.length > 0)
        throw new OperationError(`ZooKeeper runs with ${formatFullList(unknownParts)}, which dcosctl can't carry over`)
      // Only a request with the whole list may have groups.
      const newServerListText = formatServerList(to, running).join(',')
      await client.call(opCodes.reconfig, 'reconfig', requestWriter =>
        requestWriter.buffer(null).buffer(null).string(newServerListText).long(version),
      )
    }
    await ignoreMissing(
      withBatchClient(ctx, sendReconfig, { masters: existingNodes, signal }),
      error => error instanceof ZookeeperConnectionLostError,
    )
    const tryFetchList = () => fetchRunningList(ctx, existingNodes).catch(() => undefined)
    const runningList = await pollUntil(handOverSeconds, tryFetchList, polled => polled !== undefined || signal.aborted)
    if (runningList && haveSameRoles(runningList.servers, to)) return `ZooKeeper runs with ${describeServerRoles(to)}`
    throw new OperationError('ZooKeeper has not confirmed the new list. A resume looks again')
  },
}
