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

export const findDefinitionConflicts = (all: readonly Member[]): readonly DefinitionConflict[] => [
  ...findIdConflicts(all),
  ...findVolumeConflicts(all),
  ...findDependencyCycle(all.filter(({ kind }) => kind === 'app')),
]

const conflict = (
  id: string,
  path: DefinitionIssue['path'],
  reason: string,
  advice: string,
  message = `${reason}.`,
): DefinitionConflict => ({ id, is: 'invalid', path, reportedAt: [], reason, advice, message })

function* findIdConflicts(all: readonly Member[]): Iterable<DefinitionConflict> {
  const kinds = new Map(all.map(({ id, kind }) => [id, kind]))
  const suggestion = 'rename one of them'
  for (const { id, kind } of all) {
    if (kinds.get(id) !== kind)
      yield conflict(id, ['id'], 'Applications and Pods may not share the same id', suggestion)
    const taken = getAncestorGroupIds(id).find(group => kinds.has(group))
    if (taken === undefined) continue
    const reason = `Groups and ${kinds.get(taken) === 'app' ? 'Applications' : 'Pods'} may not have the same identifier.`
    for (const each of [taken, id])
      yield conflict(
        each,
        ['id'],
        reason,
        suggestion,
        `${taken} is the id of a group, and of an app or pod in ${getParentGroupId(taken)}.`,
      )
  }
}

/** True if the app claims the volume for itself. */
const isExclusive = (volume: DefinitionValueWithPath): boolean =>
  isSingleWriter(volume) ||
  !(volume.at('external', 'shared').value === true || getCsiAccessMode(volume).startsWith('MULTI'))

const onlyReadsBesideWriter = (volume: DefinitionValueWithPath): boolean =>
  getCsiAccessMode(volume) === 'MULTI_NODE_SINGLE_WRITER' && !isSingleWriter(volume)

function* findVolumeConflicts(all: readonly Member[]): Iterable<DefinitionConflict> {
  const used = all.flatMap(({ id, definition }) =>
    getVolumesOfType(new DefinitionValueWithPath(definition), 'external')
      .filter(volume => !onlyReadsBesideWriter(volume))
      .map(volume => ({ id, volume, name: volume.at('external', 'name') })),
  )
  const byName = Map.groupBy(used, ({ volume, name }) => `${volume.at('external', 'provider').text} ${name.text}`)
  for (const users of byName.values()) {
    const owners = users.filter(({ volume }) => isExclusive(volume))
    for (const { id, volume, name } of users) {
      const other = (isExclusive(volume) ? users : owners).find(user => user.id !== id)
      if (other)
        yield conflict(
          id,
          name.path,
          `Volume name '${name.text}' in ${id} conflicts with volume(s) of same name in app(s): ${other.id}`,
          `rename it, or ${getCsiAccessMode(volume) ? 'use an access mode that shares it' : 'write "shared": true'} in both apps`,
        )
    }
  }
}

/** Returns a conflict for each app in the first dependency cycle found. */
function findDependencyCycle(apps: readonly Member[]): readonly DefinitionConflict[] {
  // A group, written with a trailing slash, depends on all its apps.
  const needs = new Map<string, string[]>()
  for (const { id, dependsOn } of apps.filter(app => app.dependsOn.length > 0)) {
    needs.set(
      id,
      dependsOn.flatMap(other => [other, `${other}/`]),
    )
    for (const group of ['', ...getAncestorGroupIds(id)]) {
      const members = needs.get(`${group}/`) ?? []
      members.push(id)
      needs.set(`${group}/`, members)
    }
  }
  for (const start of needs.keys()) {
    const way = [start]
    const onWay = new Set([start])
    for (let last = way.at(-1); last !== undefined; last = way.at(-1)) {
      const next = needs.get(last)?.pop()
      if (next === undefined) {
        onWay.delete(last)
        way.pop()
      } else if (onWay.has(next)) {
        const ids = way.slice(way.indexOf(next)).filter(id => !id.endsWith('/'))
        return ids.map((id, at) =>
          conflict(
            id,
            ['dependencies'],
            'Dependency graph has cyclic dependencies.',
            'remove a dependency, here or in a group',
            `${id} depends on itself${ids.length > 1 ? `, through ${ids[at + 1] ?? ids[0]}` : ''}.`,
          ),
        )
      } else {
        onWay.add(next)
        way.push(next)
      }
    }
  }
  return []
}
