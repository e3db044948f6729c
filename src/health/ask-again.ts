// Asks the same thing again and again. A slow answer holds up nobody, and the last one is kept with its time.
import { setTimeout as pause } from 'node:timers/promises'
import { because } from '../base/errors.ts'
import { provesDown } from '../survey/outage.ts'
import type { Answer } from './cluster-status.ts'

/** Milliseconds. */
export interface Pace {
  /** How long one round waits for an answer. Later rounds get it then. */
  readonly within: number
  /** For how long an answer is good enough. */
  readonly goodFor: number
}

export type AskAgain<T, About extends unknown[] = []> = (now: Date, ...about: About) => Promise<Answer<T>>

export function askAgain<T, About extends unknown[] = []>(
  question: (...about: About) => Promise<T>,
  { within, goodFor }: Pace,
): AskAgain<T, About> {
  let last: { readonly value: T; readonly at: Date } | undefined
  let failure: { readonly trouble: string; readonly isDown?: true } | undefined
  let underWay: Promise<Answer<T>> | undefined

  const ask = async (now: Date, about: About): Promise<Answer<T>> => {
    const answer = await asked(() => question(...about))
    underWay = undefined
    failure = 'trouble' in answer ? answer : undefined
    if ('value' in answer) last = { value: answer.value, at: now }
    return answer
  }

  return async (now, ...about) => {
    const age = last ? now.getTime() - last.at.getTime() : Number.POSITIVE_INFINITY
    if (last && failure === undefined && age < goodFor) return { value: last.value }
    underWay ??= ask(now, about)
    const answer = await inTime(underWay, within)
    if (answer && 'value' in answer) return answer
    // A store that always takes ten seconds is no trouble.
    if (!answer && last && failure === undefined && age < goodFor + 3 * within) return { value: last.value }
    return { ...(answer ?? failure ?? { trouble: 'no answer yet' }), ...(last ? { last } : {}) }
  }
}

async function asked<T>(question: () => Promise<T>): Promise<Answer<T>> {
  try {
    return { value: await question() }
  } catch (error) {
    return { trouble: because(error), ...(provesDown(error) && { isDown: true }) }
  }
}

const inTime = <T>(answer: Promise<T>, within: number): Promise<T | undefined> =>
  Number.isFinite(within) ? Promise.race([answer, pause(within, undefined, { ref: false })]) : answer
