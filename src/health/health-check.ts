// The type of a health check. Add new ones to the list of their topic in `checks/`.

import type { Severity } from '../base/severity.ts'
import type { Verdict } from '../plan/types.ts'
import type { Observed } from './observed.ts'

export type Category = 'nodes' | 'masters' | 'zookeeper' | 'mesos' | 'agents' | 'apps' | 'backups' | 'security'

export interface Finding extends Verdict {
  /** Where this one is milder than the check's `severity`. */
  readonly severity?: Severity
  /** The points of a `remedy` that has several. */
  readonly next?: readonly string[]
}

export const remedies = (next: readonly string[]): Pick<Finding, 'remedy' | 'next'> => ({
  remedy: next.join('; '),
  next,
})

export interface HealthCheck {
  readonly id: string
  readonly title: string
  readonly category: Category
  /** How bad it is at worst if it fails. */
  readonly severity: Severity
  /** Whether it runs without `--all`. Upgrades wait for the same checks. */
  readonly isBasic?: true
  /** It runs only if it is named, and may take this long. */
  readonly onRequest?: { readonly timeoutMs: number }
  /** Compares with earlier readings of this machine: what `--since` asks. */
  readonly overTime?: true
  /** Why it matters, for somebody who reads it for the first time. */
  readonly why: string
  /** The source of the practice or of the number. */
  readonly source: string
  /** What usually helps, if it does not depend on what is found. */
  readonly remedy?: string
  /** It fails only if so many looks in a row find the same trouble. `apart` in seconds. */
  readonly looks?: { readonly times: number; readonly apart: number }
  /** `checks.limits` in the cluster file overrides it. */
  readonly limit?: { readonly usual: number; readonly unit: string }
  /** What it could not measure, it must not call healthy. */
  ask(cluster: Observed, limit: number): Promise<Finding>
}
