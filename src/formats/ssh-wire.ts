// Reads and writes the data types of SSH (RFC 4251, section 5).

export function encodeSshString(value: Uint8Array | string): Buffer {
  const bytes = Buffer.from(value)
  return Buffer.concat([encodeSshUint32(bytes.length), bytes])
}

export function encodeSshUint32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}

export interface SshWireReader {
  number(): number
  string(): Buffer
  bytes(length: number): Buffer
  atEnd(): boolean
}

/** Creates a reader of SSH wire data. Its methods throw RangeError if the bytes end early. */
export function createSshWireReader(bytes: Buffer): SshWireReader {
  let at = 0
  const take = (length: number) => {
    if (length > bytes.length - at) throw new RangeError('it ends early')
    at += length
    return bytes.subarray(at - length, at)
  }
  const number = () => take(4).readUInt32BE()
  return { number, string: () => take(number()), bytes: take, atEnd: () => at === bytes.length }
}
