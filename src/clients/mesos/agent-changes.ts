// Finds changes to attributes and resources that would prevent a Mesos agent from restarting. Source: apache/mesos
// src/slave/compatibility.cpp and docs/attributes-resources.md.
import { z } from 'zod'
import { OperationError } from '../../base/errors.ts'
import { tryParseJson } from '../http/service.ts'

/** A limit on the length of a flag's value, far above that of any real agent. */
const maxFlagChars = 16_384

/**
 * An agent's `--reconfiguration_policy`. With `equal`, its attributes and resources may not change. With `additive`
 * (since Mesos 1.5), nothing may be removed or reduced.
 */
export type ReconfigurationPolicy = 'equal' | 'additive'

/**
 * Compares the old and new value of an agent's flag.
 * @returns the changes that Mesos would reject, e.g. `rack is r1 and would become r2`; empty if the agent would restart
 */
export function findIncompatibleAgentChanges(
  flag: 'attributes' | 'resources',
  was: string,
  becomes: string,
  policy: ReconfigurationPolicy,
): readonly string[] {
  const [longest] = [was, becomes].toSorted((a, b) => b.length - a.length)
  if (longest && longest.length > maxFlagChars)
    throw new OperationError(`its ${flag} have ${longest.length} characters`)
  // A file can't be compared: Mesos reports what it read from the file, not the file's name.
  if (becomes.startsWith('file://')) return []
  const [before, after] = [parseFlagEntries(was), parseFlagEntries(becomes)]
  const names = new Set([...before.keys(), ...(policy === 'equal' ? after.keys() : [])])
  return [...names].flatMap(name => {
    const [old, next] = [before.get(name), after.get(name)]
    if (old === undefined) return [`${name} would be added`]
    if (next === undefined) return [`${name} is ${old} and would be gone`]
    const isSame = old === next || (contains(next, old, false) && contains(old, next, false))
    const isAllowed = isSame || (policy === 'additive' && contains(next, old, flag === 'resources'))
    return isAllowed ? [] : [`${name} is ${old} and would become ${next}`]
  })
}

const rootSchema = z.object({ root: z.string() }).optional()
const resourcesSchema = z.array(
  z.object({
    name: z.string(),
    role: z.string().default('*'),
    reservations: z.array(z.object({ role: z.string() })).default([]),
    scalar: z.object({ value: z.number() }).optional(),
    ranges: z.object({ range: z.array(z.object({ begin: z.number(), end: z.number() })) }).optional(),
    set: z.object({ item: z.array(z.string()) }).optional(),
    disk: z.object({ source: z.object({ path: rootSchema, mount: rootSchema }).optional() }).optional(),
  }),
)

/** Parses `rack:r1;zone:a`, `cpus:4;ports:[1-2]`, or resources as JSON. */
function parseFlagEntries(text: string): ReadonlyMap<string, string> {
  const { data } = resourcesSchema.safeParse(tryParseJson(text))
  if (data)
    return new Map(
      data.map(({ name, role, reservations, scalar, ranges, set, disk }) => {
        const folder = disk?.source?.mount?.root ?? disk?.source?.path?.root
        const spans = ranges?.range.map(({ begin, end }) => `${begin}-${end}`)
        const value = scalar?.value ?? (spans ? `[${spans.join(', ')}]` : `{${set?.item.join(', ')}}`)
        const of = reservations.at(-1)?.role ?? role
        return [[name, of === '*' ? [] : `of ${of}`, folder ?? []].flat().join(' '), String(value)]
      }),
    )
  const pairs = text.split(/[;\n]/).filter(pair => pair.trim() !== '')
  return new Map(
    pairs.map(pair => {
      const [name = '', ...value] = pair.split(':')
      return [name.trim(), value.join(':').trim()]
    }),
  )
}

function contains(next: string, old: string, mayGrow: boolean): boolean {
  if (!old.startsWith('[')) return mayGrow && Number(next) >= Number(old)
  const spans = spansIn(next)
  return spansIn(old).every(([begin, end]) => spans.some(([from, to]) => from <= begin && end <= to))
}

/** Parses ranges and merges adjacent ones: `[1-10, 11-20]` becomes `[1-20]`. */
function spansIn(text: string): readonly (readonly [number, number])[] {
  const spans = [...text.matchAll(/(?<!\d)(\d{1,15})-(\d{1,15})/g)].map(
    ([, begin, end]) => [Number(begin), Number(end)] as const,
  )
  const joined: [number, number][] = []
  for (const [begin, end] of spans.toSorted(([a], [b]) => a - b)) {
    const last = joined.at(-1)
    if (last && begin <= last[1] + 1) last[1] = Math.max(last[1], end)
    else joined.push([begin, end])
  }
  return joined
}
