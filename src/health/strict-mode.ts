// Names the reason why nearly every check fails in strict security mode.

import { type ClusterContext, listMasterNames } from '../cluster/context/cluster-context.ts'
import { detectStrictModeScript, strictModeUnsupportedMessage } from '../cluster/dcos/strict-mode.ts'
import { queryNodesUntilOneAnswers } from '../cluster/discovery/first-that-answers.ts'
import type { HealthCheckResult } from './health-check.ts'

/**
 * Returns the explanation, or undefined if strict mode isn't the reason or no master answers (the checks report that).
 */
export async function explainStrictModeFailures(
  ctx: ClusterContext,
  checks: readonly HealthCheckResult[],
): Promise<string | undefined> {
  if (checks.every(({ healthy }) => healthy)) return undefined
  try {
    const isStrict = await queryNodesUntilOneAnswers(listMasterNames(ctx), async master => {
      const host = await ctx.hosts.host(master)
      return (
        (await host.run(detectStrictModeScript, { purpose: 'checking for strict mode', as: 'root', timeoutMs: 10_000 }))
          .exit === 0
      )
    })
    return isStrict ? strictModeUnsupportedMessage : undefined
  } catch {
    return undefined
  }
}
