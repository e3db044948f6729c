// A mutation removes one guard from the source.

export interface Mutation {
  readonly name: string
  /** What the guard ensures. */
  readonly rule: string
  /** Paths start at the root of the repository. */
  readonly file: string
  /** Occurs exactly once in the file. Line breaks and trailing commas, which the formatter moves, don't count. */
  readonly find: string
  readonly replace: string
  /** Each of these files must have a test that fails. */
  readonly tests: readonly string[]
  /** For slow files: runs only the tests whose title contains this. */
  readonly testTitle?: string
}

function toPattern(text: string): RegExp {
  const tokens = text.replaceAll(/,(?=\s*[)\]}])/g, '').match(/\w+|\S/g) ?? []
  const escaped = tokens.map(token =>
    /\w/.test(token) ? token : `${/[)\]}]/.test(token) ? '(?:,\\s*)?' : ''}\\${token}`,
  )
  return new RegExp(escaped.join('\\s*'))
}

/** Returns the mutated source. @throws Error unless the text occurs exactly once */
export function applyMutation(source: string, { file, find, replace }: Mutation): string {
  const parts = source.split(toPattern(find))
  if (parts.length !== 2) throw new Error(`${file} has this text ${parts.length - 1} times, not once: ${find}`)
  return parts.join(replace)
}
