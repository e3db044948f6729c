// Validates an age recipient without loading the age library, which would slow down every command.
import { bech32 } from '@scure/base'
import { usageError } from '../../base/errors.ts'
import type { ClusterFile } from './schema.ts'

/** The key length in bytes for each recipient type that needs no plugin (c2sp.org/age). */
const keyBytesByPrefix: ReadonlyMap<string, number> = new Map([
  ['age', 32],
  ['age1pq', 1216],
  ['age1tag', 33],
  ['age1tagpq', 1249],
])

/** Returns why backups can't be encrypted for this recipient, or undefined if they can. */
export function findRecipientProblem(ageRecipient: string): string | undefined {
  const typoMessage = 'has a typo; copy it again from:  age-keygen -y KEY-FILE'
  const bech32Decoded = bech32.decodeUnsafe(ageRecipient, false)
  if (!bech32Decoded) return typoMessage
  const expectedKeySize = keyBytesByPrefix.get(bech32Decoded.prefix)
  if (expectedKeySize === undefined) return "needs a plugin of age, which dcosctl can't run; use a key from age-keygen"
  const keyBytes = bech32.fromWordsUnsafe(bech32Decoded.words)
  return keyBytes && keyBytes.length === expectedKeySize ? undefined : typoMessage
}

/**
 * Validates the age recipients in the cluster file. Called by commands that take a backup.
 * @throws DcosctlError USAGE if one is invalid
 */
export function assertValidRecipients({ encryption }: Pick<ClusterFile, 'encryption'>): void {
  const errorLines = (Array.isArray(encryption) ? encryption : []).flatMap((recipient, recipientIndex) => {
    const recipientProblemText = findRecipientProblem(recipient)
    return recipientProblemText === undefined ? [] : `  encryption[${recipientIndex}] ${recipientProblemText}`
  })
  if (errorLines.length === 0) return
  throw usageError(
    ["Backups can't be encrypted as the cluster file says:", ...errorLines],
    'correct `encryption` in the cluster file, then try again',
  )
}
