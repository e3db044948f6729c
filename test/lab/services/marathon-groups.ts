// What a request for a group makes of the simulated Marathon's apps and groups (GroupConversion.scala).
import {
  getAncestorGroupIds,
  getParentGroupId,
  isTopLevelId,
  isWithinGroup,
  toAbsoluteAppId,
} from '../../../src/clients/marathon/ids.ts'
import type { DefinitionIssue } from '../../../src/clients/marathon/rules/definition-issue.ts'
import { validateGroupDefinition } from '../../../src/clients/marathon/rules/group.ts'
import { type MarathonSettings, withEnforceRoleOfGroups } from '../../../src/clients/marathon/rules/settings.ts'
import { isObject, type Json, listAt, textAt } from './json.ts'
import { type App, accepted, notValid, refuseFor } from './marathon-app.ts'
import type { Tree } from './marathon-store.ts'

export const without = ({ apps, groups }: Tree, gone: string): Tree => ({
  apps: apps.filter(({ id }) => !isWithinGroup(id, gone)),
  groups: groups.filter(({ id }) => !isWithinGroup(id, gone)),
})

/** It takes the place of an empty group. */
export const withApp = ({ apps, groups }: Tree, app: App): Tree => ({
  apps: [...apps.filter(({ id, kind }) => id !== app.id || kind !== app.kind), app],
  groups: groups.filter(({ id }) => !isWithinGroup(id, app.id)),
})

export function withMissingGroups({ apps, groups }: Tree, enforceRole: boolean): Tree {
  const missing = new Set([...apps, ...groups].flatMap(({ id }) => getAncestorGroupIds(id)))
  for (const { id } of groups) missing.delete(id)
  return {
    apps,
    groups: [
      ...groups,
      ...[...missing].map(id => ({ id, dependencies: [], enforceRole: enforceRole && isTopLevelId(id) })),
    ],
  }
}

/** Lists that are left out stay; those that are given replace what is on their level. Pods stay. @throws RunRefusedError */
export function withGroupBody(
  tree: Tree,
  body: Json,
  flags: MarathonSettings,
  parent?: string,
  path: DefinitionIssue['path'] = [],
): Tree {
  refuseFor(validateGroupDefinition(body, { settings: flags, groupId: parent }), path)
  const id = toAbsoluteAppId(textAt(body, 'id'), parent)
  const given = isObject(body) ? body : {}
  const before = tree.groups.find(group => group.id === id)
  const enforceRole = isTopLevelId(id) && (given.enforceRole ?? flags.newGroupsEnforceRole) === true
  if (before && given.apps && enforceRole !== before.enforceRole)
    throw notValid(
      '/enforceRole',
      'enforceRole cannot be modified in a request that adds, removes or modifies services; please make these changes in separate requests.',
    )
  const dependencies = given.dependencies
    ? listAt(body, 'dependencies').map(other => toAbsoluteAppId(String(other), id))
    : (before?.dependencies ?? [])
  let result: Tree = {
    apps: tree.apps.filter(app => !(given.apps && app.kind === 'app' && getParentGroupId(app.id) === id)),
    groups:
      id === '/' ? tree.groups : [...tree.groups.filter(group => group !== before), { id, enforceRole, dependencies }],
  }
  const named = listAt(body, 'groups').map(child => toAbsoluteAppId(textAt(child, 'id'), id))
  for (const group of given.groups ? tree.groups : [])
    if (getParentGroupId(group.id) === id && !named.includes(group.id)) result = without(result, group.id)
  const settings = withEnforceRoleOfGroups(flags, result.groups)
  for (const [index, app] of listAt(body, 'apps').entries()) {
    const running = tree.apps.find(each => each.id === toAbsoluteAppId(textAt(app, 'id'), id))
    result = withApp(
      result,
      accepted('app', app, { settings, groupId: id, before: running?.definition }, [...path, 'apps', index]),
    )
  }
  for (const [index, child] of listAt(body, 'groups').entries())
    result = withGroupBody(result, child, flags, id, [...path, 'groups', index])
  return result
}
