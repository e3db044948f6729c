// Marathon's root group as it is stored: one protobuf with every group, and the id and version of every app and pod.
// Format: mesosphere/marathon marathon.proto (GroupDefinition), storage/repository/GroupRepositoryImpl.scala (StoredGroup).
import { getParentGroupId, isTopLevelId } from '../../../src/clients/marathon/ids.ts'
import { isObject, type JsonObject, listAt, textAt } from './json.ts'
import type { App } from './marathon-app.ts'
import type { Group, Tree } from './marathon-store.ts'
import { decode, encode, type MessageType, many, message, one } from './protobuf.ts'

export type AppReference = Pick<App, 'kind' | 'id' | 'version'>

const reference = message({ id: one(1, 'string'), version: one(2, 'string') })
const groupDefinition: MessageType = message({
  id: one(1, 'string'),
  version: one(2, 'string'),
  groups: many(4, () => groupDefinition),
  dependencies: many(5, 'string'),
  apps: many(6, () => reference),
  pods: many(7, () => reference),
  enforceRole: one(9, 'bool'),
})

/** `/shop/web` → `shop_web`. */
export const toSafePath = (id: string): string => id.slice(1).replaceAll('/', '_')
export const fromSafePath = (safePath: string): string => `/${safePath.replaceAll('_', '/')}`

/** Java prints no zeros at the end of a second's fraction. */
export const toStoredVersion = (version: string): string => version.replace(/(\.\d*[1-9])0*Z$|\.0+Z$/, '$1Z')

export function encodeRootGroup({ apps, groups }: Tree, version: string): Buffer {
  const appsByGroup = Map.groupBy(apps, ({ id }) => getParentGroupId(id))
  const groupsByGroup = Map.groupBy(groups, ({ id }) => getParentGroupId(id))
  const references = (groupId: string, kind: App['kind']) =>
    (appsByGroup.get(groupId) ?? [])
      .filter(app => app.kind === kind)
      .map(app => ({ id: toSafePath(app.id), version: toStoredVersion(app.version) }))
  const stored = ({ id, dependencies, enforceRole }: Group): JsonObject => ({
    id: toSafePath(id),
    version: toStoredVersion(version),
    groups: (groupsByGroup.get(id) ?? []).map(stored),
    dependencies: dependencies.map(toSafePath),
    apps: references(id, 'app'),
    pods: references(id, 'pod'),
    ...(isTopLevelId(id) && { enforceRole }),
  })
  return encode(groupDefinition, stored({ id: '/', dependencies: [], enforceRole: false }))
}

export function decodeRootGroup(bytes: Buffer): { references: readonly AppReference[]; groups: readonly Group[] } {
  const below = (group: JsonObject): readonly JsonObject[] =>
    listAt(group, 'groups')
      .filter(isObject)
      .flatMap(child => [child, ...below(child)])
  const root = decode(groupDefinition, bytes)
  return {
    references: [root, ...below(root)].flatMap(group =>
      (['app', 'pod'] as const).flatMap(kind =>
        listAt(group, `${kind}s`).map(each => ({
          kind,
          id: fromSafePath(textAt(each, 'id')),
          version: textAt(each, 'version'),
        })),
      ),
    ),
    groups: below(root).map(group => ({
      id: fromSafePath(textAt(group, 'id')),
      enforceRole: group.enforceRole === true,
      dependencies: listAt(group, 'dependencies').map(each => fromSafePath(String(each))),
    })),
  }
}
