// Repeats a failed check before reporting it: an election takes seconds, and a queue may clear in a minute.
import { setTimeout as pause } from 'node:timers/promises'
import { withWaitIndicator } from '../base/text/waiting.ts'
import type { HealthCheck, HealthFinding } from './health-check.ts'

/** Waits the given number of seconds before check `id` is repeated. */
export type WaitBeforeRecheck = (seconds: number, id: string) => Promise<void>

/**
 * Runs a check until it passes or runs out of attempts, and returns the last finding.
 * @param wait undefined to disable retries
 */
export async function runCheckWithRetries(
  { id, looks }: Pick<HealthCheck, 'id' | 'looks'>,
  look: (isFirst: boolean) => Promise<HealthFinding>,
  wait: WaitBeforeRecheck | undefined,
): Promise<HealthFinding> {
  let last = await look(true)
  if (last.well || !looks || !wait) return last
  for (let looked = 1; !last.well && looked < looks.times; looked++) {
    await wait(looks.apart, id)
    last = await look(false)
  }
  if (last.well) return last
  return { ...last, saw: `${last.saw}, ${looks.times} times in ${(looks.times - 1) * looks.apart} s` }
}

export const waitBeforeRecheck: WaitBeforeRecheck = (seconds, id) =>
  withWaitIndicator('a second look at', id, pause(seconds * 1000))
