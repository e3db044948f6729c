// Parses the structure of a YAML document as PyYAML does, which accepts much that the standard forbids.
import { maxNestingDepth, nestedTooDeeplyMessage } from '../yaml-limits.ts'
import { Cursor } from './cursor.ts'
import { isAtPlainScalar, readBlockScalar, readPlainScalar, readQuotedScalar } from './scalars.ts'

export type YamlPair = readonly [key: YamlNode, value: YamlNode]

type Content =
  | { readonly kind: 'scalar'; readonly text: string; readonly isPlain: boolean }
  | { readonly kind: 'list'; readonly items: readonly YamlNode[] }
  | { readonly kind: 'map'; readonly pairs: readonly YamlPair[] }

/** An alias is the node of its anchor. */
export type YamlNode = Content & { readonly line: number; readonly tag?: string }

/** @throws YamlSyntaxError */
export const parseYamlNodes = (text: string): YamlNode => new Parser(text).readDocument()

const anchorPattern = /&[\w-]+(?=[ \t\n?:,\]}%@`]|$)/y
const aliasPattern = /\*[\w-]+(?=[ \t\n?:,\]}%@`]|$)/y
const tagPattern = /![^ \t\n]*/y

/** The longest key that needs no `?` before it. */
const maxKeyLength = 1024

class Parser {
  readonly #cursor: Cursor
  /** An anchor has no node while that is being read. */
  readonly #anchors = new Map<string, YamlNode | undefined>()
  #depth = 0

  constructor(text: string) {
    this.#cursor = new Cursor(text)
  }

  readDocument(): YamlNode {
    const cursor = this.#cursor
    const takeMarker = (marker: string): boolean => {
      cursor.skipBlank()
      return cursor.column === 0 && cursor.isAt(marker) && cursor.take(/.../y) !== ''
    }
    cursor.skipBlank()
    const version = cursor.column === 0 && cursor.take(/%YAML +1\.\d+(?=[ \n])/y)
    if (!takeMarker('---') && (version || cursor.next === '%'))
      cursor.fail('of the directives, only %YAML before --- is supported')
    const root = this.#readBlockNode(-1, 'value')
    let hasEnded = false
    while (takeMarker('...')) hasEnded = true
    if (cursor.next === undefined) return root
    return hasEnded || cursor.isAtDocumentEnd ? cursor.fail('a second document begins') : this.#failAtStrayText()
  }

  /** After `-` or `?`, a node is an `item`, in which a list or map may begin on the same line. */
  #readBlockNode(parentColumn: number, context: 'item' | 'value', mayBeUnindentedList = false): YamlNode {
    const cursor = this.#cursor
    const readContent = (mayBeCollection: boolean): YamlNode | undefined => {
      const emptyNode = this.#empty()
      cursor.skipBlank()
      const { column, line } = cursor
      if (cursor.isAtDocumentEnd || column < parentColumn) return emptyNode
      if (cursor.next === '|' || cursor.next === '>')
        return { kind: 'scalar', text: readBlockScalar(cursor, parentColumn), isPlain: false, line }
      if (column === parentColumn && !(mayBeUnindentedList && cursor.isAt('-'))) return emptyNode
      if (!mayBeCollection && !cursor.isFirstOnLine) return undefined
      if (cursor.isAt('-')) return this.#nest(() => this.#readBlockList(column))
      return cursor.isAt('?') || this.#isAtKey() ? this.#nest(() => this.#readBlockMap(column)) : undefined
    }
    const afterProperty = (): YamlNode => readContent(false) ?? this.#readInline(parentColumn, afterProperty)
    return readContent(context === 'item') ?? this.#readInline(parentColumn, afterProperty)
  }

  #readBlockList(column: number): YamlNode {
    const [cursor, items, { line }] = [this.#cursor, [] as YamlNode[], this.#cursor]
    do {
      cursor.pos++
      items.push(this.#readBlockNode(column, 'item'))
    } while (this.#goesOnAt(column) && cursor.isAt('-'))
    return { kind: 'list', items, line }
  }

  #readBlockMap(column: number): YamlNode {
    const [cursor, pairs, { line }] = [this.#cursor, [] as YamlPair[], this.#cursor]
    const readKey = (): YamlNode => {
      cursor.take(/ */y)
      return cursor.isAt(':') ? this.#empty() : this.#readInline(column, readKey)
    }
    do {
      if (cursor.isAt('?')) {
        cursor.pos++
        const key = this.#readBlockNode(column, 'item', true)
        const hasValue = this.#goesOnAt(column) && cursor.isAt(':') && cursor.take(/:/y)
        pairs.push([key, hasValue ? this.#readBlockNode(column, 'item', true) : this.#empty()])
      } else {
        if (!this.#isAtKey()) cursor.fail('a key with a colon and a space is expected; check the indentation')
        const key = readKey()
        cursor.take(/ *:/y)
        pairs.push([key, this.#readBlockNode(column, 'value', true)])
      }
    } while (this.#goesOnAt(column))
    return { kind: 'map', pairs, line }
  }

  /** Moves to the next entry of a block, and returns false if the block has ended. */
  #goesOnAt(column: number): boolean {
    const cursor = this.#cursor
    cursor.skipBlank()
    if (cursor.isAtDocumentEnd) return false
    if (cursor.column > column || !cursor.isFirstOnLine) this.#failAtStrayText()
    return cursor.column === column
  }

  #failAtStrayText(): never {
    const cursor = this.#cursor
    if (cursor.isFirstOnLine) return cursor.fail('the indentation fits no line above')
    return cursor.fail(
      cursor.next === ':'
        ? 'a value contains a colon and a space; put it in quotes, or check the indentation'
        : 'there is more text after the end of a value',
    )
  }

  /** True if a key and its colon follow on this line. */
  #isAtKey(): boolean {
    const cursor = this.#cursor
    const { pos, line } = cursor
    return cursor.lookAhead(() => {
      while (cursor.take(anchorPattern) || cursor.take(tagPattern)) cursor.take(/ */y)
      if (cursor.next === '"' || cursor.next === "'") readQuotedScalar(cursor)
      else if (isAtPlainScalar(cursor, false)) readPlainScalar(cursor, cursor.column)
      else cursor.take(aliasPattern)
      cursor.take(/ */y)
      return cursor.isAt(':') && cursor.line === line && cursor.pos > pos && cursor.pos - pos <= maxKeyLength
    })
  }

  /** Reads a node that needs no lines of its own. `readRest` reads what follows an anchor or a tag. */
  #readInline(parentColumn: number | undefined, readRest: () => YamlNode): YamlNode {
    const cursor = this.#cursor
    const { line, next } = cursor
    if (next === '[' || next === '{') return this.#nest(() => this.#readFlowCollection())
    if (next === '"' || next === "'") return { kind: 'scalar', text: readQuotedScalar(cursor), isPlain: false, line }
    if (isAtPlainScalar(cursor, parentColumn === undefined))
      return { kind: 'scalar', text: readPlainScalar(cursor, parentColumn), isPlain: true, line }
    const alias = cursor.take(aliasPattern).slice(1)
    if (alias) return this.#anchors.get(alias) ?? cursor.fail('an alias (*) has no anchor (&) above it')
    return this.#readWithProperty(readRest)
  }

  #readWithProperty(readRest: () => YamlNode): YamlNode {
    const cursor = this.#cursor
    const tag = cursor.take(tagPattern)
    cursor.take(/ +(?=&)/y)
    const anchor = cursor.take(anchorPattern).slice(1)
    if (!tag && !anchor) cursor.fail('a value begins with a special character; put it in quotes')
    if (this.#anchors.has(anchor)) cursor.fail('an anchor (&) is there twice')
    if (anchor) this.#anchors.set(anchor, undefined)
    if (cursor.lookAhead(() => cursor.take(/ *[*&]/y))) cursor.fail('an anchor or alias follows an anchor or tag')
    const content = this.#nest(readRest)
    if (tag && content.tag) cursor.fail('a value has two tags (!)', content.line)
    const node = tag ? { ...content, tag } : content
    if (anchor) this.#anchors.set(anchor, node)
    return node
  }

  #readFlowCollection(): YamlNode {
    const [cursor, { line }] = [this.#cursor, this.#cursor]
    const end = cursor.take(/[[{]/y) === '[' ? ']' : '}'
    const [items, pairs]: [YamlNode[], YamlPair[]] = [[], []]
    for (cursor.skipBlank(); cursor.next !== end; cursor.skipBlank()) {
      if (cursor.isAtDocumentEnd) cursor.fail(`a closing ${end} is missing`, line)
      const [key, value] = this.#readFlowEntry()
      if (end === '}') pairs.push([key, value ?? this.#empty()])
      else items.push(value ? { kind: 'map', pairs: [[key, value]], line: key.line } : key)
      cursor.skipBlank()
      if (cursor.next !== end && !cursor.isAtDocumentEnd && !cursor.take(/,/y))
        cursor.fail(`a comma or the closing ${end} of line ${line} is missing`)
    }
    cursor.pos++
    return end === ']' ? { kind: 'list', items, line } : { kind: 'map', pairs, line }
  }

  #readFlowEntry(): readonly [key: YamlNode, value?: YamlNode] {
    const cursor = this.#cursor
    const { pos, line } = cursor
    const readOptional = (): YamlNode => {
      cursor.skipBlank()
      return ',:]}'.includes(cursor.next ?? ',') ? this.#empty() : this.#readInline(undefined, readOptional)
    }
    const isExplicit = cursor.take(/\?/y) !== ''
    const key = isExplicit ? readOptional() : this.#readInline(undefined, readOptional)
    cursor.skipBlank()
    const mayHaveValue = isExplicit || (cursor.line === line && cursor.pos - pos <= maxKeyLength)
    if (mayHaveValue && cursor.take(/:/y)) return [key, readOptional()]
    return isExplicit ? [key, this.#empty()] : [key]
  }

  #empty(): YamlNode {
    return { kind: 'scalar', text: '', isPlain: true, line: this.#cursor.line }
  }

  #nest(readNode: () => YamlNode): YamlNode {
    if (++this.#depth > maxNestingDepth) this.#cursor.fail(nestedTooDeeplyMessage)
    const node = readNode()
    this.#depth--
    return node
  }
}
