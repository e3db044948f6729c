// Measures work in steps instead of seconds, so that the result is the same on every machine.
import { Session } from 'node:inspector/promises'

export interface Counted<T> {
  readonly result: T
  /** Calls of functions, elements pushed to arrays, and elements that searches of arrays passed. */
  readonly steps: number
}

/** Does not see work inside regular expressions: `runWithinHangLimit` is for those. */
export async function countWork<T>(work: () => T | Promise<T>): Promise<Counted<T>> {
  const session = new Session()
  session.connect()
  await session.post('Profiler.enable')
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false })
  const arrays = countArrayWork()
  try {
    const result = await work()
    const arraySteps = arrays.stop()
    const { result: scripts } = await session.post('Profiler.takePreciseCoverage')
    const functions = scripts.filter(({ url }) => !url.endsWith('/count-work.ts')).flatMap(script => script.functions)
    return { result, steps: functions.reduce((sum, { ranges }) => sum + (ranges[0]?.count ?? 0), arraySteps) }
  } finally {
    arrays.stop()
    await session.post('Profiler.stopPreciseCoverage')
    session.disconnect()
  }
}

/** V8 counts no calls of its built-in functions. `stop` returns the steps. */
function countArrayWork(): { stop(): number } {
  const { includes, indexOf, push } = Array.prototype
  let steps = 0
  Object.assign(Array.prototype, {
    includes(this: unknown[], value: unknown, from?: number): boolean {
      steps += indexOf.call(this, value, from) + 1 || this.length
      return includes.call(this, value, from)
    },
    indexOf(this: unknown[], value: unknown, from?: number): number {
      const index = indexOf.call(this, value, from)
      steps += index + 1 || this.length
      return index
    },
    push(this: unknown[], ...values: unknown[]): number {
      steps += values.length
      return push.apply(this, values)
    },
  })
  return {
    stop() {
      Object.assign(Array.prototype, { includes, indexOf, push })
      return steps
    },
  }
}
