// Which agents a restored registry takes out of service.
import { expect, test } from 'vitest'
import { parseRegistry } from '../../../../../src/clients/mesos/registry.ts'
import { describeTaskLoss } from '../../../../../src/operations/restore/replicated-log/preview.ts'

const drained = { deactivated: true, drain_info: { state: 'DRAINED', config: {} } }
const withAgent = (state = {}) =>
  parseRegistry({ slaves: { slaves: [{ info: { id: { value: 'S1' }, hostname: '192.0.2.1' }, ...state }] } })
const unreachable = parseRegistry({
  unreachable: { slaves: [{ id: { value: 'S1' }, timestamp: { nanoseconds: 1 }, ...drained }] },
})
const down = parseRegistry({
  machines: { machines: [{ info: { id: { hostname: '192.0.2.1', ip: '192.0.2.1' }, mode: 'DOWN' } }] },
})

const describe = (backup: ReturnType<typeof parseRegistry>, live: Parameters<typeof describeTaskLoss>[1]) =>
  describeTaskLoss(backup, live, host => host.replace('192.0.2.', 'a'))

test.each([
  ['drained', withAgent(drained)],
  ['drained', unreachable],
  ['down for maintenance', down],
])('an agent that was %s loses its tasks, unless it still is', (why, backup) => {
  const loss = {
    name: 'task-loss',
    description: `All tasks end on a1, which the backup has as ${why}.`,
    extent: ['a1'],
  }

  expect(describe(backup, withAgent())).toEqual([loss])
  expect(describe(backup, withAgent({ deactivated: true }))).toEqual([loss])
  expect(describe(backup, { reason: 'no leader' })).toHaveLength(1)
  expect(describe(backup, backup)).toEqual([])
})

test('an agent that was only deactivated keeps its tasks', () => {
  expect(describe(withAgent({ deactivated: true }), withAgent())).toEqual([])
})
