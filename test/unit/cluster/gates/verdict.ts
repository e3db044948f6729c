// Asks a check in a fake world. What it throws is a verdict, as it is where `dcosctl check` and gates ask.
import { because } from '../../../../src/base/errors.ts'
import type { Check } from '../../../../src/plan/checks.ts'
import type { Verdict } from '../../../../src/plan/types.ts'
import { checkers } from '../../../../src/runs/checks.ts'
import type { FakeWorld } from '../../../utils/fake-world.ts'

export async function verdictOf<A extends Check['ask']>(
  { world }: FakeWorld,
  check: Extract<Check, { ask: A }>,
  again?: boolean,
): Promise<Verdict> {
  try {
    return await checkers[check.ask](check, world, new AbortController().signal, again)
  } catch (error) {
    return { well: false, saw: because(error), wanted: 'an answer' }
  }
}
