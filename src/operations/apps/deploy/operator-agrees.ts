// Pauses a run until the operator has decided about a canary.
import { suggest } from '../../../base/text/suggestion.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'

export const waitForCanaryApprovalCheck: GateCheck<'operator-agrees'> = async ({ app, canary, instances, of }) => ({
  well: false,
  saw: `${instances} of ${of} instances run the new version, as ${canary}`,
  wanted: 'your decision',
  remedy: suggest`or return to the old one:  dcosctl run abandon --reason '…' && dcosctl apps rollback ${app}`,
})
