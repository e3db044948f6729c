// What `dcosctl node list` says of masters and agents, whatever is wrong with some of them.
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { listAgents } from '../../../../src/operations/nodes/list-agents.ts'
import { listMasters } from '../../../../src/operations/nodes/list-masters.ts'
import { formatNodeTables } from '../../../../src/operations/nodes/node-tables.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'

beforeEach(() => void vi.stubEnv('XDG_STATE_HOME', scratch()))
afterEach(() => void vi.unstubAllEnvs())

test('masters say what they lead, and why one is not active', async () => {
  const fake = fakeContext()
  fake.leaders({ zookeeper: 'm2', mesos: 'm1', marathon: 'm1' })
  fake.node('m2').faults.mesos = 'closed'
  fake.node('m3').reachable = false

  const masters = await listMasters(fake.ctx)

  expect(masters).toMatchObject([
    { name: 'm1', version: '2.1.1', state: 'active', leads: ['marathon', 'mesos'] },
    { name: 'm2', version: '2.1.1', state: 'not active', leads: ['zookeeper'] },
    { name: 'm3', version: null, state: 'unreachable', leads: [] },
  ])
  expect(masters[1]?.reason).toMatch(/^Mesos is not running on m2/)
  expect(masters[2]?.reason).toMatch(/^m3 can't be reached/)
})

test('agents are listed by how they stand, also those that Mesos does not list', async () => {
  const fake = fakeContext({ agents: 7 })
  fake.agent('a2').drain = 'DRAINING'
  fake.agent('a3').drain = 'DRAINED'
  fake.agent('a4').active = false
  fake.maintenance.push(fake.agent('a5').address)
  fake.agents.splice(4, 2) // a5 is down for maintenance, a6 never came
  fake.lost.push({ id: '68f22737-S9', since: '2026-11-20T02:11:00.000Z' })

  const agents = await listAgents(fake.ctx)

  expect(agents.map(({ name, state, version }) => [name, state, version])).toEqual([
    ['68f22737-S9', 'unreachable', null],
    ['a1', 'active', '2.1.1'],
    ['a2', 'draining', '2.1.1'],
    ['a3', 'drained', '2.1.1'],
    ['a4', 'not active', null],
    ['a5', 'in maintenance', null],
    ['a6', 'not registered', null],
    ['a7', 'active', '2.1.1'],
  ])
})

test('the tables fit 80 columns, with one line for each node', async () => {
  const fake = fakeContext()
  const nodes = [...(await listMasters(fake.ctx)), ...(await listAgents(fake.ctx))]

  const lines = formatNodeTables(nodes, false).split('\n')

  expect(lines).toEqual([
    'master      address         DC/OS    state        leads',
    'm1          127.0.0.11      2.1.1    active       ZooKeeper, Marathon and Mesos',
    'm2          127.0.0.12      2.1.1    active',
    'm3          127.0.0.13      2.1.1    active',
    '',
    'agent           address         DC/OS    state          CPU   memory disk',
    'a1              127.0.0.21      2.1.1    active         15%   5%     0%',
    'a2              127.0.0.22      2.1.1    active         15%   5%     0%',
    'a3              127.0.0.23      2.1.1    active         15%   5%     0%',
  ])
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(80)
})
