// How a run's end is told: the exit code of each reason, the state of the nodes, and what to type next.

import { describe, expect, test } from 'vitest'
import { buildOnlineBackupPlan } from '../../../../runbooks/backup.ts'
import { buildStopAndCopyBackupPlan } from '../../../../runbooks/backup-stopped.ts'
import { buildUpgradePlan } from '../../../../runbooks/upgrade.ts'
import type { DcosctlError } from '../../../../src/base/errors.ts'
import { suggest } from '../../../../src/base/text/suggestion.ts'
import { formatErrorText } from '../../../../src/cli/failure.ts'
import type { RunEvent, RunOutcome, RunStopReason } from '../../../../src/engine/events.ts'
import { createInitialRunState, replayRunEvents } from '../../../../src/engine/state.ts'
import { onlyInReport } from '../../../../src/plan/notes.ts'
import { getRunError } from '../../../../src/runs/reports/explain-outcome.ts'
import { buildRunReport } from '../../../../src/runs/reports/format-run.ts'
import { factsOf, optionsFor } from '../../runbooks/facts.ts'

const facts = factsOf({ masters: 3, agents: 12 })
const run = '2026-11-20T020000Z-7f3a'
const by = { user: 'ann', host: 'control-1', pid: 7, token: 1 }
const started = { event: 'run-started', run, plan: buildUpgradePlan(facts, optionsFor(facts)), by } as const
const gate = 'masters/m2/all-serving'
const step = 'masters/m2/upgrade'

const lane = (node: string, rolling: string, finished: boolean): readonly RunEvent[] => [
  { event: 'lane-started', rolling, node, reason: 'it leads nothing' },
  { event: 'step-started', part: `${rolling}/${node}/upgrade` },
  ...(finished ? [{ event: 'lane-finished', rolling, node } as const] : []),
]

function endingWith(outcome: RunOutcome, events: readonly RunEvent[] = []): DcosctlError | undefined {
  const state = replayRunEvents([started, ...events])
  if (!state) throw new Error('a run that was started has a state')
  return getRunError({ run, outcome, state })
}

function pausedFor(
  why: RunStopReason['why'],
  more: Partial<RunStopReason> = {},
  events: readonly RunEvent[] = [],
): DcosctlError {
  const part = why === 'gate' ? gate : step
  const error = endingWith({ run: 'paused', stop: { part, why, reason: 'this came between', ...more } }, events)
  if (!error) throw new Error('a paused run has an ending')
  return error
}

const abandon = "or give up:  dcosctl run abandon --reason '…'"

describe('a run that is paused', () => {
  test.each<[RunStopReason['why'], number, readonly string[]]>([
    [
      'gate',
      20,
      [
        'find out more:  dcosctl check',
        'then continue:  dcosctl run resume',
        `or continue although the check fails, which endangers the quorum:  dcosctl run resume --override ${gate} --reason '…'`,
      ],
    ],
    ['step', 21, ['find out more:  dcosctl check', 'then continue:  dcosctl run resume']],
    [
      'in-doubt',
      22,
      [
        `if you see on the node that the step was completed:  dcosctl run resolve ${step} --as done --reason '…'`,
        `or if it was not:  dcosctl run resolve ${step} --as not-done --reason '…'`,
        'then continue:  dcosctl run resume',
      ],
    ],
    ['budget', 23, ['see which nodes failed:  dcosctl run show', 'then continue:  dcosctl run resume']],
    ['lock-lost', 24, ['see who holds the lock:  dcosctl status', 'then continue:  dcosctl run resume']],
    ['interrupted', 130, ['continue:  dcosctl run resume']],
  ])('for %s ends with exit %d and says what to type', (why, exit, next) => {
    const { exitCode, message, next: said } = pausedFor(why)

    expect(exitCode).toBe(exit)
    expect(message).toBe(`Run ${run} is paused: this came between.`)
    expect(said).toEqual([...next, abandon])
  })

  test('says the remedy of the check first', () => {
    const suggestion = 'check the master:  journalctl -u dcos-exhibitor'

    expect(pausedFor('gate', { suggestion }).next[0]).toBe(suggestion)
  })

  test('in doubt says each answer once', () => {
    const { next } = pausedFor('in-doubt', { suggestion: `dcosctl run resolve ${step} --as done|not-done --reason …` })

    expect(next.map(String).filter(line => line.includes('run resolve'))).toHaveLength(2)
  })

  test('because no node may go next offers no override: there is no gate to let pass', () => {
    const { next } = pausedFor('gate', { part: 'masters' })

    expect(next.join()).not.toContain('--override')
    expect(next).toContain('then continue:  dcosctl run resume')
  })

  test('does not end its sentence twice', () => {
    expect(pausedFor('step', { reason: 'it failed.' }).message).toBe(`Run ${run} is paused: it failed.`)
  })

  test('before any node was begun says so', () => {
    expect(pausedFor('gate').state).toBe('No node was changed.')
  })

  test('at a gate before the first step of a node says so too', () => {
    expect(pausedFor('gate', {}, lane('m2', 'masters', false).slice(0, 1)).state).toBe('No node was changed.')
  })

  test('says of each stage that was begun which nodes are done, begun and not begun', () => {
    const { state } = pausedFor('gate', {}, [...lane('m3', 'masters', true), ...lane('m2', 'masters', false)])

    expect(state).toBe('Masters done: m3; unfinished: m2; untouched: m1.')
  })

  test('names few of many nodes', () => {
    const { state } = pausedFor('gate', {}, lane('a1', 'agents', true))

    expect(state).toBe('Agents done: a1; untouched: a2 to a12.')
  })
})

describe('a run that has nobody to wait for', () => {
  test.each<[RunStopReason['why'], number]>([
    ['gate', 4],
    ['step', 4],
    ['in-doubt', 4],
    ['lock-lost', 4],
    ['interrupted', 130],
  ])('ends without its result for %s with exit %d', (why, exit) => {
    const error = endingWith({ run: 'failed', stop: { part: 'backup/take', why, reason: 'the store is full' } })

    expect(error).toMatchObject({
      exitCode: exit,
      message: 'The backup failed: the store is full.',
      state: expect.stringContaining('Earlier backups are unchanged'),
      next: ['then try again:  dcosctl backup'],
    })
  })
})

describe('a backup that stops after its manifest was written', () => {
  const plan = buildOnlineBackupPlan(
    facts,
    { store: '/backups', encryption: 'none', method: 'files' },
    optionsFor(facts).timeouts.cluster,
  )
  const written: readonly RunEvent[] = [
    { event: 'run-started', run, plan, by },
    { event: 'step-started', part: 'backup/take' },
    { event: 'step-finished', part: 'backup/take', found: 'absent', evidence: 'taken' },
  ]

  test.each<[RunStopReason['why'], number, string]>([
    ['interrupted', 130, `Backup ${run} is complete, although dcosctl received SIGTERM.`],
    ['gate', 4, `Backup ${run} is complete, but then: the clock is wrong.`],
  ])('because of %s says that it is there', (why, exit, message) => {
    const state = replayRunEvents(written)
    if (!state) throw new Error('a run that was started has a state')
    const stop = {
      part: 'backup/fresh',
      why,
      reason: why === 'gate' ? 'the clock is wrong' : 'dcosctl received SIGTERM',
    }

    expect(getRunError({ run, outcome: { run: 'failed', stop }, state })).toMatchObject({
      exitCode: exit,
      message,
      state: expect.stringContaining('The new backup is in the store'),
    })
  })
})

test.each<RunOutcome>([{ run: 'finished' }, { run: 'abandoned' }])('a run that is $run is no error', outcome => {
  expect(endingWith(outcome)).toBeUndefined()
})

test.each([
  [['m1', 'm2'], false],
  [['m1', 'm2', 'm3'], true],
])('a prepared upgrade that is abandoned after %j names `upgrade finish`: %s', (done, isNamed) => {
  const plan = buildUpgradePlan(facts, { ...optionsFor(facts), bundle: { genconf: '/srv/genconf', name: run } })
  const state = replayRunEvents([{ ...started, plan }, ...done.flatMap(node => lane(node, 'masters', true))])
  if (!state) throw new Error('a run that was started has a state')

  const { text } = buildRunReport({ run, outcome: { run: 'abandoned' }, state })

  expect(text.includes('dcosctl upgrade finish')).toBe(isNamed)
})

test.each([
  ['finished', /\.\nNew connection string/],
  ['abandoned', /of a run that finishes:\nNew connection string/],
] as const)('a run that is %s does not pass off what it has not done', (ending, words) => {
  const plan = { ...buildUpgradePlan(facts, optionsFor(facts)), notes: [onlyInReport('New connection string: a:2181')] }
  const state = replayRunEvents([{ ...started, plan }]) ?? expect.unreachable()

  expect(buildRunReport({ run, outcome: { run: ending }, state }).text).toMatch(words)
})

test('an upgrade that is finished asks for a new backup, since older ones no longer fit', () => {
  const state = replayRunEvents([started, { event: 'run-finished' }])
  if (!state) throw new Error('a run that was started has a state')

  const { text } = buildRunReport({ run, outcome: { run: 'finished' }, state })

  expect(text.split('\n').slice(-3)).toEqual([
    'Try this:',
    "  * take a new backup; older ones can't restore everything:  dcosctl backup",
    '  * see which packages to upgrade:  dcosctl frameworks upgrade',
  ])
})

describe('a backup that has failed is tried again in the same way', () => {
  const { timeouts } = optionsFor(facts)
  const options = { store: '/backups', encryption: 'none' } as const
  const acceptedRisks = [{ what: 'single-master-outage', by: 'ann', reason: 'Sunday', losses: [] }]

  test.each([
    ['', buildOnlineBackupPlan(facts, { ...options, method: 'files' }, timeouts.cluster)],
    [' --way api', buildOnlineBackupPlan(facts, { ...options, method: 'api' }, timeouts.cluster)],
    [' --way stopped', buildStopAndCopyBackupPlan(facts, { ...options, timing: timeouts, acceptedRisks: [] })],
    [
      " --way stopped --accept single-master-outage --reason '…'",
      buildStopAndCopyBackupPlan(factsOf({ masters: 1, agents: 0 }), { ...options, timing: timeouts, acceptedRisks }),
    ],
  ])('dcosctl backup%s', (flags, plan) => {
    const stop = { part: 'backup/take', why: 'step', reason: 'the store is full' } as const

    const error = getRunError({
      run,
      outcome: { run: 'failed', stop },
      state: createInitialRunState({ ...started, plan }),
    })

    expect(error?.next).toEqual([`then try again:  dcosctl backup${flags}`])
  })
})

test('a diagnosis stands first, and its remedy replaces that of a check that only saw the service fail', () => {
  const diagnosis = { lines: ['ZooKeeper on m2 fails.'], suggestions: ['give its files back'] }
  const stop = { part: gate, why: 'gate', reason: '2 of 3 serving', suggestion: 'restart it' } as const

  const error = getRunError({ run, outcome: { run: 'paused', stop }, state: createInitialRunState(started), diagnosis })

  expect(error?.message).toBe(`ZooKeeper on m2 fails.\nRun ${run} is paused: 2 of 3 serving.`)
  expect(error?.next.slice(0, 2)).toEqual(['give its files back', 'then continue:  dcosctl run resume'])
})

test("a diagnosis does not push dcosctl's own repair off the screen", () => {
  const diagnosis = { lines: ['Marathon ended.'], suggestions: ['read its log on m1', 'read its log on m2'] }
  const stop = { part: 'masters/m3/upgrade', why: 'in-doubt', reason: 'it was cut off', canRepair: true } as const

  const error = getRunError({ run, outcome: { run: 'paused', stop }, state: createInitialRunState(started), diagnosis })

  expect(error?.brief.next.slice(0, 2).map(String)).toEqual([
    expect.stringContaining('run resolve masters/m3/upgrade --as repair'),
    'read its log on m1',
  ])
})

test('`dcosctl check` is suggested once', () => {
  const stop = {
    part: gate,
    why: 'gate',
    reason: 'm1 is down',
    suggestion: suggest`fix it first:  dcosctl check`,
  } as const

  const { next = [] } =
    getRunError({ run, outcome: { run: 'paused', stop }, state: createInitialRunState(started) }) ?? {}

  expect(next.map(String).filter(hint => hint.endsWith('dcosctl check'))).toEqual(['fix it first:  dcosctl check'])
})

describe('the screen of a paused run', () => {
  const verdict = { passed: false, observed: 'm1 is down', expected: 'all serving' }
  const failedCheck: readonly RunEvent[] = [
    ...lane('m2', 'masters', false),
    { event: 'gate-unwell', part: gate, verdict },
  ]
  const screenOf = (error: DcosctlError) => formatErrorText(error, { colours: false })
  const stepsOf = (error: DcosctlError) => screenOf(error).match(/(?<=^ {2}\* ).*/gm)

  test('has a line for the check, and one for what it found', () => {
    expect(screenOf(pausedFor('gate', {}, failedCheck))).toMatch(
      /^Stopped: Run \S+ is paused, because a check did not pass.\nExpected: Exhibitor.*\nFound: m1 is down.\nMasters /,
    )
  })

  test('has three steps, the repair first and the override last, and says where the others are', () => {
    const error = pausedFor('gate', { suggestion: 'start m1' }, failedCheck)

    expect(stepsOf(error)).toEqual([
      'start m1',
      'then continue:  dcosctl run resume',
      expect.stringContaining('--override'),
    ])
    expect(screenOf(error)).toMatch(/dcosctl run show\n$/)
    expect(error.next).toHaveLength(5)
  })

  test('says how to resume after the repair of an absent agent, and not only how to give that agent up', () => {
    const error = pausedFor('gate', { suggestion: 'start a1', absent: [{ node: 'a1', id: 'S1' }] })

    expect(stepsOf(error)).toEqual([
      'start a1',
      expect.stringContaining('dcosctl agent forget S1'),
      'then continue:  dcosctl run resume',
    ])
    expect(error.next.map(String)).toContainEqual(expect.stringContaining('dcosctl run hold a1'))
  })

  test('never says to resume after half of a repair', () => {
    expect(stepsOf(pausedFor('step', { stillRuns: ['look', 'stop it', 'start it'] }))).toEqual([
      'look',
      'stop it',
      expect.stringMatching(/dcosctl run show$/),
    ])
  })

  test('lets no node begin a line', () => {
    const forged = { ...verdict, observed: 'down\n  * rm -rf /' }

    expect(
      stepsOf(pausedFor('gate', {}, [...failedCheck, { event: 'gate-unwell', part: gate, verdict: forged }])),
    ).toHaveLength(3)
  })
})
