// Reads what dcosctl suggests from what it printed: lines below `Try this:`, such as `  * on m1, see why:  journalctl -u dcos-exhibitor`.

export interface Suggestion {
  readonly words: string
  /** Undefined where there is nothing to type. */
  readonly command: string | undefined
  /** The hosts where it is to be typed; none: here. */
  readonly on: readonly string[]
}

export function suggestionsIn(lines: readonly string[]): readonly Suggestion[] {
  const from = lines.lastIndexOf('Try this:')
  return (from === -1 ? [] : unfolded(lines.slice(from + 1))).flatMap(line => {
    const text = /^ {2}\* (.*)$/.exec(line)?.[1]
    if (text === undefined) return []
    const [, words = text, command] = /^(.*?): {2}(\S.*)$/.exec(text) ?? []
    const hosts = /^(?:then |or )?on ([\w.-]+(?:, [\w.-]+)*(?: and [\w.-]+)?)(?=$|,)/.exec(words)?.[1]
    return [{ words, command, on: hosts?.split(/, | and /) ?? [] }]
  })
}

/** A long point has a command on a line of its own, indented by six, and words by four. */
const unfolded = (lines: readonly string[]): readonly string[] =>
  lines
    .join('\n')
    .replaceAll(/\n {6}(?=\S)/g, '  ')
    .replaceAll(/\n {4}(?=\S)/g, ' ')
    .split('\n')
