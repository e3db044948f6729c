// Describes a part of a definition that Marathon rejects or changes.
import type { Problem } from '../../../base/findings.ts'
import type { DefinitionValueWithPath } from '../definition-node.ts'

export interface DefinitionIssue extends Problem {
  /**
   * Marathon's reaction. It rejects `malformed` ("Invalid JSON") and `invalid` ("Object is not valid"), and answers 500
   * for `fails`. With `breaks`, it stores the definition and then malfunctions. It silently accepts `unknown` and
   * `changed`.
   */
  readonly kind: 'malformed' | 'invalid' | 'fails' | 'breaks' | 'unknown' | 'changed'
  readonly path: DefinitionValueWithPath['path']
  /** The message for the user. It never quotes environment values, commands or addresses, which may hold secrets. */
  readonly message: string
  readonly suggestion: string
  /** Marathon's own error text, which may quote any value. */
  readonly reason?: string
  /** The path that Marathon's response names, if it differs from the field to correct. */
  readonly reportedAt?: DefinitionValueWithPath['path']
  /** The cluster setting on which this issue depends. */
  readonly setting?: string
  /** The first minor version of Marathon with this issue. Older versions accept the value. */
  readonly since?: number
  /** The expected type, if the value has the wrong one. */
  readonly expectedType?: string
  /** The valid field names at this position, if the field is unknown. */
  readonly known?: readonly string[]
}

export const isRejectedByMarathon = ({ kind }: DefinitionIssue): boolean => kind !== 'unknown' && kind !== 'changed'

/** Formats the end of a path, such as `mem` or `ports[0]`. */
export function formatFieldName(fieldPath: DefinitionIssue['path']): string {
  const lastKey = fieldPath.at(-1) ?? 'The definition'
  return typeof lastKey === 'number' ? `${formatFieldName(fieldPath.slice(0, -1))}[${lastKey}]` : lastKey
}
