// Breaks masters by chance, one or two at a time, and mends them again.
import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage } from '../../../src/base/errors.ts'
import type { Lab } from '../../lab/lab.ts'
import { mastersOf } from '../helpers/lab-cluster.ts'
import type { Rng } from './rng.ts'

const faults = ['freeze', 'reboot', 'power-cut', 'cut', 'operator-cut', 'zookeeper-frozen', 'refuse-ssh'] as const

export type Say = (text: string) => void

/** Seconds that a fault lasts, and that all is whole between two. */
const lasts = [2, 6, 15, 25]
const wholeFor = [1, 4, 10]

/** Until the signal; then every master is whole again. */
export async function breakMasters(lab: Lab, rng: Rng, log: Say, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const first = rng.oneOf(mastersOf(lab))
    // Of three masters two make no quorum: now and then that happens as well.
    const others = mastersOf(lab).filter(node => node !== first)
    const hit = rng.below(4) === 0 ? [first, rng.oneOf(others)] : [first]
    const planned = hit.map(node => ({ node, fault: rng.oneOf(faults) }))
    const seconds = rng.oneOf(lasts)
    const whole = rng.oneOf(wholeFor)
    await Promise.all(planned.map(each => switched(lab, each, 'on', log)))
    await waited(seconds, signal)
    await Promise.all(planned.map(each => switched(lab, each, 'off', log)))
    await waited(whole, signal)
  }
}

async function switched(
  lab: Lab,
  { node, fault }: { readonly node: string; readonly fault: (typeof faults)[number] },
  state: 'on' | 'off',
  log: Say,
): Promise<void> {
  if (fault === 'reboot' && state === 'off') return
  try {
    await lab.fault(fault, node, state)
    log(`${node}: ${fault} ${state}`)
  } catch (error) {
    // An upgrade may have stopped what was to be frozen.
    if (state === 'off') throw error
    log(`${node}: no ${fault} now: ${errorMessage(error).split('\n')[0]}`)
  }
}

const waited = (seconds: number, signal: AbortSignal): Promise<unknown> =>
  pause(seconds * 1000, undefined, { signal }).catch(() => undefined)
