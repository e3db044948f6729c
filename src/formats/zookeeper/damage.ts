// The error for damaged ZooKeeper files: where, what was expected, what was found.

export interface DamageNote {
  readonly file: string
  /** The byte offset. For a compressed file, it refers to the uncompressed stream. */
  readonly offset: number
  readonly expected: string
  readonly observed: string
}

export class DamagedFileError extends Error {
  readonly offset: number
  readonly expected: string
  readonly observed: string

  constructor(byteOffset: number, expectedText: string, observedText: string) {
    super(`at byte ${byteOffset}: expected ${expectedText}, saw ${observedText}`)
    this.name = 'DamagedFileError'
    this.offset = byteOffset
    this.expected = expectedText
    this.observed = observedText
  }

  in(fileName: string): DamageNote {
    return { file: fileName, offset: this.offset, expected: this.expected, observed: this.observed }
  }
}

export const formatHex = (value: bigint | number): string => `0x${value.toString(16)}`

export const formatDamageNotes = (notes: readonly DamageNote[]): string =>
  notes
    .map(({ file, offset, expected, observed }) => `${file} at byte ${offset}: expected ${expected}, saw ${observed}`)
    .join('; ')
