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
  allow(rule: string, app: string): boolean
}

export const noLintExceptions: LintExceptions = { allow: () => false }

export const mergeLintExceptions = (exceptions: LintExceptions, other: LintExceptions): LintExceptions => ({
  allow: (rule, app) => exceptions.allow(rule, app) || other.allow(rule, app),
})

/**
 * Parses an exceptions file.
 * @throws DcosctlError USAGE with the line of the first mistake
 */
export function parseLintExceptions(text: string, path: string): LintExceptions {
  const refuse = (line: number, message: string) =>
    usageError(`${path} can't be used, line ${line}: ${message}`, `edit ${path}, then try again`)
  const tooLarge = findYamlTooLargeProblem(text)
  if (tooLarge !== undefined) throw refuse(1, tooLarge)
  const document = parseYamlWithLocations(text)
  if ('mistakes' in document) throw refuse(document.mistakes[0]?.line ?? 1, document.mistakes[0]?.says ?? 'it is empty')
  if (document.value === null) throw refuse(1, 'it is empty')
  const parsed = exceptionsSchema.safeParse(document.value)
  if (!parsed.success) {
    const [issue] = parsed.error.issues
    throw refuse(document.lineOf(issue?.path ?? []), issue?.message ?? 'its structure is not as expected')
  }
  const { exceptions } = parsed.data
  return {
    allow: (rule, app) =>
      exceptions.some(exception => exception.rule === rule && isWithinGroup(app, exception.app.replace(/\/$/, ''))),
  }
}
