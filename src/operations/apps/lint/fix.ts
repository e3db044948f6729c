// Applies lint fixes to a file's text, replacing only names and values. Whitespace and comments stay.
import { isDeepStrictEqual } from 'node:util'
import type { ValuePath } from '../../../formats/located-text.ts'
import { type DefinitionFile, parseDefinitions } from '../files.ts'

export interface LintFix {
  readonly path: ValuePath
  /** A new name for the field. */
  readonly name?: string
  readonly value?: unknown
  /** True if the fix quotes the value exactly as it is written, so that 1.10 becomes "1.10", not "1.1". */
  readonly quoted?: true
}

/** Returns the fixed file, or undefined if a fix would change anything else, as happens with YAML anchors. */
export function applyLintFixes(source: DefinitionFile, fixes: readonly LintFix[]): DefinitionFile | undefined {
  const { file, text, encoding } = source
  const known = fixes.map(fix => (fix.quoted ? { ...fix, value: getLiteralAt(source, fix.path) } : fix))
  const edits = known.flatMap(({ path, name, value }) => {
    const named = source.nameRangeOf(path)
    const valued = source.rangeOf(path)
    return [
      ...(name !== undefined && named ? [{ range: named, by: name }] : []),
      ...(value !== undefined && valued ? [{ range: valued, by: value }] : []),
    ]
  })
  const parts: string[] = []
  let at = 0
  for (const { range, by } of edits.toSorted((a, b) => a.range[0] - b.range[0])) {
    parts.push(text.slice(at, range[0]), JSON.stringify(by))
    at = range[1]
  }
  const corrected = [...parts, text.slice(at)].join('')
  const located = parseDefinitions(file, corrected)
  if ('mistakes' in located || !isDeepStrictEqual(deepCopy(located.value), withFixes(source.value, known)))
    return undefined
  return { file, text: corrected, encoding, ...located }
}

/** Returns the source text of a number or boolean; undefined for anything else, such as an anchor. */
function getLiteralAt({ text, rangeOf }: DefinitionFile, path: ValuePath): string | undefined {
  const written = text.slice(...(rangeOf(path) ?? [0, 0]))
  return /^[\w.+-]+$/.test(written) ? written : undefined
}

/** Copies a value so that no parts are shared, as they are with YAML anchors. */
const deepCopy = (value: unknown): unknown => JSON.parse(JSON.stringify(value))

function withFixes(value: unknown, fixes: readonly LintFix[]): unknown {
  const all = deepCopy(value)
  const above = (path: ValuePath) =>
    Object(path.slice(0, -1).reduce<unknown>((spot, key) => Reflect.get(Object(spot), key), all))
  for (const fix of fixes) if (fix.value !== undefined) Reflect.set(above(fix.path), fix.path.at(-1) ?? '', fix.value)
  // Rename fields last, because the paths of the values use the old names.
  for (const { path, name } of fixes) {
    const [parent, old = ''] = [above(path), path.at(-1)]
    if (name === undefined) continue
    Reflect.set(parent, name, Reflect.get(parent, old))
    Reflect.deleteProperty(parent, old)
  }
  return all
}
