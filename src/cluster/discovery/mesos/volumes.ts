// Finds the persistent volumes on the agents, and what their schedulers have in ZooKeeper now.

import { posix } from 'node:path'
import { ignoreMissing, OperationError } from '../../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../../base/parallel.ts'
import { isAwaitingReregistration } from '../../../clients/mesos/agents.ts'
import { fetchMesosFlags } from '../../../clients/mesos/master-metrics.ts'
import {
  fetchReservations,
  fetchReservationsOfAgent,
  getPersistentVolumeId,
  getReservationLabel,
  getVolumeFolder,
  type ReservedResource,
} from '../../../clients/mesos/reservations.ts'
import { ZookeeperRefusedError } from '../../../clients/zookeeper/session/errors.ts'
import { type WalkedZnodeData, walkZnodeData } from '../../../clients/zookeeper/walk/walk.ts'
import type { RegistrySummary } from '../../../formats/replicated-log/registry.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { isAgentDeactivated } from '../../../plan/facts/agent-status.ts'
import { isIpv4Address } from '../../../plan/facts/node-name.ts'
import { sanitizeName, toSingleLine } from '../../../plan/values.ts'
import type { SchedulerZnode } from '../../../plan/volumes.ts'
import { type ClusterContext, createNodeServiceHttpClient, listMasterNames } from '../../context/cluster-context.ts'
import {
  getAppOfVolume,
  mayLeadToSchedulerZnode,
  readSchedulerZnode,
  readSchedulerZnodesOfTree,
} from '../../dcos/scheduler-znodes.ts'
import { type AgentVolumes, isTouchedBy, isUsualRoot, type Volume } from '../../dcos/volumes.ts'
import { compareMemberTrees } from '../zookeeper/member-trees.ts'
import { withBatchClient } from '../zookeeper/zookeeper-batch-client.ts'
import { discoverAgents, fetchAgents, getAgentName, getMesosLeaderClient } from './mesos-leader.ts'
import { findUnreachableAgents, getLostAgentName } from './unreachable-agents.ts'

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
    activeCount: agents.filter(({ state }) => state === 'active').length,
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
      ...agents
        .filter(isAwaitingReregistration)
        .map(agent => ({ node: agent.name, id: agent.id, isDeactivated: isAgentDeactivated(agent) })),
      // The new id of a machine has the volumes of its old one.
      ...unreachable.flatMap(lost =>
        lost.newId
          ? []
          : { node: getLostAgentName(lost), id: lost.id, since: lost.since, isDeactivated: lost.deactivated === true },
      ),
    ],
  }
}

/** Asks the agents of the cluster file and of these registries themselves. They don't know whether they are deactivated. */
export async function askAgentsForVolumes(
  ctx: ClusterContext,
  registries: readonly (Pick<RegistrySummary, 'unreachable'> & {
    readonly agents: readonly { readonly hostname: string; readonly id: string | undefined }[]
  })[],
): Promise<AgentVolumes> {
  const idByAddress = new Map(registries.flatMap(({ agents }) => agents).map(({ hostname, id }) => [hostname, id]))
  const addresses = [...new Set([...Object.keys(ctx.file.nodes), ...idByAddress.keys()])]
  const answers = await mapParallel(
    addresses,
    maxParallelNodes,
    async (address): Promise<Omit<AgentVolumes, 'activeCount'> & { readonly id?: string }> => {
      const node = getAgentName(ctx, { address, id: address })
      const silence = { volumes: [], silent: [{ node, id: idByAddress.get(address) }] }
      if (!isIpv4Address(address)) return silence
      ctx.addAgents([{ name: node, address }])
      return fetchReservationsOfAgent(createNodeServiceHttpClient(ctx, node, 'agent')).then(
        ({ id, resources }) => ({
          id,
          volumes: toVolumes(resources, { node, agentId: id, isDeactivated: undefined }),
          silent: [],
        }),
        () => silence,
      )
    },
  )
  const askedIds = new Set([...idByAddress.values(), ...answers.map(({ id }) => id)])
  const unreachable = new Map(registries.flatMap(registry => registry.unreachable).map(({ id, since }) => [id, since]))
  return {
    activeCount: answers.filter(({ silent }) => silent.length === 0).length,
    volumes: answers.flatMap(({ volumes }) => volumes),
    silent: [
      ...answers.flatMap(({ silent }) => silent),
      ...[...unreachable].flatMap(([id, since]) => (askedIds.has(id) ? [] : { node: sanitizeName(id), id, since })),
    ],
  }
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
 * Reads the znodes of the schedulers at the usual paths and at `otherRoots`. Returns undefined if dcosctl may not.
 * @throws NoZookeeperServerError
 */
export async function walkSchedulerZnodes(
  ctx: ClusterContext,
  otherRoots: readonly string[] = [],
  isLeftOut?: (path: string) => boolean,
): Promise<readonly SchedulerZnode[] | undefined> {
  const znodes: SchedulerZnode[] = []
  const isWanted = (path: string) =>
    (path === '/' || isUsualRoot(path) || otherRoots.some(root => isTouchedBy({ path }, root))) &&
    mayLeadToSchedulerZnode(path) &&
    !isLeftOut?.(znodeKeyToPath(path))
  const onZnode = ({ path, data }: WalkedZnodeData) => {
    const znode = readSchedulerZnode(znodeKeyToPath(path), () => data)
    if (znode) znodes.push(znode)
  }
  const walk = withBatchClient(ctx, client => walkZnodeData(client, '/', { isWanted, onZnode }))
  const result = await ignoreMissing(walk, error => error instanceof ZookeeperRefusedError)
  return result?.unreadable.length === 0 ? znodes : undefined
}

/** Where ZooKeeper does not let dcosctl read them, it reads a master's files. @throws OperationError */
export async function readLiveSchedulerZnodes(
  ctx: ClusterContext,
  otherRoots?: readonly string[],
  mayLeaveOut?: (path: string) => boolean,
): Promise<readonly SchedulerZnode[]> {
  const znodes = await walkSchedulerZnodes(ctx, otherRoots, mayLeaveOut)
  if (znodes) return znodes
  for (const master of listMasterNames(ctx)) {
    const [tree] = (await compareMemberTrees(ctx, [master])).trees
    if (!tree) continue
    using dataTree = tree.dataTree
    return await readSchedulerZnodesOfTree(dataTree)
  }
  throw new OperationError("dcosctl may not read the schedulers' znodes, and can't read ZooKeeper's files")
}
