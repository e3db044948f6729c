// Parses the file of exceptions to the lint rules. Each exception needs a reason.

import { z } from 'zod'
import { usageError } from '../../../base/errors.ts'
import { isWithinGroup } from '../../../clients/marathon/ids.ts'
import { parseYamlWithLocations } from '../../../formats/located-text.ts'
import { findYamlTooLargeProblem } from '../files.ts'
import { validationAndRiskLintRules } from './rules/index.ts'

const exceptionsSchema = z.strictObject({
  exceptions: z.array(
    z.strictObject({
      rule: z.enum(validationAndRiskLintRules.map(({ id }) => id)),
      /** The id of an app, or of a group to cover everything in it. */
      app: z.string().startsWith('/'),
      reason: z.string().trim().min(1),
    }),
  ),
})

export interface LintExceptions {
  allow(ruleId: string, appId: string): boolean
}

export const noLintExceptions: LintExceptions = { allow: () => false }

export const mergeLintExceptions = (exceptions: LintExceptions, otherExceptions: LintExceptions): LintExceptions => ({
  allow: (ruleId, appId) => exceptions.allow(ruleId, appId) || otherExceptions.allow(ruleId, appId),
})

/**
 * Parses an exceptions file.
 * @throws DcosctlError USAGE with the line of the first mistake
 */
export function parseLintExceptions(yamlText: string, path: string): LintExceptions {
  const refuse = (lineNumber: number, problemMessage: string) =>
    usageError(`${path} can't be used, line ${lineNumber}: ${problemMessage}`, `edit ${path}, then try again`)
  const sizeProblem = findYamlTooLargeProblem(yamlText)
  if (sizeProblem !== undefined) throw refuse(1, sizeProblem)
  const document = parseYamlWithLocations(yamlText)
  if ('problems' in document) throw refuse(document.problems[0]?.line ?? 1, document.problems[0]?.says ?? 'it is empty')
  if (document.value === null) throw refuse(1, 'it is empty')
  const schemaResult = exceptionsSchema.safeParse(document.value)
  if (!schemaResult.success) {
    const [schemaIssue] = schemaResult.error.issues
    throw refuse(document.lineOf(schemaIssue?.path ?? []), schemaIssue?.message ?? 'its structure is not as expected')
  }
  const { exceptions } = schemaResult.data
  return {
    allow: (ruleId, appId) =>
      exceptions.some(exception => exception.rule === ruleId && isWithinGroup(appId, exception.app.replace(/\/$/, ''))),
  }
}
