// Compares the persistent volumes on the agents with what their schedulers have in ZooKeeper. A scheduler destroys a
// volume that it does not know, when Mesos next offers it (mesosphere/marathon OfferMatcherReconciler;
// mesosphere/dcos-commons DefaultScheduler.getUnexpectedResources).

import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { isAtOrBelow } from '../../formats/zookeeper/znode-path.ts'
import type { NodeName } from '../../plan/types.ts'
import type { RestoredZnodes, SchedulerZnode } from '../../plan/volumes.ts'
import { getSdkServiceName, getServiceNameFromRole, normalizeServiceName, serviceZnodePrefix } from './service-name.ts'

/** A persistent volume of Marathon or of an SDK service. */
export interface Volume {
  readonly id: string
  readonly node: NodeName
  readonly agentId: string
  /** Mesos offers nothing of a deactivated agent, so no scheduler can destroy a volume there. Only a leader knows. */
  readonly isDeactivated: boolean | undefined
  /** Absolute, or relative to the agent's `work_dir`. */
  readonly folder: string
  readonly role: string
  /** What its scheduler knows it by: Marathon by its id, the SDK by its label `resource_id`. */
  readonly key: string
  /** Set for a volume of Marathon: the id of its app or pod. */
  readonly app?: string | undefined
  /** The SDK writes it since 0.57.3. */
  readonly frameworkId?: string | undefined
}

export interface SilentAgent {
  readonly node: NodeName
  readonly id?: string | undefined
  /** Since when Mesos lists it as unreachable. */
  readonly since?: string
  readonly isDeactivated?: boolean
}

export interface AgentVolumes {
  readonly volumes: readonly Volume[]
  /** The agents whose volumes are not known. */
  readonly silent: readonly SilentAgent[]
  /** The number of agents that get tasks. */
  readonly activeCount: number
}

/** True if the restore leaves nothing of the live znodes. */
export const replacesAll = ({ path, how }: RestoredZnodes): boolean => path === '/' && how === 'mirror'

export const isTouchedBy = ({ path }: Pick<RestoredZnodes, 'path'>, root: string): boolean =>
  isAtOrBelow(root, path) || isAtOrBelow(path, root)

function applyRestore(live: readonly SchedulerZnode[], restored: RestoredZnodes): readonly SchedulerZnode[] {
  const { znodes: backedUp, path: top, how } = restored
  const written = backedUp.filter(({ path }) => isAtOrBelow(path, top))
  // Marathon drops an app whose definition a mirror has deleted, also if its root group still lists it.
  const topWithoutBucket = top.replace(/(\/state\/(?:apps|pods))\/[0-9a-f]+/, '$1')
  const backedUpDefinitions = new Set(backedUp.flatMap(({ definitions = [] }) => definitions))
  const mirror = ({ definitions, ...znode }: SchedulerZnode): SchedulerZnode => {
    const stays = (definition: string) =>
      backedUpDefinitions.has(definition) || !isAtOrBelow(`${znode.root}/state/${definition}`, topWithoutBucket)
    return definitions ? { ...znode, definitions: definitions.filter(stays) } : znode
  }
  const left = how === 'mirror' ? live.filter(({ path }) => !isAtOrBelow(path, top)).map(mirror) : live
  const lastWins = how === 'merge' ? [...written, ...left] : [...left, ...written]
  return [...new Map(lastWins.map(znode => [znode.path, znode])).values()]
}

export const toAppId = (underscoredId: string): string => `/${underscoredId.replaceAll('_', '/')}`

/** Summarizes the znodes below one root. */
function toScheduler(root: string, znodes: readonly SchedulerZnode[]) {
  const service = getSdkServiceName(root)
  const sdkName = service && normalizeServiceName(service)
  const releasedFolders = znodes.flatMap(({ path, isReleased, owner }) =>
    isReleased && owner === undefined ? path.replace(/\/Metadata\/[^/]+$/, '') : [],
  )
  const owners = znodes.flatMap(({ path, owner, volumes = [], isReleased, ...rest }) =>
    owner === undefined
      ? []
      : { ...rest, owner, volumes, isReleased: isReleased ?? releasedFolders.some(each => isAtOrBelow(path, each)) },
  )
  const roles = new Set(znodes.flatMap(znode => znode.roles ?? []))
  const frameworkId = znodes.find(znode => znode.frameworkId)?.frameworkId
  const definitions = znodes.flatMap(znode => znode.definitions ?? []).map(definition => definition.split('/'))
  const kindByApp = new Map(
    definitions.map(([category, id = '']) => [toAppId(id), category === 'pods' ? 'pod' : 'app'] as const),
  )
  const wanted = owners.flatMap(({ owner, isReleased, volumes, agentId = '', task = service && owner }) => {
    const kind = service === undefined ? kindByApp.get(owner) : ('sdk' as const)
    return isReleased || !kind || volumes.length === 0
      ? []
      : { service: service ?? owner, task, kind, root, agentId, volumes }
  })
  const listKeys = (list: readonly { readonly volumes: readonly string[] }[]) =>
    new Set(list.flatMap(({ volumes }) => volumes))
  return {
    root,
    frameworkId,
    service,
    wanted,
    wantedKeys: listKeys(wanted),
    releasedKeys: listKeys(owners.filter(({ isReleased }) => isReleased)),
    /** True if it would destroy the volume unless it knows it. */
    takes: ({ app, frameworkId: label, role }: Volume): boolean =>
      (app === undefined) === (sdkName !== undefined) &&
      (label === undefined ? roles.has(role) || getServiceNameFromRole(role) === sdkName : label === frameworkId),
  }
}

export interface UnknownVolume extends Volume {
  /** The id of its app or pod, or the name of its SDK service. */
  readonly service: string
  /** The root of the scheduler that destroys it. Undefined if it has none, and so stays. */
  readonly root: string | undefined
  readonly isReleased: boolean
}

/** An instance that starts only on its volume, which no agent has. */
export interface WaitingInstance {
  readonly service: string
  /** The id of Marathon's task, or the name of the SDK's. */
  readonly task: string
  readonly kind: 'app' | 'pod' | 'sdk'
  readonly root: string
}

interface BoundInstance extends Omit<WaitingInstance, 'task'> {
  readonly task: string | undefined
  readonly agentId: string
  /** Their keys. */
  readonly volumes: readonly string[]
}

export interface VolumeComparison {
  readonly destroyed: readonly UnknownVolume[]
  /** No scheduler has them, and none destroys them. */
  readonly orphaned: readonly UnknownVolume[]
  readonly waiting: readonly WaitingInstance[]
  /** The instances that run only on one agent, which has their volumes. */
  readonly bound: readonly BoundInstance[]
}

/** True at and below the paths where DC/OS' Marathon, the Marathons of its packages and SDK services keep their state. */
export const isUsualRoot = (path: string): boolean => /^\/(marathon|universe|dcos-service-[^/]+)(\/|$)/.test(path)

/** True if both paths are of SDK services, but not of the same one. */
export function isOfOtherSdkService(path: string, ownPath: string): boolean {
  if (!path.startsWith(serviceZnodePrefix) || !ownPath.startsWith(serviceZnodePrefix)) return false
  return !isAtOrBelow(path, ownPath.split('/', 2).join('/'))
}

export function compareVolumes(
  { volumes, silent }: Omit<AgentVolumes, 'activeCount'>,
  znodes: readonly SchedulerZnode[],
): VolumeComparison {
  const found = [...Map.groupBy(znodes, ({ root }) => root)].map(([root, ofRoot]) => toScheduler(root, ofRoot))
  const usualIds = new Set(found.flatMap(({ root, frameworkId }) => (isUsualRoot(root) && frameworkId) || []))
  // No scheduler reads a copy of its state at another path.
  const schedulers = found.filter(({ root, frameworkId = '' }) => isUsualRoot(root) || !usualIds.has(frameworkId))
  const sorted = volumes.toSorted((a, b) =>
    `${a.node} ${a.id}`.localeCompare(`${b.node} ${b.id}`, 'en', { numeric: true }),
  )
  const unknown = sorted.flatMap((volume): readonly UnknownVolume[] => {
    const takers = schedulers.filter(({ takes }) => takes(volume))
    if (takers.some(({ wantedKeys }) => wantedKeys.has(volume.key))) return []
    // Marathon marks an instance whose app a restore has removed just like one that the operator has deleted.
    // Only on an active agent does that mark settle the volume's fate anyway.
    const isReleased = volume.isDeactivated === false && takers.some(({ releasedKeys }) => releasedKeys.has(volume.key))
    const service = volume.app ?? takers[0]?.service ?? `the role ${volume.role}`
    return [{ ...volume, service, root: takers[0]?.root, isReleased }]
  })
  const keys = new Set(volumes.map(({ key }) => key))
  const bound = schedulers.flatMap(({ wanted }) => wanted)
  const waiting = bound.flatMap(({ task, volumes: wantedKeys, agentId, ...instance }) =>
    task && wantedKeys.some(key => !keys.has(key)) && !silent.some(({ id = agentId }) => id === agentId)
      ? { ...instance, task }
      : [],
  )
  return {
    destroyed: unknown.filter(({ root }) => root !== undefined),
    orphaned: unknown.filter(({ root }) => root === undefined),
    waiting,
    bound,
  }
}

export interface VolumesAtRisk extends VolumeComparison, Pick<AgentVolumes, 'activeCount' | 'volumes'> {
  readonly restored: RestoredZnodes
  /** The schedulers' znodes now, as far as they can be read, and after the restore. */
  readonly before: readonly SchedulerZnode[]
  readonly after: readonly SchedulerZnode[]
  /** Those that their schedulers don't know now. */
  readonly unknownNow: readonly UnknownVolume[]
  readonly boundNow: readonly BoundInstance[]
  /** The operator has deleted their owners, so they would go without the restore too. */
  readonly released: readonly UnknownVolume[]
  /** The agents that may have more. */
  readonly unasked: readonly SilentAgent[]
}

/** Compares the volumes with the state after a restore, for the schedulers whose znodes it touches. */
export function findVolumesAtRisk(
  seen: AgentVolumes,
  live: readonly SchedulerZnode[],
  restored: RestoredZnodes,
): VolumesAtRisk {
  const isTouched = ({ root }: { readonly root: string | undefined }) => isTouchedBy(restored, root ?? '/')
  const before = compareVolumes(seen, live)
  const znodesAfter = applyRestore(live, restored)
  const after = compareVolumes(seen, znodesAfter)
  const released = before.destroyed.filter(({ isReleased }) => isReleased)
  // A restore by path changes nothing for them, so that one service after the other can get its volumes back.
  const keptAlready = replacesAll(restored) ? [] : before.destroyed.filter(({ isDeactivated }) => isDeactivated)
  const isNoneOf = (others: readonly Volume[]) => (volume: Volume) => !others.some(({ id }) => id === volume.id)
  const hasVolumes = seen.volumes.length > 0 || [...live, ...restored.znodes].some(znode => znode.volumes?.length)
  const mayHaveNewer = ({ since = '' }: SilentAgent) => !(Date.parse(since) < Date.parse(restored.savedAt ?? ''))
  return {
    restored,
    activeCount: seen.activeCount,
    volumes: seen.volumes,
    before: live,
    after: znodesAfter,
    unknownNow: [...before.destroyed, ...before.orphaned],
    boundNow: before.bound,
    released,
    destroyed: after.destroyed.filter(isTouched).filter(isNoneOf([...released, ...keptAlready])),
    orphaned: after.orphaned.filter(isNoneOf(before.orphaned)),
    waiting: after.waiting.filter(isTouched),
    bound: after.bound,
    unasked: hasVolumes ? seen.silent.filter(mayHaveNewer) : [],
  }
}

export const formatVolume = ({ service, node, folder }: Pick<UnknownVolume, 'service' | 'node' | 'folder'>): string =>
  `${service} on ${node}: ${folder}`

export const copyVolumesFirst = suggest`to save the data first, stop the service, and copy each folder on its agent:  dcosctl node exec AGENT --sudo -- cp -a FOLDER /SAFE/PLACE`

/** The same for volumes that are known: one command for each agent. */
export function suggestCopyingVolumes(
  volumes: readonly Pick<UnknownVolume, 'node' | 'folder'>[],
): readonly Suggestion[] {
  if (volumes.length === 0) return [copyVolumesFirst]
  return [...Map.groupBy(volumes, ({ node }) => node)].map(
    ([node, onNode]) =>
      suggest`to save the data on ${node} first, stop the service, and copy it:  dcosctl node exec ${node} --sudo -- cp -a ${onNode.map(({ folder }) => folder)} /SAFE/PLACE`,
  )
}
