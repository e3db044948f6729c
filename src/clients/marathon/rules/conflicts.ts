// Finds definitions that Marathon rejects because they conflict with other apps, pods or groups.

import { DefinitionValueWithPath } from '../definition-node.ts'
import { getAncestorGroupIds, getParentGroupId } from '../ids.ts'
import type { DefinitionIssue } from './definition-issue.ts'
import type { AppOrPodKind } from './validate-and-normalize.ts'
import { getCsiAccessMode, getVolumesOfType, isSingleWriter } from './volumes.ts'

interface Member {
  readonly kind: AppOrPodKind
  readonly id: string
  readonly definition: unknown
  /** The ids of the apps and groups that must be running first. Group ids end in a slash. */
  readonly dependsOn: readonly string[]
}

/** A conflict between definitions. It is reported once for each app or pod involved. */
export interface DefinitionConflict extends DefinitionIssue {
  readonly id: string
}

export const findDefinitionConflicts = (appsAndPods: readonly Member[]): readonly DefinitionConflict[] => [
  ...findIdConflicts(appsAndPods),
  ...findVolumeConflicts(appsAndPods),
  ...findDependencyCycle(appsAndPods.filter(({ kind }) => kind === 'app')),
]

const conflict = (
  appOrPodId: string,
  fieldPath: DefinitionIssue['path'],
  reason: string,
  suggestion: string,
  message = `${reason}.`,
): DefinitionConflict => ({
  id: appOrPodId,
  kind: 'invalid',
  path: fieldPath,
  reportedAt: [],
  reason,
  suggestion,
  message,
})

function* findIdConflicts(appsAndPods: readonly Member[]): Iterable<DefinitionConflict> {
  const kindById = new Map(appsAndPods.map(({ id, kind }) => [id, kind]))
  const suggestion = 'rename one of them'
  for (const { id, kind } of appsAndPods) {
    if (kindById.get(id) !== kind)
      yield conflict(id, ['id'], 'Applications and Pods may not share the same id', suggestion)
    const clashingGroupId = getAncestorGroupIds(id).find(groupId => kindById.has(groupId))
    if (clashingGroupId === undefined) continue
    const marathonErrorText = `Groups and ${kindById.get(clashingGroupId) === 'app' ? 'Applications' : 'Pods'} may not have the same identifier.`
    for (const conflictingId of [clashingGroupId, id])
      yield conflict(
        conflictingId,
        ['id'],
        marathonErrorText,
        suggestion,
        `${clashingGroupId} is the id of a group, and of an app or pod in ${getParentGroupId(clashingGroupId)}.`,
      )
  }
}

/** True if the app claims the volume for itself. */
const isExclusive = (volume: DefinitionValueWithPath): boolean =>
  isSingleWriter(volume) ||
  !(volume.at('external', 'shared').value === true || getCsiAccessMode(volume).startsWith('MULTI'))

const onlyReadsBesideWriter = (volume: DefinitionValueWithPath): boolean =>
  getCsiAccessMode(volume) === 'MULTI_NODE_SINGLE_WRITER' && !isSingleWriter(volume)

function* findVolumeConflicts(appsAndPods: readonly Member[]): Iterable<DefinitionConflict> {
  const volumeUses = appsAndPods.flatMap(({ id, definition }) =>
    getVolumesOfType(new DefinitionValueWithPath(definition), 'external')
      .filter(volume => !onlyReadsBesideWriter(volume))
      .map(volume => ({ id, volume, name: volume.at('external', 'name') })),
  )
  const byName = Map.groupBy(volumeUses, ({ volume, name }) => `${volume.at('external', 'provider').text} ${name.text}`)
  for (const usesOfVolume of byName.values()) {
    const exclusiveUses = usesOfVolume.filter(({ volume }) => isExclusive(volume))
    for (const { id, volume, name: nameField } of usesOfVolume) {
      const clashingUse = (isExclusive(volume) ? usesOfVolume : exclusiveUses).find(volumeUse => volumeUse.id !== id)
      if (clashingUse)
        yield conflict(
          id,
          nameField.path,
          `Volume name '${nameField.text}' in ${id} conflicts with volume(s) of same name in app(s): ${clashingUse.id}`,
          `rename it, or ${getCsiAccessMode(volume) ? 'use an access mode that shares it' : 'write "shared": true'} in both apps`,
        )
    }
  }
}

/** Returns a conflict for each app in the first dependency cycle found. */
function findDependencyCycle(apps: readonly Member[]): readonly DefinitionConflict[] {
  // A group, written with a trailing slash, depends on all its apps.
  const dependenciesById = new Map<string, string[]>()
  for (const { id, dependsOn: dependencyIds } of apps.filter(app => app.dependsOn.length > 0)) {
    dependenciesById.set(
      id,
      dependencyIds.flatMap(dependencyId => [dependencyId, `${dependencyId}/`]),
    )
    for (const groupId of ['', ...getAncestorGroupIds(id)]) {
      const groupAppIds = dependenciesById.get(`${groupId}/`) ?? []
      groupAppIds.push(id)
      dependenciesById.set(`${groupId}/`, groupAppIds)
    }
  }
  for (const startId of dependenciesById.keys()) {
    const idStack = [startId]
    const idsOnStack = new Set([startId])
    for (let currentId = idStack.at(-1); currentId !== undefined; currentId = idStack.at(-1)) {
      const nextId = dependenciesById.get(currentId)?.pop()
      if (nextId === undefined) {
        idsOnStack.delete(currentId)
        idStack.pop()
      } else if (idsOnStack.has(nextId)) {
        const cycleIds = idStack.slice(idStack.indexOf(nextId)).filter(idInCycle => !idInCycle.endsWith('/'))
        return cycleIds.map((appId, appPosition) =>
          conflict(
            appId,
            ['dependencies'],
            'Dependency graph has cyclic dependencies.',
            'remove a dependency, here or in a group',
            `${appId} depends on itself${cycleIds.length > 1 ? `, through ${cycleIds[appPosition + 1] ?? cycleIds[0]}` : ''}.`,
          ),
        )
      } else {
        idsOnStack.add(nextId)
        idStack.push(nextId)
      }
    }
  }
  return []
}
