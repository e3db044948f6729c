// What an abandoned change of members says about a new server that it leaves running.
import { expect, test } from 'vitest'
import type { RunState } from '../../../../src/engine/state.ts'
import { listUnfinishedWork } from '../../../../src/runs/reports/unfinished-work.ts'
import { server } from '../../operations/members/membership/quorum-model.ts'

const list = [server(1), server(2), { ...server(4), isObserver: true }]
const parts = [
  { kind: 'step', id: 'start', action: { type: 'set-server-list', node: 'zk4', list, donor: 'zk1' } },
  { kind: 'step', id: 'file', action: { type: 'edit-cluster-file', node: 'zk4', edit: { id: 4 } } },
]
const after = (start: string, file: string) =>
  listUnfinishedWork({
    plan: { runbook: 'change-membership', stages: [{ parts }], accepted: [] },
    steps: new Map(Object.entries({ start: { is: start }, file: { is: file } })),
    rollings: new Map(),
  } as unknown as RunState)

test('it is named from its start until the cluster file has it', () => {
  expect(after('not-started', 'not-started')).toEqual([])
  expect(after('started', 'not-started')).toMatchObject([
    { message: expect.stringContaining('may run on zk4'), suggestion: expect.stringContaining('version-2') },
  ])
  expect(after('finished', 'finished')).toEqual([])
})
