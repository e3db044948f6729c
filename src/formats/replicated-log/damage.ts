// The error for damaged replicated logs: which file, where, and what is wrong.

/** A file, and the offset at which a block or record starts in it. */
export interface FilePosition {
  readonly file: string
  readonly offset: number
}

/** Bytes are missing, changed or contradict each other. No value of this log may be used. */
export class ReplicatedLogDamageError extends Error {
  readonly file: string
  readonly offset: number | undefined
  readonly problem: string

  /** `place` without an offset means the whole file. */
  constructor(place: { readonly file: string; readonly offset?: number }, problem: string) {
    super(`${place.file}${place.offset === undefined ? '' : `, byte ${place.offset}`}: ${problem}`)
    this.name = 'ReplicatedLogDamageError'
    this.file = place.file
    this.offset = place.offset
    this.problem = problem
  }
}
