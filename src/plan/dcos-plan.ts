// Reads plans that consist of dcosctl's own actions and checks.
import { type Action, actionSchema } from './actions.ts'
import { type Check, checkSchema } from './checks.ts'
import { createPlanSchema } from './schema.ts'
import type { Plan } from './types.ts'

export type DcosPlan = Plan<Action, Check>

const schema = createPlanSchema<Action, Check>(actionSchema, checkSchema)

/**
 * Validates JSON as a plan.
 * @throws Error that names the first difference from a plan of this version
 */
export function parsePlan(json: unknown): DcosPlan {
  const parsed = schema.safeParse(json)
  if (parsed.success) return parsed.data
  const [issue] = parsed.error.issues
  throw new Error(
    `it is not a plan of this version of dcosctl: ${issue?.path.join('.') || 'its top level'}: ${issue?.message}`,
  )
}
