// Completes a refusal of `recover` with the other flags that it will ask for, as far as they are known without a login.

import { emptyMachineAcceptFlagValue } from '../../../runbooks/reinstall.ts'
import { missingAgeKeyError } from '../../backup/read/pinned-object.ts'
import { type DcosctlError, type MissingFlag, mergeRefusals } from '../../base/errors.ts'
import { risksNotAcceptedError } from '../../plan/require-accepted.ts'
import type { Risk } from '../../plan/risks.ts'
import { type Acceptance, isAccepted } from '../../plan/types.ts'
import type { Manifest } from '../../store/manifest.ts'

export interface KnownNeeds {
  /** Undefined if it can't be read, which a later refusal explains. */
  readonly backup: Pick<Manifest, 'backup' | 'encryption'> | undefined
  readonly hasAgeKey: boolean
  readonly accepted: readonly Acceptance[]
  /** The value for `--confirm`, if there will be no terminal to ask on. */
  readonly confirmWith: string | undefined
}

const newMachineRisk: Omit<Risk, 'extent'> = {
  name: emptyMachineAcceptFlagValue,
  description: 'A new machine has no cluster id: only its host key and its address show that it is the right one.',
}

/** The result has the exit code of `refusal`. */
export function addKnownNeeds(
  refusal: DcosctlError,
  { backup, hasAgeKey, accepted, confirmWith }: KnownNeeds,
): DcosctlError {
  const isFlagRequested = (flagName: string): boolean => refusal.missingFlags.some(({ name }) => name === flagName)
  const extraRefusals: DcosctlError[] = []
  if (isFlagRequested('fingerprint') && !isAccepted(accepted, newMachineRisk.name))
    extraRefusals.push(risksNotAcceptedError([newMachineRisk], accepted))
  if (backup && backup.encryption !== 'none' && !hasAgeKey && !isFlagRequested('age-identity'))
    extraRefusals.push(missingAgeKeyError(backup.backup))
  const confirmFlags: MissingFlag[] =
    confirmWith === undefined || isFlagRequested('confirm') ? [] : [{ name: 'confirm', value: confirmWith }]
  const mergedRefusal = mergeRefusals(refusal, ...extraRefusals)
  return mergedRefusal.withMissingFlags(...mergedRefusal.missingFlags, ...confirmFlags)
}
