// A working copy of a definition, which Marathon's rules validate and rewrite.
import { inOrder, isObject, type Json } from '../../../base/same-json.ts'
import { LocatedValue } from '../located-value.ts'
import { fieldName, type Objection } from './objection.ts'
import type { MarathonSettings } from './settings.ts'
import { type FieldShapes, hasNothing, ShapeReader } from './shape.ts'

/** Marks an issue that Marathon reports for the whole definition rather than for a field. */
export const atTop = { reportedAt: [] } as const

/** Marks an issue that Marathon's validation misses, so that it answers with status 500. */
export const withFailure = { is: 'fails' } as const

export interface RuleContext {
  readonly settings: MarathonSettings
  /** The id of the group in whose body the definition appears. */
  readonly group?: string | undefined
  /** The definition that Marathon currently has under the same id. */
  readonly before?: unknown
}

export class Draft {
  readonly fields: Record<string, Json>
  readonly objections: Objection[]
  readonly written: LocatedValue
  readonly before: LocatedValue
  readonly settings: MarathonSettings
  readonly group: string | undefined

  constructor(shapes: FieldShapes, written: unknown, { settings, group, before }: RuleContext) {
    const reader = new ShapeReader(settings.minor)
    this.written = new LocatedValue(written)
    this.fields = reader.readFields(shapes, this.written)
    this.objections = reader.objections
    this.before = new LocatedValue(before)
    this.settings = settings
    this.group = group
  }

  at(...keys: LocatedValue['path']): LocatedValue {
    return new LocatedValue(this.fields).at(...keys)
  }

  /** Sets a field. Passing undefined removes it. */
  set({ path }: LocatedValue, value: unknown): void {
    const [parent, name = ''] = [this.at(...path.slice(0, -1)).value, path.at(-1)]
    if (!isObject(parent)) return
    if (value === undefined) Reflect.deleteProperty(parent, name)
    else Reflect.set(parent, name, value)
  }

  fill(at: LocatedValue, value: unknown): void {
    if (!at.isThere) this.set(at, value)
  }

  /** Replaces a field that Marathon ignores with `instead`, and warns if a different value was written. */
  ignore(at: LocatedValue, where: string, advice = 'remove it', instead?: Json): void {
    const { value } = this.written.at(...at.path)
    if (!hasNothing(value) && value !== (instead ?? false))
      this.warn(at, `Marathon ignores ${fieldName(at.path)} ${where}.`, advice)
    this.set(at, instead)
  }

  warn({ path }: LocatedValue, message: string, advice: string): void {
    this.objections.push({ is: 'changed', path, message, advice })
  }

  /** Records a rejection. `reason` uses Marathon's exact wording, so that a web search finds it. */
  refuse({ path }: LocatedValue, reason: string, advice: string, more: Partial<Objection> = {}): void {
    const message = `Marathon refuses ${path.length === 0 ? 'it' : fieldName(path)}: ${reason.replace(/\.$/, '')}.`
    this.objections.push({ is: 'invalid', path, reason, message, advice, ...more })
  }

  /** Rejects duplicate values. 0 may be repeated, because it stands for any port. */
  refuseRepeated(
    values: readonly LocatedValue[],
    reason: string,
    reportedAt: Objection['path'],
    advice = 'change one of them',
  ): void {
    const met = new Set<unknown>()
    for (const at of values) {
      if (at.value && met.has(at.value)) this.refuse(at, reason, advice, { reportedAt })
      met.add(at.value)
    }
  }

  needFeature(at: LocatedValue, feature: string): void {
    if (this.settings.features.includes(feature)) return
    this.refuse(
      at,
      `Feature ${feature} is not enabled. Enable with --enable_features ${feature})`,
      `use a Marathon with --enable_features ${feature}, or remove it`,
      {
        message: `Marathon refuses ${fieldName(at.path)} without the feature ${feature}.`,
        dependsOn: '--enable_features',
      },
    )
  }
}

export const fieldOfEach = (items: readonly LocatedValue[], ...keys: readonly string[]): readonly LocatedValue[] =>
  items.map(item => item.at(...keys)).filter(({ isThere }) => isThere)

/** Serializes a value with sorted keys, so that equal values give the same text. */
export const canonicalText = (value: Json | undefined): string => JSON.stringify(inOrder(value ?? null))

/** Formats a number the way Scala prints a Double. */
export const asDouble = (number: number): string => (Number.isInteger(number) ? number.toFixed(1) : String(number))
