// An override of DC/OS' check of components accepts the components that had failed, and no others.
import { expect, test } from 'vitest'
import type { RunEvent } from '../../../../src/engine/events.ts'
import { migrateEvent } from '../../../../src/engine/migrate-journal.ts'
import { getRolloutStrategy } from '../../../../src/runs/rollout/strategy.ts'
import { fakeRun } from '../../../utils/fake-run.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

const nextGate = 'agents/a2/still-healthy'
const report = (...names: readonly string[]): string =>
  names.map(name => `component ${name} has health status 1`).join('\n')
const noAnswer = 'Error executing DC/OS components health check: connection refused'

/** The canary a1 has been restarted. */
async function afterCanary() {
  const fake = fakeContext()
  fake.ctx.addAgents(fake.agents)
  const flags = { names: ['a1', 'a2'], reason: 'test' }
  const run = fakeRun(fake, await getRolloutStrategy(fake.ctx).planRestart(fake.ctx, flags))
  run.begin('a1')
  run.finish('a1')

  async function passesWith(output: string, gate = nextGate): Promise<boolean> {
    const checks = { components_agent: { status: 2, output } }
    fake.node('a1').checks['node-poststart'] = JSON.stringify({ status: 2, checks })
    return (await run.ask(gate)).passed
  }
  return { run, passesWith }
}

test.each([nextGate, 'agents/a1/node-is-well'])('after an override of %s, another component pauses', async gate => {
  const { run, passesWith } = await afterCanary()
  expect(await passesWith(report('Pkgpanda API', 'Telegraf'), gate)).toBe(false)
  run.override(gate)

  expect(await passesWith(report('Telegraf', 'Pkgpanda API'))).toBe(true)
  expect(await passesWith(report('Telegraf'))).toBe(true)
  expect(await passesWith(report('DC/OS Net', 'Pkgpanda API'))).toBe(false)
  expect(await passesWith(noAnswer)).toBe(false)
})

test('an override of a check that could not ask covers no component', async () => {
  const { run, passesWith } = await afterCanary()
  await passesWith(noAnswer)
  run.override(nextGate)

  expect(await passesWith(noAnswer)).toBe(true)
  expect(await passesWith(report('DC/OS Net'))).toBe(false)
})

test.each([report('Pkgpanda API', 'Telegraf'), noAnswer])(
  'an override by 0.10.0 covers what it saw: %j',
  async observed => {
    const { run, passesWith } = await afterCanary()
    const verdict = {
      passed: false,
      observed: `a1 fails DC/OS' checks: check components_agent says 2: ${observed}`,
      expected: '',
      differences: ["DC/OS' checks of a1: components_agent"],
    }
    run.applyEvent(migrateEvent({ event: 'gate-unwell', part: nextGate, verdict }) as RunEvent)
    run.override(nextGate)

    expect(await passesWith(observed)).toBe(true)
    expect(await passesWith(report('DC/OS Net'))).toBe(false)
  },
)
