// Parses the `name=value` lines that scripts on nodes report.

export type KeyValues = ReturnType<typeof parseKeyValues>

/** Parses the `name=value` lines of a script's output, and ignores other lines. */
export function parseKeyValues(output: string) {
  const answer = output.split('\n').flatMap(line => {
    const at = line.indexOf('=')
    return at > 0 ? [[line.slice(0, at), line.slice(at + 1).trim()] as const] : []
  })
  const all = new Map(answer)
  return {
    said: answer,
    all,
    value: (name: string): string | undefined => all.get(name) || undefined,
    values: (name: string): readonly string[] => answer.flatMap(([key, text]) => (key === name ? [text] : [])),
    words: (name: string): readonly string[] => (all.get(name) ?? '').split(/\s+/).filter(word => word !== ''),
  }
}
