// Finds the persistent volumes on the agents, and what their schedulers have in ZooKeeper now.

import { posix } from 'node:path'
import { OperationError } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { isAwaitingReregistration } from '../../clients/mesos/agents.ts'
import { fetchMesosFlags } from '../../clients/mesos/master-metrics.ts'
import {
  fetchReservations,
  fetchReservationsOfAgent,
  getPersistentVolumeId,
  getReservationLabel,
  getVolumeFolder,
  type ReservedResource,
} from '../../clients/mesos/reservations.ts'
import { ZookeeperRefusedError } from '../../clients/zookeeper/session/errors.ts'
import { walkZnodes } from '../../clients/zookeeper/walk/walk.ts'
import { znodeKeyToPath } from '../../formats/zookeeper/print-tree.ts'
import { isAgentDeactivated } from '../../plan/facts/agent-status.ts'
import { isIpv4Address } from '../../plan/facts/node-name.ts'
import {
  type AgentVolumes,
  isTouchedBy,
  isUsualRoot,
  type SchedulerZnode,
  type Volume,
} from '../../plan/facts/volumes.ts'
import { toSingleLine } from '../../plan/values.ts'
import { type ClusterContext, createNodeServiceHttpClient, listMasterNames } from '../context/cluster-context.ts'
import {
  getAppOfVolume,
  mayLeadToSchedulerZnode,
  readSchedulerZnode,
  readSchedulerZnodesOfTree,
} from '../dcos/scheduler-znodes.ts'
import { compareMemberTrees } from './member-trees.ts'
import { discoverAgents, fetchAgents, getAgentName, getMesosLeaderClient } from './mesos-leader.ts'
import { findUnreachableAgents, getLostAgentName } from './unreachable-agents.ts'
import { withBatchClient } from './zookeeper-batch-client.ts'

/** Leaves out the volumes of other frameworks, whose rules are unknown. */
const toVolumes = (resources: readonly ReservedResource[], agent: Pick<Volume, 'node' | 'agentId' | 'isDeactivated'>) =>
  resources.flatMap(({ role, resource }): readonly Volume[] => {
    const getLabel = (name: string) => getReservationLabel(resource, name)
    const id = toSingleLine(getPersistentVolumeId(resource) ?? '')
    const marathonId = getLabel('marathon_framework_id')
    const key = marathonId === undefined ? toSingleLine(getLabel('resource_id') ?? '') : id
    if (id === '' || key === '') return []
    const owner = { app: marathonId && getAppOfVolume(id), frameworkId: marathonId ?? getLabel('framework_id') }
    return [{ ...agent, ...owner, id, key, role, folder: toSingleLine(getVolumeFolder({ role, resource })) }]
  })

/** Asks Mesos' leader. @throws DcosctlError REFUSED if there is none */
export async function fetchVolumes(ctx: ClusterContext): Promise<AgentVolumes> {
  const [{ agents: reserving }, agents, { unreachable: unreachableCount }] = await Promise.all([
    getMesosLeaderClient(ctx).then(fetchReservations),
    discoverAgents(ctx),
    fetchAgents(ctx),
  ])
  const agentById = new Map(agents.map(agent => [agent.id, agent]))
  const unreachable = unreachableCount === 0 ? [] : await findUnreachableAgents(ctx)
  return {
    volumes: reserving.flatMap(({ id, hostname, resources }) => {
      const agent = agentById.get(id)
      const node = agent?.name ?? getAgentName(ctx, { id, address: hostname })
      return toVolumes(resources, {
        node,
        agentId: id,
        isDeactivated: agent !== undefined && isAgentDeactivated(agent),
      })
    }),
    silent: [
      ...agents.filter(isAwaitingReregistration).map(({ name, id }) => ({ node: name, id })),
      // The new id of a machine has the volumes of its old one.
      ...unreachable.flatMap(lost =>
        lost.newId ? [] : { node: getLostAgentName(lost), id: lost.id, since: lost.since },
      ),
    ],
  }
}

/** Asks the agents of the cluster file and of these registries themselves. They don't know whether they are deactivated. */
export async function askAgentsForVolumes(
  ctx: ClusterContext,
  registered: readonly { readonly hostname: string; readonly id?: string | undefined }[],
): Promise<AgentVolumes> {
  const idByAddress = new Map(registered.map(({ hostname, id }) => [hostname, id]))
  const addresses = [...new Set([...Object.keys(ctx.file.nodes), ...idByAddress.keys()])]
  const answers = await mapParallel(addresses, maxParallelNodes, async (address): Promise<AgentVolumes> => {
    const node = getAgentName(ctx, { address, id: address })
    const silence = { volumes: [], silent: [{ node, id: idByAddress.get(address) }] }
    if (!isIpv4Address(address)) return silence
    ctx.addAgents([{ name: node, address }])
    return fetchReservationsOfAgent(createNodeServiceHttpClient(ctx, node, 'agent')).then(
      ({ id, resources }) => ({
        volumes: toVolumes(resources, { node, agentId: id, isDeactivated: false }),
        silent: [],
      }),
      () => silence,
    )
  })
  return { volumes: answers.flatMap(({ volumes }) => volumes), silent: answers.flatMap(({ silent }) => silent) }
}

/** Makes the folders absolute, as far as their agents answer. */
export async function withWholeFolders<V extends Volume>(
  ctx: ClusterContext,
  volumes: readonly V[],
): Promise<readonly V[]> {
  const perAgent = await mapParallel(
    [...Map.groupBy(volumes, ({ node }) => node)],
    maxParallelNodes,
    async ([node, list]) => {
      const askAgent = async () => fetchMesosFlags(createNodeServiceHttpClient(ctx, node, 'agent'))
      const workDir = toSingleLine((await askAgent().catch(() => undefined))?.work_dir ?? 'WORK_DIR')
      return list.map(volume =>
        posix.isAbsolute(volume.folder) ? volume : { ...volume, folder: posix.join(workDir, volume.folder) },
      )
    },
  )
  return perAgent.flat()
}

/**
 * Reads the znodes of the schedulers at the usual paths and at `otherRoots`. Where ZooKeeper does not let dcosctl, it
 * reads a master's files.
 * @throws NoZookeeperServerError, OperationError
 */
export async function readLiveSchedulerZnodes(
  ctx: ClusterContext,
  otherRoots: readonly string[] = [],
): Promise<readonly SchedulerZnode[]> {
  const znodes: SchedulerZnode[] = []
  const isWanted = (path: string) =>
    (path === '/' || isUsualRoot(path) || otherRoots.some(root => isTouchedBy({ path }, root))) &&
    mayLeadToSchedulerZnode(path)
  const onZnode = ({ path, data }: { readonly path: string; readonly data: Buffer | null }) => {
    const znode = readSchedulerZnode(znodeKeyToPath(path), () => data)
    if (znode) znodes.push(znode)
  }
  const isWhole = await withBatchClient(ctx, client => walkZnodes(client, '/', { isWanted, onZnode })).then(
    ({ unreadable }) => unreadable.length === 0,
    (error: unknown) => (error instanceof ZookeeperRefusedError ? false : Promise.reject(error)),
  )
  if (isWhole) return znodes
  for (const master of listMasterNames(ctx)) {
    const [tree] = (await compareMemberTrees(ctx, [master])).trees
    if (tree) return readSchedulerZnodesOfTree(tree.dataTree).finally(() => tree.dataTree.close())
  }
  throw new OperationError("dcosctl may not read the schedulers' znodes, and can't read ZooKeeper's files")
}
