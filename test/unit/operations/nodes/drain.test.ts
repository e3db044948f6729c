// Draining agents: what the plan says ends, what is refused, what the steps find after a crash, and what a drain waits for.

import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { activateAgentHandler, drainAgentHandler } from '../../../../src/operations/nodes/drain-agent.ts'
import { planNodeActivate, planNodeDrain } from '../../../../src/operations/nodes/plan-drain.ts'
import { listMissingAcceptances } from '../../../../src/plan/consent.ts'
import { listDeviations } from '../../../../src/plan/expected-plan.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from '../../cluster/gates/verdict.ts'
import { checkAndFormatPlan } from '../../plan/plan-text.ts'

const uuid = (digit: number) => `${'0'.repeat(7)}${digit}-0000-4000-8000-000000000000`

/** /web × 3 and /queue × 1 of Marathon, and a broker of Kafka; a1 has one of each. */
function withTasks(...moreAppsOnA1: readonly string[]): FakeContext {
  const fake = fakeContext()
  const on = (agent: number, id: string) => ({ id, slave_id: `68f22737-S${agent}`, state: 'TASK_RUNNING' })
  const marathon = { id: '68f22737-0001', name: 'marathon', roles: ['*'], connected: true }
  const kafka = { id: '68f22737-0002', name: 'kafka', roles: ['kafka'], connected: true }
  fake.frameworks.push(
    {
      ...marathon,
      tasks: [
        ...[0, 1, 2].map(agent => on(agent, `web.instance-${uuid(agent)}._app.1`)),
        on(0, `shop_queue.instance-${uuid(3)}._app.1`),
        ...moreAppsOnA1.map(app => on(0, `${app}.instance-${uuid(6)}._app.1`)),
      ],
    },
    { ...kafka, tasks: [on(0, `broker-0__${uuid(4)}`), on(1, `broker-1__${uuid(5)}`)] },
  )
  fake.marathon.apps.push({ id: '/shop/queue', instances: 1, tasksRunning: 1, tasksUnhealthy: 0 })
  for (const app of moreAppsOnA1.filter(id => id !== 'web'))
    fake.marathon.apps.push({ id: `/${app}`, instances: 1, tasksRunning: 1, tasksUnhealthy: 0 })
  fake.marathon.definitions.push({ id: '/web', instances: 3 }, { id: '/shop/queue', instances: 1 })
  return fake
}

describe('the plan', () => {
  test('counts on neither a task on a dead agent, nor one that is still starting', async () => {
    const fake = withTasks()
    fake.agent('a2').active = false
    const onA3 = fake.frameworks.flatMap(({ tasks }) => tasks).filter(task => task.slave_id.endsWith('S2'))
    for (const task of onA3) task.state = 'TASK_STAGING'

    for (const task of onA3) Object.assign(task, { statuses: [{ state: 'TASK_STARTING', timestamp: 1 }] })

    const plan = await planNodeDrain(fake.ctx, { names: ['a1'] })

    expect(checkAndFormatPlan(plan)).toContain('/web loses its last healthy instance with a1')
    expect(listMissingAcceptances(plan)).toContain('app-outage:/web')
  })

  test('first says what each service loses', async () => {
    const plan = await planNodeDrain(withTasks().ctx, { names: ['a1'], grace: '5m', reason: 'new disks' })

    expect(checkAndFormatPlan(plan)).toMatchInlineSnapshot(`
      "Drain a1 of orchard
      Cluster orchard, id aa11bb22-0000-4000-8000-00000000cafe

      Lost      kafka loses 1 of 2 tasks with a1.
      Stops     This app has one instance, which is DOWN until it runs elsewhere:
                /shop/queue.
                These instances start again elsewhere, while the others run: /web (1
                of its 3).
                Without a check, a replacement counts once it has run for 30 s
                (upgrade.readyAfter): /shop/queue, /web.
      Way back  Mesos can't cancel a drain. The agents get no tasks until you activate
                them.

      1. Check Mesos and Marathon
         ? Mesos: one master leads (waits up to 2 min)
         ? Mesos: registrar logs recovered (waits up to 2 min)
         ? Marathon answers, to start apps elsewhere (waits up to 2 min)
         ? Marathon: no constraint would stop its launches (waits up to 2 min)
         ? Mesos can drain a1 (waits up to 2 min)

      2. Drain the agents, one at a time
         1 node: a1
         Steps for a1:
           ? Apps and services can do without a1 (waits up to 10 min)
           ? Mesos can drain a1 (waits up to 2 min)
           > Move instances off a1
               deactivate it, and replace what its apps can't spare at once
           ? Apps and services can do without a1 (waits up to 10 min)
           ? Mesos can drain a1 (waits up to 2 min)
           > Drain a1
               tasks get at most 5 min to end by themselves
           > Activate a1 again, if its drain could not begin
           ? Every task on a1 has ended (waits up to 15 min)
           ? Tasks that must return are back (waits up to 10 min)

      Notes
         - Reason: new disks
      "
    `)
  })

  test('differs from a saved one once another app would be down', async () => {
    const start = (...apps: string[]) => planNodeDrain(withTasks(...apps).ctx, { names: ['a1'] })
    const saved = await start()

    expect(listDeviations(saved, await start('web'))).toEqual([])
    expect(listDeviations(saved, await start('db'))).toContain('the outage of /db is not in the plan')
  })

  test('keeps new tasks away from all agents, then drains them one at a time', async () => {
    const { stages } = await planNodeDrain(withTasks().ctx, { names: ['a1', 'a2'] })

    expect(stages.map(({ id }) => id)).toEqual(['preflight', 'deactivate', 'drain'])
    expect(stages[2]?.parts[0]).toMatchObject({ kind: 'rolling', atMost: 1, lanes: [{ node: 'a1' }, { node: 'a2' }] })
  })
})

describe('is refused', () => {
  test('a master, and an agent that is not active', async () => {
    const fake = withTasks()
    fake.agent('a2').active = false

    await expect(planNodeDrain(fake.ctx, { names: ['m2'] })).rejects.toThrow('m2 is a master. Only agents')
    await expect(planNodeDrain(fake.ctx, { names: ['a2'] })).rejects.toThrow("a2 is not active, so Mesos can't end")
  })

  test('to activate an agent that is still draining', async () => {
    const fake = withTasks()
    fake.agent('a2').drain = 'DRAINING'

    await expect(planNodeActivate(fake.ctx, ['a2'])).rejects.toThrow('a2 is still draining')
  })
})

describe('the steps', () => {
  const stepContext = stepContextOf({ part: 'agents/a1/drain' })
  const agent = { node: 'a1', id: '68f22737-S0' }
  const [draining, activating] = [
    { type: 'drain-agent', ...agent, grace: null } as const,
    { type: 'activate-agent', ...agent } as const,
  ]

  test('are found done after a crash', async () => {
    const { ctx, agent: agentOf } = fakeContext()
    expect(await activateAgentHandler.probe(activating, ctx, stepContext)).toBe('in-place')
    expect(await drainAgentHandler.probe(draining, ctx, stepContext)).toBe('absent')

    expect(await drainAgentHandler.perform(draining, ctx, stepContext)).toBe('a1 is draining')
    expect(await drainAgentHandler.probe(draining, ctx, stepContext)).toBe('in-place')
    await expect(activateAgentHandler.perform(activating, ctx, stepContext)).rejects.toThrow(
      'still in the DRAINING state',
    )

    agentOf('a1').drain = 'DRAINED'
    expect(await activateAgentHandler.probe(activating, ctx, stepContext)).toBe('absent')
    expect(await activateAgentHandler.perform(activating, ctx, stepContext)).toBe('a1 is active')
  })

  test('leave it to you where Mesos no longer lists the agent', async () => {
    const fake = fakeContext()
    fake.agents.splice(0, 1)

    expect(await drainAgentHandler.probe(draining, fake.ctx, stepContext)).toMatchObject({
      unclear: 'a1 is not registered with Mesos (68f22737-S0)',
    })
  })
})

describe('a drain that does not end', () => {
  const ask = (fake: FakeContext) =>
    verdictOf(fake, { type: 'agent-state', node: 'a1', id: '68f22737-S0', is: 'drained' })

  test('waits for tasks, and names them', async () => {
    const fake = withTasks()
    fake.agent('a1').drain = 'DRAINING'

    expect(await ask(fake)).toMatchObject({
      passed: false,
      observed: '3 tasks still running on a1: /web, /shop/queue, kafka',
      suggestion: expect.stringContaining('dcosctl node logs a1'),
    })
  })

  test('waits for a scheduler that is gone, as a real one did', async () => {
    const recorded = new URL(
      '../../../fixtures/mesos/recorded/drain/without_scheduler/frameworks.json',
      import.meta.url,
    )
    const [gone] = JSON.parse(readFileSync(recorded, 'utf8')).frameworks
    const fake = fakeContext()
    fake.agent('a1').drain = 'DRAINING'
    fake.agent('a1').id = gone.tasks[0].slave_id
    fake.frameworks.push({ ...gone, roles: ['lab'] })

    const check = { type: 'agent-state', node: 'a1', id: fake.agent('a1').id, is: 'drained' } as const
    expect(await verdictOf(fake, check)).toMatchObject({
      suggestion: expect.stringMatching(/^start the scheduler of slowstop again; .*\/teardown/),
    })
  })

  test('may need a restart of the agent, if its last framework was removed', async () => {
    const fake = fakeContext()
    fake.agent('a1').drain = 'DRAINING'

    expect(await ask(fake)).toMatchObject({ suggestion: expect.stringContaining('restart its agent') })
  })
})
