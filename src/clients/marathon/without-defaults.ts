// Removes default values from a definition, so that it is easy to read in a file.
import { isObject, type Json } from '../../base/same-json.ts'
import { withoutHaproxyStartedAtLabel } from './blue-green-labels.ts'
import { normalizeDefinition, toSubmittableDefinition } from './definition.ts'
import type { AppDefinition } from './groups.ts'
import { toCanonicalJson } from './rules/draft.ts'
import type { MarathonSettings } from './rules/settings.ts'
import {
  type FieldShape,
  type FieldShapes,
  getFieldDefault,
  isEmptyValueTreatedAsAbsent,
  pickFieldShapeForValue,
} from './rules/shape.ts'
import { type AppOrPodKind, fieldShapesByKind } from './rules/validate-and-normalize.ts'

/** Fields that are kept even at their default value, because readers look for them. */
const alwaysShown =
  /^(instances|cpus|mem|type|mode|name|path|protocol|port|\w+Port|portName|\w+AfterSeconds|\w+Capacity)$/

/** Removes the fields that Marathon would fill in again, and sorts the rest by name, with the id first. */
export function stripDefinitionDefaults(
  kind: AppOrPodKind,
  definition: AppDefinition,
  settings: MarathonSettings,
): AppDefinition {
  const full = withoutHaproxyStartedAtLabel(toSubmittableDefinition(definition))
  // The default of `upgradeStrategy` depends on the volumes.
  const { upgradeStrategy, ...rest } = full
  const hasDefaultStrategy =
    toCanonicalJson(normalizeDefinition(kind, rest, settings).upgradeStrategy) === toCanonicalJson(upgradeStrategy)
  return { id: full.id, ...shortFields(fieldShapesByKind[kind], hasDefaultStrategy ? rest : full, settings.minor) }
}

function shortFields(shapes: FieldShapes, fields: Readonly<Record<string, Json>>, minor: number): Record<string, Json> {
  const keptFieldEntries = Object.entries(fields).flatMap(([name, rawValue]) => {
    const of = Object.hasOwn(shapes, name) ? shapes[name] : undefined
    if (!of || rawValue === null || isEmptyValueTreatedAsAbsent(of, rawValue) || name === 'ignoreHttp1xx') return []
    const strippedValue = short(of, rawValue, minor)
    return !alwaysShown.test(name) && toCanonicalJson(strippedValue) === toCanonicalJson(getFieldDefault(of, minor))
      ? []
      : [[name, strippedValue] as const]
  })
  return Object.fromEntries(keptFieldEntries.toSorted(([a], [b]) => (a < b ? -1 : 1)))
}

function short(declaredShape: FieldShape, value: Json, minor: number): Json {
  const shape = pickFieldShapeForValue(declaredShape, value)
  if (shape.type === 'list' && Array.isArray(value)) return value.map(item => short(shape.itemShape, item, minor))
  return shape.type === 'object' && isObject(value) ? shortFields(shape.fields, value, minor) : value
}
