// Describes the types, limits and defaults of fields, and reads values as Marathon does.
import { isJson, isObject, type Json } from '../../../base/same-json.ts'
import { DefinitionValueWithPath } from '../definition-node.ts'
import { type DefinitionIssue, formatFieldName } from './definition-issue.ts'

interface Options {
  readonly required?: true
  readonly default?: Json
  /** An older default, which applied before the given minor version. */
  readonly oldDefault?: readonly [minor: number, value: Json]
  /** The minor version that introduced the field. */
  readonly sinceMinor?: number
  /** The minimum of a number, or the minimum length of a text or list. */
  readonly min?: number
  readonly max?: number
  readonly pattern?: TextValidatorWithAdvice
  /** Keeps an empty list or map. By default, an empty one is treated as absent. */
  readonly keepsEmpty?: true
  /** True if the list's order and duplicates don't matter. */
  readonly isSet?: true
  /** Rejects values that are not objects. By default, Marathon reads them as an empty object. */
  readonly strict?: true
}

export interface TextValidatorWithAdvice {
  test(text: string): boolean
  readonly suggestion: string
}

export type FieldShapes = Readonly<Record<string, FieldShape>>

type Plain = Options &
  (
    | { readonly type: 'text' | 'number' | 'int' | 'long' | 'flag' | 'date' | 'status' }
    | { readonly type: 'word'; readonly words: readonly string[] }
    | { readonly type: 'list' | 'map'; readonly itemShape: FieldShape }
    | { readonly type: 'object'; readonly fields: FieldShapes }
  )

export type FieldShape =
  Plain | (Options & { readonly type: 'either'; readonly pick: (fieldValue: DefinitionValueWithPath) => Plain })

const simple =
  (fieldType: 'text' | 'number' | 'int' | 'long' | 'flag' | 'date' | 'status', defaultOptions: Options = {}) =>
  (fieldOptions: Options = {}): Plain => ({ type: fieldType, ...defaultOptions, ...fieldOptions })

const namePattern: TextValidatorWithAdvice = {
  test: candidateName => /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/.test(candidateName),
  suggestion: 'use lower-case letters, digits and hyphens, with a letter or digit at both ends',
}

export const fieldShapeBuilders = {
  text: simple('text'),
  requiredText: simple('text', { required: true, min: 1 }),
  name: simple('text', { min: 1, max: 63, pattern: namePattern }),
  portName: simple('text', { min: 1, pattern: namePattern }),
  path: simple('text', { min: 1, max: 1024 }),
  amount: simple('number', { min: 0 }),
  int: simple('int'),
  count: simple('int', { min: 0 }),
  long: simple('long', { min: 0 }),
  port: simple('int', { min: 0, max: 65_535 }),
  flag: simple('flag'),
  /** `date` and `status` fields are written by Marathon, and are not part of a definition. */
  date: simple('date'),
  status: simple('status'),
  /** A field that holds one of the given words. Marathon ignores their case. */
  word: (words: readonly string[], options: Options = {}): Plain => ({ type: 'word', words, ...options }),
  list: (itemShape: FieldShape, options: Options = {}): Plain => ({ type: 'list', itemShape, ...options }),
  set: (itemShape: FieldShape, options: Options = {}): Plain => ({ type: 'list', itemShape, isSet: true, ...options }),
  map: (itemShape: FieldShape, options: Options = {}): Plain => ({ type: 'map', itemShape, ...options }),
  labels: (options: Options = {}): Plain => ({ type: 'map', itemShape: { type: 'text' }, ...options }),
  object: (subShapes: FieldShapes, options: Options = {}): Plain => ({ type: 'object', fields: subShapes, ...options }),
  either: (pickShape: (fieldValue: DefinitionValueWithPath) => Plain, options: Options = {}): FieldShape => ({
    type: 'either',
    pick: pickShape,
    ...options,
  }),
}

export const pickFieldShapeForValue = (shape: FieldShape, fieldValue: unknown): Plain =>
  shape.type === 'either' ? shape.pick(new DefinitionValueWithPath(fieldValue)) : shape

export const getFieldDefault = (shape: FieldShape, minorVersion: number): Json | undefined =>
  shape.oldDefault && minorVersion < shape.oldDefault[0] ? shape.oldDefault[1] : shape.default

export const isFieldWrittenByMarathon = ({ type }: FieldShape): boolean => type === 'status' || type === 'date'

export const isNullOrEmpty = (rawValue: unknown): boolean =>
  rawValue === undefined || rawValue === null || (typeof rawValue === 'object' && Object.keys(rawValue).length === 0)

export const isEmptyValueTreatedAsAbsent = (shape: FieldShape, fieldValue: unknown): boolean =>
  (shape.type === 'list' || shape.type === 'map') && !shape.keepsEmpty && isNullOrEmpty(fieldValue)

function isKeptInCopy(shape: FieldShape, fieldValue: Json): boolean {
  if (isFieldWrittenByMarathon(shape)) return false
  // An empty value must stay if the field has a default, which would otherwise take its place.
  if (shape.default !== undefined) return true
  return !isEmptyValueTreatedAsAbsent(shape, fieldValue)
}

/** For each type: Marathon's name for it, our name for it, and the advice to give. */
const types = {
  text: ['jsstring', 'text', 'write one value in quotes'],
  number: ['jsnumber', 'a number', 'write a number, without quotes or a unit'],
  int: ['int', 'a whole number in its range', 'write a whole number below 2147483648'],
  long: ['long', 'a whole number', 'write a whole number'],
  flag: ['jsboolean', 'true or false', 'write true or false, without quotes'],
  date: ['date.isoformat', 'a date', 'remove it: Marathon sets it'],
  list: ['jsarray', 'a list', 'put it in [ ]'],
  map: ['jsobject', 'an object', 'write {"name": "value"}'],
} as const

/**
 * Validates values, and returns copies with defaults added and unknown fields removed. An invalid value is left as it
 * is.
 */
export class DefinitionFieldReader {
  readonly objections: DefinitionIssue[] = []
  readonly #minor: number

  constructor(marathonMinorVersion: number) {
    this.#minor = marathonMinorVersion
  }

  read(declaredShape: FieldShape, at: DefinitionValueWithPath): Json {
    const of = pickFieldShapeForValue(declaredShape, at.value)
    const { value } = at
    switch (of.type) {
      case 'status':
        return null
      case 'date':
        return this.#date(at)
      case 'flag':
        return typeof value === 'boolean' ? value : this.#wrongType(at, 'flag')
      case 'text':
        return this.#text(of, at, { mayBeObject: declaredShape.type === 'either' })
      case 'word':
        return this.#word(of.words, at)
      case 'list':
        return this.#list(of, of.itemShape, at)
      case 'map':
        return this.#map(of, of.itemShape, at)
      case 'object':
        if (isObject(value) || !of.strict) return this.readFields(of.fields, at, of.strict)
        return this.#malformed(at, 'error.expected.jsobject', 'is not an object', example(of.fields))
      default:
        return this.#number(of, at)
    }
  }

  readFields(fieldShapes: FieldShapes, parentObj: DefinitionValueWithPath, isStrict = false): Record<string, Json> {
    const knownFields = Object.entries(fieldShapes).filter(([, { sinceMinor = 0 }]) => sinceMinor <= this.#minor)

    const normalizedFields: Record<string, Json> = {}
    for (const [name, of] of knownFields) {
      const child = parentObj.at(name)
      const given = child.isSet ? child : new DefinitionValueWithPath(getFieldDefault(of, this.#minor), parentObj, name)
      if (!given.isSet) {
        if (of.required) this.#missing(parentObj, name, of, isStrict)
        continue
      }
      const fieldValue = this.read(of, given)
      if (isKeptInCopy(of, fieldValue)) normalizedFields[name] = fieldValue
    }

    if (isObject(parentObj.value)) {
      const knownNames = knownFields.map(([name]) => name)
      const unknownNames = Object.keys(parentObj.value).filter(name => !knownNames.includes(name))
      for (const name of unknownNames) this.#unknown(parentObj, name, fieldShapes[name], knownNames)
    } else this.#notAnObject(parentObj, fieldShapes)
    return normalizedFields
  }

  /** @param laterShape the field's shape in a later version of Marathon, if one has it */
  #unknown(
    parentObj: DefinitionValueWithPath,
    name: string,
    laterShape: FieldShape | undefined,
    known: string[],
  ): void {
    const sinceMinor = laterShape?.sinceMinor
    this.objections.push({
      kind: 'unknown',
      path: parentObj.at(name).path,
      message: `Marathon does not know the field ${name}.`,
      suggestion: sinceMinor === undefined ? 'remove it' : `remove it until you run Marathon 1.${sinceMinor}`,
      known,
    })
  }

  #notAnObject({ path }: DefinitionValueWithPath, fieldShapes: FieldShapes): void {
    // If a field is required, Marathon refuses the value for the lack of that field, and takes no defaults.
    if (Object.values(fieldShapes).some(({ required }) => required)) return
    const message = `${formatFieldName(path)} is not an object, so Marathon takes its defaults instead.`
    this.objections.push({ kind: 'changed', path, message, suggestion: example(fieldShapes) })
  }

  /** A date is checked but not copied, because Marathon sets it. */
  #date(at: DefinitionValueWithPath): Json {
    const isDate = at.number !== undefined || !Number.isNaN(Date.parse(at.text ?? ''))
    return isDate ? null : this.#wrongType(at, 'date')
  }

  #text(shape: Plain, at: DefinitionValueWithPath, { mayBeObject }: { readonly mayBeObject: boolean }): Json {
    const { value } = at
    // If the field may also be an object, Marathon's error asks for an object.
    if (typeof value !== 'string') return this.#wrongType(at, 'text', mayBeObject ? 'jsobject' : undefined)
    if (this.#hasLength(shape, at, value.length)) this.#match(shape, at, value)
    return value
  }

  #word(words: readonly string[], at: DefinitionValueWithPath): Json {
    const word = words.find(allowedWord => allowedWord.toLowerCase() === at.text?.toLowerCase())
    if (word !== undefined) return word
    return this.#malformed(at, 'error.unknown.enum.literal', 'has an unknown value', `write "${words.join('" or "')}"`)
  }

  #list(shape: Plain, itemShape: FieldShape, at: DefinitionValueWithPath): Json {
    const { value } = at
    if (!Array.isArray(value)) return this.#wrongType(at, 'list')
    this.#hasLength(shape, at, value.length)
    return value.map((_, itemIndex) => this.read(itemShape, at.at(itemIndex)))
  }

  /** The pattern of a map applies to its keys. */
  #map(shape: Plain, itemShape: FieldShape, at: DefinitionValueWithPath): Json {
    if (!isObject(at.value)) return this.#wrongType(at, 'map')
    if (shape.pattern) for (const [mapKey, mapValue] of at.fields) this.#match(shape, mapValue, mapKey)
    return Object.fromEntries(at.fields.map(([mapKey, mapValue]) => [mapKey, this.read(itemShape, mapValue)]))
  }

  #missing(parentField: DefinitionValueWithPath, missingName: string, shape: FieldShape, isStrict: boolean): void {
    const parentJsonText = JSON.stringify(parentField.value)
    const fieldExample = `"${missingName}": ${shape.type === 'word' ? `"${shape.words.join('" or "')}"` : '…'}`
    const [errorText, suggestion] = isObject(parentField.value)
      ? [`'${missingName}' is undefined on object: ${parentJsonText}`, `add ${fieldExample}`]
      : [`${parentJsonText} is not an object`, `write {${fieldExample}}`]
    this.#malformed(parentField.at(missingName), isStrict ? 'error.path.missing' : errorText, 'is missing', suggestion)
  }

  #number({ type, min = -Infinity, max = Infinity }: Plain, numberField: DefinitionValueWithPath): Json {
    const { number } = numberField
    if (number === undefined || !Number.isFinite(number)) return this.#wrongType(numberField, 'number')
    if (type === 'int' && (number | 0) !== number) return this.#wrongType(numberField, type)
    if (type === 'long' && !Number.isInteger(number)) return this.#wrongType(numberField, type)

    if (number < min) return this.#malformed(numberField, 'error.min', 'is too small', `write ${min} or more`)
    const suggestion = max === 1 ? 'write a share from 0 to 1, such as 0.5 for 50 %' : `write ${max} or less`
    return number > max ? this.#malformed(numberField, 'error.max', 'is too large', suggestion) : number
  }

  #hasLength({ min = 0, max = Infinity }: Plain, field: DefinitionValueWithPath, actualLength: number): boolean {
    if (actualLength < min) this.#malformed(field, 'error.minLength', 'is empty', 'fill it in')
    if (actualLength > max) this.#malformed(field, 'error.maxLength', 'is too long', `use at most ${max} characters`)
    return actualLength >= min && actualLength <= max
  }

  #match({ pattern }: Plain, field: DefinitionValueWithPath, textToMatch: string): void {
    if (pattern && !pattern.test(textToMatch))
      this.#malformed(field, 'error.pattern', 'has a form that Marathon refuses', pattern.suggestion)
  }

  #wrongType(field: DefinitionValueWithPath, typeName: keyof typeof types, code: string = types[typeName][0]): Json {
    const [, label, suggestion] = types[typeName]
    return this.#malformed(field, `error.expected.${code}`, `is not ${label}`, suggestion, { expectedType: typeName })
  }

  #malformed(
    { path, value }: DefinitionValueWithPath,
    marathonErrorText: string,
    problemText: string,
    suggestion: string,
    issueOverrides: Partial<DefinitionIssue> = {},
  ): Json {
    this.objections.push({
      kind: 'malformed',
      path,
      reason: marathonErrorText,
      message: `${formatFieldName(path)} ${problemText}.`,
      suggestion: suggestion,
      ...issueOverrides,
    })
    return isJson(value) ? structuredClone(value) : String(value)
  }
}

const example = (fieldShapes: FieldShapes): string =>
  `write an object with "${Object.keys(fieldShapes).slice(0, 3).join('", "')}"`
