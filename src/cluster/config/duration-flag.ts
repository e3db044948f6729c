// Reads a duration from the command line.
import { usageError } from '../../base/errors.ts'
import { maxWaitSeconds, parseDuration } from './duration.ts'

/**
 * Returns the duration in seconds.
 * @throws DcosctlError USAGE
 */
export function parseDurationFlag(flagName: string, flagValue: string): number {
  const seconds = parseDuration(flagValue)
  if (seconds !== undefined && seconds <= maxWaitSeconds) return seconds
  throw usageError(`--${flagName} ${flagValue} is not a duration such as 90s, 10m or 1h30m, up to 24d.`)
}
