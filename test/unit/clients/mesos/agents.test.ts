// What a leading Mesos master says of its agents, from recorded answers.
import { readFile } from 'node:fs/promises'
import { expect, test } from 'vitest'
import { fetchRegisteredAgents } from '../../../../src/clients/mesos/agents.ts'

const answer = new URL('../../../fixtures/mesos/recorded/agent_away_after_failover/slaves.json', import.meta.url)

test('an agent that has not come back since the leader changed is listed, inactive, under its id', async () => {
  const body = await readFile(answer)
  const registry = Buffer.from('{}')
  const request = async ({ path }: { readonly path: string }) => ({
    status: 200,
    headers: {},
    body: path === '/slaves' ? body : registry,
  })
  const leader = { label: 'Mesos on m3', request }

  const agents = await fetchRegisteredAgents(leader)

  expect(agents.filter(({ state }) => state === 'active')).toHaveLength(2)
  expect(agents.filter(({ state }) => state !== 'active')).toEqual([
    { id: '7494002d-2ba8-4457-aaa4-389b7925e892-S0', address: '10.77.0.23', state: 'not active', utilization: null },
  ])
})
