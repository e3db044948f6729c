// What programs read of JSON: which fields there are, and of which type.

type Shape = ReadonlyMap<string, ReadonlySet<string>>

/** `.masters[].name` → string. A list's items share one place. */
function shapeOf(value: unknown, path = '', shape = new Map<string, Set<string>>()): Shape {
  const type = value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value
  shape.set(path, (shape.get(path) ?? new Set()).add(type))
  if (Array.isArray(value)) for (const item of value) shapeOf(item, `${path}[]`, shape)
  else if (typeof value === 'object' && value !== null)
    for (const [key, inner] of Object.entries(value)) shapeOf(inner, `${path}.${key}`, shape)
  return shape
}

/** Programs decide by these, so their values count, too. */
const decisive = /^(code|exit|status|is|lock|kind|well|healthy)$/

/** Decisive values that are others now. The value of 0.1.0 may stand beside today's as `was`. Lists are left out. */
export function otherValues(released: unknown, now: unknown, path = ''): readonly string[] {
  if (!hasFields(released) || !hasFields(now)) return []
  return Object.entries(released).flatMap(([key, before]) => {
    if (typeof before === 'object' && before !== null) return otherValues(before, now[key], `${path}.${key}`)
    const isKept = before === now[key] || (key === 'code' && before === now.was)
    return decisive.test(key) && !isKept ? [`${path}.${key} was ${before}, is ${now[key]}`] : []
  })
}

const hasFields = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Fields that a released version printed and that are gone, or of another type, although what holds them is there. */
export function lost(released: unknown, now: unknown): readonly string[] {
  const [before, after] = [shapeOf(released), shapeOf(now)]
  return [...before].flatMap(([path, types]) => {
    const found = after.get(path)
    if (found) return [...types].some(type => found.has(type)) ? [] : [`${path} was ${[...types]}, is ${[...found]}`]
    const holder = path.replace(/(\[\]|\.[^.[\]]+)$/, '')
    // Answers of a cluster are `{ value }`, or `{ trouble }` if there was none.
    if (path.endsWith('.value') && after.has(`${holder}.trouble`)) return []
    // An empty list or a null shows nothing about what would be in it.
    const isEmpty = path.endsWith('[]') || !after.get(holder)?.has('object')
    return isEmpty ? [] : [`${path} is gone`]
  })
}
