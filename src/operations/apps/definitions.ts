// Finds apps, pods and groups in definition files, lists and Marathon API responses.
import { isObject } from '../../base/same-json.ts'
import { getDeclaredDependencies } from '../../clients/marathon/apps-in-groups.ts'
import type { DefinitionValueWithPath } from '../../clients/marathon/definition-node.ts'
import { toAbsoluteAppId } from '../../clients/marathon/ids.ts'
import type { GroupSettings } from '../../clients/marathon/rules/settings.ts'
import type { AppOrPodKind } from '../../clients/marathon/rules/validate-and-normalize.ts'

export interface AppPodOrGroupDefinition<K = AppOrPodKind> {
  readonly kind: K
  /** The absolute id, or empty if the definition has none. */
  readonly id: string
  readonly top: DefinitionValueWithPath
  /** The id of the group that contains this definition. */
  readonly group: string | undefined
}

export type FoundDefinition = AppPodOrGroupDefinition | AppPodOrGroupDefinition<'group'>

export const findAppDefinitions = (documentRoot: DefinitionValueWithPath): readonly AppPodOrGroupDefinition[] =>
  findDefinitions(documentRoot).filter(definition => definition.kind !== 'group')

export const findGroupDefinitions = (root: DefinitionValueWithPath): readonly AppPodOrGroupDefinition<'group'>[] =>
  findDefinitions(root).filter(definition => definition.kind === 'group')

const lists = [
  ['apps', 'app'],
  ['pods', 'pod'],
  ['groups', 'group'],
] as const

/** True for `[]` and `{"apps": []}`, which say that there is nothing to deploy. Empty YAML documents don't count. */
export function isEmptyList(value: unknown): boolean {
  if (Array.isArray(value)) return value.every(item => item === null || isEmptyList(item))
  const givenLists = isObject(value) ? lists.flatMap(([name]) => (Array.isArray(value[name]) ? [value[name]] : [])) : []
  return givenLists.length > 0 && givenLists.every(list => list.length === 0)
}

export function findDefinitions(
  top: DefinitionValueWithPath,
  group?: string,
  fallbackKind?: FoundDefinition['kind'],
): readonly FoundDefinition[] {
  if (Array.isArray(top.value)) return top.items.flatMap(arrayElement => findDefinitions(arrayElement, group))
  // GET /v2/apps/ID wraps an app in `app`, and a group's list wraps a pod in `spec`.
  for (const wrapperFieldName of ['app', 'spec'])
    if (top.at(wrapperFieldName, 'id').isSet) return findDefinitions(top.at(wrapperFieldName), group)
  const declaredId = top.at('id').text
  const id = declaredId ? toAbsoluteAppId(declaredId, group) : ''
  const definitionKind = detectKind(top) ?? fallbackKind
  if (definitionKind !== 'group') return definitionKind ? [{ kind: definitionKind, id, top, group }] : []
  // An object without an id is no group, but only a list, like the response to GET /v2/apps, or another program's file.
  const isList = !top.at('id').isSet && group === undefined
  const childDefinitions = lists.flatMap(([list, itemKind]) =>
    top.at(list).items.flatMap(item => (isList ? findDefinitions(item) : findDefinitions(item, id || group, itemKind))),
  )
  return isList ? childDefinitions : [{ kind: definitionKind, id, top, group }, ...childDefinitions]
}

/**
 * Detects from its fields whether a definition is an app, a pod or a group. An id alone is not enough: Metronome jobs
 * have ids too.
 */
function detectKind(definition: DefinitionValueWithPath): FoundDefinition['kind'] | undefined {
  const hasAnyField = (...fieldNames: readonly string[]) => fieldNames.some(fieldName => definition.at(fieldName).isSet)
  if (lists.some(([listKey]) => Array.isArray(definition.at(listKey).value))) return 'group'
  if (definition.at('containers').items.length > 0) return 'pod'
  // A job of Chronos has `cpus` and `uris` too.
  if (hasAnyField('name') && hasAnyField('schedule', 'parents') && !hasAnyField('id')) return undefined
  if (hasAnyField('cmd', 'args', 'container', 'cpus', 'mem', 'instances', 'fetch', 'uris')) return 'app'
  if (!hasAnyField('id')) return undefined
  if (hasAnyField('containers')) return 'pod'
  if (hasAnyField('healthChecks', 'portDefinitions', 'upgradeStrategy', 'acceptedResourceRoles')) return 'app'
  return hasAnyField('apps', 'groups', 'enforceRole', 'scaleBy') ? 'group' : undefined
}

/** Returns the definition with an absolute id and dependencies, so that it is valid outside its group. */
export function toDefinitionWithAbsoluteIds({
  id,
  top,
  group: groupId,
}: AppPodOrGroupDefinition): Readonly<Record<string, unknown>> {
  const dependencies = top
    .at('dependencies')
    .items.map(({ text, value }) => (text === undefined ? value : toAbsoluteAppId(text, groupId)))
  return { ...(isObject(top.value) ? top.value : {}), id, ...(dependencies.length > 0 ? { dependencies } : {}) }
}

export function readGroupSettings({ id, top }: AppPodOrGroupDefinition<'group'>): GroupSettings {
  const { value: enforceRole } = top.at('enforceRole')
  return {
    id,
    ...(typeof enforceRole === 'boolean' ? { enforceRole } : {}),
    ...(Array.isArray(top.at('dependencies').value) ? { dependencies: getDeclaredDependencies(top, id) } : {}),
  }
}
