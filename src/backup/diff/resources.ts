// Compares lists of named things, such as apps, agents or quotas.

import { isDeepStrictEqual } from 'node:util'
import { isObject } from '../../base/same-json.ts'

export interface NamedResourcesOfOneKind {
  /** The kind of resource, as shown to the operator, for example `Marathon apps`. */
  readonly kind: string
  readonly items: ReadonlyMap<string, unknown>
  /** Whether the values of a field may be shown, and not only its name. */
  readonly shown: (field: string) => boolean
}

export interface FieldChange {
  /** The path of the field, such as `container.docker.image`. Empty for a value without fields. */
  readonly field: string
  /** The field's value before and after the change. Both are absent if the values may be secret. */
  readonly before?: string
  readonly after?: string
}

export interface ResourceChange {
  readonly kind: string
  readonly name: string
  readonly change: 'added' | 'removed' | 'changed'
  readonly fields: readonly FieldChange[]
}

/** Returns the added, removed and changed resources. Ignores kinds that only one side has. */
export function diffResources(
  before: readonly NamedResourcesOfOneKind[],
  after: readonly NamedResourcesOfOneKind[],
): readonly ResourceChange[] {
  return before.flatMap(old => {
    const current = after.find(({ kind }) => kind === old.kind)
    return current ? diffKind(old, current) : []
  })
}

/** Returns the kinds of resources that only one side has. */
export function findResourceKindsOnOneSideOnly(
  before: readonly NamedResourcesOfOneKind[],
  after: readonly NamedResourcesOfOneKind[],
): readonly string[] {
  const kinds = (side: readonly NamedResourcesOfOneKind[]) => side.map(({ kind }) => kind)
  const olds = kinds(before)
  const news = kinds(after)
  return [...olds.filter(kind => !news.includes(kind)), ...news.filter(kind => !olds.includes(kind))]
}

function diffKind(
  { kind, items: olds, shown }: NamedResourcesOfOneKind,
  { items: news }: NamedResourcesOfOneKind,
): readonly ResourceChange[] {
  const names = [...new Set([...olds.keys(), ...news.keys()])].sort()
  return names.flatMap((name): readonly ResourceChange[] => {
    if (!olds.has(name)) return [{ kind, name, change: 'added', fields: [] }]
    if (!news.has(name)) return [{ kind, name, change: 'removed', fields: [] }]
    const fields = diffFields(olds.get(name), news.get(name), '', shown)
    return fields.length > 0 ? [{ kind, name, change: 'changed', fields }] : []
  })
}

function diffFields(
  before: unknown,
  after: unknown,
  field: string,
  shown: NamedResourcesOfOneKind['shown'],
): readonly FieldChange[] {
  if (isDeepStrictEqual(before, after)) return []
  if (isObject(before) && isObject(after)) {
    const names = [...new Set([...Object.keys(before), ...Object.keys(after)])].sort()
    return names.flatMap(name => diffFields(before[name], after[name], field === '' ? name : `${field}.${name}`, shown))
  }
  if (Array.isArray(before) && Array.isArray(after) && before.length === after.length)
    return before.flatMap((each, at) => diffFields(each, after[at], `${field}[${at}]`, shown))
  return [shown(field) ? { field, before: formatValue(before), after: formatValue(after) } : { field }]
}

const formatValue = (value: unknown): string =>
  value === undefined ? 'nothing' : typeof value === 'string' ? value : JSON.stringify(value)
