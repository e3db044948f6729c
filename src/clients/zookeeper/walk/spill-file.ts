// A temporary file for bytes that should not stay in memory. It has no name, so it vanishes with the process. Znodes
// hold secrets, so it is encrypted with a key that is never stored.
import { createCipheriv, createDecipheriv, randomBytes, randomUUID } from 'node:crypto'
import { closeSync, openSync, readSync, unlinkSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export interface SpilledBytes {
  readonly offset: number
  readonly length: number
  readonly nonce: Buffer
  readonly authTag: Buffer
}

const algorithm = 'aes-256-gcm'

export class SpillFile {
  readonly #encryptionKey = randomBytes(32)
  #fileDescriptor: number | undefined
  #fileSizeBytes = 0

  /** Returns undefined if the temporary folder is full or read-only. The caller then keeps the bytes in memory. */
  write(plaintext: Buffer): SpilledBytes | undefined {
    const nonce = randomBytes(12)
    const cipher = createCipheriv(algorithm, this.#encryptionKey, nonce)
    const ciphertext = Buffer.concat([cipher.update(plaintext), cipher.final()])
    const fileOffset = this.#fileSizeBytes
    const ciphertextLength = ciphertext.length
    try {
      if (writeSync(this.#open(), ciphertext, 0, ciphertextLength, fileOffset) < ciphertextLength) return undefined
    } catch {
      return undefined
    }
    this.#fileSizeBytes += ciphertextLength
    return { offset: fileOffset, length: ciphertextLength, nonce, authTag: cipher.getAuthTag() }
  }

  /** @throws Error if the file does not hold what was written */
  read({ offset, length, nonce, authTag }: SpilledBytes): Buffer {
    const ciphertext = Buffer.allocUnsafe(length)
    readSync(this.#open(), ciphertext, 0, length, offset)
    const decipher = createDecipheriv(algorithm, this.#encryptionKey, nonce).setAuthTag(authTag)
    return Buffer.concat([decipher.update(ciphertext), decipher.final()])
  }

  close(): void {
    if (this.#fileDescriptor !== undefined) closeSync(this.#fileDescriptor)
    this.#fileDescriptor = undefined
  }

  #open(): number {
    if (this.#fileDescriptor !== undefined) return this.#fileDescriptor
    const tempFilePath = join(tmpdir(), `dcosctl-${randomUUID()}`)
    this.#fileDescriptor = openSync(tempFilePath, 'wx+', 0o600)
    unlinkSync(tempFilePath)
    return this.#fileDescriptor
  }
}
