// The error for damaged ZooKeeper files: where, what was expected, what was found.

export interface DamageNote {
  readonly file: string
  /** The byte offset. For a compressed file, it refers to the uncompressed stream. */
  readonly offset: number
  readonly expected: string
  readonly saw: string
}

export class DamagedFileError extends Error {
  readonly offset: number
  readonly expected: string
  readonly observed: string

  constructor(offset: number, expected: string, actual: string) {
    super(`at byte ${offset}: expected ${expected}, saw ${actual}`)
    this.name = 'DamagedFileError'
    this.offset = offset
    this.expected = expected
    this.observed = actual
  }

  in(file: string): DamageNote {
    return { file, offset: this.offset, expected: this.expected, saw: this.observed }
  }
}

export const formatHex = (value: bigint | number): string => `0x${value.toString(16)}`
