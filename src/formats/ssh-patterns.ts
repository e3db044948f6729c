// Matches names against the patterns of OpenSSH (ssh_config(5), PATTERNS).

/** True if one of the patterns matches the name, and none that begins with `!` does. Letter case counts. */
export function matchesSshPatterns(patterns: readonly string[], candidate: string): boolean {
  if (patterns.some(pattern => pattern.startsWith('!') && matchesWildcards(pattern.slice(1), candidate))) return false
  return patterns.some(pattern => !pattern.startsWith('!') && matchesWildcards(pattern, candidate))
}

/** `?` stands for exactly one character, and `*` for any number. A regular expression could backtrack for hours. */
function matchesWildcards(pattern: string, name: string): boolean {
  const [prefix = '', ...middleParts] = pattern.split('*')
  const suffix = middleParts.pop()
  const matchesAt = (patternPart: string, nameOffset: number) =>
    patternPart.split('').every((character, offset) => character === '?' || character === name[nameOffset + offset])
  if (suffix === undefined) return prefix.length === name.length && matchesAt(prefix, 0)
  let matchOffset = prefix.length
  for (const middlePart of middleParts) {
    while (matchOffset < name.length && !matchesAt(middlePart, matchOffset)) matchOffset += 1
    matchOffset += middlePart.length
  }
  const suffixStart = name.length - suffix.length
  return matchOffset <= suffixStart && matchesAt(prefix, 0) && matchesAt(suffix, suffixStart)
}
