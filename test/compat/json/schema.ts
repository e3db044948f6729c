// The schema of all JSON for programs, and what it means to keep to it.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'

/**
 * For each answer, what may stand at each place: a type, a "word", or a <shape> that has a name of its own.
 * Places are written as for jq; `.*` is any key.
 */
export type Schema = Record<string, Record<string, readonly string[]>>

export const schemaPath: string = join(import.meta.dirname, 'schema.yaml')

const mapValues = <A, B>(of: Record<string, A>, change: (value: A) => B): Record<string, B> =>
  Object.fromEntries(Object.entries(of).map(([key, value]) => [key, change(value)]))

export function readSchema(path: string = schemaPath): Schema {
  const stored: Record<string, Record<string, string>> = parse(readFileSync(path, 'utf8'))
  return mapValues(stored, places => mapValues(places, kinds => kinds.split(' | ')))
}

export const schemaLines = (schema: Schema): Record<string, Record<string, string>> =>
  mapValues(schema, places => mapValues(places, kinds => kinds.join(' | ')))

/** Shapes that many answers have. `wordAt`: the value of a key, if it is one fixed word. */
export function shapeName(keys: readonly string[], wordAt: (key: string) => string | undefined): string | undefined {
  if (keys.includes('runbook') && keys.includes('stages')) return '<plan>'
  if (keys.includes('part') && keys.includes('why')) return '<stop>'
  if (keys.includes('levels') && keys.includes('objects')) return '<manifest>'
  if (wordAt('do')) return `<action ${wordAt('do')}>`
  if (wordAt('ask')) return `<check ${wordAt('ask')}>`
  if (keys.includes('id') && /^(step|gate|during|rolling)$/.test(wordAt('kind') ?? '')) return `<${wordAt('kind')}>`
  return wordAt('event') && !keys.includes('format') ? `<event ${wordAt('event')}>` : undefined
}

export const below = (place: string, key: string): string => `${place === '.' ? '' : place}.${key}`

const allows = (kinds: readonly string[], kind: string): boolean =>
  kinds.includes(kind) || (kind.startsWith('"') && kinds.includes('string'))

/** What `before` has and `after` lacks. */
export const missingIn = (after: Schema, before: Schema): readonly string[] =>
  Object.entries(before).flatMap(([answer, places]) =>
    Object.entries(places).flatMap(([place, kinds]) =>
      kinds.filter(kind => !allows(after[answer]?.[place] ?? [], kind)).map(kind => `${answer} ${place}: ${kind}`),
    ),
  )

/** What a printed answer has that the schema does not know. */
export function unknownTo(schema: Schema, answer: string, value: unknown, place = '.'): readonly string[] {
  const places = schema[answer] ?? {}
  const kinds = places[place] ?? []
  const kind = kindOf(value)
  const fields = new Map<string, unknown>(kind === 'object' ? Object.entries(value as object) : [])
  const shape = shapeName([...fields.keys()], key => [fields.get(key)].find(word => typeof word === 'string'))
  if (shape && kinds.includes(shape)) return unknownTo(schema, shape, value)
  if (kinds.includes('any')) return []
  if (!allows(kinds, kind)) return [`${answer} ${place}: ${kinds.length > 0 ? kind : 'gone'}`]
  if (Array.isArray(value)) return value.flatMap(item => unknownTo(schema, answer, item, `${place}[]`))
  return [...fields].flatMap(([key, inner]) => {
    const isAnyKey = !(below(place, key) in places) && below(place, '*') in places
    return unknownTo(schema, answer, inner, below(place, isAnyKey ? '*' : key))
  })
}

function kindOf(value: unknown): string {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'array'
  return typeof value === 'string' ? JSON.stringify(value) : typeof value
}
