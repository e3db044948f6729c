// Matches names against the patterns of OpenSSH (ssh_config(5), PATTERNS).

/** True if one of the patterns matches the name, and none that begins with `!` does. Letter case counts. */
export function matchesSshPatterns(patterns: readonly string[], name: string): boolean {
  if (patterns.some(pattern => pattern.startsWith('!') && matchesWildcards(pattern.slice(1), name))) return false
  return patterns.some(pattern => !pattern.startsWith('!') && matchesWildcards(pattern, name))
}

/** `?` stands for exactly one character, and `*` for any number. A regular expression could backtrack for hours. */
function matchesWildcards(pattern: string, name: string): boolean {
  const [prefix = '', ...middleParts] = pattern.split('*')
  const suffix = middleParts.pop()
  const fitsAt = (patternPart: string, nameOffset: number) =>
    patternPart.split('').every((character, offset) => character === '?' || character === name[nameOffset + offset])
  if (suffix === undefined) return prefix.length === name.length && fitsAt(prefix, 0)
  let position = prefix.length
  for (const middlePart of middleParts) {
    while (position < name.length && !fitsAt(middlePart, position)) position += 1
    position += middlePart.length
  }
  const suffixStart = name.length - suffix.length
  return position <= suffixStart && fitsAt(prefix, 0) && fitsAt(suffix, suffixStart)
}
