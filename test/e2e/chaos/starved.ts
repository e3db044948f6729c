// How long a process had to wait for a processor: on a busy machine that is no fault of the process.
import { readFileSync } from 'node:fs'

/** Seconds, by proc(5)'s `schedstat`, as last seen; looked at every half second until `stop`. */
export function watchStarving(pid: number): { readonly seconds: () => number; stop(): void } {
  let seconds = 0
  const look = () => {
    try {
      const [, waited = '0'] = readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')
      seconds = Number(waited) / 1e9
    } catch {
      // It has ended: what was seen last counts.
    }
  }
  const timer = setInterval(look, 500)
  return { seconds: () => seconds, stop: () => clearInterval(timer) }
}
