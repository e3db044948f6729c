// Replaces the clocks and timers of this process. Time jumps to the next timer whenever nothing else is left to do.
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'

interface Timer {
  readonly atMs: number
  /** Those of dcosctl end with its process. */
  readonly owner: 'dcosctl' | 'cluster'
  readonly fire: () => void
}

const epochMs = Date.parse('2027-01-15T08:00:00Z')
let nowMs = 0
/** The next one is the last. */
let queue: Timer[] = []

export const nowInSeconds = (): number => nowMs / 1000

/** Returns what cancels it. */
function schedule(owner: Timer['owner'], delayMs: number, fire: () => void): () => void {
  const timer = { atMs: nowMs + delayMs, owner, fire }
  queue.splice(queue.findLastIndex(({ atMs }) => atMs > timer.atMs) + 1, 0, timer)
  return () => {
    const at = queue.lastIndexOf(timer)
    if (at >= 0) queue.splice(at, 1)
  }
}

/** For what happens outside dcosctl. Returns what cancels it. */
export const after = (seconds: number, fire: () => void): (() => void) => schedule('cluster', seconds * 1000, fire)

/** For what dcosctl waits for. */
export function sleep<T>(delayMs: number, value?: T, { signal }: { readonly signal?: AbortSignal | undefined } = {}) {
  return new Promise<T | undefined>((resolve, reject) => {
    signal?.throwIfAborted()
    const cancel = schedule('dcosctl', delayMs, () => {
      signal?.removeEventListener('abort', abort)
      resolve(value)
    })
    const abort = () => {
      cancel()
      reject(signal?.reason)
    }
    signal?.addEventListener('abort', abort, { once: true })
  })
}

/** Whatever dcosctl waits for never comes, so none of its code runs again: no `finally` either, as after SIGKILL. */
export function dropTimersOfDcosctl(): void {
  queue = queue.filter(({ owner }) => owner !== 'dcosctl')
}

export function resetTime(): void {
  nowMs = 0
  queue = []
}

export async function advanceUntil(isDone: () => boolean): Promise<void> {
  for (;;) {
    await new Promise(setImmediate)
    if (isDone()) return
    const timer = queue.pop()
    if (!timer) throw new Error('nothing is left that could happen')
    nowMs = timer.atMs
    timer.fire()
  }
}

export function passTime(seconds: number): Promise<void> {
  let isOver = false
  after(seconds, () => {
    isOver = true
  })
  return advanceUntil(() => isOver)
}

class VirtualDate extends Date {
  constructor(value: number | string = VirtualDate.now()) {
    super(value)
  }

  static override now(): number {
    return epochMs + Math.floor(nowMs)
  }
}

function handleOf(cancel: () => void) {
  const handle = { cancel, unref: () => handle, ref: () => handle }
  return handle
}

export function installVirtualTime(): void {
  const clear = (handle?: { cancel(): void }) => handle?.cancel()
  Object.assign(globalThis, {
    Date: VirtualDate,
    setTimeout: (fire: () => void, delayMs = 0) => handleOf(schedule('dcosctl', delayMs, fire)),
    clearTimeout: clear,
    // Only the debug log and the display tick.
    setInterval: () => handleOf(() => {}),
    clearInterval: clear,
  })
  Object.assign(timers, { setTimeout: sleep })
  performance.now = () => nowMs
  AbortSignal.timeout = delayMs => {
    const controller = new AbortController()
    schedule('dcosctl', delayMs, () => controller.abort(new DOMException('timed out', 'TimeoutError')))
    return controller.signal
  }
  syncBuiltinESMExports()
}
