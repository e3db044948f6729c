// An agent that comes back from its boot with a new id keeps its place in the run.

import { expect, test } from 'vitest'
import { invalidateRequestCache } from '../../../../src/cluster/discovery/request-cache.ts'
import { deactivateAgentHandler } from '../../../../src/operations/nodes/drain-agent.ts'
import { offersOverride } from '../../../../src/plan/override.ts'
import { listChecks } from '../../../../src/plan/types.ts'
import { askCheck } from '../../../../src/runs/readiness.ts'
import { mesosAgentMembershipProvider } from '../../../../src/runs/rollout/compare-agents.ts'
import { getRolloutStrategy } from '../../../../src/runs/rollout/strategy.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

const volume = {
  name: 'disk',
  type: 'SCALAR',
  scalar: { value: 50 },
  role: 'store',
  reservations: [{ type: 'DYNAMIC', role: 'store' }],
  disk: { persistence: { id: 'data-1' } },
}

async function afterBoot() {
  const fake = fakeContext()
  const a1 = Object.assign(fake.agent('a1'), { reserved: [volume], placement: { resources: { mem: 2048 } } })
  const flags = { names: ['a1'], reboot: 'always', reason: 'test' } as const
  const plan = await getRolloutStrategy(fake.ctx).planMaintenance(fake.ctx, flags)
  const oldId = a1.id
  Object.assign(a1, { id: 'new-S7', placement: { resources: { mem: 2040 } } })
  invalidateRequestCache(fake.ctx)
  const lastCheck = listChecks(plan).findLast(check => check.type === 'machine-registered') ?? expect.unreachable()
  return { fake, a1, oldId, plan, ask: () => askCheck(lastCheck, fake.ctx) }
}

test('with its volumes, a new id is a warning that says what has changed, and no later check objects', async () => {
  const { fake, plan, ask } = await afterBoot()
  expect(await ask()).toMatchObject({
    passed: true,
    warning: 'a1 has the new id new-S7, since it has 2040 MB of memory instead of 2048',
  })
  for (const check of listChecks(plan).filter(({ type }) => type === 'as-before'))
    expect(await askCheck(check, fake.ctx)).toMatchObject({ passed: true })
  expect(await mesosAgentMembershipProvider.findMissing(plan, fake.ctx)).toEqual([])
})

test('without them, the run pauses', async () => {
  const { a1, ask } = await afterBoot()
  a1.reserved = []
  const { passed, observed, suggestion } = await ask()
  expect([passed, observed, offersOverride(suggestion)]).toEqual([
    false,
    'a1 has the new id new-S7, and lacks the volume data-1',
    true,
  ])
})

test('the old id, which Mesos still lists, is not taken for the agent', async () => {
  const { fake, a1, oldId, ask } = await afterBoot()
  a1.id = oldId
  fake.node('a1').idOnDisk = ''
  expect(await ask()).toMatchObject({ passed: false })
})

test('steps go to the new id', async () => {
  const { fake, a1, oldId } = await afterBoot()
  await deactivateAgentHandler.perform({ type: 'deactivate-agent', node: 'a1', id: oldId }, fake.ctx, stepContextOf())
  expect(a1.deactivated).toBe(true)
})

test('it leaves the run when its new id is marked gone, and not its old one', async () => {
  const { fake, oldId, plan } = await afterBoot()
  const findMissing = () => mesosAgentMembershipProvider.findMissing(plan, fake.ctx, new Map([['a1', 'new-S7']]))
  fake.gone.push(oldId)
  expect(await findMissing()).toEqual([])
  fake.gone.push(...fake.agents.splice(0, 1).map(({ id }) => id))
  invalidateRequestCache(fake.ctx)
  expect(await findMissing()).toEqual([{ node: 'a1', id: 'new-S7', isGone: true }])
})
