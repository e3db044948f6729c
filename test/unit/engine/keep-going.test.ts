// A plan with `keepGoing` tries every part; any other ends at its first failure.
import { expect, test } from 'vitest'
import { executePlan } from '../../../src/engine/engine.ts'
import { FakeCluster } from './fake-cluster.ts'
import { gate, note, plan, rolling, stage } from './plans.ts'
import { Workstation } from './workstation.ts'

const failing = (id: string) => gate(id, { type: 'stopped', node: 'm1' }, { within: 0 })

async function run(more: { readonly keepGoing?: true }) {
  const workstation = new Workstation(new FakeCluster(['m1']))
  const lanes = [{ node: 'm1', parts: [failing('in-lane'), note('in lane')] }]
  const stages = [stage('one', failing('first'), note('beside')), stage('two', rolling('nodes', lanes), note('last'))]
  const outcome = await executePlan({ ...plan(...stages), onFailure: 'end', ...more }, 'run-1', workstation.ports)
  return { outcome, done: workstation.told.flatMap(event => (event.event === 'step-finished' ? [event.part] : [])) }
}

test('all parts are tried, and the run fails with the first failure', async () => {
  const { outcome, done } = await run({ keepGoing: true })

  expect(done).toEqual(['note/beside', 'note/in lane', 'note/last'])
  expect(outcome).toMatchObject({ run: 'failed', stop: { part: 'first' } })
})

test('without it, nothing runs behind a gate that fails', async () => {
  expect((await run({})).done).toEqual([])
})
