// Asks the compiler for the types of the fields in a JSON answer.
import { join } from 'node:path'
import { API, type Checker, SignatureKind, type Type, TypeFlags } from 'typescript/sync'
import { root } from '../pages.ts'

/** A command's file, or a file and a function of it. */
export type AnswerSource = readonly [path: string, functionName?: string]

/** Returns the JSON types at a path such as `checks[].id`, and none if the answer has no such field. */
export type DescribeField = (source: AnswerSource, path: string) => readonly string[]

export function withJsonTypes<T>(work: (describeField: DescribeField) => T): T {
  const api = new API({ cwd: root })
  try {
    const [project] = api.createSnapshot({ openProjects: [join(root, 'tsconfig.source.json')] }).getProjects()
    if (!project) throw new Error(`${root} has no tsconfig.source.json`)
    const { program, checker } = project
    const findAnswer = ([path, functionName]: AnswerSource): readonly Type[] => {
      const file = program.getSourceFile(join(root, path))
      const module = file && checker.getSymbolAtLocation(file)
      const symbol = module && checker.getMemberInModuleExports(module, functionName ?? 'default')
      if (!symbol) return []
      const [callable] = functionName
        ? [checker.getTypeOfSymbol(symbol)]
        : descend(checker, checker.getDeclaredTypeOfSymbol(symbol), 'run')
      const [signature] = callable ? checker.getSignaturesOfType(callable, SignatureKind.Call) : []
      const result = signature && checker.getReturnTypeOfSignature(signature)
      if (!result) return []
      return !functionName && result.isTypeReference() ? checker.getTypeArguments(result) : [result]
    }
    return work((source, path) => {
      const types = (path.match(/\[\]|\w+/g) ?? []).reduce(
        (outer, key) => outer.flatMap(listMembers).flatMap(type => descend(checker, type, key)),
        findAnswer(source),
      )
      return [...new Set(types.flatMap(type => nameTypes(checker, type)))].toSorted()
    })
  } finally {
    api.close()
  }
}

const listMembers = (type: Type): readonly Type[] => (type.isUnionType() ? type.getTypes() : [type])

function descend(checker: Checker, type: Type, key: string): readonly Type[] {
  if (key === '[]') return type.isTypeReference() && checker.isArrayLikeType(type) ? checker.getTypeArguments(type) : []
  const field = checker.getPropertiesOfType(type).find(({ name }) => name === key)
  const fieldType = field && checker.getTypeOfSymbol(field)
  return fieldType ? [fieldType] : []
}

const plainTypes: readonly (readonly [TypeFlags, readonly string[]])[] = [
  [TypeFlags.Undefined | TypeFlags.Never, []],
  [TypeFlags.StringLike, ['string']],
  [TypeFlags.NumberLike, ['number']],
  [TypeFlags.BooleanLike, ['boolean']],
  [TypeFlags.Null, ['null']],
]

/** Classes with a `toJSON`. */
const writtenAsStrings: readonly string[] = ['Date', 'CommandSuggestion']

function nameTypes(checker: Checker, type: Type): readonly string[] {
  if (type.isUnionType()) return type.getTypes().flatMap(member => nameTypes(checker, member))
  const isBranded = type.isIntersectionType() && type.getTypes().some(({ flags }) => flags & TypeFlags.String)
  if (isBranded || writtenAsStrings.includes(type.getSymbol()?.name ?? '')) return ['string']
  if (type.isStringLiteralType()) return [JSON.stringify(type.value)]
  return plainTypes.find(([flags]) => type.flags & flags)?.[1] ?? [checker.isArrayLikeType(type) ? 'list' : 'object']
}
