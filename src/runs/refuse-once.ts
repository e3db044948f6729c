// Makes a plan, or refuses it once for all the flags that it lacks.

import { DcosctlError, mergeRefusals } from '../base/errors.ts'
import { whoami } from '../cluster/lock/whoami.ts'
import { applyConsent, type ConsentFlags } from '../plan/consent.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { willPromptForConfirmation } from './confirm.ts'

interface PlanningFlags extends ConsentFlags {
  readonly plan: boolean
  readonly confirm?: string | undefined
}

/** @param planner must change nothing, since it is called again to see what else it would refuse */
export async function planOrRefuseOnce<F extends PlanningFlags>(
  clusterName: string,
  flags: F,
  planner: (flags: F) => Promise<DcosPlan>,
): Promise<DcosPlan> {
  const makePlan = async (attempt: F) => applyConsent(await planner(attempt), attempt, whoami().user)
  try {
    return await makePlan(flags)
  } catch (error) {
    if (!(error instanceof DcosctlError) || error.missingFlags.length === 0) throw error
    const mergedRefusal = mergeRefusals(error, ...(await findLaterRefusals(error, flags, makePlan)))
    const lacksConfirmation = !flags.plan && flags.confirm === undefined && !willPromptForConfirmation(undefined)
    throw lacksConfirmation && mergedRefusal.missingFlags.length > 0
      ? mergedRefusal.withMissingFlags(...mergedRefusal.missingFlags, { name: 'confirm', value: clusterName })
      : mergedRefusal
  }
}

/** Plans as if the risks were accepted. A plan that is made this way is thrown away. */
async function findLaterRefusals<F extends PlanningFlags>(
  { missingFlags }: DcosctlError,
  flags: F,
  makePlan: (flags: F) => Promise<DcosPlan>,
): Promise<readonly DcosctlError[]> {
  const { accept = [], reason: acceptReason } = flags
  const assumableRisks = missingFlags.flatMap(({ value, canBeAssumed }) => (canBeAssumed && value) || [])
  if (assumableRisks.length < missingFlags.length || assumableRisks.every(risk => accept.includes(risk))) return []
  const flagsWithAccepts = { ...flags, accept: [...accept, ...assumableRisks], reason: acceptReason || 'assumed' }
  try {
    await makePlan(flagsWithAccepts)
    return []
  } catch (error) {
    return error instanceof DcosctlError ? [error, ...(await findLaterRefusals(error, flagsWithAccepts, makePlan))] : []
  }
}
