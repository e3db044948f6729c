// Loads a YAML file with the values that Python's `yaml.safe_load` gives.
import { withUnicodeSpaceErrors } from '../unicode-spaces.ts'
import { maxNestingDepth, nestedTooDeeplyMessage, tooManyAliasesMessage } from '../yaml-limits.ts'
import { YamlSyntaxError } from './cursor.ts'
import { parseYamlNodes, type YamlNode, type YamlPair } from './parse.ts'
import { resolvePlainScalar, type YamlScalar } from './scalar-types.ts'

/** A value with the line on which it begins. */
export interface LoadedYaml {
  readonly line: number
  readonly value: YamlScalar | LoadedYaml[] | Map<YamlScalar, LoadedYaml>
}

const maxValues = 1_000_000

/** What PyYAML refuses, and the two separators that it takes for line breaks although editors show none. */
const unprintable = /[^\t\n\x20-\x7e\xa0-\u2027\u202a-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/u

/** @throws YamlSyntaxError for what PyYAML refuses, and for tags and directives that are not supported */
export function loadLikePyYaml(yamlText: string): LoadedYaml {
  const normalizedText = yamlText.replaceAll(/\r\n?|\x85/g, '\n')
  const unprintableCharMatch = unprintable.exec(normalizedText)
  if (unprintableCharMatch) {
    const charCodeHex = unprintableCharMatch[0].charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')
    const badCharLineNumber = normalizedText.slice(0, unprintableCharMatch.index).split('\n').length
    throw new YamlSyntaxError(badCharLineNumber, `there is the invisible character U+${charCodeHex}; delete it`)
  }
  try {
    return construct(parseYamlNodes(normalizedText), 0, { valueCount: 0 })
  } catch (error) {
    if (!(error instanceof YamlSyntaxError)) throw error
    const errors = withUnicodeSpaceErrors(normalizedText, [{ line: error.line, message: error.message }])
    const { line, message } = errors.findLast(problem => problem.line <= error.line) ?? {
      ...error,
      message: error.message,
    }
    throw new YamlSyntaxError(line, message)
  }
}

interface Counter {
  valueCount: number
}

function construct(node: YamlNode, nestingDepth: number, valueCounter: Counter): LoadedYaml {
  const { line, tag } = node
  if (++valueCounter.valueCount > maxValues) throw new YamlSyntaxError(line, tooManyAliasesMessage)
  if (nestingDepth > maxNestingDepth) throw new YamlSyntaxError(line, nestedTooDeeplyMessage)
  if (node.kind === 'scalar') return { line, value: constructScalar(node) }
  if (tag && tag !== '!' && tag !== (node.kind === 'map' ? '!!map' : '!!seq')) throw unsupportedTagError(line)
  const buildChild = (childNode: YamlNode) => construct(childNode, nestingDepth + 1, valueCounter)
  return { line, value: node.kind === 'list' ? node.items.map(buildChild) : constructMap(node.pairs, buildChild) }
}

const isPlainWord = (yamlNode: YamlNode, expectedWord: string): boolean =>
  yamlNode.kind === 'scalar' && yamlNode.isPlain && !yamlNode.tag && yamlNode.text === expectedWord

/** The last of two equal keys wins, and a map's own keys win over those that `<<` merges into it. */
function constructMap(pairs: readonly YamlPair[], build: (node: YamlNode) => LoadedYaml): Map<YamlScalar, LoadedYaml> {
  const valueByKey = new Map<YamlScalar, LoadedYaml>()
  for (const [mergeKeyNode, mergeSourceNode] of pairs.filter(([keyNode]) => isPlainWord(keyNode, '<<'))) {
    const mergeSource = build(mergeSourceNode)
    for (const { value } of Array.isArray(mergeSource.value) ? mergeSource.value.toReversed() : [mergeSource]) {
      if (!(value instanceof Map)) throw new YamlSyntaxError(mergeKeyNode.line, '<< needs a map, or a list of maps')
      for (const [inheritedKey, inheritedValue] of value) valueByKey.set(inheritedKey, inheritedValue)
    }
  }
  for (const [key, valueNode] of pairs.filter(([keyNode]) => !isPlainWord(keyNode, '<<'))) {
    const resolvedKey = isPlainWord(key, '=') ? '=' : build(key).value
    if (typeof resolvedKey === 'object' && resolvedKey !== null)
      throw new YamlSyntaxError(key.line, 'a key is a list or a map, as in a {{ placeholder }} that was not filled in')
    valueByKey.set(resolvedKey, build(valueNode))
  }
  return valueByKey
}

const typesOfTags: Readonly<Record<string, string>> = {
  '!!int': 'bigint',
  '!!float': 'number',
  '!!bool': 'boolean',
  '!!null': 'object',
}

function constructScalar({ text, isPlain, tag, line }: Extract<YamlNode, { kind: 'scalar' }>): YamlScalar {
  if (tag === '!!str' || (!tag && !isPlain)) return text
  if (text === '=' || text === '<<') throw new YamlSyntaxError(line, `a lone ${text} needs quotes`)
  const resolvedScalar = resolvePlainScalar(text)
  if (tag && tag !== '!' && typesOfTags[tag] !== typeof resolvedScalar) throw unsupportedTagError(line)
  return resolvedScalar
}

const unsupportedTagError = (lineNumber: number): YamlSyntaxError =>
  new YamlSyntaxError(
    lineNumber,
    'a value begins with a tag (!) that is not supported; remove it, or put the value in quotes',
  )
