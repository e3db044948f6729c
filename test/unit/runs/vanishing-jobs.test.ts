// A rollout treats Metronome's jobs as it does apps.
import { expect, test, vi } from 'vitest'
import { findMetronomeLeader } from '../../../src/cluster/discovery/marathon/metronome.ts'
import { buildRunReport } from '../../../src/runs/reports/format-run.ts'
import { getRolloutStrategy } from '../../../src/runs/rollout/strategy.ts'
import { fakeMetronome } from '../../utils/fake-apps.ts'
import { fakeRun } from '../../utils/fake-run.ts'
import { fakeContext } from '../../utils/fake-world.ts'

vi.mock(import('../../../src/cluster/discovery/marathon/metronome.ts'))

function runMetronome(version: Parameters<typeof fakeMetronome>[0], ids: readonly string[]) {
  const fake = fakeMetronome(version)
  for (const id of ids) fake.jobs.set(id, { spec: { id, run: {} }, schedules: new Map() })
  const metronome = { label: 'Metronome', request: async (request: never) => fake.answer(request) }
  vi.mocked(findMetronomeLeader).mockResolvedValue({ metronome } as never)
}

const stopMetronome = () => vi.mocked(findMetronomeLeader).mockRejectedValue(new Error('no Metronome leads'))

const all = ['report', 'clean-up', 'ci.a', 'ci.b']

async function begin(upgrade = {}, setUp: () => unknown = () => runMetronome('0.5.71', all)) {
  setUp()
  const fake = fakeContext({ file: { upgrade } })
  const flags = { names: [], masters: true, agents: true, reason: 'test' }
  const run = fakeRun(fake, await getRolloutStrategy(fake.ctx).planRestart(fake.ctx, flags))
  expect(await run.ask('masters/m2/still-healthy')).toMatchObject({ passed: true })
  const report = () => buildRunReport({ run: 'r', outcome: { run: 'finished' }, state: run.state })
  return { ...run, report }
}

const [beforeMaster, afterMasters] = ['masters/m3/still-healthy', 'masters/still-healthy']

test('jobs that are deleted are one line of the result', async () => {
  const run = await begin()
  runMetronome('0.5.71', ['report', 'clean-up'])

  expect(await run.ask(afterMasters)).toMatchObject({ passed: true })
  expect(run.report()).toMatchObject({
    text: expect.stringContaining('Jobs deleted during the run: ci.a, ci.b.'),
    json: { deletedJobs: ['ci.a', 'ci.b'] },
  })
})

test('most jobs at once pause before any node, until that is overridden', async () => {
  const run = await begin()
  runMetronome('0.5.71', ['report'])

  expect(await run.ask(beforeMaster)).toMatchObject({
    passed: false,
    waiting: 'final',
    observed: expect.stringContaining('clean-up'),
  })
  run.override(beforeMaster)
  expect(await run.ask(afterMasters)).toMatchObject({ passed: true })
  expect(run.report().text).toContain('--only metronome')
})

test('one job that goes with the old version lets the masters finish, and pauses until it is back', async () => {
  const run = await begin()
  runMetronome('0.6.48', all.slice(1))

  expect(await run.ask(beforeMaster)).toMatchObject({ passed: true })
  expect(await run.ask(afterMasters)).toMatchObject({
    observed: 'job report has vanished while Metronome got its new version',
  })
  runMetronome('0.6.48', all)
  expect(await run.ask(afterMasters)).toMatchObject({ passed: true })
})

test('jobs of an ignored group never count', async () => {
  const run = await begin({ ignoredGroups: ['/ci'] })
  runMetronome('0.6.48', ['report', 'clean-up'])

  expect(await run.ask(afterMasters)).toMatchObject({ passed: true })
})

test('a Metronome that has shown jobs must answer, and no other', async () => {
  const [withJobs, without] = [await begin(), await begin({}, stopMetronome)]

  expect(await withJobs.ask(afterMasters)).toMatchObject({ passed: false, unknown: true })
  expect(await without.ask(afterMasters)).toMatchObject({ passed: true })
})
