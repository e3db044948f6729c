// Lets global flags stand before the command, where oclif takes none.

/** Returns how many words the global flag at the beginning has, or 0 if there is none. */
function countFlagWords([first = '']) {
  if (first === '--config') return 2
  return /^--(json$|verbose$|config=)/.test(first) ? 1 : 0
}

/** Moves the leading global flags behind the command's name and arguments, and before any `--`. */
export function moveGlobalFlags(words) {
  const flags = []
  const rest = [...words]
  while (countFlagWords(rest) > 0) flags.push(...rest.splice(0, countFlagWords(rest)))
  if (rest.length === 0) return words

  const firstFlag = rest.findIndex(word => word.startsWith('-'))
  return rest.toSpliced(firstFlag === -1 ? rest.length : firstFlag, 0, ...flags)
}
