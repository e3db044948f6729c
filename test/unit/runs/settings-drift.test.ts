// A pause says in which settings its run and the cluster file differ.
import { expect, test } from 'vitest'
import { clusterFileSchema } from '../../../src/cluster/config/schema.ts'
import { createInitialRunState } from '../../../src/engine/state.ts'
import { planNodeDrain } from '../../../src/operations/nodes/plan-drain.ts'
import { planUpgrade } from '../../../src/operations/upgrade/plan.ts'
import { getRunError } from '../../../src/runs/reports/explain-outcome.ts'
import { describeSettingsDrift } from '../../../src/runs/settings-drift.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'

async function started(fileKeys = {}) {
  const upgrade = { scriptUrl: 'http://ops:hunter2@bootstrap.example/first.sh' }
  const fake = fakeContext({ store: createDirectoryStore(scratch()), file: { upgrade, ...fileKeys } })
  fake.node('m1').script = 'echo "Expecting to upgrade DC/OS from 2.1.1 to 2.2.1."'
  const plan = await planUpgrade(fake.ctx, {})
  const by = { user: 'ann', host: 'desk', pid: 1, token: 1 }
  return { file: fake.ctx.file, state: createInitialRunState({ event: 'run-started', run: 'r1', plan, by }) }
}

test('a file that was not edited differs in nothing', async () => {
  const { file, state } = await started()

  expect(describeSettingsDrift(state, file)).toEqual([])
})

test('each edited setting is named with both values, without credentials, and with the way to the new one', async () => {
  const { file, state } = await started()
  const upgrade = { scriptUrl: 'http://bootstrap.example/second.sh?signature=hunter2', agents: { atMost: 5 } }
  const patience = { master: { within: '1h', every: '5s', steady: '10s' } }
  const settingsDrift = describeSettingsDrift(state, clusterFileSchema.parse({ ...file, upgrade, patience }))

  const error = getRunError({
    run: 'r1',
    state,
    settingsDrift,
    outcome: { run: 'paused', stop: { part: 'x', why: 'step', reason: 'it failed' } },
  })

  expect(error?.state?.split('\n').slice(1)).toEqual([
    'The run uses http://bootstrap.example/first.sh as upgrade.scriptUrl; the cluster file has http://bootstrap.example/second.sh?….',
    'The run uses 1 as upgrade.agents.atMost; the cluster file has 5.',
    'The run uses 15 min as patience.master.within; the cluster file has 1 h.',
  ])
  expect(error?.next.at(-1)).toMatch(/^to use the cluster file's values.*dcosctl run abandon/)
})

test('zones and hooks that were added during a pause are named, since the run goes on without them', async () => {
  const { file, state } = await started()
  const upgrade = { ...file.upgrade, agents: { zoneBy: 'fault-domain' } }
  const editedFile = clusterFileSchema.parse({ ...file, upgrade, hooks: { afterNode: 'lb-add' } })

  expect(describeSettingsDrift(state, editedFile)).toEqual([
    'The run uses nothing as upgrade.agents.zoneBy; the cluster file has a value.',
    'The run uses nothing as hooks.afterNode; the cluster file has a command.',
  ])
})

test('a hook that the run has differs in nothing, whatever its command is now', async () => {
  const { file, state } = await started({ hooks: { afterNode: 'lb-add' } })

  expect(describeSettingsDrift(state, clusterFileSchema.parse({ ...file, hooks: { afterNode: 'other' } }))).toEqual([])
})

test('a drain differs in none of the settings of rollouts, since a new one would not use them either', async () => {
  const { ctx } = fakeContext({ file: { hooks: { afterNode: 'lb-add' }, upgrade: { agents: { atMost: 5 } } } })
  const plan = await planNodeDrain(ctx, { names: ['a1'] })
  const by = { user: 'ann', host: 'desk', pid: 1, token: 1 }
  const state = createInitialRunState({ event: 'run-started', run: 'r1', plan, by })

  expect(describeSettingsDrift(state, ctx.file)).toEqual([])
})
