// A pause says what is true now, and its advice leads on.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { buildRemoveBackupPlan } from '../../../runbooks/sign-or-remove-backups.ts'
import { suggest } from '../../../src/base/text/suggestion.ts'
import { invalidateRequestCache } from '../../../src/cluster/discovery/request-cache.ts'
import { agentsRegisteredCheck } from '../../../src/cluster/gates/mesos/agents-registered.ts'
import { readProcessStart } from '../../../src/cluster/lock/process-alive.ts'
import { whoami } from '../../../src/cluster/lock/whoami.ts'
import type { RunEvent, RunStopReason } from '../../../src/engine/events.ts'
import { createJournal } from '../../../src/engine/journal-file.ts'
import { getRunFolder, getRunsFolder } from '../../../src/engine/runs.ts'
import { replayRunEvents } from '../../../src/engine/state.ts'
import { countZookeeperQuorum, describeLostQuorum } from '../../../src/health/quorum.ts'
import { summarizeLockHolder } from '../../../src/health/status/lock-summary.ts'
import { gate, nonEmptyStages, stage } from '../../../src/plan/builders.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { getRunError, suggestForPausedRun } from '../../../src/runs/reports/explain-outcome.ts'
import { addSettingsDriftAndRunningSteps } from '../../../src/runs/reports/loose-ends.ts'
import { getRunStatusLabel } from '../../../src/runs/reports/show-runs.ts'
import { getRolloutStrategy } from '../../../src/runs/rollout/strategy.ts'
import { sampleChecks } from '../../security/every-part.ts'
import { gateContextOf } from '../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'
import { unless } from '../../utils/needs.ts'
import { noteTexts } from '../../utils/plan-notes.ts'
import { scratch } from '../../utils/scratch.ts'

const run = '2026-11-20T020000Z-7f3a'
const by = { ...whoami(), token: 1 }
const stateOf = (plan: DcosPlan, ...events: RunEvent[]) =>
  replayRunEvents([{ event: 'run-started', run, plan, by }, ...events]) ?? expect.unreachable()
const maintain = ({ ctx }: FakeContext) =>
  getRolloutStrategy(ctx).planMaintenance(ctx, { names: ['a1'], reboot: 'always', reason: 'r' })
const overrideAt = (plan: DcosPlan, part: string) =>
  suggestForPausedRun({ part, why: 'gate', reason: '' }, stateOf(plan))
    .map(String)
    .find(text => text.includes('--override'))

test.each([
  'server-can-stop',
  'servers-in-sync',
  'server-has-joined',
  'servers-can-elect',
  'masters-can-lead',
  'masters-can-start',
] as const)('the override of %s is said to endanger the quorum', async ask => {
  const stages = nonEmptyStages(
    stage('only', '', [gate('gate', '', sampleChecks[ask], { within: 0, every: 1, steady: 0 })]),
  )
  expect(overrideAt({ ...(await maintain(fakeContext())), stages }, 'only/gate')).toContain(
    'which endangers the quorum',
  )
})

test.each([
  ['can-drain', false],
  ['drained', false],
  ['reboot-registered', false],
  ['node-is-well', true],
  ['active', true],
])('an override of %s is suggested: %s', async (gateId, isSuggested) => {
  expect(overrideAt(await maintain(fakeContext()), `agents/a1/${gateId}`) !== undefined).toBe(isSuggested)
})

test.each([
  ['drained', (fake: FakeContext) => Object.assign(fake.agent('a1'), { drain: 'DRAINED' }), 'Still drained: a1.'],
  ['active', () => {}, undefined],
  [
    'not to be asked',
    (fake: FakeContext) => fake.masters.map(name => Object.assign(fake.node(name), { reachable: false })),
    'Mesos does not say whether these are still drained: a1.',
  ],
])('after a drain has failed, an agent that is %s is named as such', async (_, change, expected) => {
  const fake = fakeContext()
  const stop: RunStopReason = { part: 'agents/a1/drain', why: 'lock-lost', reason: '' }
  const state = stateOf(await maintain(fake), { event: 'step-failed', part: stop.part, error: '400' })
  change(fake)

  const error = getRunError(
    await addSettingsDriftAndRunningSteps(fake.ctx, { run, state, outcome: { run: 'paused', stop } }),
  )

  expect(error?.state?.match(/[SM][\w ]+drained: a1\./)?.[0]).toBe(expected)
})

test.each([
  [suggest`restart it:  dcosctl node restart m2 --reason '…'`, 'run abandon'],
  [suggest`restart it:  dcosctl node restart m2 --service mesos`, 'node restart'],
])('for the repair "%s", the first advice is %s', async (suggestion, first) => {
  const stop: RunStopReason = { part: 'agents/a1/node-is-well', why: 'gate', reason: '', suggestion }
  expect(String(suggestForPausedRun(stop, stateOf(await maintain(fakeContext())))[0])).toContain(first)
})

test('beside a cause with two steps, a look at the logs does not take the place of the resume', async () => {
  const suggestion = suggest`see why:  dcosctl node logs m2 --unit dcos-marathon`
  const outcome = { run: 'paused', stop: { part: 'after/still-healthy', why: 'gate', reason: '', suggestion } } as const
  const result = { run, state: stateOf(await maintain(fakeContext())), outcome }
  const diagnosis = { lines: ['The port is taken.'], suggestions: ['see what has it', 'then end it'] }

  expect(getRunError({ ...result, diagnosis })?.brief.next.map(String)).toEqual([
    ...diagnosis.suggestions,
    'then continue:  dcosctl run resume',
  ])
  expect(getRunError({ ...result, diagnosis })?.next).toContain(suggestion)
  expect(getRunError(result)?.brief.next[0]).toEqual(suggestion)
})

async function saveRun({ ctx }: FakeContext, plan: DcosPlan, ...events: RunEvent[]): Promise<void> {
  vi.stubEnv('XDG_STATE_HOME', scratch())
  onTestFinished(() => void vi.unstubAllEnvs())
  const folder = getRunFolder(getRunsFolder(process.env, ctx.file.cluster.name), run)
  const journal = await createJournal(folder, { now: () => new Date('2026-11-20T02:00:00Z') })
  await journal.append([{ event: 'run-started', run, plan, by }, ...events])
  await journal.close()
}

test('status asks the gate of a paused run again, and repeats no old advice', async () => {
  const fake = fakeContext()
  const part = 'preflight/agents-registered'
  const verdict = { passed: false, observed: 'old finding', expected: '', suggestion: 'old advice' }
  const stop: RunStopReason = { part, why: 'gate', reason: 'old finding', suggestion: 'old advice' }
  await saveRun(fake, await maintain(fake), { event: 'gate-unwell', part, verdict }, { event: 'run-paused', stop })
  const holder = {
    cluster: fake.ctx.file.cluster.id,
    run,
    runbook: 'maintain-nodes',
    who: by,
    since: '2026-11-20T02:00:00Z',
  }
  async function describe(): Promise<string> {
    invalidateRequestCache(fake.ctx)
    const lock = { ...holder, state: 'paused', driver: undefined, where: 'ZooKeeper' } as const
    const { message, next } = (await summarizeLockHolder(fake.ctx, lock)).run
    return [message, ...next].join('\n')
  }

  expect(await describe()).toMatch(/passes now.*\ncontinue: {2}dcosctl run resume$/)

  fake.agent('a2').active = false
  expect(await describe()).toMatch(/Found: .*a2/)
  expect(await describe()).not.toMatch(/old (finding|advice)/)
})

test('status does not run hooks.check, and so does not say that its gate passes', async () => {
  const ran = join(scratch(), 'ran')
  const fake = fakeContext({ file: { hooks: { check: `touch ${ran}` } } })
  const stop: RunStopReason = { part: 'after/still-healthy', why: 'gate', reason: 'hooks.check has ended with exit 1' }
  await saveRun(fake, { ...(await maintain(fake)), hooks: { check: 'alarms' } }, { event: 'run-paused', stop })
  const holder = {
    cluster: fake.ctx.file.cluster.id,
    run,
    runbook: 'maintain-nodes',
    who: by,
    since: '2026-11-20T02:00:00Z',
  }

  const lock = await summarizeLockHolder(fake.ctx, {
    ...holder,
    state: 'paused',
    driver: undefined,
    where: 'ZooKeeper',
  })

  expect(lock.run.message).not.toContain('passes now')
  expect(existsSync(ran)).toBe(false)
})

test('the drained old id of an agent that is back with a new one does not count as that agent', async () => {
  const fake = fakeContext()
  await saveRun(fake, await maintain(fake))
  fake.lost.push({ id: fake.agent('a1').id, since: '2026-11-20T02:11:00Z', deactivated: true })
  Object.assign(fake.agent('a1'), { id: 'new-S7' })
  invalidateRequestCache(fake.ctx)

  expect(noteTexts(await maintain(fake)).join()).not.toContain('Skipped')
  const { observed } = await agentsRegisteredCheck(
    { type: 'agents-registered', expected: 'all-known' },
    fake.ctx,
    gateContextOf(),
  )
  expect(observed).not.toContain('deactivated')
})

const [down, unasked] = [{ trouble: '', isDown: true } as const, { trouble: '' }]
test.each([
  [[down, down, down], 'ZooKeeper has no quorum: 0 of 3 serve.'],
  [[{ value: 'follower' }, unasked, down], "ZooKeeper may be down: 1 of 3 serves, and 1 can't be asked."],
  [[{ value: 'follower' }, { value: 'leader' }, down, { value: 'observer' }], undefined],
])('a pause begins with the outage, if there is one: %#', async (modes, outage) => {
  const diagnosis = { outage: describeLostQuorum('ZooKeeper', countZookeeperQuorum(modes)), lines: [], suggestions: [] }
  const outcome = { run: 'paused', stop: { part: 'agents', why: 'lock-lost', reason: 'lost' } } as const
  const error = getRunError({ run, state: stateOf(await maintain(fakeContext())), outcome, diagnosis })
  expect(error?.message.split(/ ?Run 2026/)[0]?.trim()).toBe(outage ?? '')
})

test('a removal that fails advises itself, and never a prune', () => {
  const cluster = { name: 'orchard', id: 'c' }
  const plan = buildRemoveBackupPlan({ cluster, store: '/s', backup: run, manifest: '', user: 'ann', reason: 'r' })
  const error = getRunError({
    run,
    state: stateOf(plan),
    outcome: { run: 'failed', stop: { part: '', why: 'step', reason: '' } },
  })
  expect(error?.next.map(String)).toEqual([`then try again:  dcosctl backup remove ${run} --reason '…'`])
})

const start = readProcessStart(process.pid)
test(
  'a later process with the id of a killed run is no running run',
  unless(start ? undefined : 'it needs /proc'),
  async () => {
    const state = stateOf(await maintain(fakeContext()))
    const labelWith = (start = '') => getRunStatusLabel({ ...state, drivers: [{ ...by, start }] })
    expect([labelWith(start), labelWith(`${start}0`)]).toEqual(['running', 'interrupted'])
  },
)
