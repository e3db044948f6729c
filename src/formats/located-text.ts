// Parses YAML or JSON, and records the line of each value.

import { Document, isMap, isScalar, LineCounter, parseAllDocuments, parseDocument, visit } from 'yaml'
import { findMarkdownFence } from './markdown-fence.ts'
import { withUnicodeSpaceErrors } from './unicode-spaces.ts'
import {
  checkYamlExpansionLimits,
  InvalidYamlError,
  nestedTooDeeplyMessage,
  tooManyAliasesMessage,
} from './yaml-limits.ts'

export type ValuePath = readonly PropertyKey[]

type Range = readonly [from: number, to: number]

export interface DocumentWithSourcePositions {
  readonly value: unknown
  /** The first thing in a JSON text that we read, but that strict parsers refuse. */
  readonly notStrictJson?: ParseProblem | undefined
  /** Returns the line of the key or, if it does not exist, of its nearest parent. */
  lineOf(valuePath: ValuePath): number
  /** Returns the value's start offset and exclusive end offset, or undefined if it does not exist. */
  rangeOf(valuePath: ValuePath): Range | undefined
  nameRangeOf(valuePath: ValuePath): Range | undefined
}

export interface ParseProblem {
  readonly line: number
  readonly message: string
}

export type ParsedDocument = DocumentWithSourcePositions | { readonly problems: readonly ParseProblem[] }

// The parser's own warnings quote values.
const options = { prettyErrors: false, uniqueKeys: false, logLevel: 'error' } as const

/** Parses a single document, without support for merge keys. */
export const parseYamlWithLocations = (yamlText: string): ParsedDocument =>
  withLines(yamlText, lineCounter => {
    const yamlDocument = parseDocument(yamlText, { ...options, lineCounter })
    const parseProblems = mistakesIn(yamlDocument, lineCounter)
    if (parseProblems.length > 0) return { problems: explainProblems(yamlText, parseProblems) }
    checkYamlExpansionLimits([yamlDocument.contents])
    return locate(yamlDocument, yamlDocument.toJS(), lineCounter)
  })

/** Parses YAML with support for merge keys. Several documents are returned as a list, and none as null. */
export const parseYamlDocumentsWithLocations = (text: string): ParsedDocument =>
  withLines(text, lineCounter => {
    const documents: readonly Document[] = parseAllDocuments(text, { ...options, lineCounter, merge: true })
    const parseProblems = documents.flatMap(document => mistakesIn(document, lineCounter))
    if (parseProblems.length > 0) return { problems: explainProblems(text, parseProblems) }
    const rootNodes = documents.map(document => document.contents)
    checkYamlExpansionLimits(rootNodes)
    const badLines = new Set(documents.flatMap(misreadSpaces).map(spaceOffset => lineCounter.linePos(spaceOffset).line))
    const unicodeSpaceProblems =
      badLines.size > 0 ? withUnicodeSpaceErrors<ParseProblem>(text, []).filter(({ line }) => badLines.has(line)) : []
    if (unicodeSpaceProblems.length > 0) return { problems: unicodeSpaceProblems }
    const documentValues = documents.map(document => document.toJS({ maxAliasCount: -1 }))
    const [firstDocument] = documents
    return firstDocument && documents.length === 1
      ? locate(firstDocument, documentValues[0], lineCounter)
      : locate(new Document(rootNodes), firstDocument ? documentValues : null, lineCounter)
  })

/** Names what was pasted along with the text, in place of the errors that follow from it. */
function explainProblems(text: string, parseProblems: readonly ParseProblem[]): readonly ParseProblem[] {
  const fence = findMarkdownFence(text)
  return fence ? [fence] : withUnicodeSpaceErrors(text, parseProblems)
}

function withLines(yamlText: string, parse: (lineCounter: LineCounter) => ParsedDocument): ParsedDocument {
  // The parser would take it for one line, and a file that begins with a comment for empty.
  if (!yamlText.includes('\n') && /\r./.test(yamlText))
    return { problems: [{ line: 1, message: 'its lines end in CR alone; save it with Unix or Windows line ends' }] }
  const lineCounter = new LineCounter()
  try {
    return parse(lineCounter)
  } catch (error) {
    if (error instanceof InvalidYamlError)
      return { problems: [{ line: lineCounter.linePos(error.charOffset).line, message: error.message }] }
    if (error instanceof RangeError) return { problems: [{ line: 1, message: nestedTooDeeplyMessage }] }
    if (!(error instanceof ReferenceError)) throw error
    // With aliases of aliases, a few lines can expand to billions of values.
    return { problems: [{ line: 1, message: tooManyAliasesMessage }] }
  }
}

/** Returns the offsets at which a Unicode space, meant as indentation or after a colon, has become part of a word. */
function misreadSpaces(yamlDocument: Document): readonly number[] {
  const misreadSpaceOffsets: number[] = []
  visit(yamlDocument, {
    Scalar(_, { type, source = '', range }) {
      if (type === 'PLAIN' && range && /^(-|\w+:)?[^\S \t\n]/.test(source)) misreadSpaceOffsets.push(range[0])
    },
  })
  return misreadSpaceOffsets
}

/**
 * Returns the offsets of values without quotes that have an unknown tag. The parser drops it, so `!secret` would be
 * empty, and `! test` its opposite.
 */
function droppedTags(yamlDocument: Document): readonly number[] {
  const offsets: number[] = []
  visit(yamlDocument, {
    Scalar(_, { type, tag, range }) {
      if (type === 'PLAIN' && range && tag && !knownTag.test(tag)) offsets.push(range[0])
    },
  })
  return offsets
}

const knownTag = /^tag:yaml\.org,2002:(str|int|float|bool|null|binary|timestamp|merge)$/
const tagMessage = 'a value begins with !, which YAML takes for a tag; put the value in quotes'

/** Where the parser's words are unclear, or quote a value, which may be a secret. Others quote it after a colon. */
const ownWords: Readonly<Record<string, string>> = {
  BAD_DQ_ESCAPE: 'a text in double quotes has a wrong escape; use single quotes',
  BAD_SCALAR_START: 'a value begins with a special character; put it in quotes',
  TAG_RESOLVE_FAILED: tagMessage,
  MULTIPLE_DOCS: 'another document begins here; put it into a file of its own',
  RESOURCE_EXHAUSTION: nestedTooDeeplyMessage,
}

function mistakesIn(yamlDocument: Document, lineCounter: LineCounter): readonly ParseProblem[] {
  // After a tab, the parser reports spurious errors, so show only the tabs.
  const tabErrors = yamlDocument.errors.filter(({ code }) => code === 'TAB_AS_INDENT')
  return [
    ...(tabErrors.length > 0 ? tabErrors : yamlDocument.errors).map(({ pos: errorRange, code, message }) => ({
      line: lineCounter.linePos(errorRange[0]).line,
      message: ownWords[code] ?? message.replace(/(?<=\w): .*/s, ''),
    })),
    ...droppedTags(yamlDocument).map(offset => ({ line: lineCounter.linePos(offset).line, message: tagMessage })),
    ...keysGivenTwice(yamlDocument).map(({ offset, name }) => ({
      line: lineCounter.linePos(offset).line,
      message: `${JSON.stringify(name)} is there twice`,
    })),
  ]
}

function locate(document: Document, rootValue: unknown, lineCounter: LineCounter): DocumentWithSourcePositions {
  const getNodeAt = (path: ValuePath): unknown => (path.length === 0 ? document.contents : document.getIn(path, true))
  const getKeyNodeAt = (path: ValuePath): unknown => {
    const parent = path.length === 0 ? undefined : getNodeAt(path.slice(0, -1))
    return isMap(parent) ? parent.items.find(({ key }) => isScalar(key) && key.value === path.at(-1))?.key : undefined
  }
  return {
    value: rootValue,
    lineOf(valuePath) {
      for (let prefixLength = valuePath.length; prefixLength >= 0; prefixLength--) {
        const pathPrefix = valuePath.slice(0, prefixLength)
        const sourceOffsetRange = rangeOfNode(getKeyNodeAt(pathPrefix) ?? getNodeAt(pathPrefix))
        if (sourceOffsetRange) return lineCounter.linePos(sourceOffsetRange[0]).line
      }
      return 1
    },
    rangeOf: path => rangeOfNode(getNodeAt(path)),
    nameRangeOf: path => rangeOfNode(getKeyNodeAt(path)),
  }
}

/**
 * Finds duplicate keys. The parser's own check compares each key with every other, which takes minutes in a large file.
 */
function keysGivenTwice(yamlDocument: Document): readonly { offset: number; name: unknown }[] {
  const duplicateKeys: { offset: number; name: unknown }[] = []
  visit(yamlDocument, {
    Map(_, { items }) {
      const seenKeysInMap = new Set<unknown>()
      for (const { key } of items) {
        const keyName = isScalar(key) ? key.value : key
        const keyRange = rangeOfNode(key)
        if (seenKeysInMap.has(keyName) && keyRange) duplicateKeys.push({ offset: keyRange[0], name: keyName })
        seenKeysInMap.add(keyName)
      }
    },
  })
  return duplicateKeys
}

const rangeOfNode = (yamlNode: unknown): Range | undefined =>
  typeof yamlNode === 'object' && yamlNode !== null && 'range' in yamlNode && Array.isArray(yamlNode.range)
    ? [Number(yamlNode.range[0]), Number(yamlNode.range[1])]
    : undefined

/** Formats a path such as `container.docker.image`, `env["my.name"]` or `masters[0].address`. */
export const formatValuePath = (valuePath: ValuePath): string =>
  valuePath
    .map((segment, segmentIndex) => {
      if (typeof segment === 'number') return `[${segment}]`
      if (!/^[\w-]+$/.test(String(segment))) return `[${JSON.stringify(segment)}]`
      return segmentIndex === 0 ? String(segment) : `.${String(segment)}`
    })
    .join('')
