// Parses the file of exceptions to the lint rules. Each exception needs a reason.

import { z } from 'zod'
import { wrongUsage } from '../../../base/errors.ts'
import { isWithin } from '../../../clients/marathon/ids.ts'
import { locatedText } from '../../../formats/located-text.ts'
import { rules } from './rules/index.ts'

const schema = z.strictObject({
  exceptions: z.array(
    z.strictObject({
      rule: z.enum(rules.map(({ id }) => id)),
      /** The id of an app, or of a group to cover everything in it. */
      app: z.string().startsWith('/'),
      reason: z.string().trim().min(1),
    }),
  ),
})

export interface Exceptions {
  allow(rule: string, app: string): boolean
}

export const noExceptions: Exceptions = { allow: () => false }

export const either = (one: Exceptions, other: Exceptions): Exceptions => ({
  allow: (rule, app) => one.allow(rule, app) || other.allow(rule, app),
})

/**
 * Parses an exceptions file.
 * @throws DcosctlError USAGE with the line of the first mistake
 */
export function parseExceptions(text: string, path: string): Exceptions {
  const located = locatedText(text)
  const refuse = (line: number, says: string) =>
    wrongUsage(`${path} can't be used, line ${line}: ${says}`, `edit ${path}, then try again`)
  if ('mistakes' in located) throw refuse(located.mistakes[0]?.line ?? 1, located.mistakes[0]?.says ?? 'it is empty')
  const parsed = schema.safeParse(located.value)
  if (!parsed.success) {
    const [issue] = parsed.error.issues
    throw refuse(located.lineOf(issue?.path ?? []), issue?.message ?? 'its structure is not as expected')
  }
  const { exceptions } = parsed.data
  return {
    allow: (rule, app) => exceptions.some(each => each.rule === rule && isWithin(app, each.app.replace(/\/$/, ''))),
  }
}
