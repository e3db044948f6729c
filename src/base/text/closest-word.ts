// Finds the word that was probably meant by a mistyped one.

/** Returns the known word with the smallest edit distance, or undefined if none is close. A swap counts as one edit. */
export function findClosestWord(typedWord: string, knownWords: readonly string[]): string | undefined {
  const maxEditDistance = Math.max(1, Math.floor(typedWord.length / 3))
  const closeWordDistances = knownWords
    .filter(knownWord => Math.abs(knownWord.length - typedWord.length) <= maxEditDistance)
    .map(knownWord => ({ word: knownWord, distance: editDistance(typedWord, knownWord) }))
    .filter(({ distance }) => distance <= maxEditDistance)
  return closeWordDistances.toSorted((a, b) => a.distance - b.distance)[0]?.word
}

/**
 * Counts the insertions, deletions, substitutions and swaps that turn one word into the other (optimal string alignment
 * distance).
 */
function editDistance(a: string, b: string): number {
  let rowBeforeLast: readonly number[] = []
  let lastRow: readonly number[] = Array.from({ length: b.length + 1 }, (_, index) => index)
  for (let i = 1; i <= a.length; i++) {
    const nextRow = [i]
    for (let j = 1; j <= b.length; j++) {
      const [leftDistance = 0, aboveDistance = 0, diagonalDistance = 0] = [nextRow[j - 1], lastRow[j], lastRow[j - 1]]
      const isSwapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]
      const cellCost = Math.min(leftDistance + 1, aboveDistance + 1, diagonalDistance + (a[i - 1] === b[j - 1] ? 0 : 1))
      nextRow.push(isSwapped ? Math.min(cellCost, (rowBeforeLast[j - 2] ?? 0) + 1) : cellCost)
    }
    rowBeforeLast = lastRow
    lastRow = nextRow
  }
  return lastRow[b.length] ?? 0
}
