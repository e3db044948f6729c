// @module-tag slow
// The last gate of a rollout asks every agent that the run has worked on for DC/OS' checks.
import { expect, onTestFinished, test, vi } from 'vitest'
import { finallyHealthyGate } from '../../../../runbooks/node-by-node.ts'
import { maxParallelNodes } from '../../../../src/base/parallel.ts'
import { runDcosChecksScript } from '../../../../src/cluster/dcos/check-runner.ts'
import { noRun } from '../../../../src/cluster/gates/checker.ts'
import { checkFinishedAgents } from '../../../../src/runs/rollout/finished-agents.ts'
import { getRolloutStrategy } from '../../../../src/runs/rollout/strategy.ts'
import { fakeRun } from '../../../utils/fake-run.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'

const lastGate = 'after/still-healthy'

function sicken(fake: FakeContext, node: string, check = 'components_agent'): void {
  fake.node(node).checks['node-poststart'] = `{"status":2,"checks":{"${check}":{"status":2,"output":"bad"}}}`
}

/** Of six agents, a1 to a5 are restarted, and a1 is the canary. */
async function restart({ failures = 0, done = 5 } = {}) {
  const fake = fakeContext({ agents: 6, file: { upgrade: { agents: { failures } } } })
  fake.ctx.addAgents(fake.agents)
  const names = ['a1', 'a2', 'a3', 'a4', 'a5']
  const run = fakeRun(fake, await getRolloutStrategy(fake.ctx).planRestart(fake.ctx, { names, reason: 'test' }))
  for (const node of names.slice(0, done)) {
    run.begin(node)
    run.finish(node)
  }
  return { fake, run }
}

test.each(['a1', 'a2', 'a5'])('%s fails its checks: the run does not finish', async node => {
  const { fake, run } = await restart()
  sicken(fake, node)
  expect(await run.ask(lastGate)).toMatchObject({
    passed: false,
    observed: expect.stringContaining(`${node} fails DC/OS'`),
  })
})

test('no answer is not a pass', async () => {
  const { fake, run } = await restart()
  fake.node('a2').reachable = false
  expect(await run.ask(lastGate)).toMatchObject({
    passed: false,
    observed: expect.stringContaining("a2 can't be checked"),
  })
})

test('an agent that the run has not touched is not asked', async () => {
  const { fake, run } = await restart()
  sicken(fake, 'a6')
  expect(await run.ask(lastGate)).toMatchObject({ passed: true })
})

test('the gates before the end ask only the canaries and the last batch', async () => {
  const { fake, run } = await restart({ done: 4 })
  sicken(fake, 'a2')
  expect(await run.ask('agents/a5/still-healthy')).toMatchObject({ passed: true })
})

test('failures within the limit are a warning, and one more pauses the run', async () => {
  const { fake, run } = await restart({ failures: 1 })
  sicken(fake, 'a2')
  expect(await run.ask(lastGate)).toMatchObject({
    passed: true,
    warning: expect.stringMatching(/^1 agent failed.*a2 /),
  })

  fake.node('a3').reachable = false
  expect(await run.ask(lastGate)).toMatchObject({
    passed: false,
    observed: expect.stringMatching(/^2 agents .*a2 .*a3 /),
  })
})

test('a canary may never fail', async () => {
  const { fake, run } = await restart({ failures: 3 })
  sicken(fake, 'a1')
  expect(await run.ask(lastGate)).toMatchObject({ passed: false })
})

test('agents that are drained or gone are left out', async () => {
  const { fake, run } = await restart()
  for (const node of ['a1', 'a2', 'a3']) sicken(fake, node)
  fake.agent('a1').drain = 'DRAINED'
  fake.agent('a2').deactivated = true
  run.applyEvent({ event: 'node-dropped', node: 'a3', id: fake.agent('a3').id })
  expect(await run.ask(lastGate)).toMatchObject({ passed: true, observed: 'nothing is lost' })
})

test('an agent whose absence was overridden is left out, until it is back', async () => {
  const { fake, run } = await restart()
  fake.agent('a2').active = fake.node('a2').reachable = false
  expect(await run.ask('after/as-before')).toMatchObject({ passed: false })
  run.override('after/as-before')
  expect(await run.ask(lastGate)).toMatchObject({ passed: true })

  fake.agent('a2').active = fake.node('a2').reachable = true
  sicken(fake, 'a2')
  expect(await run.ask(lastGate)).toMatchObject({ passed: false })
})

test('an overridden check does not use up the limit, and excuses no other check', async () => {
  const { fake, run } = await restart({ failures: 1 })
  sicken(fake, 'a2', 'clock_sync')
  await run.ask('agents/a2/node-is-well')
  run.override('agents/a2/node-is-well')
  sicken(fake, 'a3')
  expect(await run.ask(lastGate)).toMatchObject({ passed: true, warning: expect.not.stringContaining('a2') })

  sicken(fake, 'a2')
  expect(await run.ask(lastGate)).toMatchObject({ passed: false })
})

function manyAgents(count: number) {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const fake = fakeContext({ agents: count })
  fake.ctx.addAgents(fake.agents)
  const others = fake.agents.map(({ name }) => name)
  const stop = new AbortController()
  const calls = { total: 0, open: 0, mostOpen: 0, onCall: () => {} }
  for (const { host } of others.map(fake.node)) {
    const run = host.run.bind(host)
    host.run = async (script, options) => {
      if (script !== runDcosChecksScript) return run(script, options)
      calls.total++
      calls.mostOpen = Math.max(calls.mostOpen, ++calls.open)
      calls.onCall()
      await new Promise(setImmediate)
      calls.open--
      return run(script, options)
    }
  }
  const ask = () => checkFinishedAgents(fake.ctx, stop.signal, noRun, { canaries: [], others, maxFailures: 0 })
  return { fake, calls, stop, ask }
}

test('thousands of agents are asked a few at a time, and the next round asks only those that failed', async () => {
  const { fake, calls, ask } = manyAgents(2000)
  sicken(fake, 'a1500')
  expect(await ask()).toContainEqual(expect.objectContaining({ passed: false }))
  expect(calls).toMatchObject({ total: 2000, mostOpen: maxParallelNodes })
  await ask()
  expect(calls.total).toBe(2001)

  vi.advanceTimersByTime(400_000)
  await ask()
  expect(calls.total).toBe(4001)
})

test('a round that was given up asks no further agent', async () => {
  const { calls, stop, ask } = manyAgents(200)
  calls.onCall = () => stop.abort()
  await expect(ask()).rejects.toThrow()
  expect(calls.total).toBeLessThanOrEqual(maxParallelNodes)
})

test.each([
  [5, 600],
  [10_000, 2000],
])('the gate has enough time for %i agents', (length, within) => {
  const timing = { within: 600, every: 5, steady: 0 }
  const timeouts = { cluster: timing, master: timing, agent: timing }
  expect(finallyHealthyGate(Array.from({ length }), timeouts).patience.within).toBe(within)
})
