// Reads the age identity that decrypts backups, from a file written by `age-keygen`.
import { because, wrongUsage } from '../base/errors.ts'
import { Secret } from '../base/secret.ts'
import { readSmallFile } from '../files/small-file.ts'
import type { Decrypt } from '../store/open-object.ts'

/** @throws DcosctlError USAGE for a file that can't be read or holds no identity */
export async function decrypterFor(path: string): Promise<Decrypt> {
  const { ageDecrypter } = await import('../store/age.ts')
  return ageDecrypter(await readIdentity(path))
}

/** Bytes. */
const largest = 1024 * 1024

/** The file contains comments and a line with the key. */
async function readIdentity(path: string): Promise<Secret> {
  const refuse = (why: string) => wrongUsage(`${path} can't be used as an age identity: ${why}.`)
  let text: string
  try {
    text = await readSmallFile(path, largest)
  } catch (error) {
    throw refuse(because(error))
  }
  const key = text.split('\n').find(line => line.startsWith('AGE-SECRET-KEY-'))
  if (key === undefined) throw refuse('it has no line that begins with AGE-SECRET-KEY-')
  return new Secret(key.trim())
}
