// Shortens lists of node names: `a1 to a20`.

interface Run {
  readonly firstName: string
  last: string
  length: number
  /** The position of the number in the name that increases. */
  counts?: number
}

/**
 * Returns the position of the number that is one higher in `nextName`, if nothing else differs: `a9` and `a10`, `n-09.dc1`
 * and `n-10.dc1`.
 */
function findIncrementedPart(name: string, nextName: string): number | undefined {
  const parts = name.split(/(\d+)/)
  const b = nextName.split(/(\d+)/)
  const diffIndexes = parts.flatMap((namePart, index) => (namePart === b[index] ? [] : [index]))
  const [index, ...otherIndexes] = diffIndexes
  if (index === undefined || otherIndexes.length > 0 || parts.length !== b.length || index % 2 === 0) return undefined
  const numberText = parts[index] ?? ''
  return String(Number(numberText) + 1).padStart(numberText.length, '0') === b[index] ? index : undefined
}

/** Replaces three or more consecutive names with a range such as `a1 to a20`, and keeps the order. */
export function collapseNameRanges(names: readonly string[]): readonly string[] {
  const nameRanges: Run[] = []
  for (const name of names) {
    const lastRange = nameRanges.at(-1)
    const incrementedIndex = lastRange && findIncrementedPart(lastRange.last, name)
    if (lastRange && incrementedIndex !== undefined && (lastRange.counts ?? incrementedIndex) === incrementedIndex) {
      Object.assign(lastRange, { last: name, length: lastRange.length + 1, counts: incrementedIndex })
    } else nameRanges.push({ firstName: name, last: name, length: 1 })
  }
  return nameRanges.flatMap(({ firstName, last, length }) =>
    length > 2 ? [`${firstName} to ${last}`] : length === 2 ? [firstName, last] : [firstName],
  )
}
