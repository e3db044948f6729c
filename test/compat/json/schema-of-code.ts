// Asks the compiler what each command returns. That includes fields that only rare answers have.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { API, type Checker, type Project, SignatureKind, type Type, TypeFlags } from 'typescript/unstable/sync'
import { below, type Schema, shapeName } from './schema.ts'

/** @throws if a part of an answer has the type `object`, which hides its fields */
export function schemaOfCode(root: string): Schema {
  const api = new API({ cwd: root })
  try {
    const [project] = api.updateSnapshot({ openProjects: [join(root, 'tsconfig.json')] }).getProjects()
    if (!project) throw new Error(`${root} has no tsconfig.json`)
    return describeAll(project.checker, outputsOf(project, root))
  } finally {
    api.close()
  }
}

type Named = readonly [name: string, type: Type]

const fieldsOf = (checker: Checker, type: Type): readonly Named[] =>
  checker.getPropertiesOfType(type).flatMap(field => {
    const inner = checker.getTypeOfSymbol(field)
    return inner && !(inner.flags & (TypeFlags.Undefined | TypeFlags.Never)) ? [[field.name, inner] as const] : []
  })

function outputsOf({ program, checker }: Project, root: string): readonly Named[] {
  const exported = (path: string, name: string): Type => {
    const file = program.getSourceFile(join(root, path))
    const module = file && checker.getSymbolAtLocation(file)
    const symbol = module && checker.getMemberInModuleExports(module, name)
    if (!symbol) throw new Error(`${path} exports no ${name}`)
    return checker.getDeclaredTypeOfSymbol(symbol)
  }
  const commands = readdirSync(join(root, 'commands'), { recursive: true, encoding: 'utf8' })
    .filter(path => path.endsWith('.ts'))
    .map((path): Named => {
      const run = new Map(fieldsOf(checker, exported(join('commands', path), 'default'))).get('run')
      const [signature] = run ? checker.getSignaturesOfType(run, SignatureKind.Call) : []
      const promise = signature && checker.getReturnTypeOfSignature(signature)
      const [answer] = promise?.isTypeReference() ? checker.getTypeArguments(promise) : []
      if (!answer) throw new Error(`${path} has no async run()`)
      return [path.replace(/(\/index)?\.ts$/, '').replaceAll('/', ' '), answer]
    })
  return [...commands, ...fieldsOf(checker, exported('test/compat/json/other-outputs.ts', 'OtherOutputs'))]
}

const plainKinds: readonly (readonly [TypeFlags, string])[] = [
  [TypeFlags.StringLike, 'string'],
  [TypeFlags.NumberLike, 'number'],
  [TypeFlags.BooleanLike, 'boolean'],
  [TypeFlags.Null, 'null'],
  [TypeFlags.Any | TypeFlags.Unknown, 'any'],
]

const isBrandedString = (type: Type): boolean =>
  type.isIntersectionType() && type.getTypes().some(({ flags }) => flags & TypeFlags.String)

/** Such as the known runbooks and those of other releases: in JSON, that is any string. */
const isOpenSetOfWords = (types: readonly Type[]): boolean =>
  types.some(isBrandedString) && types.every(type => isBrandedString(type) || type.isStringLiteralType())

/** Classes with a `toJSON`. */
const writtenAsStrings: readonly string[] = ['Date', 'CommandSuggestion']

function plainKind(type: Type): string | undefined {
  if (isOpenSetOfWords(type.isUnionType() ? type.getTypes() : [type])) return 'string'
  if (type.isStringLiteralType()) return JSON.stringify(type.value)
  return (
    plainKinds.find(([flags]) => type.flags & flags)?.[1] ??
    (writtenAsStrings.includes(type.getSymbol()?.name ?? '') ? 'string' : undefined)
  )
}

function describeAll(checker: Checker, outputs: readonly Named[]): Schema {
  const schema: Schema = {}
  const described = new Set<Type>()
  const note = (answer: string, place: string, kind: string): void => {
    schema[answer] ??= {}
    schema[answer][place] = [...new Set([...(schema[answer][place] ?? []), kind])].toSorted()
  }
  const isLeftOut = (type: Type): boolean =>
    (type.flags & (TypeFlags.Undefined | TypeFlags.Void | TypeFlags.Never)) !== 0 ||
    checker.getSignaturesOfType(type, SignatureKind.Call).length > 0

  function describe(answer: string, place: string, type: Type, above: readonly Type[]): void {
    if (type.flags & TypeFlags.NonPrimitive) throw new Error(`${answer} ${place} has the type object: name its fields`)
    const plain = above.includes(type) ? 'any' : plainKind(type)
    const inside = (at: string, inner: Type): void => describe(answer, at, inner, [...above, type])
    if (plain) note(answer, place, plain)
    else if (type.isUnionType()) for (const member of type.getTypes()) inside(place, member)
    else if (isLeftOut(type)) return
    else if (type.isTypeReference() && checker.isArrayLikeType(type)) {
      note(answer, place, 'array')
      for (const item of checker.getTypeArguments(type)) inside(`${place}[]`, item)
    } else {
      const fields = new Map(fieldsOf(checker, type))
      const shape = shapeName([...fields.keys()], key => [fields.get(key)].find(isWord)?.value)
      if (shape && !(shape === answer && place === '.')) {
        note(answer, place, shape)
        if (described.has(type)) return
        described.add(type)
        describe(shape, '.', type, [])
        return
      }
      note(answer, place, 'object')
      for (const [key, inner] of fields) inside(below(place, key), inner)
      for (const { valueType } of checker.getIndexInfosOfType(type)) inside(below(place, '*'), valueType)
    }
  }

  for (const [answer, type] of outputs) describe(answer, '.', type, [])
  return schema
}

const isWord = (type: Type | undefined): type is Type & { readonly value: string } =>
  type?.isStringLiteralType() === true
