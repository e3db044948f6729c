// Older plans tell the kind of an agent's stop by the fields that they have.
import { expect, test } from 'vitest'
import { parsePlan } from '../../../src/plan/dcos-plan.ts'
import { listChecks } from '../../../src/plan/types.ts'
import { everyPart } from '../../security/every-part.ts'

function readCheck(fields: object) {
  const check = { ask: 'may-go-down', node: 'a1', ...fields }
  const gate = { kind: 'gate', id: 'agents/gate', title: 'Gate', check, patience: { within: 1, every: 1, steady: 0 } }
  return listChecks(parsePlan({ ...everyPart, stages: [{ id: 'agents', title: 'Agents', parts: [gate] }] }))[0]
}

const restart = { accepted: [{ framework: 'F', ids: ['web.1'] }], acceptedFrameworks: ['F'], isRehearsal: true }

test.each([
  [{}, { kind: 'keeps-tasks' }],
  [{ endsAll: true }, { kind: 'ends-all' }],
  [{ restart }, { kind: 'restart', ...restart }],
  [{ stop: { kind: 'ends-all' } }, { kind: 'ends-all' }],
  [{ ask: 'apps-no-worse' }, { kind: 'keeps-tasks' }],
  [{ ask: 'can-lose-tasks' }, { kind: 'ends-all' }],
  [
    { ask: 'tasks-survive', ...restart },
    { kind: 'restart', ...restart },
  ],
])('a stored check with %j keeps its meaning', (fields, stop) => {
  expect(readCheck(fields)).toEqual({ type: 'may-go-down', node: 'a1', stop })
})

test.each([{ endsAll: true, restart }, { endsAll: false }, { endsAll: true, stop: { kind: 'keeps-tasks' } }])(
  'a check with %j is refused, since no release wrote that',
  fields => {
    expect(() => readCheck(fields)).toThrow(/endsAll|restart/)
  },
)
