// Reads the certificates of a PKCS #12 file (RFC 7292). Node can't load a file without a key, such as Java's trust
// stores.

import { createDecipheriv, pbkdf2Sync, X509Certificate } from 'node:crypto'

export class Pkcs12Error extends Error {
  readonly reason: 'damaged' | 'password' | 'old-cipher'
  constructor(failureKind: Pkcs12Error['reason']) {
    super(`PKCS #12: ${failureKind}`)
    this.reason = failureKind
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

/** Returns the contents of the DER values that follow each other in `derBytes`. */
function splitValues(derBytes: Buffer): readonly Buffer[] {
  const contentBuffers: Buffer[] = []
  for (let offset = 0; offset < derBytes.length;) {
    const lengthByte = derBytes.readUInt8(offset + 1)
    const lengthByteCount = lengthByte < 0x80 ? 0 : lengthByte - 0x80
    const contentStart = offset + 2 + lengthByteCount
    offset = contentStart + (lengthByte < 0x80 ? lengthByte : derBytes.readUIntBE(offset + 2, lengthByteCount))
    if (offset > derBytes.length) throw new Pkcs12Error('damaged')
    contentBuffers.push(derBytes.subarray(contentStart, offset))
  }
  return contentBuffers
}

/** Descends into nested values, by the position of each. */
const select = (derBytes: Buffer, ...childIndexes: readonly number[]): Buffer =>
  childIndexes.reduce((parentDerValue, childIndex) => {
    const childDerValue = splitValues(parentDerValue)[childIndex]
    if (!childDerValue) throw new Pkcs12Error('damaged')
    return childDerValue
  }, derBytes)

const oidOf = (derSequence: Buffer): string => select(derSequence, 0).toString('hex')

/**
 * Returns the certificates in PEM. The file's checksum is not verified, as in Java when no password is given.
 * @throws Pkcs12Error
 */
export function readPkcs12Certificates(fileBytes: Buffer, password: string): readonly string[] {
  try {
    return splitValues(select(fileBytes, 0, 1, 1, 0, 0))
      .flatMap(contentInfo => {
        if (oidOf(contentInfo) === oids.data) return splitValues(select(contentInfo, 1, 0, 0))
        return oidOf(contentInfo) === oids.encryptedData ? decryptBags(select(contentInfo, 1, 0, 1), password) : []
      })
      .filter(safeBag => oidOf(safeBag) === oids.certBag)
      .map(certBag => new X509Certificate(select(certBag, 1, 0, 1, 0)).toString())
  } catch (error) {
    throw error instanceof Pkcs12Error ? error : new Pkcs12Error('damaged')
  }
}

/** Decrypts an EncryptedContentInfo with PBES2 (RFC 8018). Older files use RC2, which Node no longer has. */
function decryptBags(encryptedInfo: Buffer, password: string): readonly Buffer[] {
  if (oidOf(select(encryptedInfo, 1)) !== oids.pbes2) throw new Pkcs12Error('old-cipher')
  const [keyDerivationDer, encryptionSchemeDer] = [select(encryptedInfo, 1, 1, 0), select(encryptedInfo, 1, 1, 1)]
  const [, , ...optionalPbkdf2Params] = splitValues(select(keyDerivationDer, 1))
  const hashAlgorithmDer = optionalPbkdf2Params.find(({ length }) => length > 4)
  const hashName = hashAlgorithmDer ? hashes.get(oidOf(hashAlgorithmDer)) : 'sha1'
  const cipherSpec = ciphers.get(oidOf(encryptionSchemeDer))
  if (oidOf(keyDerivationDer) !== oids.pbkdf2 || !hashName || !cipherSpec) throw new Pkcs12Error('old-cipher')
  const iterationCountBytes = select(keyDerivationDer, 1, 1)
  const iterationCount = iterationCountBytes.readUIntBE(0, iterationCountBytes.length)
  if (iterationCount > maxIterations) throw new Pkcs12Error('damaged')
  const derivedKey = pbkdf2Sync(password, select(keyDerivationDer, 1, 0), iterationCount, cipherSpec.keyBytes, hashName)
  const decipher = createDecipheriv(cipherSpec.name, derivedKey, select(encryptionSchemeDer, 1))
  const ciphertext = select(encryptedInfo, 2)
  try {
    return splitValues(select(Buffer.concat([decipher.update(ciphertext), decipher.final()]), 0))
  } catch {
    throw new Pkcs12Error('password')
  }
}
