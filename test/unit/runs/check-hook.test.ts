// The guarantee about hooks.check, with a real shell.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ensembleFileSchema } from '../../../src/cluster/config/schema.ts'
import { createInitialRunState, createRunStateTracker } from '../../../src/engine/state.ts'
import { listChecks } from '../../../src/plan/types.ts'
import { describePlanReadiness } from '../../../src/runs/readiness.ts'
import { stillHealthyCheck } from '../../../src/runs/rollout/still-healthy-gates.ts'
import { getRolloutStrategy } from '../../../src/runs/rollout/strategy.ts'
import { gateContextOf } from '../../utils/contexts.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { noteTexts } from '../../utils/plan-notes.ts'
import { scratch } from '../../utils/scratch.ts'

async function restartWith(check: string) {
  const fake = fakeContext({ file: { hooks: { check } } })
  const plan = await getRolloutStrategy(fake.ctx).planRestart(fake.ctx, { names: ['a1', 'a2'], reason: 'test' })
  const by = { user: 'ann', host: 'desk', pid: 1, token: 1 }
  const { state, applyEvent } = createRunStateTracker(
    createInitialRunState({ event: 'run-started', run: 'r', plan, by }),
  )
  const ask = (node: string) =>
    stillHealthyCheck({ type: 'still-healthy', node, isRepair: true }, fake.ctx, gateContextOf({ run: state }))
  return { fake, plan, ask, applyEvent }
}

test('a failing hook keeps the next node up, and says why', async () => {
  const { ask } = await restartWith('echo checkout is slow; exit 3')

  expect(await ask('a1')).toMatchObject({
    passed: false,
    observed: 'hooks.check has ended with exit 3. Its last output: checkout is slow',
  })
})

test('it is asked for a node that is down too, and is told that this one is out', async () => {
  const { fake, ask } = await restartWith('echo "out: $DCOSCTL_NODES_OUT"; exit 1')
  fake.node('a1').flags = undefined

  expect(await ask('a1')).toMatchObject({ passed: false, observed: expect.stringMatching(/out: a1$/) })
})

test('it is told which node is next, and which are out', async () => {
  const told = join(scratch(), 'told')
  const { ask, applyEvent } = await restartWith(`echo "$DCOSCTL_NODE/$DCOSCTL_NODES_OUT" >${told}`)
  applyEvent({ event: 'lane-started', rolling: 'agents', node: 'a1', reason: '' })
  applyEvent({ event: 'step-started', part: 'agents/a1/restart' })

  expect(await ask('a2')).toMatchObject({ passed: true })
  expect(readFileSync(told, 'utf8')).toBe('a2/a1\n')
})

async function overridden(line: string) {
  const { fake, ask, applyEvent } = await restartWith('true')
  const part = 'agents/a1/still-healthy'
  const askWith = (output: string) =>
    Object.assign(fake.ctx.file.hooks ?? {}, { check: `echo ${output}; exit 1` }) && ask('a1')
  async function override(output: string) {
    applyEvent({ event: 'gate-unwell', part, verdict: await askWith(output) })
    applyEvent({ event: 'overridden', part, by: 'ann', reason: 'known' })
  }
  await override(line)
  return { askWith, override }
}

const alarms = (count: number) => Array.from({ length: count }, (_, n) => `DiskFull/host${n}.example`).join(' ')

test.each([
  ['another address', '10.0.0.5:22 is down', '10.0.0.6:22 is down'],
  ['another host', 'web-11:22 is down', 'web-12:22 is down'],
  ['another count', '1 alarm', '3 alarm'],
  ['a new alarm at the front of a long line', alarms(25), `ShopIsDown ${alarms(25)}`],
  ['a new alarm at the front of a line that is cut', alarms(1000), `ShopIsDown ${alarms(1000)}`],
])('an override accepts its whole line, and not %s', async (_, first, second) => {
  const { askWith } = await overridden(first)

  expect(await askWith(first)).toMatchObject({ passed: true })
  expect(await askWith(second)).toMatchObject({
    passed: false,
    observed: expect.not.stringContaining('Only its times'),
  })
})

test('a line that differs only in its times says so, and its override accepts any times', async () => {
  const { askWith, override } = await overridden('1 alarm on 10.0.0.7:22 for 3.5 min at 2026-11-20T23:59:58Z')
  const later = '1 alarm on 10.0.0.7:22 for 12 min at 2026-11-21T00:08:28Z'
  expect(await askWith(later)).toMatchObject({ passed: false, observed: expect.stringContaining('Only its times') })

  await override(later)

  expect(await askWith('1 alarm on 10.0.0.7:22 for 1h20m at 01:17')).toMatchObject({ passed: true })
  expect(await askWith(later.replace('0.7:', '0.8:'))).toMatchObject({ passed: false })
})

test('a hook of the plan that has lost its command does not pass', async () => {
  const { fake, ask } = await restartWith('true')
  fake.ctx.file.hooks = undefined

  expect(await ask('a1')).toMatchObject({
    passed: false,
    observed: expect.stringContaining('hooks.check, but the cluster file has no such command'),
  })
})

test('the plan names its program, and --plan does not run it', async () => {
  const ran = join(scratch(), 'ran')
  const { ctx } = fakeContext({ file: { hooks: { check: `touch ${ran}` }, zookeeper: { sessionTimeout: '0.2s' } } })
  const flags = { names: ['a1'], reboot: 'never', command: 'true', keepsTasks: true, reason: 'test' } as const
  const plan = await getRolloutStrategy(ctx).planMaintenance(ctx, flags)

  expect(await describePlanReadiness(plan, ctx)).toContain('hooks.check was not asked')
  expect(noteTexts(plan)).toContain('hooks.check runs `touch …` on this host, for up to 5m.')
  expect(listChecks(plan)).toContainEqual({ type: 'hook-passes' })
  expect(() => readFileSync(ran)).toThrow('ENOENT')
})

test('an ensemble refuses it, since nothing would run it', () => {
  const issues = ensembleFileSchema.safeParse({ hooks: { check: 'true' } }).error?.issues

  expect(issues).toContainEqual(expect.objectContaining({ path: ['hooks'], keys: ['check'] }))
})
