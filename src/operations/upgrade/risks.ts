// Risks of an upgrade that you have to accept by name.
import { refused } from '../../base/errors.ts'
import { releasesBetween, upgradePath } from '../../cluster/dcos/upgrade-paths.ts'
import type { Acceptance } from '../../plan/types.ts'

export interface RiskFlags {
  readonly accept?: readonly string[] | undefined
  readonly reason?: string | undefined
  /** Risks that were already accepted in a saved plan, with their reasons. */
  readonly accepted?: readonly Acceptance[] | undefined
}

/**
 * Returns the operator's acceptance of the risk `what`.
 * @throws DcosctlError REFUSED with `refusal` and the alternatives in `instead`, if it was not accepted
 */
export type Accept = (what: string, refusal: string, ...instead: readonly string[]) => Acceptance

export const accepting =
  (flags: RiskFlags, by: string): Accept =>
  (what, refusal, ...instead) => {
    const before = flags.accepted?.find(acceptance => acceptance.what === what)
    if (before) return before
    if (flags.accept?.includes(what) && flags.reason) return { what, by, reason: flags.reason }
    const how = what === 'single-master-outage' ? 'accept the outage' : 'or accept the risk'
    throw refused(refusal, ...instead, `${how}:  --accept ${what} --reason '…'`)
  }

/**
 * Checks that the upgrade path is documented, or that the operator accepted the risk.
 * @throws DcosctlError REFUSED
 */
export function checkPath(from: string, to: string, accept: Accept): readonly Acceptance[] {
  const path = upgradePath(from, to)
  if (path.path === 'documented') return []
  if (path.path === 'refused') throw refused(`${from} to ${to}: ${path.why}.`)
  const between = releasesBetween(from, to)
  const instead = between.length > 0 ? [`upgrade to ${between.join(', then to ')} first`] : []
  return [accept('undocumented-path', `${from} to ${to} is not a documented upgrade: ${path.why}.`, ...instead)]
}
