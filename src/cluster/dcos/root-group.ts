// Copies an app or a pod from one of Marathon's root groups into another (mesosphere/marathon marathon.proto
// GroupDefinition, and StoredGroup for the fields that are in use). Pure.

import { ProtobufMessage } from '../../formats/replicated-log/protobuf.ts'

const fields = { id: 1, version: 2, groups: 4, dependencies: 5, apps: 6, pods: 7, enforceRole: 9 } as const
const location = { file: 'ZooKeeper', offset: 0 }

interface Reference {
  readonly field: number
  readonly id: string
  readonly version: string
}

interface Group {
  readonly id: string
  readonly version: string
  readonly groups: readonly Group[]
  readonly dependencies: readonly string[]
  readonly references: readonly Reference[]
  readonly enforceRole: bigint | undefined
}

const toGroup = (message: ProtobufMessage): Group => ({
  id: message.requiredText(fields.id, 'id'),
  version: message.requiredText(fields.version, 'version'),
  groups: message.messages(fields.groups, 'groups').map(toGroup),
  dependencies: message.texts(fields.dependencies),
  references: [fields.apps, fields.pods].flatMap(field =>
    message
      .messages(field, 'apps')
      .map(app => ({ field, id: app.requiredText(1, 'id'), version: app.requiredText(2, 'version') })),
  ),
  enforceRole: message.varint(fields.enforceRole),
})

const decode = (data: Uint8Array): Group => toGroup(new ProtobufMessage(data, 'root group', location))

const toVarint = (value: number): readonly number[] =>
  value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...toVarint(value >>> 7)]

function encodeField(field: number, value: string | Buffer): Buffer {
  const bytes = Buffer.from(value)
  return Buffer.concat([Buffer.from([(field << 3) | 2, ...toVarint(bytes.length)]), bytes])
}

const encode = ({ id, version, groups, dependencies, references, enforceRole }: Group): Buffer =>
  Buffer.concat([
    encodeField(fields.id, id),
    encodeField(fields.version, version),
    ...groups.map(group => encodeField(fields.groups, encode(group))),
    ...dependencies.map(dependency => encodeField(fields.dependencies, dependency)),
    ...references.map(each =>
      encodeField(each.field, Buffer.concat([encodeField(1, each.id), encodeField(2, each.version)])),
    ),
    Buffer.from(enforceRole === undefined ? [] : [fields.enforceRole << 3, Number(enforceRole)]),
  ])

/** @param safeId the id with `_` for each slash but the first */
function copyInto(target: Group, source: Group, safeId: string): Group | undefined {
  const reference = source.references.find(({ id }) => id === safeId)
  if (reference) {
    const isSame = ({ field, id, version }: Reference) =>
      id === safeId && field === reference.field && version === reference.version
    if (target.references.some(isSame)) return target
    const references = [...target.references.filter(({ id }) => id !== safeId), reference]
    return { ...target, references: references.toSorted((a, b) => a.field - b.field) }
  }
  const sourceChild = source.groups.find(({ id }) => safeId.startsWith(`${id}_`))
  if (!sourceChild) return undefined
  const child = target.groups.find(({ id }) => id === sourceChild.id)
  const copied = copyInto(child ?? { ...sourceChild, groups: [], references: [] }, sourceChild, safeId)
  if (copied === child || !copied) return copied && target
  return { ...target, groups: [...target.groups.filter(group => group !== child), copied] }
}

const listIds = (group: Group, of: 'groups' | 'references'): readonly string[] => [
  ...group[of].map(({ id }) => id),
  ...group.groups.flatMap(child => listIds(child, of)),
]

/**
 * Returns `target` with the app as `source` has it, and with the groups that it lacks for that.
 * @throws ReplicatedLogDamageError
 */
export function copyAppToRootGroup(
  target: Buffer,
  source: Uint8Array,
  safeId: string,
): { readonly data: Buffer; readonly version: string } | 'not-in-source' | 'id-is-taken' {
  const root = decode(target)
  const copied = copyInto(root, decode(source), safeId)
  if (!copied) return 'not-in-source'
  const groupIds = new Set(listIds(copied, 'groups'))
  if (listIds(copied, 'references').some(id => groupIds.has(id))) return 'id-is-taken'
  return { data: copied === root ? target : encode(copied), version: root.version }
}
