// Asks a check in a fake world. What it throws is a verdict, as it is where `dcosctl check` and gates ask.
import { errorMessage } from '../../../../src/base/errors.ts'
import type { Check } from '../../../../src/plan/checks.ts'
import type { CheckVerdict } from '../../../../src/plan/types.ts'
import { gateChecks } from '../../../../src/runs/gates.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import type { FakeContext } from '../../../utils/fake-world.ts'

export async function verdictOf<A extends Check['type']>(
  { ctx }: FakeContext,
  check: Extract<Check, { type: A }>,
  again = false,
): Promise<CheckVerdict> {
  try {
    return await gateChecks[check.type](check, ctx, gateContextOf({ isRetry: again }))
  } catch (error) {
    return { passed: false, observed: errorMessage(error), expected: 'an answer' }
  }
}
