// Parses a large JSON object and keeps only the fields in its schema, such as a few for each of ten thousand agents.
import { z } from 'zod'

/**
 * Works like `schema.safeParse(JSON.parse(text))`, but reads arrays one element at a time, so that they are never in
 * memory with all their fields. Fields that the schema does not name are skipped.
 * @throws SyntaxError if the input is not JSON
 */
export const parseJsonSelectively = <T>(bytes: Buffer, schema: z.ZodType<T>): z.ZodSafeParseResult<T> => {
  const shape = shapeOf(schema)
  return schema.safeParse(shape ? objectIn(bytes, shape) : JSON.parse(bytes.toString('utf8')))
}

type Shape = Readonly<Record<string, unknown>>

/** Returns the fields of an object schema that strips unknown keys, or undefined for any other schema. */
function shapeOf(schema: unknown): Shape | undefined {
  const inner = unwrapped(schema)
  return inner instanceof z.ZodObject && inner.def.catchall === undefined ? inner.shape : undefined
}

const unwrapped = (schema: unknown): unknown =>
  schema instanceof z.ZodDefault || schema instanceof z.ZodOptional ? unwrapped(schema.def.innerType) : schema

function elementShape(schema: unknown): Shape | undefined {
  const inner = unwrapped(schema)
  return inner instanceof z.ZodArray ? shapeOf(inner.element) : undefined
}

const [quote, backslash, comma, colon] = [0x22, 0x5c, 0x2c, 0x3a]
const [openList, closeList, openObject, closeObject] = [0x5b, 0x5d, 0x7b, 0x7d]

function objectIn(bytes: Buffer, shape: Shape): unknown {
  let at = skipWhitespace(bytes, 0)
  const valueIn = (from: number, to: number): unknown => JSON.parse(bytes.toString('utf8', from, to))
  if (bytes[at] !== openObject) return valueIn(0, bytes.length)

  const list = (element: Shape): unknown[] => {
    const items: unknown[] = []
    at = skipWhitespace(bytes, at + 1)
    while (bytes[at] !== closeList) {
      const end = endOfValue(bytes, at)
      items.push(picked(valueIn(at, end), element))
      at = skipWhitespace(bytes, end)
      if (bytes[at] === comma) at = skipWhitespace(bytes, at + 1)
      else if (bytes[at] !== closeList) throw notJson(at)
    }
    at += 1
    return items
  }

  const fields: [string, unknown][] = []
  at = skipWhitespace(bytes, at + 1)
  while (bytes[at] !== closeObject) {
    const endOfKey = endOfValue(bytes, at)
    const key = valueIn(at, endOfKey)
    at = skipWhitespace(bytes, endOfKey)
    if (typeof key !== 'string' || bytes[at] !== colon) throw notJson(at)
    at = skipWhitespace(bytes, at + 1)
    const element = Object.hasOwn(shape, key) ? elementShape(shape[key]) : undefined
    if (element && bytes[at] === openList) fields.push([key, list(element)])
    else {
      const end = endOfValue(bytes, at)
      if (Object.hasOwn(shape, key)) fields.push([key, valueIn(at, end)])
      at = end
    }
    at = skipWhitespace(bytes, at)
    if (bytes[at] === comma) at = skipWhitespace(bytes, at + 1)
    else if (bytes[at] !== closeObject) throw notJson(at)
  }
  if (skipWhitespace(bytes, at + 1) < bytes.length) throw notJson(at)
  return Object.fromEntries(fields)
}

const notJson = (at: number) => new SyntaxError(`no JSON at byte ${at}`)

const picked = (value: unknown, shape: Shape): unknown =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).filter(([name]) => Object.hasOwn(shape, name)))
    : value

function skipWhitespace(bytes: Buffer, from: number): number {
  let at = from
  while (at < bytes.length && (bytes[at] ?? 0) <= 0x20) at++
  return at
}

/** Returns the offset at which the JSON value ends, without parsing its content. */
function endOfValue(bytes: Buffer, from: number): number {
  let depth = 0
  for (let at = from; at < bytes.length; at++) {
    const byte = bytes[at]
    if (byte === quote) {
      for (at++; at < bytes.length && bytes[at] !== quote; at++) if (bytes[at] === backslash) at++
      if (depth === 0) return at + 1
    } else if (byte === openObject || byte === openList) depth++
    else if (byte === closeObject || byte === closeList) {
      if (depth <= 1) return depth === 1 ? at + 1 : at
      depth--
    } else if (depth === 0 && (byte === comma || byte === colon || (byte ?? 0) <= 0x20)) return at
  }
  throw notJson(bytes.length)
}
