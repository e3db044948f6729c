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

  /** `filePosition` without an offset means the whole file. */
  constructor(filePosition: { readonly file: string; readonly offset?: number }, problem: string) {
    super(`${filePosition.file}${filePosition.offset === undefined ? '' : `, byte ${filePosition.offset}`}: ${problem}`)
    this.name = 'ReplicatedLogDamageError'
    this.file = filePosition.file
    this.offset = filePosition.offset
    this.problem = problem
  }
}
