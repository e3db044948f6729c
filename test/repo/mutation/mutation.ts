// A mutation removes one guard from the source.

export interface Mutation {
  readonly name: string
  /** What the guard ensures. */
  readonly rule: string
  /** Paths start at the root of the repository. */
  readonly file: string
  /** Occurs exactly once in the file. */
  readonly find: string
  readonly replace: string
  /** Each of these files must have a test that fails. */
  readonly tests: readonly string[]
  /** For slow files: runs only the tests whose title contains this. */
  readonly testTitle?: string
}

/** Returns the mutated source. @throws Error unless the text occurs exactly once */
export function applyMutation(source: string, { file, find, replace }: Mutation): string {
  const parts = source.split(find)
  if (parts.length !== 2) throw new Error(`${file} has this text ${parts.length - 1} times, not once: ${find}`)
  return parts.join(replace)
}
