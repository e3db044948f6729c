// Compares the persistent volumes on the agents with what their schedulers have in ZooKeeper. A scheduler destroys a
// volume that it does not know, when Mesos next offers it (mesosphere/marathon OfferMatcherReconciler;
// mesosphere/dcos-commons DefaultScheduler.getUnexpectedResources).

import { z } from 'zod'
import { isAtOrBelow } from '../../formats/zookeeper/znode-path.ts'
import type { Immutable, NodeName, RestoreMode } from '../types.ts'
import { singleLineSchema, znodePathSchema } from '../values.ts'

export const loseVolumesRisk = 'lose-volumes'

/** A persistent volume of Marathon or of an SDK service. */
export interface Volume {
  readonly id: string
  readonly node: NodeName
  readonly agentId: string
  /** Mesos offers nothing of a deactivated agent, so no scheduler can destroy a volume there. */
  readonly isDeactivated: boolean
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
}

export interface AgentVolumes {
  readonly volumes: readonly Volume[]
  /** The agents whose volumes are not known. */
  readonly silent: readonly SilentAgent[]
}

const texts = z.array(singleLineSchema).exactOptional()
const flag = z.literal(true).exactOptional()

/** What one znode of a scheduler says about volumes. */
export const schedulerZnodeSchema = z.strictObject({
  path: znodePathSchema,
  /** The path below which its scheduler keeps all its znodes. */
  root: znodePathSchema,
  frameworkId: singleLineSchema.exactOptional(),
  /** Marathon's apps and pods, each as the path of its definition without the bucket: `apps/shop_web/VERSION`. */
  definitions: texts,
  /** Set for an instance of Marathon or a task of an SDK service: the id of its app, or its name. */
  owner: singleLineSchema.exactOptional(),
  /** The keys of its volumes. */
  volumes: texts,
  agentId: singleLineSchema.exactOptional(),
  roles: texts,
  /** The operator has deleted or replaced the owner, so its volumes are meant to go. */
  isReleased: flag,
  /** It has had no task yet, so its volumes may not exist yet. */
  isNew: flag,
})
export type SchedulerZnode = Immutable<z.infer<typeof schedulerZnodeSchema>>

/** The znodes of schedulers in a backup, and how they are restored. */
export interface RestoredZnodes {
  readonly znodes: readonly SchedulerZnode[]
  readonly path: string
  readonly how: RestoreMode
}

/** True if the restore leaves nothing of the live znodes. */
export const replacesAll = ({ path, how }: RestoredZnodes): boolean => path === '/' && how === 'mirror'

export const isTouchedBy = ({ path }: Pick<RestoredZnodes, 'path'>, root: string): boolean =>
  isAtOrBelow(root, path) || isAtOrBelow(path, root)

export function applyRestore(live: readonly SchedulerZnode[], restored: RestoredZnodes): readonly SchedulerZnode[] {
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

const sdkRootPattern = /^\/dcos-service-([^/]+)$/

/** Summarizes the znodes below one root. */
function toScheduler(root: string, znodes: readonly SchedulerZnode[]) {
  const sdkName = sdkRootPattern.exec(root)?.[1]
  const releasedFolders = znodes.flatMap(({ path, isReleased, owner }) =>
    isReleased && owner === undefined ? path.replace(/\/Metadata\/[^/]+$/, '') : [],
  )
  const owners = znodes.flatMap(({ path, owner, volumes = [], isReleased, ...rest }) =>
    owner === undefined
      ? []
      : { ...rest, path, owner, volumes, isReleased: isReleased ?? releasedFolders.some(each => isAtOrBelow(path, each)) },
  )
  const roles = new Set(znodes.flatMap(znode => znode.roles ?? []))
  const frameworkId = znodes.find(znode => znode.frameworkId)?.frameworkId
  const apps = new Set(znodes.flatMap(({ definitions = [] }) => definitions.map(id => toAppId(id.split('/')[1] ?? ''))))
  const wanted = owners.filter(({ owner, isReleased }) => !isReleased && (sdkName !== undefined || apps.has(owner)))
  const listKeys = (list: typeof owners) => new Set(list.flatMap(({ volumes }) => volumes))
  return {
    root,
    frameworkId,
    service: sdkName?.replaceAll('__', '/'),
    wanted,
    wantedKeys: listKeys(wanted),
    releasedKeys: listKeys(owners.filter(({ isReleased }) => isReleased)),
    /** True if it would destroy the volume unless it knows it. */
    takes: ({ app, frameworkId: label, role }: Volume): boolean =>
      (app === undefined) === (sdkName !== undefined) &&
      (label === undefined ? roles.has(role) || role.split('/').at(-1) === `${sdkName}-role` : label === frameworkId),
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
  /** Set for an SDK service. */
  readonly task: string | undefined
  readonly root: string
  readonly path: string
}

export interface VolumeComparison {
  readonly destroyed: readonly UnknownVolume[]
  /** No scheduler has them, and none destroys them. */
  readonly orphaned: readonly UnknownVolume[]
  readonly waiting: readonly WaitingInstance[]
}

/** True at and below the paths where DC/OS' Marathon, the Marathons of its packages and SDK services keep their state. */
export const isUsualRoot = (path: string): boolean => /^\/(marathon|universe|dcos-service-[^/]+)(\/|$)/.test(path)

export function compareVolumes({ volumes, silent }: AgentVolumes, znodes: readonly SchedulerZnode[]): VolumeComparison {
  const found = [...Map.groupBy(znodes, ({ root }) => root)].map(([root, ofRoot]) => toScheduler(root, ofRoot))
  const usualIds = new Set(found.flatMap(({ root, frameworkId }) => (isUsualRoot(root) && frameworkId) || []))
  // No scheduler reads a copy of its state at another path.
  const schedulers = found.filter(({ root, frameworkId = '' }) => isUsualRoot(root) || !usualIds.has(frameworkId))
  const unknown = volumes.flatMap((volume): readonly UnknownVolume[] => {
    const takers = schedulers.filter(({ takes }) => takes(volume))
    if (takers.some(({ wantedKeys }) => wantedKeys.has(volume.key))) return []
    const isReleased = takers.some(({ releasedKeys }) => releasedKeys.has(volume.key))
    const service = volume.app ?? takers[0]?.service ?? `the role ${volume.role}`
    return [{ ...volume, service, root: takers[0]?.root, isReleased }]
  })
  const keys = new Set(volumes.map(({ key }) => key))
  const waiting = schedulers.flatMap(({ root, service, wanted }) =>
    wanted
      .filter(({ isNew, volumes: wantedKeys }) => !isNew && wantedKeys.some(key => !keys.has(key)))
      .filter(({ agentId }) => !silent.some(({ id = agentId }) => id === agentId))
      .map(({ owner, path }) => ({ service: service ?? owner, task: service && owner, root, path })),
  )
  return {
    destroyed: unknown.filter(({ root }) => root !== undefined),
    orphaned: unknown.filter(({ root }) => root === undefined),
    waiting,
  }
}

export const formatVolume = ({ service, node, folder }: Pick<UnknownVolume, 'service' | 'node' | 'folder'>): string =>
  `${service} on ${node}: ${folder}`
