// Encrypts objects for age recipients, and decrypts them with an identity.
import { ReadableStream } from 'node:stream/web'
import { Decrypter, Encrypter } from 'age-encryption'
import type { Secret } from '../base/secret.ts'
import type { EncryptStream } from './backup-writer.ts'
import { type DecryptStream, WrongIdentityError } from './open-object.ts'

/**
 * Returns a function that encrypts a stream for the age recipients.
 * @throws Error for an invalid recipient
 */
export function createAgeEncrypter(recipients: readonly string[]): EncryptStream {
  return async function* encrypt(compressedStream) {
    const encrypter = new Encrypter()
    for (const recipient of recipients) encrypter.addRecipient(recipient)
    yield* await encrypter.encrypt(ReadableStream.from(compressedStream))
  }
}

/** True if the identity is valid. age's own error is swallowed, because it would contain the key. */
export function isValidAgeIdentity(identity: Secret): boolean {
  try {
    new Decrypter().addIdentity(identity.reveal())
    return true
  } catch {
    return false
  }
}

/**
 * Creates a function that decrypts an age stream.
 * @param identities private keys, `AGE-SECRET-KEY-1…`
 * @returns a decoder; it throws WrongIdentityError, or another error for a damaged or truncated stream
 */
export function createAgeDecrypter(...identities: readonly Secret[]): DecryptStream {
  const decrypter = new Decrypter()
  for (const identity of identities) decrypter.addIdentity(identity.reveal())
  return async function* open(ciphertext) {
    yield* await decrypter.decrypt(ReadableStream.from(ciphertext)).catch((error: unknown) => {
      // Recognize a wrong key by the message, because age-encryption 0.3 throws only plain Errors.
      if (!(error instanceof Error) || !error.message.startsWith('no identity matched')) throw error
      throw new WrongIdentityError('it is encrypted for another key than the one of --age-identity', { cause: error })
    })
  }
}
