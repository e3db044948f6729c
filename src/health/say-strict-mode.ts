// Names the reason why nearly every check fails in strict security mode.

import { masterNames, type World } from '../cluster/context/world.ts'
import { isStrictScript, noStrictMode } from '../cluster/dcos/strict-mode.ts'
import { firstThatAnswers } from '../cluster/discovery/first-that-answers.ts'
import type { CheckResult } from './check.ts'

/**
 * Returns the explanation, or undefined if strict mode isn't the reason or no master answers (the checks report that).
 */
export async function sayStrictMode(world: World, checks: readonly CheckResult[]): Promise<string | undefined> {
  if (checks.every(({ healthy }) => healthy)) return undefined
  try {
    const isStrict = await firstThatAnswers(masterNames(world), async master => {
      const host = await world.hosts.host(master)
      return (
        (await host.run(isStrictScript, { purpose: 'checking for strict mode', as: 'root', timeoutMs: 10_000 }))
          .exit === 0
      )
    })
    return isStrict ? noStrictMode : undefined
  } catch {
    return undefined
  }
}
