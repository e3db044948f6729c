// Parses YAML or JSON, and tells the line of each value.
import { isMap, isScalar, LineCounter, parseDocument, visit } from 'yaml'
import { withOddSpaces } from './odd-spaces.ts'

export type Path = readonly PropertyKey[]

type Range = readonly [from: number, to: number]

export interface LocatedText {
  readonly value: unknown
  /** The line of the key, or of the nearest parent if there is none. */
  lineOf(path: Path): number
  /** From the value's first character to behind its last; undefined where there is none. */
  rangeOf(path: Path): Range | undefined
  nameRangeOf(path: Path): Range | undefined
}

export interface TextMistake {
  readonly line: number
  readonly says: string
}

export function locatedText(text: string): LocatedText | { readonly mistakes: readonly TextMistake[] } {
  try {
    return locatedDocument(text)
  } catch (error) {
    if (error instanceof RangeError) return { mistakes: [{ line: 1, says: 'it is nested too deeply' }] }
    if (!(error instanceof ReferenceError)) throw error
    // Aliases of aliases: a few lines can stand for billions.
    const says = error.message.startsWith('Excessive') ? 'its aliases stand for too many values' : error.message
    return { mistakes: [{ line: 1, says }] }
  }
}

function locatedDocument(text: string): ReturnType<typeof locatedText> {
  const lines = new LineCounter()
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false, uniqueKeys: false })
  // After a tab, the parser finds mistakes that are none.
  const tabs = document.errors.filter(({ code }) => code === 'TAB_AS_INDENT')
  const mistakes = [
    ...(tabs.length > 0 ? tabs : document.errors).map(({ pos, code, message }) => ({
      line: lines.linePos(pos[0]).line,
      says: code === 'MULTIPLE_DOCS' ? 'another document begins here; put it into a file of its own' : message,
    })),
    ...keysGivenTwice(document).map(({ at, name }) => ({
      line: lines.linePos(at).line,
      says: `${JSON.stringify(name)} is there twice`,
    })),
  ]
  if (mistakes.length > 0) return { mistakes: withOddSpaces(text, mistakes) }

  const nodeAt = (path: Path): unknown => (path.length === 0 ? document.contents : document.getIn(path, true))
  const keyAt = (path: Path): unknown => {
    const above = path.length === 0 ? undefined : nodeAt(path.slice(0, -1))
    return isMap(above) ? above.items.find(({ key }) => isScalar(key) && key.value === path.at(-1))?.key : undefined
  }
  return {
    value: document.toJS(),
    lineOf(path) {
      for (let length = path.length; length >= 0; length--) {
        const part = path.slice(0, length)
        const range = rangeOfNode(keyAt(part) ?? nodeAt(part))
        if (range) return lines.linePos(range[0]).line
      }
      return 1
    },
    rangeOf: path => rangeOfNode(nodeAt(path)),
    nameRangeOf: path => rangeOfNode(keyAt(path)),
  }
}

/**
 * The parser's own check compares each key with every other, which takes minutes in a large file.
 */
function keysGivenTwice(document: ReturnType<typeof parseDocument>): readonly { at: number; name: unknown }[] {
  const found: { at: number; name: unknown }[] = []
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>()
      for (const { key } of items) {
        const name = isScalar(key) ? key.value : key
        const range = rangeOfNode(key)
        if (seen.has(name) && range) found.push({ at: range[0], name })
        seen.add(name)
      }
    },
  })
  return found
}

const rangeOfNode = (node: unknown): Range | undefined =>
  typeof node === 'object' && node !== null && 'range' in node && Array.isArray(node.range)
    ? [Number(node.range[0]), Number(node.range[1])]
    : undefined

/** `container.docker.image`, `env["my.name"]`, `masters[0].address`. */
export const sayPath = (path: Path): string =>
  path
    .map((key, index) => {
      if (typeof key === 'number') return `[${key}]`
      if (!/^[\w-]+$/.test(String(key))) return `[${JSON.stringify(key)}]`
      return index === 0 ? String(key) : `.${String(key)}`
    })
    .join('')
