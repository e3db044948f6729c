// Parses JSON with optional comments, and records the position of each value.

import type { DocumentWithSourcePositions, ParsedDocument, ParseProblem, ValuePath } from './located-text.ts'
import { findMarkdownFence } from './markdown-fence.ts'
import { maxNestingDepth } from './yaml-limits.ts'

// Time and memory depend on these numbers, not on the bytes. An app has about 100 values, 20 of them objects or lists.
const maxValues = 5_000_000
const maxCollections = 1_000_000

/**
 * The offsets of all values, which are numbered in the order in which they begin. Flat arrays, because a file may have
 * millions of values.
 */
interface Positions {
  readonly starts: Uint32Array
  readonly ends: Uint32Array
  /** Where the value's name begins. 0 if it is not in an object. */
  readonly nameStarts: Uint32Array
  /** The number of the first value that follows this one and all in it. */
  readonly siblings: Uint32Array
}

class NotJson extends Error {
  readonly offset: number
  constructor(errorCharOffset: number, message: string) {
    super(message)
    this.offset = errorCharOffset
  }
}

/** Parses JSON much faster than the YAML parser, which takes minutes for a few megabytes. */
export function parseJsonWithLocations(text: string): ParsedDocument {
  if (text.trim() === '') return { problems: [{ line: 1, message: 'it is empty' }] }
  const scanner = new Scanner(text)
  try {
    const document = locate(text, JSON.parse(scanner.scanAll()), scanner.positions)
    return { ...document, notStrictJson: describeLeftOut(text, scanner.firstLeftOutOffset) }
  } catch (error) {
    if (!(error instanceof NotJson)) throw error
    return { problems: [findMarkdownFence(text) ?? { line: lineCounter(text)(error.offset), message: error.message }] }
  }
}

function describeLeftOut(text: string, offset: number): ParseProblem | undefined {
  const char = text[offset]
  if (char === undefined) return undefined

  const line = lineCounter(text)(offset)
  if (char === ',') return { line, message: 'a comma before a closing bracket' }
  return { line, message: char === '/' || char === '#' ? 'a comment' : 'an unusual space' }
}

/** Checks the text and records positions. It leaves the values to JSON.parse, which builds them faster and smaller. */
class Scanner {
  readonly positions: Positions
  /** Where the text first differs from strict JSON. */
  firstLeftOutOffset = Infinity
  readonly #text: string
  #offset = 0
  #valueCount = 0
  #collectionCount = 0
  /** The text before `#keptUpTo`, without what JSON.parse would refuse. */
  readonly #keptPieces: string[] = []
  #keptUpTo = 0

  constructor(text: string) {
    this.#text = text
    // Pages that are never written take no memory.
    const makeArray = () => new Uint32Array(Math.min(maxValues, text.length))
    this.positions = { starts: makeArray(), ends: makeArray(), nameStarts: makeArray(), siblings: makeArray() }
  }

  /** Returns the text as strict JSON. */
  scanAll(): string {
    this.#scanValue(0, 0)
    if (this.#next() !== undefined) this.#expected('the end of the file')
    return this.#keptPieces.join('') + this.#text.slice(this.#keptUpTo)
  }

  /** The next character that is neither space nor comment. */
  #next(): string | undefined {
    for (;;) {
      const char = this.#text[this.#offset]
      if (char === ' ' || char === '\n' || char === '\t' || char === '\r') this.#offset++
      else if (char === undefined || !mayBeIgnored.test(char)) return char
      else {
        const ignoredStartOffset = this.#offset
        if (!this.#skip(ignored)) return char
        this.#leaveOut(ignoredStartOffset, this.#offset)
      }
    }
  }

  /** Moves past a match of the sticky pattern. Returns false if there is none. */
  #skip(stickyPattern: RegExp): boolean {
    stickyPattern.lastIndex = this.#offset
    if (!stickyPattern.test(this.#text)) return false
    this.#offset = stickyPattern.lastIndex
    return true
  }

  #leaveOut(cutStart: number, cutEnd: number): void {
    const isByteOrderMark = cutStart === 0 && this.#text.startsWith('\uFEFF')
    if (!isByteOrderMark) this.firstLeftOutOffset = Math.min(this.firstLeftOutOffset, cutStart)

    const textBeforeCut = this.#text.slice(this.#keptUpTo, cutStart).trim()
    if (textBeforeCut !== '') this.#keptPieces.push(textBeforeCut)
    this.#keptUpTo = cutEnd
  }

  #leaveOutLastComma(commaOffset: number): void {
    this.firstLeftOutOffset = Math.min(this.firstLeftOutOffset, commaOffset)
    if (commaOffset >= this.#keptUpTo) this.#leaveOut(commaOffset, commaOffset + 1)
    else this.#keptPieces.push(this.#keptPieces.pop()?.slice(0, -1) ?? '')
  }

  #fail(errorMessage: string, errorOffset = this.#offset): never {
    throw new NotJson(errorOffset, errorMessage)
  }

  #expected(expectedText: string): never {
    if (this.#offset >= this.#text.length) this.#fail(`the file ends where ${expectedText} is missing`)
    // What stands there may be a secret.
    return this.#fail(`expected ${expectedText} in column ${this.#offset - this.#text.lastIndexOf('\n', this.#offset)}`)
  }

  #scanValue(nestingDepth: number, nameStartOffset: number): void {
    const firstChar = this.#next()
    const valueIndex = this.#valueCount++
    if (valueIndex === maxValues) this.#fail(`it has more than ${maxValues / 1e6} million values; split it`)
    const { starts, ends, nameStarts, siblings: nextSiblingIndexes } = this.positions
    starts[valueIndex] = this.#offset
    nameStarts[valueIndex] = nameStartOffset
    if (firstChar === '"') this.#scanText()
    else if (firstChar === '{' || firstChar === '[') this.#scanCollection(firstChar === '{' ? '}' : ']', nestingDepth)
    else if (!this.#skip(literal)) this.#expected('a value')
    ends[valueIndex] = this.#offset
    nextSiblingIndexes[valueIndex] = this.#valueCount
  }

  /** Returns the text's value if it has escapes. Otherwise that is what stands between the quotes. */
  #scanText(): string | undefined {
    if (this.#skip(plainText)) return undefined
    const openingQuoteOffset = this.#offset
    const closingQuoteOffset = closingQuote(this.#text, openingQuoteOffset)
    const quotedText = this.#text.slice(openingQuoteOffset, closingQuoteOffset + 1)
    if (closingQuoteOffset < 0 || quotedText.includes('\n')) this.#fail('a closing quote is missing')
    this.#offset = closingQuoteOffset + 1
    try {
      return JSON.parse(quotedText)
    } catch {
      return this.#fail('a text has a control character or a wrong escape', openingQuoteOffset)
    }
  }

  /** Scans an object or a list. A comma may stand before the closing bracket, as many editors allow. */
  #scanCollection(closer: '}' | ']', nestingDepth: number): void {
    if (nestingDepth === maxNestingDepth) this.#fail(`there are more than ${maxNestingDepth} levels of brackets`)
    if (++this.#collectionCount > maxCollections)
      this.#fail(`it has more than ${maxCollections / 1e6} million objects and lists; split it`)
    const seenPropertyNames = closer === '}' ? new Set<string>() : undefined
    let lastCommaOffset: number | undefined
    this.#offset++
    while (this.#next() !== closer) {
      this.#scanValue(nestingDepth + 1, seenPropertyNames ? this.#scanName(seenPropertyNames) : 0)
      lastCommaOffset = this.#next() === ',' ? this.#offset++ : undefined
      if (lastCommaOffset === undefined && this.#text[this.#offset] !== closer) this.#expected(`a comma or ${closer}`)
    }
    if (lastCommaOffset !== undefined) this.#leaveOutLastComma(lastCommaOffset)
    this.#offset++
  }

  /** Scans a name and its colon, and returns where it begins. */
  #scanName(seenNames: Set<string>): number {
    const nameStart = this.#offset
    if (this.#text[nameStart] !== '"') this.#expected('a name in quotes')
    const propertyName = this.#scanText() ?? this.#text.slice(nameStart + 1, this.#offset - 1)
    if (seenNames.has(propertyName)) this.#fail(`${JSON.stringify(propertyName)} is there twice`)
    seenNames.add(propertyName)
    if (this.#next() !== ':') this.#expected('a colon')
    this.#offset++
    return nameStart
  }
}

const literal = /(?:true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)(?![^\s,:[\]{}"])/y
/** A text without escapes and control characters. */
const plainText = /"[ !#-[\]-\uffff]*"/y
const mayBeIgnored = /[\s\uFEFF/#]/
/** Matches one run of whitespace or one comment. Matching millions of them at once would exhaust the stack. */
const ignored = /[\s\uFEFF]+|\/\/[^\n]*|\/\*[\s\S]*?\*\/|#[^\n]*/y

/** Returns the index of the closing quote, or -1 if there is none. */
function closingQuote(text: string, openingQuoteOffset: number): number {
  for (let offset = text.indexOf('"', openingQuoteOffset + 1); offset >= 0; offset = text.indexOf('"', offset + 1)) {
    let backslashCount = 0
    while (text[offset - backslashCount - 1] === '\\') backslashCount++
    if (backslashCount % 2 === 0) return offset
  }
  return -1
}

function lineCounter(text: string): (charOffset: number) => number {
  const starts = [0]
  for (let eolAt = text.indexOf('\n'); eolAt >= 0; eolAt = text.indexOf('\n', eolAt + 1)) starts.push(eolAt + 1)
  return charOffset => {
    let [lowLineIndex, highLineIndex] = [0, starts.length]
    while (highLineIndex - lowLineIndex > 1) {
      const middleLineIndex = (lowLineIndex + highLineIndex) >> 1
      if ((starts[middleLineIndex] ?? 0) <= charOffset) lowLineIndex = middleLineIndex
      else highLineIndex = middleLineIndex
    }
    return lowLineIndex + 1
  }
}

function locate(
  jsonText: string,
  rootValue: unknown,
  { starts, ends, nameStarts, siblings }: Positions,
): DocumentWithSourcePositions {
  const getNameRange = (valueIndex: number): readonly [number, number] | undefined => {
    const nameStartOffset = nameStarts[valueIndex]
    return nameStartOffset ? [nameStartOffset, closingQuote(jsonText, nameStartOffset) + 1] : undefined
  }
  const listMemberIndexes = (parentIndex: number): readonly number[] => {
    const memberIndexes: number[] = []
    for (let index = parentIndex + 1; index < (siblings[parentIndex] ?? 0); index = siblings[index] ?? Infinity)
      memberIndexes.push(index)
    return memberIndexes
  }
  /** Returns a function that finds the number of a member by its name or index. */
  const buildMemberLookup = (parentIndex: number): ((nameOrArrayIndex: PropertyKey) => number | undefined) => {
    const indexes = listMemberIndexes(parentIndex)
    if (!nameStarts[parentIndex + 1]) return position => (typeof position === 'number' ? indexes[position] : undefined)
    const indexByName = new Map<string, number>()
    for (const index of indexes) indexByName.set(JSON.parse(jsonText.slice(...(getNameRange(index) ?? []))), index)
    return key => indexByName.get(String(key))
  }
  // Findings come from all over the file, so keep the index of each collection that is slow to make one for.
  const lookupByParent = new Map<number, ReturnType<typeof buildMemberLookup>>()
  const findMemberIndex = (parent: number, nameOrArrayIndex: PropertyKey): number | undefined => {
    const lookUpIndex = lookupByParent.get(parent) ?? buildMemberLookup(parent)
    if ((ends[parent] ?? 0) - (starts[parent] ?? 0) > maxCharsWithoutIndex) lookupByParent.set(parent, lookUpIndex)
    return lookUpIndex(nameOrArrayIndex)
  }
  /** Returns the numbers of the root and of each path segment, stopping at the first that does not exist. */
  const findIndexesOnPath = (valuePath: ValuePath): readonly number[] => {
    const valueIndexesOnPath = [0]
    for (const pathSegment of valuePath) {
      const memberIndex = findMemberIndex(valueIndexesOnPath.at(-1) ?? 0, pathSegment)
      if (memberIndex === undefined) break
      valueIndexesOnPath.push(memberIndex)
    }
    return valueIndexesOnPath
  }
  let getLineAt: ((charOffset: number) => number) | undefined
  return {
    value: rootValue,
    lineOf(path) {
      const nearestValueIndex = findIndexesOnPath(path).at(-1) ?? 0
      getLineAt ??= lineCounter(jsonText)
      return getLineAt(nameStarts[nearestValueIndex] || (starts[nearestValueIndex] ?? 0))
    },
    rangeOf(path) {
      const valueIndex = findIndexesOnPath(path)[path.length]
      return valueIndex === undefined ? undefined : [starts[valueIndex] ?? 0, ends[valueIndex] ?? 0]
    },
    nameRangeOf(path) {
      const valueIndex = findIndexesOnPath(path)[path.length]
      return valueIndex === undefined ? undefined : getNameRange(valueIndex)
    },
  }
}

const maxCharsWithoutIndex = 4096
