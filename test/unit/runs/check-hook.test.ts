// The guarantee about hooks.check, with a real shell.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ensembleFileSchema } from '../../../src/cluster/config/schema.ts'
import { createInitialRunState, createRunStateTracker } from '../../../src/engine/state.ts'
import { listChecks } from '../../../src/plan/types.ts'
import { describePlanReadiness } from '../../../src/runs/readiness.ts'
import { stillHealthyCheck } from '../../../src/runs/rollout/still-healthy.ts'
import { getRolloutStrategy } from '../../../src/runs/rollout-strategy.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'

async function restartWith(check: string) {
  const fake = fakeContext({ file: { hooks: { check } } })
  const plan = await getRolloutStrategy(fake.ctx).planRestart(fake.ctx, { names: ['a1', 'a2'], reason: 'test' }, 'ann')
  const by = { user: 'ann', host: 'desk', pid: 1, token: 1 }
  const { state, applyEvent } = createRunStateTracker(
    createInitialRunState({ event: 'run-started', run: 'r', plan, by }),
  )
  const ask = (node: string) =>
    stillHealthyCheck(
      { ask: 'still-healthy', node, isRepair: true },
      fake.ctx,
      new AbortController().signal,
      false,
      state,
    )
  return { fake, plan, ask, applyEvent }
}

test('a failing hook keeps the next node up, and says why', async () => {
  const { ask } = await restartWith('echo checkout is slow; exit 3')

  expect(await ask('a1')).toMatchObject({
    well: false,
    saw: 'hooks.check has ended with exit 3. Its last output: checkout is slow',
  })
})

test('it holds up no node that is down', async () => {
  const { fake, ask } = await restartWith('exit 1')
  fake.node('a1').flags = undefined

  expect(await ask('a1')).toMatchObject({ well: true })
})

test('it is told which node is next, and which are out', async () => {
  const told = join(scratch(), 'told')
  const { ask, applyEvent } = await restartWith(`echo "$DCOSCTL_NODE/$DCOSCTL_NODES_OUT" >${told}`)
  applyEvent({ event: 'lane-started', rolling: 'agents', node: 'a1', because: '' })
  applyEvent({ event: 'step-started', part: 'agents/a1/restart' })

  expect(await ask('a2')).toMatchObject({ well: true })
  expect(readFileSync(told, 'utf8')).toBe('a2/a1\n')
})

test('an override accepts its finding, whatever the times in it, and no other', async () => {
  const { fake, ask, applyEvent } = await restartWith(
    'echo 1 alarm on 10.0.0.7 for 3.5 min at 2026-11-20T23:59:58Z; exit 1',
  )
  const part = 'agents/a1/still-healthy'
  applyEvent({ event: 'gate-unwell', part, verdict: await ask('a1') })
  applyEvent({ event: 'overridden', part, by: 'ann', reason: 'known' })
  const askWith = (check: string) => Object.assign(fake.ctx.file.hooks ?? {}, { check }) && ask('a2')

  const later = 'for 12 min at 2026-11-21T00:08:28Z'

  expect(await askWith(`echo 1 alarm on 10.0.0.7 ${later}; exit 1`)).toMatchObject({ well: true })
  for (const other of ['3 alarm on 10.0.0.7', '1 alarm on 10.0.0.8', 'the shop is down'])
    expect(await askWith(`echo ${other} ${later}; exit 1`)).toMatchObject({ well: false })
})

test('a hook of the plan that has lost its command does not pass', async () => {
  const { fake, ask } = await restartWith('true')
  fake.ctx.file.hooks = undefined

  expect(await ask('a1')).toMatchObject({
    well: false,
    saw: expect.stringContaining('hooks.check, but the cluster file has no such command'),
  })
})

test('the plan names its program, and --plan does not run it', async () => {
  const ran = join(scratch(), 'ran')
  const { ctx } = fakeContext({ file: { hooks: { check: `touch ${ran}` } } })
  const flags = { names: ['a1'], reboot: 'never', command: 'true', keepsTasks: true, reason: 'test' } as const
  const plan = await getRolloutStrategy(ctx).planMaintenance(ctx, flags, 'ann')

  expect(await describePlanReadiness(plan, ctx)).toContain('hooks.check was not asked')
  expect(plan.notes).toContain('hooks.check runs `touch …` on this host, for up to 5m.')
  expect(listChecks(plan)).toContainEqual({ ask: 'hook-passes' })
  expect(() => readFileSync(ran)).toThrow('ENOENT')
})

test('an ensemble refuses it, since nothing would run it', () => {
  const issues = ensembleFileSchema.safeParse({ hooks: { check: 'true' } }).error?.issues

  expect(issues).toContainEqual(expect.objectContaining({ path: ['hooks'], keys: ['check'] }))
})
