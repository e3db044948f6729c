// A plan as `--json` prints it.
import type { DcosPlan } from './dcos-plan.ts'
import type { Plan, RequiredLockKind } from './types.ts'

/** Maps each lock to the `kind` field of 0.1.0 and 0.2.0, which had only these two values. */
const kinds: { readonly [L in RequiredLockKind]: 'changing' | 'reading' } = {
  changing: 'changing',
  'changing-without-zookeeper': 'changing',
  reading: 'reading',
  'reading-without-zookeeper': 'reading',
  none: 'reading',
}

export type PlanJson<P = DcosPlan> = P & { readonly kind: 'changing' | 'reading' }

export const toPlanJson = <P extends Plan | DcosPlan>(plan: P): PlanJson<P> => ({
  ...plan,
  kind: kinds[plan.lock],
})
