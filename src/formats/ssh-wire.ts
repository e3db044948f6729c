// Reads and writes the data types of SSH (RFC 4251, section 5).

export function encodeSshString(stringOrBytes: Uint8Array | string): Buffer {
  const contentBytes = Buffer.from(stringOrBytes)
  return Buffer.concat([encodeSshUint32(contentBytes.length), contentBytes])
}

export function encodeSshUint32(value: number): Buffer {
  const bigEndianBytes = Buffer.alloc(4)
  bigEndianBytes.writeUInt32BE(value)
  return bigEndianBytes
}

export interface SshWireReader {
  number(): number
  string(): Buffer
  bytes(byteCount: number): Buffer
  atEnd(): boolean
}

/** Creates a reader of SSH wire data. Its methods throw RangeError if the bytes end early. */
export function createSshWireReader(wireBytes: Buffer): SshWireReader {
  let readOffset = 0
  const takeBytes = (byteCount: number) => {
    if (byteCount > wireBytes.length - readOffset) throw new RangeError('it ends early')
    readOffset += byteCount
    return wireBytes.subarray(readOffset - byteCount, readOffset)
  }
  const number = () => takeBytes(4).readUInt32BE()
  return { number, string: () => takeBytes(number()), bytes: takeBytes, atEnd: () => readOffset === wireBytes.length }
}
