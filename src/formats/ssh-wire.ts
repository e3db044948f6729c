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
  let offset = 0
  const takeBytes = (length: number) => {
    if (length > bytes.length - offset) throw new RangeError('it ends early')
    offset += length
    return bytes.subarray(offset - length, offset)
  }
  const number = () => takeBytes(4).readUInt32BE()
  return { number, string: () => takeBytes(number()), bytes: takeBytes, atEnd: () => offset === bytes.length }
}
