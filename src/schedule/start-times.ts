// When a schedule starts. In the night when the clocks go forward, cron makes up for a time that does not exist, and
// systemd leaves it out (systemd/systemd#5595).
import { refusedError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { getNextCronRuns, getPreviousCronRuns, parseCron } from '../formats/cron-expression.ts'
import type { ScheduleMetadata } from './managed-file.ts'

type Timing = Pick<ScheduleMetadata, 'cron' | 'system'>

/** An hour that the clocks skip has no more starts than this. */
const maxSkippedStarts = 60

/** Returns a test for the moments that cron only has because the real time does not exist. */
function isLeftOutBy({ cron: cronText, system }: Timing): (startTime: Date) => boolean {
  if (system === 'cron') return () => false
  const { hours, minutes } = parseCron(cronText)
  return startTime => !hours.values.includes(startTime.getHours()) || !minutes.values.includes(startTime.getMinutes())
}

function listStarts(lister: typeof getNextCronRuns, timing: Timing, count: number, fromTime: Date): readonly Date[] {
  const isLeftOut = isLeftOutBy(timing)
  const found = lister({ text: timing.cron }, count, fromTime)
  const cronStarts = found.some(isLeftOut) ? lister({ text: timing.cron }, count + maxSkippedStarts, fromTime) : found
  return cronStarts.filter(startTime => !isLeftOut(startTime)).slice(0, count)
}

export const getNextStarts = (cronAndSystem: Timing, startCount: number, afterTime: Date): readonly Date[] =>
  listStarts(getNextCronRuns, cronAndSystem, startCount, afterTime)

/** Newest first. */
export const getPreviousStarts = (cronAndSystem: Timing, startCount: number, beforeTime: Date): readonly Date[] =>
  listStarts(getPreviousCronRuns, cronAndSystem, startCount, beforeTime)

/**
 * One of several starts a day is no loss.
 * @throws DcosctlError REFUSED if systemd would leave out a day's only start within a year
 */
export function assertNoStartLeftOut(cronAndSystem: Timing, now: Date): void {
  const { hours, minutes } = parseCron(cronAndSystem.cron)
  if (cronAndSystem.system === 'cron' || hours.values.length > 1) return
  const yearAheadEpochMs = now.getTime() + 366 * 24 * 3600 * 1000
  const firstMinuteCronText = cronAndSystem.cron.replace(/^\S+/, String(minutes.values[0]))
  const skippedStart = getNextCronRuns({ text: firstMinuteCronText }, 366, now).find(isLeftOutBy(cronAndSystem))
  if (!skippedStart || skippedStart.getTime() > yearAheadEpochMs) return
  const skippedDateText = skippedStart.toLocaleDateString('sv')
  throw refusedError(
    `The clocks skip this time on ${skippedDateText}, so systemd would take no backup that night.`,
    suggest`choose another hour, such as:  --cron '0 4 * * *'`,
  )
}
