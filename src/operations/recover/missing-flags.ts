// Completes a refusal of `recover` with the other flags that it will ask for, as far as they are known without a login.

import { emptyMachineAcceptFlagValue } from '../../../runbooks/reinstall.ts'
import { missingAgeKeyError } from '../../backup/read/pinned-object.ts'
import { DcosctlError, type MissingFlag } from '../../base/errors.ts'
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
  const refusals = [refusal]
  if (asksFor('fingerprint') && !isAccepted(accepted, newMachineRisk.name))
    refusals.push(risksNotAcceptedError([newMachineRisk], accepted))
  if (backup && backup.encryption !== 'none' && !hasAgeKey && !asksFor('age-identity'))
    refusals.push(missingAgeKeyError(backup.backup))
  const confirmation: MissingFlag[] = confirmWith === undefined ? [] : [{ name: 'confirm', value: confirmWith }]
  return new DcosctlError(refusal.code, {
    what: refusals.flatMap(({ message }) => message.split('\n')),
    state: 'Nothing was changed.',
    next: refusals.flatMap(({ next }) => next),
    missingFlags: [...refusals.flatMap(({ missingFlags }) => missingFlags), ...confirmation],
  })
}
