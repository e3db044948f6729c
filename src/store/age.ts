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
export function createAgeEncrypter(recipientPublicKeys: readonly string[]): EncryptStream {
  return async function* encrypt(compressedStream) {
    const encrypter = new Encrypter()
    for (const recipientPublicKey of recipientPublicKeys) encrypter.addRecipient(recipientPublicKey)
    yield* await encrypter.encrypt(ReadableStream.from(compressedStream))
  }
}

/** True if the identity is valid. age's own error is swallowed, because it would contain the key. */
export function isValidAgeIdentity(agePrivateKey: Secret): boolean {
  try {
    new Decrypter().addIdentity(agePrivateKey.reveal())
    return true
  } catch {
    return false
  }
}

/**
 * Creates a function that decrypts an age stream.
 * @param agePrivateKeys private keys, `AGE-SECRET-KEY-1…`
 * @returns a decoder; it throws WrongIdentityError, or another error for a damaged or truncated stream
 */
export function createAgeDecrypter(...agePrivateKeys: readonly Secret[]): DecryptStream {
  const decrypter = new Decrypter()
  for (const agePrivateKey of agePrivateKeys) decrypter.addIdentity(agePrivateKey.reveal())
  return async function* open(encryptedStream) {
    yield* await decrypter.decrypt(ReadableStream.from(encryptedStream)).catch((error: unknown) => {
      // Recognize a wrong key by the message, because age-encryption 0.3 throws only plain Errors.
      if (!(error instanceof Error) || !error.message.startsWith('no identity matched')) throw error
      throw new WrongIdentityError('it is encrypted for another key than the one of --age-identity', { cause: error })
    })
  }
}
