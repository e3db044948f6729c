// A working copy of a definition, which Marathon's rules validate and rewrite.
import { isObject, type Json, sortJsonKeys } from '../../../base/same-json.ts'
import { DefinitionValueWithPath } from '../definition-node.ts'
import { type DefinitionIssue, formatFieldName } from './definition-issue.ts'
import type { MarathonSettings } from './settings.ts'
import { DefinitionFieldReader, type FieldShapes, isNullOrEmpty } from './shape.ts'

/** Marks an issue that Marathon reports for the whole definition rather than for a field. */
export const issueReportedAtDefinitionRoot = { reportedAt: [] } as const

/** Marks an issue that Marathon's validation misses, so that it answers with status 500. */
export const issueCausesHttp500 = { kind: 'fails' } as const

export interface DefinitionValidationContext {
  readonly settings: MarathonSettings
  /** The id of the group in whose body the definition appears. */
  readonly groupId?: string | undefined
  /** The definition that Marathon currently has under the same id. */
  readonly before?: unknown
}

export class DefinitionUnderValidation {
  readonly normalizedFields: Record<string, Json>
  readonly issues: DefinitionIssue[]
  readonly original: DefinitionValueWithPath
  readonly before: DefinitionValueWithPath
  readonly settings: MarathonSettings
  readonly group: string | undefined

  constructor(shapes: FieldShapes, rawDefinition: unknown, { settings, groupId, before }: DefinitionValidationContext) {
    const fieldReader = new DefinitionFieldReader(settings.minor)
    this.original = new DefinitionValueWithPath(rawDefinition)
    this.normalizedFields = fieldReader.readFields(shapes, this.original)
    this.issues = fieldReader.objections
    this.before = new DefinitionValueWithPath(before)
    this.settings = settings
    this.group = groupId
  }

  at(...pathKeys: DefinitionValueWithPath['path']): DefinitionValueWithPath {
    return new DefinitionValueWithPath(this.normalizedFields).at(...pathKeys)
  }

  /** Sets a field. Passing undefined removes it. */
  set({ path }: DefinitionValueWithPath, newValue: unknown): void {
    const [parentObject, fieldName = ''] = [this.at(...path.slice(0, -1)).value, path.at(-1)]
    if (!isObject(parentObject)) return
    if (newValue === undefined) Reflect.deleteProperty(parentObject, fieldName)
    else Reflect.set(parentObject, fieldName, newValue)
  }

  fill(fieldToFill: DefinitionValueWithPath, defaultValue: unknown): void {
    if (!fieldToFill.isSet) this.set(fieldToFill, defaultValue)
  }

  /** Replaces a field that Marathon ignores with `newValue`, and warns if a different value was written. */
  ignore(field: DefinitionValueWithPath, ignoredWhereText: string, suggestion = 'remove it', newValue?: Json): void {
    const { value: writtenValue } = this.original.at(...field.path)
    if (!isNullOrEmpty(writtenValue) && writtenValue !== (newValue ?? false))
      this.warn(field, `Marathon ignores ${formatFieldName(field.path)} ${ignoredWhereText}.`, suggestion)
    this.set(field, newValue)
  }

  warn({ path }: DefinitionValueWithPath, message: string, suggestion: string): void {
    this.issues.push({ kind: 'changed', path, message, suggestion: suggestion })
  }

  /** Records a rejection. `reason` uses Marathon's exact wording, so that a web search finds it. */
  refuse(
    { path }: DefinitionValueWithPath,
    reason: string,
    suggestion: string,
    more: Partial<DefinitionIssue> = {},
  ): void {
    const message = `Marathon refuses ${path.length === 0 ? 'it' : formatFieldName(path)}: ${reason.replace(/\.$/, '')}.`
    this.issues.push({ kind: 'invalid', path, reason, message, suggestion, ...more })
  }

  /** Rejects duplicate values. 0 may be repeated, because it stands for any port. */
  refuseRepeated(
    uniqueFields: readonly DefinitionValueWithPath[],
    marathonErrorText: string,
    reportedAt: DefinitionIssue['path'],
    suggestion = 'change one of them',
  ): void {
    const seenValues = new Set<unknown>()
    for (const field of uniqueFields) {
      if (field.value && seenValues.has(field.value)) this.refuse(field, marathonErrorText, suggestion, { reportedAt })
      seenValues.add(field.value)
    }
  }

  needFeature(field: DefinitionValueWithPath, requiredFeature: string): void {
    if (this.settings.features.includes(requiredFeature)) return
    this.refuse(
      field,
      `Feature ${requiredFeature} is not enabled. Enable with --enable_features ${requiredFeature})`,
      `use a Marathon with --enable_features ${requiredFeature}, or remove it`,
      {
        message: `Marathon refuses ${formatFieldName(field.path)} without the feature ${requiredFeature}.`,
        setting: '--enable_features',
      },
    )
  }
}

export const pluckFieldFromEachItem = (
  listItemNodes: readonly DefinitionValueWithPath[],
  ...pathKeys: readonly string[]
): readonly DefinitionValueWithPath[] => listItemNodes.map(item => item.at(...pathKeys)).filter(({ isSet }) => isSet)

/** Serializes a value with sorted keys, so that equal values give the same text. */
export const toCanonicalJson = (jsonValue: Json | undefined): string => JSON.stringify(sortJsonKeys(jsonValue ?? null))

/** Formats a number the way Scala prints a Double. */
export const formatScalaDouble = (number: number): string =>
  Number.isInteger(number) ? number.toFixed(1) : String(number)
