// A view of a range of bytes that neither copies nor decodes them.

export class ByteSpan {
  readonly bytes: Buffer
  readonly start: number
  readonly end: number

  constructor(bytes: Buffer, start: number, end: number) {
    this.bytes = bytes
    this.start = start
    this.end = end
  }

  get length(): number {
    return this.end - this.start
  }

  /** Decodes the range with one character per byte, like the keys of the tree. */
  latin1(): string {
    return this.bytes.toString('latin1', this.start, this.end)
  }

  get isAscii(): boolean {
    let all = 0
    for (let at = this.start; at < this.end; at++) all |= this.bytes[at] ?? 0
    return all < 0x80
  }

  /** The index of the last slash in `bytes`, or a value below `start` if there is none. */
  get lastSlash(): number {
    return findLastSlash(this.bytes, this.start, this.end)
  }

  startsWith(first: Uint8Array): boolean {
    if (first.length > this.length) return false
    for (let at = 0; at < first.length; at++) if (this.bytes[this.start + at] !== first[at]) return false
    return true
  }
}

const SLASH = 0x2f

export function findLastSlash(bytes: Uint8Array, start: number, end: number): number {
  let at = end - 1
  while (at >= start && bytes[at] !== SLASH) at--
  return at
}
