// Formats durations for people.

/** Formats it exactly: 90 becomes `1 min 30 s`. */
export function formatDuration(seconds: number): string {
  const wholeSeconds = Math.round(seconds)
  const amountsWithUnits = [
    [Math.floor(wholeSeconds / 3600), 'h'],
    [Math.floor((wholeSeconds % 3600) / 60), 'min'],
    [wholeSeconds % 60, 's'],
  ] as const
  const amountTexts = amountsWithUnits.filter(([amount]) => amount > 0).map(([amount, unit]) => `${amount} ${unit}`)
  return amountTexts.length > 0 ? amountTexts.join(' ') : `${Math.max(0, Math.round(seconds * 10) / 10)} s`
}

/** For a clock that is running: `95 s`, `3 min` or `2 h 5 min`. From two minutes on, seconds are dropped. */
export function formatRoughDuration(seconds: number): string {
  const wholeSeconds = Math.max(0, Math.round(seconds))
  return wholeSeconds < 120 ? `${wholeSeconds} s` : formatDuration(wholeSeconds - (wholeSeconds % 60))
}
