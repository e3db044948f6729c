// Up to 0.10.0, plans and journals had other names for some fields, actions and checks.
import { isObject } from '../../base/same-json.ts'

type Fields = Readonly<Record<string, unknown>>

const newFieldByOld = new Map([
  ['ask', 'type'],
  ['because', 'reason'],
  ['do', 'type'],
  ['remedy', 'suggestion'],
  ['saw', 'observed'],
  ['says', 'message'],
  ['wanted', 'expected'],
  ['way', 'method'],
  ['well', 'passed'],
])

const newTypeByOld = new Map<unknown, string>([
  ['agent-standing', 'agent-state'],
  ['lay-empty-zookeeper', 'stage-empty-zookeeper'],
  ['lay-etcd-image', 'stage-etcd-image'],
  ['lay-kept-zookeeper', 'stage-kept-zookeeper'],
  ['lay-log-image', 'stage-log-image'],
  ['lay-survivor-data', 'stage-survivor-data'],
  ['lay-zookeeper-image', 'stage-zookeeper-image'],
])

/** Gives an action or a check today's names. */
export function renameActionOrCheck(stored: Fields): Fields {
  const fields = renameOldFields(stored)
  return { ...fields, type: newTypeByOld.get(fields.type) ?? fields.type }
}

/** Renames the keys of this object only, since objects further down may have keys that are not ours. */
const renameOldFields = (fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).map(([key, value]) => [newFieldByOld.get(key) ?? key, value]))

/** Renames the keys of the object at this path, and of each item where the path leads through a list. */
export function renameOldFieldsAt(value: unknown, path: readonly string[]): unknown {
  if (Array.isArray(value)) return value.map(item => renameOldFieldsAt(item, path))
  if (!isObject(value)) return value

  const [key, ...rest] = path
  if (key === undefined) return renameOldFields(value)
  return key in value ? { ...value, [key]: renameOldFieldsAt(value[key], rest) } : value
}
