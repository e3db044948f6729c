// Reads the certificates of a PKCS #12 file (RFC 7292). Node can't load a file without a key, such as Java's trust
// stores.

import { createDecipheriv, pbkdf2Sync, X509Certificate } from 'node:crypto'

export class Pkcs12Error extends Error {
  readonly reason: 'damaged' | 'password' | 'old-cipher'
  constructor(reason: Pkcs12Error['reason']) {
    super(`PKCS #12: ${reason}`)
    this.reason = reason
  }
}

/** Object identifiers, as the hex digits of their DER content. */
const oids = {
  data: '2a864886f70d010701',
  encryptedData: '2a864886f70d010706',
  certBag: '2a864886f70d010c0a0103',
  pbes2: '2a864886f70d01050d',
  pbkdf2: '2a864886f70d01050c',
}
const hashes = new Map([
  ['2a864886f70d0207', 'sha1'],
  ['2a864886f70d0209', 'sha256'],
  ['2a864886f70d020a', 'sha384'],
  ['2a864886f70d020b', 'sha512'],
])
const ciphers = new Map([
  ['608648016503040102', { name: 'aes-128-cbc', keyBytes: 16 }],
  ['608648016503040116', { name: 'aes-192-cbc', keyBytes: 24 }],
  ['60864801650304012a', { name: 'aes-256-cbc', keyBytes: 32 }],
])
/** Java's limit. */
const maxIterations = 5_000_000

/** Returns the contents of the DER values that follow each other in `bytes`. */
function splitValues(bytes: Buffer): readonly Buffer[] {
  const values: Buffer[] = []
  for (let offset = 0; offset < bytes.length; ) {
    const lengthByte = bytes.readUInt8(offset + 1)
    const lengthBytes = lengthByte < 0x80 ? 0 : lengthByte - 0x80
    const start = offset + 2 + lengthBytes
    offset = start + (lengthByte < 0x80 ? lengthByte : bytes.readUIntBE(offset + 2, lengthBytes))
    if (offset > bytes.length) throw new Pkcs12Error('damaged')
    values.push(bytes.subarray(start, offset))
  }
  return values
}

/** Descends into nested values, by the position of each. */
const select = (bytes: Buffer, ...path: readonly number[]): Buffer =>
  path.reduce((parent, index) => {
    const child = splitValues(parent)[index]
    if (!child) throw new Pkcs12Error('damaged')
    return child
  }, bytes)

const oidOf = (sequence: Buffer): string => select(sequence, 0).toString('hex')

/**
 * Returns the certificates in PEM. The file's checksum is not verified, as in Java when no password is given.
 * @throws Pkcs12Error
 */
export function readPkcs12Certificates(file: Buffer, password: string): readonly string[] {
  try {
    return splitValues(select(file, 0, 1, 1, 0, 0))
      .flatMap(part => {
        if (oidOf(part) === oids.data) return splitValues(select(part, 1, 0, 0))
        return oidOf(part) === oids.encryptedData ? decryptBags(select(part, 1, 0, 1), password) : []
      })
      .filter(bag => oidOf(bag) === oids.certBag)
      .map(bag => new X509Certificate(select(bag, 1, 0, 1, 0)).toString())
  } catch (error) {
    throw error instanceof Pkcs12Error ? error : new Pkcs12Error('damaged')
  }
}

/** Decrypts an EncryptedContentInfo with PBES2 (RFC 8018). Older files use RC2, which Node no longer has. */
function decryptBags(info: Buffer, password: string): readonly Buffer[] {
  if (oidOf(select(info, 1)) !== oids.pbes2) throw new Pkcs12Error('old-cipher')
  const [derivation, encryption] = [select(info, 1, 1, 0), select(info, 1, 1, 1)]
  const [, , ...optionalParams] = splitValues(select(derivation, 1))
  const prf = optionalParams.find(({ length }) => length > 4)
  const hash = prf ? hashes.get(oidOf(prf)) : 'sha1'
  const cipher = ciphers.get(oidOf(encryption))
  if (oidOf(derivation) !== oids.pbkdf2 || !hash || !cipher) throw new Pkcs12Error('old-cipher')
  const count = select(derivation, 1, 1)
  const iterations = count.readUIntBE(0, count.length)
  if (iterations > maxIterations) throw new Pkcs12Error('damaged')
  const key = pbkdf2Sync(password, select(derivation, 1, 0), iterations, cipher.keyBytes, hash)
  const decipher = createDecipheriv(cipher.name, key, select(encryption, 1))
  const ciphertext = select(info, 2)
  try {
    return splitValues(select(Buffer.concat([decipher.update(ciphertext), decipher.final()]), 0))
  } catch {
    throw new Pkcs12Error('password')
  }
}
