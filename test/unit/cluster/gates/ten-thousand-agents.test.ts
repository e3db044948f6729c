// Simulated: a fake world of ten thousand agents. What is decided from their list never compares each with each.

import { expect, onTestFinished, test, vi } from 'vitest'
import { discoverAgents } from '../../../../src/cluster/discovery/mesos/mesos-leader.ts'
import { rolling } from '../../../../src/plan/builders.ts'
import { chooseNextNode } from '../../../../src/runs/rollout/choose-node.ts'
import { laneOverviewOf } from '../../../utils/contexts.ts'
import { countWork } from '../../../utils/count-work.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

const patience = { within: 60, every: 5, steady: 0 }

test('with ten thousand simulated agents, half of them down, choosing and counting take a few steps for each', async () => {
  // On a slow machine, the list of agents would leave the cache and be parsed again.
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const fake = fakeContext({ agents: 10_000 })
  for (const agent of fake.agents.slice(5_000)) agent.active = false
  const names = (await discoverAgents(fake.ctx)).map(({ name }) => name)
  const options = { order: 'as-listed', atMost: 100, canaries: 0, soak: 0, budget: { failures: 0 }, patience } as const
  const lanes = names.map(node => ({ node, parts: [] }))
  const agents = rolling('agents', 'Agents', options, lanes)

  const { result, steps } = await countWork(async () => ({
    choice: await chooseNextNode(agents, laneOverviewOf({ candidates: names }), fake.ctx),
    verdict: await verdictOf(fake, { type: 'agents-registered', expected: names }),
  }))

  expect(result.choice).toEqual({
    wait: 'at most 100 may be down, and a5002, a5003, a5004, a5005, a5006 and 4994 more are',
  })
  expect(result.verdict).toMatchObject({
    passed: false,
    observed: 'a5001, a5002, a5003, a5004, a5005 and 4995 more not active',
  })
  expect(steps / names.length).toBeLessThan(100)
})
