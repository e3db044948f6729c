// One refusal for all the flags that a plan lacks.

import { expect, test } from 'vitest'
import { type DcosctlError, refusedError, toAcceptFlag, usageError } from '../../../src/base/errors.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { riskNote } from '../../../src/plan/risks.ts'
import { planOrRefuseOnce } from '../../../src/runs/refuse-once.ts'

const consequence = (risk: string) => refusedError(`Mind the ${risk}.`).withMissingFlags(toAcceptFlag(risk))
const unsigned = refusedError('It is unsigned.').withMissingFlags({ name: 'accept', value: 'unsigned' })

/** Plans with a planner that has these refusals, in this order. */
const plan = (refusals: readonly DcosctlError[], isOnlyShown = true) =>
  planOrRefuseOnce('lab', { plan: isOnlyShown, accept: [] as readonly string[] }, async ({ accept }) => {
    const refusal = refusals.find(({ missingFlags }) => !accept.includes(missingFlags[0]?.value ?? ''))
    if (refusal) throw refusal
    return { notes: [], accepted: [] } as unknown as DcosPlan
  })

test('names each risk and the confirmation, and never returns the plan that assumed them', async () => {
  await expect(plan([consequence('outage'), consequence('task-loss')], false)).rejects.toMatchObject({
    message: 'Mind the outage.\nMind the task-loss.',
    missingFlags: [{ value: 'outage' }, { value: 'task-loss' }, { name: 'confirm', value: 'lab' }],
  })
})

test('never assumes trust', async () => {
  await expect(plan([consequence('outage'), unsigned, consequence('task-loss')])).rejects.toMatchObject({
    message: 'Mind the outage.\nIt is unsigned.',
  })
})

test('asks for no acceptance that leads nowhere, and keeps the first exit code', async () => {
  await expect(plan([consequence('outage'), usageError('There is no such archive.')], false)).rejects.toMatchObject({
    message: 'Mind the outage.\nThere is no such archive.',
    missingFlags: [],
    exitCode: 10,
  })
})

test('ends with a planner that takes no notice of the acceptance', async () => {
  const refusal = planOrRefuseOnce('lab', { plan: true }, () => Promise.reject(consequence('outage')))

  await expect(refusal).rejects.toMatchObject({ message: 'Mind the outage.', missingFlags: [{ value: 'outage' }] })
})

test("joins a planner's refusal with the risks that its plan has", async () => {
  const notes = [riskNote({ name: 'task-loss', description: 'A task ends.', extent: 1 })]
  const refusal = planOrRefuseOnce('lab', { plan: false, accept: [] as readonly string[] }, async ({ accept }) => {
    if (!accept.includes('outage')) throw consequence('outage')
    return { notes, accepted: [] } as unknown as DcosPlan
  })

  await expect(refusal).rejects.toMatchObject({
    missingFlags: [{ value: 'outage' }, { value: 'task-loss' }, { name: 'confirm' }],
  })
})
