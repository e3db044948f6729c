// A definition on its way through Marathon's rules, which object to it and rewrite it.
import { inOrder, isObject, type Json } from '../../../base/same-json.ts'
import { LocatedValue } from '../located-value.ts'
import { fieldName, type Objection } from './objection.ts'
import type { MarathonSettings } from './settings.ts'
import { type FieldShapes, hasNothing, ShapeReader } from './shape.ts'

/** Marathon blames the definition as a whole. */
export const atTop = { reportedAt: [] } as const

/** No validation catches it, and Marathon answers 500. */
export const withFailure = { is: 'fails' } as const

export interface RuleContext {
  readonly settings: MarathonSettings
  /** The group in whose body it stands. */
  readonly group?: string | undefined
  /** What Marathon shows under its id now. */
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

  /** Undefined removes the field. */
  set({ path }: LocatedValue, value: unknown): void {
    const [parent, name = ''] = [this.at(...path.slice(0, -1)).value, path.at(-1)]
    if (!isObject(parent)) return
    if (value === undefined) Reflect.deleteProperty(parent, name)
    else Reflect.set(parent, name, value)
  }

  fill(at: LocatedValue, value: unknown): void {
    if (!at.isThere) this.set(at, value)
  }

  /** Marathon shows `instead`, whatever was written. */
  ignore(at: LocatedValue, where: string, advice = 'remove it', instead?: Json): void {
    const { value } = this.written.at(...at.path)
    if (!hasNothing(value) && value !== (instead ?? false))
      this.warn(at, `Marathon ignores ${fieldName(at.path)} ${where}.`, advice)
    this.set(at, instead)
  }

  warn({ path }: LocatedValue, message: string, advice: string): void {
    this.objections.push({ is: 'changed', path, message, advice })
  }

  /** `reason` is in Marathon's words, so that a search of the web finds it. */
  refuse({ path }: LocatedValue, reason: string, advice: string, more: Partial<Objection> = {}): void {
    const message = `Marathon refuses ${path.length === 0 ? 'it' : fieldName(path)}: ${reason.replace(/\.$/, '')}.`
    this.objections.push({ is: 'invalid', path, reason, message, advice, ...more })
  }

  /** 0 may be repeated: it stands for any port. */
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

/** The same for equal values, whatever the order of their fields. */
export const canonicalText = (value: Json | undefined): string => JSON.stringify(inOrder(value ?? null))

/** As Scala prints it. */
export const asDouble = (number: number): string => (Number.isInteger(number) ? number.toFixed(1) : String(number))
