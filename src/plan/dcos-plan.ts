// Plans that consist of dcosctl's own actions and checks, from and to JSON.

import type { Suggestion } from '../base/text/suggestion.ts'
import { type Action, actionSchema } from './actions.ts'
import { type Check, checkSchema } from './checks.ts'
import { createPlanSchema } from './schema.ts'
import type { Plan, RequiredLockKind } from './types.ts'

export type DcosPlan = Plan<Action, Check>

const schema = createPlanSchema<Action, Check>(actionSchema, checkSchema)

/**
 * Validates JSON as a plan.
 * @throws Error that names the first difference from a plan of this version
 */
export function parsePlan(planJson: unknown): DcosPlan {
  const parseResult = schema.safeParse(planJson)
  if (parseResult.success) return parseResult.data
  const [firstSchemaIssue] = parseResult.error.issues
  throw new Error(
    `it is not a plan of this version of dcosctl: ${firstSchemaIssue?.path.join('.') || 'its top level'}: ${firstSchemaIssue?.message}`,
  )
}

/** Maps each lock to the `kind` field of 0.1.0 and 0.2.0, which had only these two values. */
const kinds: { readonly [L in RequiredLockKind]: 'changing' | 'reading' } = {
  changing: 'changing',
  'changing-without-zookeeper': 'changing',
  reading: 'reading',
  'reading-without-zookeeper': 'reading',
  none: 'reading',
}

export type PlanJson<P = DcosPlan> = P & {
  readonly kind: 'changing' | 'reading'
  /** Why it can't start now. */
  readonly obstacles?: readonly { readonly id: string; readonly says: string; readonly remedy: Suggestion | null }[]
}

export const toPlanJson = <P extends Plan | DcosPlan>(plan: P): PlanJson<P> => ({
  ...plan,
  kind: kinds[plan.lock],
})
