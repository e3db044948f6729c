// Tells differences that last from those that come and go, of which one or the other may always be there.

/**
 * Returns a function for each poll of one gate. Its first differences count from the gate's start. Those that are there
 * when the gate's time is up are `new` until they have gone or lasted, so a gate waits for twice its limit at most.
 */
export function createFlapTracker(limitMs: number) {
  let sinceMs: ReadonlyMap<string, number> | undefined
  let timeUpMs = Infinity
  return (differences: readonly string[], nowMs: number, isTimeUp: boolean): 'lasting' | 'flapping' | 'new' => {
    const before = sinceMs
    sinceMs = new Map(differences.map(name => [name, before ? (before.get(name) ?? nowMs) : -Infinity]))
    if (isTimeUp) timeUpMs = Math.min(timeUpMs, nowMs)
    const oldestMs = [...sinceMs.values()].reduce((a, b) => Math.min(a, b), nowMs)
    if (nowMs - oldestMs >= limitMs) return 'lasting'
    return oldestMs > timeUpMs ? 'flapping' : 'new'
  }
}
