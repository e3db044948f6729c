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
  readonly #key = randomBytes(32)
  #descriptor: number | undefined
  #size = 0

  /** Returns undefined if the temporary folder is full or read-only. The caller then keeps the bytes in memory. */
  write(plaintext: Buffer): SpilledBytes | undefined {
    const nonce = randomBytes(12)
    const cipher = createCipheriv(algorithm, this.#key, nonce)
    const ciphertext = Buffer.concat([cipher.update(plaintext), cipher.final()])
    const offset = this.#size
    const length = ciphertext.length
    try {
      if (writeSync(this.#open(), ciphertext, 0, length, offset) < length) return undefined
    } catch {
      return undefined
    }
    this.#size += length
    return { offset, length, nonce, authTag: cipher.getAuthTag() }
  }

  /** @throws Error if the file does not hold what was written */
  read({ offset, length, nonce, authTag }: SpilledBytes): Buffer {
    const ciphertext = Buffer.allocUnsafe(length)
    readSync(this.#open(), ciphertext, 0, length, offset)
    const decipher = createDecipheriv(algorithm, this.#key, nonce).setAuthTag(authTag)
    return Buffer.concat([decipher.update(ciphertext), decipher.final()])
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor)
    this.#descriptor = undefined
  }

  #open(): number {
    if (this.#descriptor !== undefined) return this.#descriptor
    const path = join(tmpdir(), `dcosctl-${randomUUID()}`)
    this.#descriptor = openSync(path, 'wx+', 0o600)
    unlinkSync(path)
    return this.#descriptor
  }
}
