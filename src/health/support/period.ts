// Parses the time range of the logs to collect.

import { usageError } from '../../base/errors.ts'
import { parseIsoTime } from '../../base/text/iso-time.ts'
import { parseDuration } from '../../cluster/config/duration.ts'
import type { LogPeriod } from './collect.ts'

export interface PeriodFlags {
  readonly since: string
  readonly until?: string | undefined
}

/**
 * Parses `--since` and `--until`.
 * @throws DcosctlError USAGE
 */
export function parseLogPeriod({ since, until }: PeriodFlags, now: Date): LogPeriod {
  const logPeriod = {
    since: parseTime('since', since, now),
    until: until === undefined ? now : parseTime('until', until, now),
  }
  if (logPeriod.since < logPeriod.until) return logPeriod
  throw usageError('--since must be earlier than --until.')
}

/**
 * Matches an ISO 8601 time with a time zone. The zone is required, because the logs, the control host and the operator
 * may each use a different one.
 */
const timeWithZonePattern = /^\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d)?(?:Z|[+-]\d\d:\d\d)$/

function parseTime(flagName: string, flagValue: string, now: Date): Date {
  const agoSeconds = parseDuration(flagValue)
  const epochMs =
    agoSeconds === undefined
      ? parseIsoTime(timeWithZonePattern.test(flagValue) ? flagValue : '')
      : now.getTime() - agoSeconds * 1000
  if (!Number.isNaN(new Date(epochMs).getTime())) return new Date(epochMs)
  throw usageError(`--${flagName} ${flagValue} is neither a time such as 2026-11-20T02:00Z nor a duration such as 2h.`)
}
