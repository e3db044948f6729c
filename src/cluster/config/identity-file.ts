// Reads the age identities that decrypt backups: one per line, as in age(1).

import { errorMessage, usageError } from '../../base/errors.ts'
import { readTextFile } from '../../base/files/text-file.ts'
import { Secret } from '../../base/secret.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { DecryptStream } from '../../store/open-object.ts'

const maxFileBytes = 1024 * 1024

/**
 * Reads an age identity file, and returns a function that decrypts backups with its keys.
 * @throws DcosctlError USAGE for a file that can't be read or holds no identity
 */
export async function loadAgeDecrypter(path: string): Promise<DecryptStream> {
  const { createAgeDecrypter, isValidAgeIdentity } = await import('../../store/age.ts')
  const buildRefusal = (reason: string, ...suggestions: readonly Suggestion[]) =>
    usageError(`${path} can't be used as an age identity: ${reason}.`, ...suggestions)
  const { text } = await readTextFile(path, maxFileBytes).catch((error: unknown) => {
    throw buildRefusal(errorMessage(error))
  })
  const identityFileLines = text.split('\n').map(line => line.trim())
  const secretKeys = identityFileLines.filter(line => line.startsWith('AGE-SECRET-KEY-')).map(line => new Secret(line))
  // Skip invalid keys, so that one damaged line doesn't keep the others from decrypting a backup.
  const validKeys = secretKeys.filter(isValidAgeIdentity)
  if (validKeys.length > 0) return createAgeDecrypter(...validKeys)
  if (secretKeys.length > 0) throw buildRefusal('its key has a typo or is incomplete')
  if (/^(age-encryption\.org\/|-----BEGIN AGE ENCRYPTED FILE)/.test(text))
    throw buildRefusal('it is encrypted itself', suggest`decrypt it first:  (umask 077; age -d -o plain.key ${path})`)
  if (identityFileLines.some(line => line.startsWith('AGE-PLUGIN-')))
    throw buildRefusal(
      "its key needs a plugin of age, which dcosctl can't run",
      suggest`see for which other keys the backup is encrypted:  dcosctl backup show NAME`,
    )
  throw buildRefusal('it has no line that begins with AGE-SECRET-KEY-')
}
