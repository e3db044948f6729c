// Collects the risks of a restore or a recovery, so that it is refused once for all of them.

import { DcosctlError, mergeRefusals } from '../../base/errors.ts'
import type { Suggestion } from '../../base/text/suggestion.ts'
import { oncePerContext } from '../../cluster/context/cache.ts'

/**
 * The risks that a plan which is only shown has left unaccepted, with the operator's choices if there are several.
 * Without `--plan`, the command is refused for them.
 */
export const getOpenRisks = oncePerContext(() => new Map<string, readonly Suggestion[]>())

/** Returns the results of two checks. If both refuse, it throws one refusal for both. */
export async function bothOrRefuseOnce<A, B>(runFirst: () => Promise<A>, runSecond: () => Promise<B>): Promise<[A, B]> {
  const firstResult = await runFirst().catch(async (error: unknown) => {
    const laterError: unknown = await runSecond().catch(secondCheckError => secondCheckError)
    throw error instanceof DcosctlError && laterError instanceof DcosctlError ? mergeRefusals(error, laterError) : error
  })
  return [firstResult, await runSecond()]
}
