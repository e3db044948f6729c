// When a schedule starts. In the night when the clocks go forward, cron makes up for a time that does not exist, and
// systemd leaves it out (systemd/systemd#5595).
import { type Suggestion, suggest } from '../base/text/suggestion.ts'
import { getNextCronRuns, getPreviousCronRuns, parseCron } from '../formats/cron-expression.ts'
import type { ScheduleMetadata } from './managed-file.ts'

type Timing = Pick<ScheduleMetadata, 'cron' | 'system'>

/** An hour that the clocks skip has no more starts than this. */
const maxSkippedStarts = 60

/** Returns a test for the moments that cron only has because the real time does not exist. */
function isLeftOutBy({ cron, system }: Timing): (time: Date) => boolean {
  if (system === 'cron') return () => false
  const { hours, minutes } = parseCron(cron)
  return time => !hours.values.includes(time.getHours()) || !minutes.values.includes(time.getMinutes())
}

function listStarts(list: typeof getNextCronRuns, timing: Timing, count: number, fromTime: Date): readonly Date[] {
  const isLeftOut = isLeftOutBy(timing)
  const starts = list({ text: timing.cron }, count, fromTime)
  const candidates = starts.some(isLeftOut) ? list({ text: timing.cron }, count + maxSkippedStarts, fromTime) : starts
  return candidates.filter(time => !isLeftOut(time)).slice(0, count)
}

export const getNextStarts = (timing: Timing, count: number, afterTime: Date): readonly Date[] =>
  listStarts(getNextCronRuns, timing, count, afterTime)

/** Newest first. */
export const getPreviousStarts = (timing: Timing, count: number, beforeTime: Date): readonly Date[] =>
  listStarts(getPreviousCronRuns, timing, count, beforeTime)

/** Returns a warning if systemd will leave out a start within a year. One of several a day is no loss. */
export function warnOfLeftOutStart(timing: Timing, now: Date): Suggestion | undefined {
  const { hours, minutes } = parseCron(timing.cron)
  if (timing.system === 'cron' || hours.values.length > 1) return undefined
  const yearAheadMs = now.getTime() + 366 * 24 * 3600 * 1000
  const dailyCron = timing.cron.replace(/^\S+/, String(minutes.values[0]))
  const skippedStart = getNextCronRuns({ text: dailyCron }, 366, now).find(isLeftOutBy(timing))
  if (!skippedStart || skippedStart.getTime() > yearAheadMs) return undefined
  const skippedDate = skippedStart.toLocaleDateString('sv')
  return suggest`Warning: the clocks skip this time on ${skippedDate}, so systemd will take no backup\nthat night. Choose another hour, such as:  --cron '0 4 * * *'`
}
