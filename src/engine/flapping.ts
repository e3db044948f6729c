// Tells differences that last from those that come and go, of which one or the other may always be there.

/** Returns a function for each failing poll of one gate. Its first differences count from the gate's start. */
export function createFlapTracker(limitMs: number) {
  let sinceMs: ReadonlyMap<string, number> | undefined
  const recovered = new Set<string>()
  return (differences: readonly string[], nowMs: number): 'lasting' | 'flapping' | 'new' => {
    const before = sinceMs
    const current = new Map(differences.map(name => [name, before ? (before.get(name) ?? nowMs) : -Infinity]))
    for (const name of before?.keys() ?? []) if (!current.has(name)) recovered.add(name)
    sinceMs = current
    if ([...current.values()].some(startMs => nowMs - startMs >= limitMs)) return 'lasting'
    return differences.every(name => recovered.has(name)) ? 'flapping' : 'new'
  }
}
