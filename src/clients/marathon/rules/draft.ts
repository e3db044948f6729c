// A working copy of a definition, which Marathon's rules validate and rewrite.
import { isObject, type Json, sortJsonKeys } from '../../../base/same-json.ts'
import { DefinitionNode } from '../located-value.ts'
import { type DefinitionIssue, formatFieldName } from './definition-issue.ts'
import type { MarathonSettings } from './settings.ts'
import { DefinitionFieldReader, type FieldShapes, isNullOrEmpty } from './shape.ts'

/** Marks an issue that Marathon reports for the whole definition rather than for a field. */
export const reportedAtRoot = { reportedAt: [] } as const

/** Marks an issue that Marathon's validation misses, so that it answers with status 500. */
export const causesServerError = { is: 'fails' } as const

export interface RuleContext {
  readonly settings: MarathonSettings
  /** The id of the group in whose body the definition appears. */
  readonly group?: string | undefined
  /** The definition that Marathon currently has under the same id. */
  readonly before?: unknown
}

export class DefinitionDraft {
  readonly fields: Record<string, Json>
  readonly objections: DefinitionIssue[]
  readonly written: DefinitionNode
  readonly before: DefinitionNode
  readonly settings: MarathonSettings
  readonly group: string | undefined

  constructor(shapes: FieldShapes, written: unknown, { settings, group, before }: RuleContext) {
    const reader = new DefinitionFieldReader(settings.minor)
    this.written = new DefinitionNode(written)
    this.fields = reader.readFields(shapes, this.written)
    this.objections = reader.objections
    this.before = new DefinitionNode(before)
    this.settings = settings
    this.group = group
  }

  at(...keys: DefinitionNode['path']): DefinitionNode {
    return new DefinitionNode(this.fields).at(...keys)
  }

  /** Sets a field. Passing undefined removes it. */
  set({ path }: DefinitionNode, value: unknown): void {
    const [parent, name = ''] = [this.at(...path.slice(0, -1)).value, path.at(-1)]
    if (!isObject(parent)) return
    if (value === undefined) Reflect.deleteProperty(parent, name)
    else Reflect.set(parent, name, value)
  }

  fill(at: DefinitionNode, value: unknown): void {
    if (!at.isThere) this.set(at, value)
  }

  /** Replaces a field that Marathon ignores with `instead`, and warns if a different value was written. */
  ignore(at: DefinitionNode, where: string, advice = 'remove it', instead?: Json): void {
    const { value } = this.written.at(...at.path)
    if (!isNullOrEmpty(value) && value !== (instead ?? false))
      this.warn(at, `Marathon ignores ${formatFieldName(at.path)} ${where}.`, advice)
    this.set(at, instead)
  }

  warn({ path }: DefinitionNode, message: string, advice: string): void {
    this.objections.push({ is: 'changed', path, message, advice })
  }

  /** Records a rejection. `reason` uses Marathon's exact wording, so that a web search finds it. */
  refuse({ path }: DefinitionNode, reason: string, advice: string, more: Partial<DefinitionIssue> = {}): void {
    const message = `Marathon refuses ${path.length === 0 ? 'it' : formatFieldName(path)}: ${reason.replace(/\.$/, '')}.`
    this.objections.push({ is: 'invalid', path, reason, message, advice, ...more })
  }

  /** Rejects duplicate values. 0 may be repeated, because it stands for any port. */
  refuseRepeated(
    values: readonly DefinitionNode[],
    reason: string,
    reportedAt: DefinitionIssue['path'],
    advice = 'change one of them',
  ): void {
    const met = new Set<unknown>()
    for (const at of values) {
      if (at.value && met.has(at.value)) this.refuse(at, reason, advice, { reportedAt })
      met.add(at.value)
    }
  }

  needFeature(at: DefinitionNode, feature: string): void {
    if (this.settings.features.includes(feature)) return
    this.refuse(
      at,
      `Feature ${feature} is not enabled. Enable with --enable_features ${feature})`,
      `use a Marathon with --enable_features ${feature}, or remove it`,
      {
        message: `Marathon refuses ${formatFieldName(at.path)} without the feature ${feature}.`,
        dependsOn: '--enable_features',
      },
    )
  }
}

export const pluckField = (items: readonly DefinitionNode[], ...keys: readonly string[]): readonly DefinitionNode[] =>
  items.map(item => item.at(...keys)).filter(({ isThere }) => isThere)

/** Serializes a value with sorted keys, so that equal values give the same text. */
export const toCanonicalJson = (value: Json | undefined): string => JSON.stringify(sortJsonKeys(value ?? null))

/** Formats a number the way Scala prints a Double. */
export const formatScalaDouble = (number: number): string =>
  Number.isInteger(number) ? number.toFixed(1) : String(number)
