// Removes default values from a definition, so that it is easy to read in a file.
import { isObject, type Json } from '../../base/same-json.ts'
import { asMarathonShows, definitionOf, withoutStartLabel } from './definition.ts'
import type { Definition } from './groups.ts'
import { canonicalText } from './rules/draft.ts'
import { type Kind, shapesOf } from './rules/interpret.ts'
import type { MarathonSettings } from './rules/settings.ts'
import { defaultOf, type FieldShapes, isLikeNone, type Shape, shapeFor } from './rules/shape.ts'

/** Fields that are kept even at their default value, because readers look for them. */
const alwaysShown =
  /^(instances|cpus|mem|type|mode|name|path|protocol|port|\w+Port|portName|\w+AfterSeconds|\w+Capacity)$/

/** Removes the fields that Marathon would fill in again, and sorts the rest by name, with the id first. */
export function withoutDefaults(kind: Kind, definition: Definition, settings: MarathonSettings): Definition {
  const full = withoutStartLabel(definitionOf(definition))
  // The default of `upgradeStrategy` depends on the volumes.
  const { upgradeStrategy, ...rest } = full
  const isUsual =
    canonicalText(asMarathonShows(kind, rest, settings).upgradeStrategy) === canonicalText(upgradeStrategy)
  return { id: full.id, ...shortFields(shapesOf[kind], isUsual ? rest : full, settings.minor) }
}

function shortFields(shapes: FieldShapes, fields: Readonly<Record<string, Json>>, minor: number): Record<string, Json> {
  const kept = Object.entries(fields).flatMap(([name, given]) => {
    const of = Object.hasOwn(shapes, name) ? shapes[name] : undefined
    if (!of || given === null || isLikeNone(of, given) || name === 'ignoreHttp1xx') return []
    const value = short(of, given, minor)
    return !alwaysShown.test(name) && canonicalText(value) === canonicalText(defaultOf(of, minor))
      ? []
      : [[name, value] as const]
  })
  return Object.fromEntries(kept.toSorted(([a], [b]) => (a < b ? -1 : 1)))
}

function short(given: Shape, value: Json, minor: number): Json {
  const of = shapeFor(given, value)
  if (of.type === 'list' && Array.isArray(value)) return value.map(item => short(of.of, item, minor))
  return of.type === 'object' && isObject(value) ? shortFields(of.fields, value, minor) : value
}
