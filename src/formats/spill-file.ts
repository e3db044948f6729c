// A temporary file for bytes that should not stay in memory. It has no name, so it vanishes with the process. Znodes
// hold secrets, so it is encrypted with a key that is never stored.
import { createCipheriv, createDecipheriv, randomBytes, randomUUID } from 'node:crypto'
import { closeSync, openSync, readSync, statfsSync, unlinkSync, writevSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export interface SpilledBytes {
  readonly offset: number
  readonly length: number
}

const algorithm = 'aes-256-gcm'
const tagBytes = 16
/** A run's journal may be on the same disk. */
const minFreeBytes = 256 * 1024 * 1024
const bytesBetweenSpaceChecks = 16 * 1024 * 1024

/** Holds what was read until it is decrypted. A new buffer for each read would wait long for the garbage collector. */
const scratch = Buffer.allocUnsafeSlow(256 * 1024 + tagBytes)

const closeForgotten = new FinalizationRegistry(closeSync)

/** No offset is used twice, so it can be the nonce. */
function toNonce(offset: number): Buffer {
  const nonce = Buffer.alloc(12)
  nonce.writeUIntBE(offset, 0, 6)
  return nonce
}

/** The collector would let tens of megabytes pile up. */
export function freeNow({ buffer, length }: Buffer): void {
  if (buffer instanceof ArrayBuffer && buffer.byteLength === length) buffer.transfer(0)
}

const foldersWithoutRoom = new Set<string>()

/** On a small host, the kernel may next end the process without a word. */
function warnOfNoRoom(folder: string): void {
  if (foldersWithoutRoom.has(folder)) return
  foldersWithoutRoom.add(folder)
  process.emitWarning(
    `${folder} is nearly full or can't be written, so dcosctl needs more memory.\n` +
      'If it runs out, set TMPDIR to a folder on a disk with room.',
  )
}

export class NoRoomError extends Error {
  override readonly name = 'NoRoomError'
}

/** The bytes that all open files have refused, and half of the memory that was free when that began. */
const refused = { bytes: 0, maxBytes: 0 }

export class SpillFile {
  readonly #encryptionKey = randomBytes(32)
  #fileDescriptor: number | undefined
  #fileSizeBytes = 0
  #hasSpace = false
  #bytesUntilSpaceCheck = 0
  #refusedBytes = 0

  /**
   * Returns undefined if the temporary folder is nearly full or read-only. The caller then keeps the bytes in memory.
   * @throws NoRoomError if those would be too many
   */
  write(plaintext: Buffer): SpilledBytes | undefined {
    const spilled = this.tryToWrite(plaintext)
    if (spilled) return spilled
    warnOfNoRoom(tmpdir())
    if (refused.bytes === 0) refused.maxBytes = process.availableMemory() / 2
    if (refused.bytes + plaintext.length > refused.maxBytes)
      throw new NoRoomError(`the data fits neither into ${tmpdir()} nor into memory; set TMPDIR to a folder with room`)
    refused.bytes += plaintext.length
    this.#refusedBytes += plaintext.length
    return undefined
  }

  /** Like `write`, for bytes that the caller can do without. */
  tryToWrite(plaintext: Uint8Array): SpilledBytes | undefined {
    try {
      this.#checkSpace(plaintext.length)
      if (!this.#hasSpace) return undefined
      const [offset, length] = [this.#fileSizeBytes, plaintext.length]
      this.#fileSizeBytes += length + tagBytes
      const cipher = createCipheriv(algorithm, this.#encryptionKey, toNonce(offset))
      const ciphertext = cipher.update(plaintext)
      const writtenBytes = writevSync(this.#open(), [ciphertext, cipher.final(), cipher.getAuthTag()], offset)
      freeNow(ciphertext)
      return writtenBytes === length + tagBytes ? { offset, length } : undefined
    } catch {
      this.#hasSpace = false
      return undefined
    }
  }

  /** @throws Error if the file does not hold what was written */
  read({ offset, length }: SpilledBytes): Buffer {
    const storedBytes = length + tagBytes
    const stored = storedBytes <= scratch.length ? scratch.subarray(0, storedBytes) : Buffer.allocUnsafe(storedBytes)
    if (readSync(this.#open(), stored, 0, storedBytes, offset) < storedBytes) stored.fill(0)
    const decipher = createDecipheriv(algorithm, this.#encryptionKey, toNonce(offset)).setAuthTag(
      stored.subarray(length),
    )
    const plaintext = decipher.update(stored.subarray(0, length))
    decipher.final()
    return plaintext
  }

  /** Frees its space now. Otherwise the garbage collector does. */
  close(): void {
    closeForgotten.unregister(this)
    refused.bytes -= this.#refusedBytes
    this.#refusedBytes = 0
    if (this.#fileDescriptor !== undefined) closeSync(this.#fileDescriptor)
    this.#fileDescriptor = undefined
  }

  #checkSpace(newBytes: number): void {
    this.#bytesUntilSpaceCheck -= newBytes
    if (this.#bytesUntilSpaceCheck > 0) return
    this.#bytesUntilSpaceCheck = bytesBetweenSpaceChecks
    const { bavail, bsize } = statfsSync(tmpdir())
    this.#hasSpace = bavail * bsize >= minFreeBytes
  }

  #open(): number {
    if (this.#fileDescriptor !== undefined) return this.#fileDescriptor
    const tempFilePath = join(tmpdir(), `dcosctl-${randomUUID()}`)
    this.#fileDescriptor = openSync(tempFilePath, 'wx+', 0o600)
    closeForgotten.register(this, this.#fileDescriptor, this)
    unlinkSync(tempFilePath)
    return this.#fileDescriptor
  }
}
