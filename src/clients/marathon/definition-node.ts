// A value in an app definition, together with its path.
import { isObject } from '../../base/same-json.ts'

// A field name or list index in a definition. Missing values and values of the wrong type read as undefined, so that no
// definition can make a rule throw.

type Key = string | number

export class DefinitionValueWithPath {
  readonly value: unknown
  readonly #parent: DefinitionValueWithPath | undefined
  readonly #keyInParent: Key

  constructor(definitionValue: unknown, parent?: DefinitionValueWithPath, keyInParent: Key = '') {
    this.value = definitionValue
    this.#parent = parent
    this.#keyInParent = keyInParent
  }

  /** Built on demand: rules look at millions of values, and report few. */
  get path(): readonly Key[] {
    return this.#parent ? [...this.#parent.path, this.#keyInParent] : []
  }

  at(...keys: readonly Key[]): DefinitionValueWithPath {
    let descendant: DefinitionValueWithPath = this
    for (const key of keys) descendant = new DefinitionValueWithPath(childOf(descendant.value, key), descendant, key)
    return descendant
  }

  get isSet(): boolean {
    return this.value !== undefined && this.value !== null
  }
  get text(): string | undefined {
    return typeof this.value === 'string' ? this.value : undefined
  }
  get number(): number | undefined {
    return typeof this.value === 'number' ? this.value : undefined
  }
  get items(): readonly DefinitionValueWithPath[] {
    return Array.isArray(this.value) ? this.value.map((_, index) => this.at(index)) : []
  }
  get fields(): readonly (readonly [name: string, value: DefinitionValueWithPath])[] {
    return isObject(this.value) ? Object.keys(this.value).map(fieldName => [fieldName, this.at(fieldName)]) : []
  }
}

const childOf = (parent: unknown, key: Key): unknown =>
  typeof parent === 'object' && parent !== null && Object.hasOwn(parent, key) ? Reflect.get(parent, key) : undefined
