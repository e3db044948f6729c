// Tells the operator that a command passes over backups because it does not trust their key.
import { DcosctlError } from '../../base/errors.ts'
import { prefixSuggestion, type Suggestion, uniqueSuggestions } from '../../base/text/suggestion.ts'
import type { BackupListing } from '../../store/catalog.ts'
import { formatSignatureStatus, suggestTrustingSigner } from '../../store/signed.ts'

export const suggestTrustingSigners = ({ assessed }: BackupListing): readonly Suggestion[] =>
  uniqueSuggestions(assessed.flatMap(({ signed }) => suggestTrustingSigner(signed))).map(advice =>
    prefixSuggestion('Note: ', advice),
  )

/** If the newest backup has an unknown key, the next ones will too, and a nightly command would never do its job. */
export function unknownSignerError({ assessed }: BackupListing, verb: 'pruned' | 'copied'): DcosctlError | undefined {
  const newest = assessed.at(-1)
  if (newest?.signed.by !== 'unknown-signer') return undefined
  return new DcosctlError('CHECK_FAILED', {
    what: `The newest backup, ${newest.backup}, is ${formatSignatureStatus(newest.signed)}.`,
    state: `Backups that only this key has signed are not ${verb}.`,
    next: suggestTrustingSigner(newest.signed),
  })
}
