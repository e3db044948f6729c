// Completes a refusal of `recover` with the other flags that it will ask for, as far as they are known without a login.

import { emptyMachineAcceptFlagValue } from '../../../runbooks/reinstall.ts'
import { missingAgeKeyError } from '../../backup/read/pinned-object.ts'
import { DcosctlError, type MissingFlag, mergeRefusals } from '../../base/errors.ts'
import { type AcceptedRisk, isAccepted } from '../../plan/types.ts'
import type { Manifest } from '../../store/manifest.ts'
import { type Risk, risksNotAcceptedError } from '../restore/risks.ts'

export interface KnownNeeds {
  /** Undefined if it can't be read, which a later refusal explains. */
  readonly backup: Pick<Manifest, 'backup' | 'encryption'> | undefined
  readonly hasAgeKey: boolean
  readonly accepted: readonly AcceptedRisk[]
  /** The value for `--confirm`, if there will be no terminal to ask on. */
  readonly confirmWith: string | undefined
}

const newMachineRisk: Risk = {
  name: emptyMachineAcceptFlagValue,
  description: 'A new machine has no cluster id: only its host key and its address show that it is the right one.',
}

/** The result has the exit code of `refusal`. */
export function addKnownNeeds(
  refusal: DcosctlError,
  { backup, hasAgeKey, accepted, confirmWith }: KnownNeeds,
): DcosctlError {
  const asksFor = (flag: string): boolean => refusal.missingFlags.some(({ name }) => name === flag)
  const refusals: DcosctlError[] = []
  if (asksFor('fingerprint') && !isAccepted(accepted, newMachineRisk.name))
    refusals.push(risksNotAcceptedError([newMachineRisk], accepted))
  if (backup && backup.encryption !== 'none' && !hasAgeKey && !asksFor('age-identity'))
    refusals.push(missingAgeKeyError(backup.backup))
  const confirmation: MissingFlag[] =
    confirmWith === undefined || asksFor('confirm') ? [] : [{ name: 'confirm', value: confirmWith }]
  const merged = mergeRefusals(refusal, ...refusals)
  return merged.withMissingFlags(...merged.missingFlags, ...confirmation)
}

/** Returns the results of two checks. If both refuse, it throws one refusal for both. */
export async function bothOrRefuseOnce<A, B>(first: () => Promise<A>, second: () => Promise<B>): Promise<[A, B]> {
  const firstResult = await first().catch(async (error: unknown) => {
    const laterError: unknown = await second().catch(thrown => thrown)
    throw error instanceof DcosctlError && laterError instanceof DcosctlError ? mergeRefusals(error, laterError) : error
  })
  return [firstResult, await second()]
}
