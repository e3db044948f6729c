// Limits the work that a YAML file can cause: its tokens before it is parsed, its aliases before they are expanded.
import { isAlias, isCollection, isMap, isNode, isPair, isScalar, isSeq, Lexer, type Node } from 'yaml'

/** The deepest nesting that is accepted. Deeper nesting would exhaust the stack of any code that walks the value. */
export const maxNestingDepth = 200

export const nestedTooDeeplyMessage = 'it is nested too deeply'
export const tooManyAliasesMessage = 'its aliases stand for too many values'

const maxValues = 2_000_000
/** The parser searches the whole document for each alias, so an alias counts as this many values. */
const costOfAlias = 200

/** Counts words and brackets, for each of which the parser needs about 600 bytes. One line can hold millions. */
export function hasMoreYamlTokensThan(yamlText: string, maxTokens: number): boolean {
  if (yamlText.length <= maxTokens) return false
  let tokenCount = 0
  for (const token of new Lexer().lex(yamlText)) if (token.trim() !== '' && ++tokenCount > maxTokens) return true
  return false
}

export class InvalidYamlError extends Error {
  /** The offset in characters from the start of the text. */
  readonly charOffset: number
  constructor(offendingYamlNode: Node, message: string) {
    super(message)
    this.charOffset = offendingYamlNode.range?.[0] ?? 0
  }
}

/** Checks the contents of all documents in a file against the limits. @throws InvalidYamlError */
export function checkYamlExpansionLimits(documentRoots: readonly unknown[]): void {
  const nodeByAnchor = new Map<string, Node>()
  const targetByAlias = new Map<Node, Node | undefined>()
  const resolveAlias = (yamlNode: unknown) => (isAlias(yamlNode) ? targetByAlias.get(yamlNode) : yamlNode)
  let expandedValueCount = 0
  const visitNode = (yamlNode: unknown, depth: number, viaAlias: boolean): void => {
    if (!isNode(yamlNode)) return
    expandedValueCount += isAlias(yamlNode) ? costOfAlias : 1
    if (expandedValueCount > maxValues) throw new InvalidYamlError(yamlNode, tooManyAliasesMessage)
    if (depth > maxNestingDepth) throw new InvalidYamlError(yamlNode, nestedTooDeeplyMessage)
    if (isAlias(yamlNode)) {
      if (!viaAlias) targetByAlias.set(yamlNode, nodeByAnchor.get(yamlNode.source))
      if (!resolveAlias(yamlNode))
        throw new InvalidYamlError(yamlNode, 'an alias (*) has no anchor above it; if it is a value, put it in quotes')
      visitNode(resolveAlias(yamlNode), depth, true)
    } else if (yamlNode.anchor && !viaAlias) nodeByAnchor.set(yamlNode.anchor, yamlNode)
    for (const item of isCollection(yamlNode) ? yamlNode.items : []) {
      for (const childNode of isPair(item) ? [item.key, item.value] : [item]) visitNode(childNode, depth + 1, viaAlias)
      if (!isPair(item) || !isScalar(item.key) || item.key.source !== '<<' || item.key.type !== 'PLAIN') continue
      const mergeSource = resolveAlias(item.value)
      if (!(isSeq(mergeSource) ? mergeSource.items.map(resolveAlias) : [mergeSource]).every(isMap))
        throw new InvalidYamlError(item.key, 'a merge key needs an object or a list of objects, as in <<: *defaults')
    }
  }
  for (const documentRoot of documentRoots) {
    nodeByAnchor.clear()
    visitNode(documentRoot, 0, false)
  }
}
