// Reports what `init` has set up for backups, and what the operator must keep safe.

import { openAccountSigningKeys } from '../../cluster/context/open-store.ts'
import { sshKeyFingerprint } from '../../formats/ssh-key.ts'
import type { BackupSetup } from './backup-setup.ts'
import { formatConfiguredStoreLocation } from './store-flag.ts'

export interface BackupSetupJson {
  readonly store: string
  /** The age recipients; empty if backups are not encrypted. */
  readonly recipients: readonly string[]
  readonly newAgeKey: string | null
  /** The fingerprint of this account's signing key, or null if the key is unusable. */
  readonly signer: string | null
}

/** The hint that `init` prints at the end if no backup flags were given. */
export const backupSetupSuggestion = `For backups, add a store to the file, or delete it and run init again with
--store and one of --new-age-key, --encrypt-to and --no-encryption.`

/**
 * Returns the text and JSON that `init` prints about the backup setup. Creates this account's signing key if needed,
 * because its fingerprint must be kept with the age key.
 */
export async function reportBackupSetup({
  store,
  encryption,
  newKey,
}: BackupSetup): Promise<{ readonly text: string; readonly json: BackupSetupJson }> {
  const own = await openAccountSigningKeys({ signers: [] }, process.env).ownOrNewKey()
  const signer = own.is === 'usable' ? sshKeyFingerprint(own.key.publicKey) : null
  const lines = [
    `Backups go to ${formatConfiguredStoreLocation(store)}, ${encryption === 'none' ? 'not encrypted' : 'encrypted'}.`,
  ]
  if (newKey)
    lines.push(
      'Move this new key off this host. Backups are taken without it, but it opens',
      "them, and dcosctl can't make it again:",
      `  ${newKey.path}`,
    )
  if (own.is === 'unusable') lines.push(`Warning: backups will not be signed: ${own.path}: ${own.why}`)
  else
    lines.push(
      `Keep the signer's fingerprint ${encryption === 'none' ? 'away from this host' : 'together with the key'}. If this host is lost,`,
      'it proves which backups are yours:',
      `  ${signer}`,
    )
  const recipients = encryption === 'none' ? [] : encryption
  return {
    text: lines.join('\n'),
    json: { store: formatConfiguredStoreLocation(store), recipients, newAgeKey: newKey?.path ?? null, signer },
  }
}
