// What a plan keeps about persistent volumes and the schedulers' knowledge of them.

import { z } from 'zod'
import { type Immutable, type NodeName, restoreModeSchema } from './types.ts'
import { singleLineSchema, znodePathSchema } from './values.ts'

export const loseVolumesRisk = 'lose-volumes'
export const keepVolumesFlag = '--keep-volumes'

const texts = z.array(singleLineSchema).exactOptional()
const flag = z.literal(true).exactOptional()

/** What one znode of a scheduler says about volumes. */
const schedulerZnodeSchema = z.strictObject({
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
  /** Marathon's last task. An instance without one may not have its volumes yet. */
  task: singleLineSchema.exactOptional(),
})

/** With what only planning needs. */
export type SchedulerZnode = Immutable<z.infer<typeof schedulerZnodeSchema>> & {
  /** The tasks of an instance that has not ended. Its scheduler ends all others. */
  readonly taskIds?: readonly string[]
  /** The format of Marathon's state, such as `1.10.0`. */
  readonly storageVersion?: string
}

/** An instance without volumes would only make the plan larger. */
export const toPlannedZnodes = (znodes: readonly SchedulerZnode[]): readonly SchedulerZnode[] =>
  znodes
    .map(({ taskIds: _tasks, storageVersion: _version, ...znode }) => znode)
    .filter(znode => Object.keys(znode).length > 2)

/** The znodes of schedulers in a backup, and how they are restored. */
export const restoredZnodesSchema = z.strictObject({
  znodes: z.array(schedulerZnodeSchema),
  path: znodePathSchema,
  how: restoreModeSchema,
  /** When they were saved. An agent that has been unreachable for longer has no newer volume. */
  savedAt: z.iso.datetime().exactOptional(),
})
export type RestoredZnodes = Omit<Immutable<z.infer<typeof restoredZnodesSchema>>, 'znodes'> & {
  readonly znodes: readonly SchedulerZnode[]
}

/** What a plan does about volumes. */
export interface VolumeGuard {
  readonly deactivate: readonly { readonly node: NodeName; readonly id: string }[]
  readonly check:
    | { readonly type: 'volumes-kept'; readonly restored: RestoredZnodes; readonly accepted: readonly string[] }
    | undefined
}
