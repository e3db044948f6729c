// Makes Calico work again after etcd has gone back in time.

import { OperationError } from '../../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../../base/parallel.ts'
import { readScript } from '../../../base/shell/script.ts'
import { formatCount, formatShortList } from '../../../base/text/format.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import { type ActionHandler, type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import {
  calicoEnabledFile,
  calicoNetworkCreatedZnode,
  calicoUnits,
  dockerNetworksEtcdKey,
} from '../../../cluster/dcos/calico.ts'
import { discoverAgents } from '../../../cluster/discovery/mesos/mesos-leader.ts'
import { withZookeeperSession } from '../../../cluster/discovery/zookeeper/zookeeper-session.ts'
import { parseEtcdV2Keys } from '../../../formats/etcd/v2-keys.ts'
import type { NodeName } from '../../../plan/types.ts'

const networksScript = readScript(import.meta, 'scripts/docker-networks.sh')

/** etcd's answer if there is no such key. */
const notFound = /^\{"errorCode":100,/

/** @throws OperationError if etcd's answer does not tell */
export async function findDockerNetwork(
  ctx: ClusterContext,
  masterName: NodeName,
): Promise<'calico-is-off' | 'found' | 'missing'> {
  const host = await ctx.hosts.host(masterName)
  const runOptions = {
    runAs: 'root',
    variables: { address: host.address, key: dockerNetworksEtcdKey, calicoEnabledFile },
    timeoutMs: 30_000,
  } as const
  const etcdAnswerText = await runScriptOrThrow(host, "asking etcd for Docker's networks", networksScript, runOptions)
  if (etcdAnswerText.trim() === 'off') return 'calico-is-off'
  const dockerNetworkEntries = notFound.test(etcdAnswerText) ? [] : parseEtcdV2Keys(etcdAnswerText)
  if (!dockerNetworkEntries) throw new OperationError(`etcd on ${masterName} does not list Docker's networks`)
  return dockerNetworkEntries.some(({ value }) => value?.includes('"name":"calico"')) ? 'found' : 'missing'
}

const restartScript = readScript(import.meta, 'scripts/restart-running.sh')

async function restartOn(ctx: ClusterContext, node: NodeName, signal: AbortSignal): Promise<void> {
  const runOptions = { runAs: 'root', args: calicoUnits, timeoutMs: 30_000, signal } as const
  await runScriptOrThrow(await ctx.hosts.host(node), 'restarting Calico', restartScript, runOptions)
}

/** The znode is emptied, not deleted: so the check after this step still knows that there was a network. */
const letAgentCreateNetwork = (ctx: ClusterContext): Promise<void> =>
  withZookeeperSession(ctx, async zookeeperSession => {
    if (await zookeeperSession.exists(calicoNetworkCreatedZnode))
      await zookeeperSession.multi([{ set: calicoNetworkCreatedZnode, data: Buffer.alloc(0), version: -1 }])
  })

export const restartCalicoHandler: ActionHandler<'restart-calico'> = {
  probe: async () => 'absent',

  async perform({ node }, ctx, { signal }) {
    const dockerNetworkStatus = await findDockerNetwork(ctx, node)
    if (dockerNetworkStatus === 'calico-is-off') return 'Calico is turned off'
    if (dockerNetworkStatus === 'missing') await letAgentCreateNetwork(ctx)
    const allNodeNames = [...listMasterNames(ctx), ...(await discoverAgents(ctx)).map(({ name }) => name)]
    // One agent that is out of reach must not keep the run from ending.
    const failedNodes = await mapParallel(allNodeNames, maxParallelNodes, nodeName =>
      restartOn(ctx, nodeName, signal).then(
        () => [],
        () => [nodeName],
      ),
    ).then(failedNameLists => failedNameLists.flat())
    signal.throwIfAborted()
    const summary = `on ${formatCount(allNodeNames.length - failedNodes.length, 'node')}`
    return failedNodes.length === 0 ? summary : `${summary}; NOT on ${formatShortList(failedNodes)}: restart it there`
  },
}
