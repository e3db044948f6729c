// Finds the SDK services that older settings of their schedulers may shrink. A scheduler with fewer pods in its settings
// than in its znodes decommissions the others, with their volumes (mesosphere/dcos-commons DecommissionPlanFactory).

import { isDeepStrictEqual } from 'node:util'
import { suggest } from '../../../base/text/suggestion.ts'
import type { AppOrPod } from '../../../clients/marathon/apps-in-groups.ts'
import { getSdkServiceName } from '../../../cluster/dcos/service-name.ts'
import { copyVolumesFirst, toAppId, type VolumesAtRisk } from '../../../cluster/dcos/volumes.ts'
import type { KeyNote } from '../../../plan/notes.ts'
import { riskNote } from '../../../plan/risks.ts'
import { loseVolumesRisk, type SchedulerZnode } from '../../../plan/volumes.ts'
import { getSdkRoot } from '../../apps/sdk-root.ts'

export interface SdkScheduler {
  readonly app: string
  readonly root: string
}

export const listSdkSchedulers = (apps: readonly AppOrPod[]): readonly SdkScheduler[] =>
  apps.flatMap(app => {
    const root = getSdkRoot(app)
    return root === undefined ? [] : { app: app.id, root }
  })

/** Undefined znodes are those that can't be read. */
export function warnOfOlderSettings(
  schedulers: readonly SdkScheduler[],
  current: readonly SchedulerZnode[] | undefined,
  backedUp: readonly SchedulerZnode[] | undefined,
): readonly KeyNote[] {
  return schedulers.flatMap(({ app, root }) => {
    const service = getSdkServiceName(root)
    const subject = `With its settings from the backup, ${app} may remove nodes of ${service}, and destroy their volumes`
    const risk = { name: loseVolumesRisk, scope: `of ${service}` }
    const cannotTell = (reason: string) =>
      riskNote({ ...risk, description: `${subject}. dcosctl can't tell: ${reason}.`, extent: 'unknown' })
    if (!current) return cannotTell("it can't read the service's znodes")
    const tasks = current.filter(znode => znode.root === root && znode.owner !== undefined)
    if (tasks.length === 0) return cannotTell(`it finds no tasks in ${root}`)
    const older = new Set(backedUp?.flatMap(znode => (znode.root === root && znode.volumes) || []))
    const newer = tasks.flatMap(({ owner = '', volumes = [], isReleased }) =>
      volumes.flatMap(key => (isReleased || older.has(key) ? [] : { owner, key })),
    )
    if (newer.length === 0) return []
    if (!backedUp) return cannotTell("it can't read the backup's znodes")
    return riskNote({
      ...risk,
      description: `${subject}. These tasks have a volume that is newer than the backup`,
      items: [...new Set(newer.map(({ owner }) => owner))].sort(),
      extent: [...new Set(newer.map(({ key }) => key))],
      ways: ['to keep them, deploy the app yourself, with the number of nodes that it has now', copyVolumesFirst],
    })
  })
}

/**
 * Returns the schedulers that get another definition by a restore of Marathon's znodes.
 * @param backedUpApps without them, an app is known by the name of its service, as in every package of the SDK
 */
export function listReconfiguredSchedulers(
  { before, after }: Pick<VolumesAtRisk, 'before' | 'after'>,
  backedUpApps: readonly AppOrPod[],
): readonly SdkScheduler[] {
  const listDefinitions = (znodes: readonly SchedulerZnode[]) =>
    znodes.flatMap(({ root, definitions = [] }) => (root === '/marathon' ? definitions : []))
  const current = new Set(listDefinitions(before))
  const rootByApp = new Map([
    ...after.flatMap(({ root }) => (getSdkServiceName(root) ? [[`/${getSdkServiceName(root)}`, root] as const] : [])),
    ...listSdkSchedulers(backedUpApps).map(({ app, root }) => [app, root] as const),
  ])
  return listDefinitions(after).flatMap(definition => {
    const app = toAppId(definition.split('/')[1] ?? '')
    const root = rootByApp.get(app)
    return root === undefined || current.has(definition) ? [] : { app, root }
  })
}

/** Returns the tasks that a restore adds to SDK services, and whose volumes exist. */
export function listAddedTasks({ before, after, volumes }: Pick<VolumesAtRisk, 'before' | 'after' | 'volumes'>) {
  const [paths, keys] = [new Set(before.map(({ path }) => path)), new Set(volumes.map(({ key }) => key))]
  return after.filter(
    znode => getSdkServiceName(znode.root) && !paths.has(znode.path) && znode.volumes?.some(key => keys.has(key)),
  )
}

/** The reverse case: the znodes are restored, and the settings of today may have too few nodes for them. */
export function warnOfSettingsLeftBehind(
  added: readonly SchedulerZnode[],
  liveApps: readonly AppOrPod[] | undefined,
  backedUpApps: readonly AppOrPod[],
): readonly KeyNote[] {
  return [...Map.groupBy(added, ({ root }) => root)].flatMap(([root, tasks]) => {
    const [live, saved] = [liveApps, backedUpApps].map(apps => apps?.find(app => getSdkRoot(app) === root))
    if (liveApps && (!live || isDeepStrictEqual(live.definition.env, saved?.definition.env ?? null))) return []
    const service = getSdkServiceName(root) ?? ''
    return riskNote({
      name: loseVolumesRisk,
      scope: `of ${service}`,
      description: `The scheduler of ${service} keeps its present settings. If they have fewer nodes than the backup's, it destroys the volumes of these tasks`,
      items: tasks.map(({ owner = '' }) => owner).sort(),
      extent: [...new Set(tasks.flatMap(({ volumes = [] }) => volumes))],
      ways: [suggest`restore its settings too, with:  --only service:${service}`],
    })
  })
}
