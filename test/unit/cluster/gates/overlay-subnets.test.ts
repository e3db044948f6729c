// Agents whose overlay subnets differ from the master's record.
import { expect, test, vi } from 'vitest'
import { fetchOverlaysOfAgent } from '../../../../src/clients/mesos/overlay.ts'
import { compareOverlaySubnets, findOverlayMismatch } from '../../../../src/cluster/gates/mesos/overlay-subnets.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

vi.mock(import('../../../../src/clients/mesos/overlay.ts'), async original => ({
  ...(await original()),
  fetchOverlaysOfAgent: vi.fn(),
}))

const entry = (ip: string, subnet: number, vtep = subnet) => ({
  ip,
  overlays: [
    {
      info: { name: 'dcos', subnet: '9.0.0.0/8' },
      subnet: `9.0.${subnet}.0/24`,
      backend: { vxlan: { vtep_ip: `44.128.0.${vtep}/20` } },
    },
  ],
})
const ip = '9.9.9.9'

test.each([
  [entry(ip, 1), [ip, '9.0.1.129', '172.17.0.1', 'fd01::1'], undefined],
  [entry(ip, 2), [], 'uses 9.0.1.0/24, not 9.0.2.0/24'],
  [entry(ip, 1, 2), [], 'has the VTEP 44.128.0.1/20, not 44.128.0.2/20'],
  [entry(ip, 1), ['9.0.2.129'], 'has a bridge at 9.0.2.129, outside its 9.0.1.0/24'],
  [undefined, [], 'uses 9.0.1.0/24, of which the master has no record'],
])('an agent, its record and its addresses: %#', (recorded, addresses, mismatch) => {
  expect(findOverlayMismatch(entry(ip, 1), recorded, addresses)).toBe(mismatch)
})

test('the bridges of an agent that reports no overlay yet are compared with its record', () => {
  expect(findOverlayMismatch({ ip, overlays: [] }, entry(ip, 1), ['9.0.2.129'])).toContain('outside its 9.0.1.0/24')
})

function cluster(uses: Record<string, number>) {
  const fake = fakeContext()
  const addressOf = (name: string) => fake.agent(name).address
  fake.overlays.push({ agents: ['a3', 'a1', 'a2'].map((name, at) => entry(addressOf(name), at)) })
  vi.mocked(fetchOverlaysOfAgent).mockImplementation(async ({ label }) => {
    const name = label.split(' ').at(-1) ?? ''
    if (uses[name] === undefined) throw new Error('no route')
    return entry(addressOf(name), uses[name])
  })
  return fake.ctx
}

test('a limited look asks the agents that got their subnets last', async () => {
  expect(await compareOverlaySubnets(cluster({ a3: 0, a1: 2, a2: 1 }), 2)).toMatchObject({
    passed: false,
    observed: 'a1 uses 9.0.2.0/24, not 9.0.1.0/24; a2 uses 9.0.1.0/24, not 9.0.2.0/24; 1 older agent not checked',
  })
})

test("an agent that can't be asked is named, and is not counted as right", async () => {
  expect(await compareOverlaySubnets(cluster({ a3: 0, a1: 1 }))).toMatchObject({
    passed: true,
    isComplete: false,
    observed: "right on 2 agents; a2 can't be asked",
  })
})
