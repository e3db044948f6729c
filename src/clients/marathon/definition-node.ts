// A value in an app definition, together with its path.
import { isObject } from '../../base/same-json.ts'

// A field name or list index in a definition. Missing values and values of the wrong type read as undefined, so that no
// definition can make a rule throw.

type Key = string | number

export class DefinitionValueWithPath {
  readonly value: unknown
  readonly path: readonly Key[]

  constructor(value: unknown, path: readonly Key[] = []) {
    this.value = value
    this.path = path
  }

  at(...keys: readonly Key[]): DefinitionValueWithPath {
    return keys.reduce<DefinitionValueWithPath>(
      (spot, key) => new DefinitionValueWithPath(childOf(spot.value, key), [...spot.path, key]),
      this,
    )
  }

  get isThere(): boolean {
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
    return isObject(this.value) ? Object.keys(this.value).map(name => [name, this.at(name)]) : []
  }
}

const childOf = (value: unknown, key: Key): unknown =>
  typeof value === 'object' && value !== null && Object.hasOwn(value, key) ? Reflect.get(value, key) : undefined
