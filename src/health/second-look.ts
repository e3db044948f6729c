// Looks again before an alarm: an election takes seconds, and a queue may be gone in a minute.
import { setTimeout as pause } from 'node:timers/promises'
import { waitingFor } from '../base/text/waiting.ts'
import type { Finding, HealthCheck } from './health-check.ts'

/** Returns after so many seconds. */
export type WaitForNextLook = (seconds: number, id: string) => Promise<void>

/** @param wait missing where nobody has time for a second look */
export async function lastLook(
  { id, looks }: Pick<HealthCheck, 'id' | 'looks'>,
  look: (isFirst: boolean) => Promise<Finding>,
  wait: WaitForNextLook | undefined,
): Promise<Finding> {
  let last = await look(true)
  if (last.well || !looks || !wait) return last
  for (let looked = 1; !last.well && looked < looks.times; looked++) {
    await wait(looks.apart, id)
    last = await look(false)
  }
  if (last.well) return last
  return { ...last, saw: `${last.saw}, ${looks.times} times in ${(looks.times - 1) * looks.apart} s` }
}

export const waitForNextLook: WaitForNextLook = (seconds, id) =>
  waitingFor('a second look at', id, pause(seconds * 1000))
