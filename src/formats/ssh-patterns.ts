// Matches names against the patterns of OpenSSH (ssh_config(5), PATTERNS).

/** True if one of the patterns matches the name, and none that begins with `!` does. Letter case counts. */
export function matchesSshPatterns(patterns: readonly string[], name: string): boolean {
  if (patterns.some(pattern => pattern.startsWith('!') && matchesWildcards(pattern.slice(1), name))) return false
  return patterns.some(pattern => !pattern.startsWith('!') && matchesWildcards(pattern, name))
}

/** `?` stands for exactly one character, and `*` for any number. A regular expression could backtrack for hours. */
function matchesWildcards(pattern: string, name: string): boolean {
  const [prefix = '', ...middle] = pattern.split('*')
  const suffix = middle.pop()
  const fitsAt = (part: string, start: number) =>
    part.split('').every((character, offset) => character === '?' || character === name[start + offset])
  if (suffix === undefined) return prefix.length === name.length && fitsAt(prefix, 0)
  let position = prefix.length
  for (const part of middle) {
    while (position < name.length && !fitsAt(part, position)) position += 1
    position += part.length
  }
  const lastStart = name.length - suffix.length
  return position <= lastStart && fitsAt(prefix, 0) && fitsAt(suffix, lastStart)
}
