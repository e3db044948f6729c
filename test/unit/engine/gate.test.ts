// Patience: how long a gate asks, what it says meanwhile, and who may let it pass.

import { expect, test, vi } from 'vitest'
import { type Suggestion, suggest } from '../../../src/base/text/suggestion.ts'
import { executePlan, executeResumedRun } from '../../../src/engine/engine.ts'
import type { GateContext } from '../../../src/engine/ports.ts'
import { atThisGate, gateOverrideCommandTemplate } from '../../../src/plan/override.ts'
import type { CheckVerdict } from '../../../src/plan/types.ts'
import { FakeCluster } from './fake-cluster.ts'
import { gate, note, plan, rolling, stage, upgradeOf } from './plans.ts'
import { type Disk, Workstation } from './workstation.ts'

const allServe = { type: 'all-serve' } as const

/** Runs one gate over these answers; the last one is repeated. */
async function overAnswers(
  patience: Parameters<typeof gate>[2],
  answers: readonly (boolean | string | Error | CheckVerdict)[],
  suggestion?: Suggestion,
) {
  const cluster = new FakeCluster(['m1'])
  const workstation = new Workstation(cluster)
  let asked = 0
  const answer = async (): Promise<CheckVerdict> => {
    const next = answers[Math.min(asked++, answers.length - 1)] ?? false
    if (next instanceof Error) throw next
    if (typeof next === 'object') return next
    return { passed: next === true, observed: String(next), expected: 'true', ...(suggestion && { suggestion }) }
  }
  const ports = { ...workstation.ports, checkers: { ...workstation.ports.checkers, 'all-serve': answer } }
  const outcome = await executePlan(plan(stage('only', gate('gate', allServe, patience))), 'run-1', ports)
  const journaled = workstation.told.flatMap(event =>
    event.event === 'gate-unwell' || event.event === 'gate-passed' ? [`${event.event} ${event.verdict.observed}`] : [],
  )
  return { outcome, asked, journaled, seconds: cluster.clock.monotonic() / 1000 }
}

test('a verdict that only warns holds its gate for the whole time, and then lets it pass', async () => {
  const verdict = { passed: false, observed: 'a job is missing', expected: '', waiting: 'only-warns' } as const
  expect(await overAnswers({ within: 60, every: 5, steady: 0 }, [verdict])).toMatchObject({
    outcome: { run: 'finished' },
    journaled: ['gate-unwell a job is missing', 'gate-passed a job is missing'],
    seconds: 60,
  })
})

test('a verdict can make the time limit longer, once', async () => {
  const ending = { passed: false, observed: 'a task is ending', expected: '', extraSeconds: 100 }
  const starting = { passed: false, observed: 'its replacement is starting', expected: '' }
  expect(await overAnswers({ within: 60, every: 5, steady: 0 }, [ending, ending, starting])).toMatchObject({
    outcome: { run: 'paused' },
    seconds: 160,
  })
})

test('the display learns of a gate before it is asked, and of a step before it starts', async () => {
  const workstation = new Workstation(new FakeCluster(['m1']))
  const heard: string[] = []

  await executePlan(plan(stage('only', gate('gate', allServe), note('step'))), 'run-1', {
    ...workstation.ports,
    lookingAt: part => heard.push(part),
    emit: ({ event }) => heard.push(event),
  })

  expect(heard.slice(1, 6)).toEqual(['gate', 'gate-asked', 'gate-passed', 'note/step', 'step-started'])
})

test('a gate before a step is told whether that step was tried before', async () => {
  const cluster = new FakeCluster(['m1'])
  const disk: Disk = []
  const told: boolean[] = []
  const portsOf = ({ ports }: Workstation) => ({
    ...ports,
    checkers: {
      ...ports.checkers,
      'others-serve': async (_check: unknown, _world: unknown, { isRetry }: GateContext): Promise<CheckVerdict> => {
        told.push(isRetry)
        return { passed: true, observed: '', expected: '' }
      },
    },
  })
  cluster.fault('m1', 'script-fails')
  const first = new Workstation(cluster, disk)
  await executePlan(upgradeOf('m1'), 'run-1', portsOf(first))
  cluster.mend('m1')

  await executeResumedRun(first.state, portsOf(new Workstation(cluster, disk)))

  expect(told).toEqual([false, true])
})

test('a gate that is well at once passes after one question', async () => {
  const { outcome, asked, seconds } = await overAnswers({}, [true])

  expect({ outcome, asked, seconds }).toEqual({ outcome: { run: 'finished' }, asked: 1, seconds: 0 })
})

test('a gate that stays unwell pauses the run when the time limit is over, saying which check failed and why', async () => {
  const { outcome, seconds } = await overAnswers({ within: 60, every: 10 }, ['2 of 3'])

  expect(outcome).toEqual({
    run: 'paused',
    stop: {
      part: 'gate',
      why: 'gate',
      reason: 'the check "all-serve (gate)" did not pass within 1 min: 2 of 3 (expected: true)',
    },
  })
  expect(seconds).toBe(60)
})

test('a remedy can let the gate pass: it names it', async () => {
  const { outcome } = await overAnswers({ within: 0 }, ['gone'], suggest`go on:  ${gateOverrideCommandTemplate}`)

  expect(outcome).toMatchObject({ stop: { suggestion: "go on:  dcosctl run resume --override gate --reason '…'" } })
})

test('a remedy keeps the name of a node that has GATE in it', async () => {
  const suggestion = 'look:  dcosctl node exec GATEWAY1 -- uptime'

  expect((await overAnswers({ within: 0 }, ['gone'], suggestion)).outcome).toMatchObject({ stop: { suggestion } })
})

test('it journals what it sees only when that changes', async () => {
  const { journaled } = await overAnswers({}, ['1 of 3', '1 of 3', '2 of 3', '2 of 3', true])

  expect(journaled).toEqual(['gate-unwell 1 of 3', 'gate-unwell 2 of 3', 'gate-passed true'])
})

test('what a node says at length is journaled in short: it may say something else each time', async () => {
  const { journaled } = await overAnswers({}, ['a'.repeat(1_000_000), true])

  expect(journaled[0]?.length).toBeLessThan(5000)
})

test('steady means well for that long without a break', async () => {
  const { outcome, asked, seconds } = await overAnswers({ every: 10, steady: 30 }, [true, true, 'no', true])

  expect(outcome).toEqual({ run: 'finished' })
  expect({ asked, seconds }).toEqual({ asked: 7, seconds: 60 })
})

test('one that is well when its patience ends may become steady, one bad answer then pauses', async () => {
  expect((await overAnswers({ within: 30, every: 10, steady: 40 }, ['no', 'no', true])).outcome.run).toBe('finished')
  expect((await overAnswers({ within: 30, every: 10, steady: 40 }, ['no', true, true, true, 'no'])).outcome.run).toBe(
    'paused',
  )
})

test('a check that throws is not well, because …', async () => {
  const { outcome } = await overAnswers({ within: 10 }, [new Error('m1 does not answer')])

  expect(outcome).toHaveProperty('stop.reason', expect.stringContaining('the check failed to run: m1 does not answer'))
})

test('a check that never answers does not hold up the run for ever', async () => {
  const workstation = new Workstation(new FakeCluster(['m1']))
  const silent = () => new Promise<CheckVerdict>(() => {})
  const ports = { ...workstation.ports, checkers: { ...workstation.ports.checkers, 'all-serve': silent } }

  const outcome = await executePlan(plan(stage('only', gate('gate', allServe, { within: 100 }))), 'run-1', ports)

  expect(outcome).toHaveProperty('stop.reason', expect.stringContaining('no answer within'))
})

test('without patience it is asked once', async () => {
  const { outcome, asked } = await overAnswers({ within: 0, every: 0 }, ['no', true])

  expect({ run: outcome.run, asked }).toEqual({ run: 'paused', asked: 1 })
})

test('a laptop that slept through all patience does not pause at its first look', async () => {
  const cluster = new FakeCluster(['m1'])
  const workstation = new Workstation(cluster)
  let asked = 0
  const answer = async (): Promise<CheckVerdict> => {
    if (++asked === 2) cluster.clock.suspendInNextSleep(3 * 3600)
    return { passed: asked === 5, observed: 'the network is not up yet', expected: 'well' }
  }
  const ports = { ...workstation.ports, checkers: { ...workstation.ports.checkers, 'all-serve': answer } }

  const outcome = await executePlan(
    plan(stage('only', gate('gate', allServe, { within: 60, every: 10 }))),
    'run-1',
    ports,
  )

  expect(outcome).toEqual({ run: 'finished' })
  expect(cluster.clock.monotonic()).toBeGreaterThan(3 * 3600 * 1000)
})

test('an override lets a gate pass, by name; what it saw stays in the journal', async () => {
  const cluster = new FakeCluster(['m1', 'm2', 'm3'])
  const disk: Disk = []
  cluster.fault('m2', 'does-not-come-back')
  await new Workstation(cluster, disk).execute(upgradeOf('m1', 'm2', 'm3'))
  disk.push({ event: 'overridden', part: 'm2/serves', by: 'operator', reason: 'it will be replaced' })
  const second = new Workstation(cluster, disk)

  const outcome = await second.resume()

  expect(disk).toContainEqual({
    event: 'gate-passed',
    part: 'm2/serves',
    verdict: { passed: false, observed: 'm2 does not serve', expected: 'm2 serves' },
  })
  expect(outcome).toMatchObject({ run: 'paused', stop: { part: 'm3/others-serve' } })
  expect(cluster.upgrades).toEqual(['m2'])
})

test.each([
  ['for the run', { differences: ['m1 is absent'] }, 'finished'],
  ['for one gate', atThisGate(['m1 is absent']), 'paused'],
])('after an override of a failure that is named %s, a later gate finds the same', async (_, names, run) => {
  const [cluster, disk] = [new FakeCluster(['m1']), [] as Disk]
  const absent = async () => ({ passed: false, observed: 'no', expected: 'yes', ...names })
  const drive = () => {
    const { ports } = new Workstation(cluster, disk)
    return { ...ports, checkers: { ...ports.checkers, 'all-serve': absent, serves: absent } }
  }
  const gates = plan(stage('only', gate('first', allServe), gate('later', { type: 'serves', node: 'm1' })))
  await executePlan(gates, 'r1', drive())
  disk.push({ event: 'overridden', part: 'first', by: 'ann', reason: 'known' })

  // A resume asks the first gate again, which must not need another override.
  for (const _ of run === 'paused' ? [1, 2] : [1])
    expect(await executeResumedRun(new Workstation(cluster, disk).state, drive())).toMatchObject(
      run === 'paused' ? { run, stop: { part: 'later' } } : { run },
    )
})

test.each([
  [['batch'], 'finished'],
  [['batch', 'new'], 'paused'],
])('an override covers only what the operator has seen: with %j the run is %s', async (later, run) => {
  const cluster = new FakeCluster(['m1'])
  const disk: Disk = []
  const naming = ({ ports }: Workstation, names: string[]) => ({
    ...ports,
    checkers: {
      ...ports.checkers,
      'all-serve': async () => ({ passed: false, observed: 'jobs', expected: 'none', ...atThisGate(names) }),
    },
  })
  const only = plan(stage('only', gate('gate', allServe)))
  await executePlan(only, 'run-1', naming(new Workstation(cluster, disk), ['batch', 'old']))
  disk.push({ event: 'overridden', part: 'gate', by: 'operator', reason: 'they may end' })
  const second = new Workstation(cluster, disk)

  expect(await executeResumedRun(second.state, naming(second, later))).toMatchObject({ run })
})

test.each([
  ['no answer', 'a check fails', 'paused'],
  ['2 tasks run', '3 tasks run', 'paused'],
  ['2 GiB are lost', '30 GiB are lost', 'paused'],
  ['2 tasks run', '2 tasks run', 'finished'],
])('an override of a pause without names, "%s", then finds "%s": the run is %s', async (first, later, run) => {
  const [cluster, disk] = [new FakeCluster(['m1']), [] as Disk]
  const seeing = ({ ports }: Workstation, observed: string) => ({
    ...ports,
    checkers: { ...ports.checkers, 'all-serve': async () => ({ passed: false, observed, expected: 'well' }) },
  })
  await executePlan(plan(stage('only', gate('gate', allServe))), 'run-1', seeing(new Workstation(cluster, disk), first))
  disk.push({ event: 'overridden', part: 'gate', by: 'operator', reason: 'known' })
  const second = new Workstation(cluster, disk)

  expect(await executeResumedRun(second.state, seeing(second, later))).toMatchObject({ run })
})

test('the journal has the last names that a gate has found, although its text stays the same', async () => {
  const workstation = new Workstation(new FakeCluster(['m1']))
  let asked = 0
  const answer = async () => ({
    passed: false,
    observed: 'a and 1 more',
    expected: '',
    differences: ['a', `b${++asked}`],
  })
  const ports = { ...workstation.ports, checkers: { ...workstation.ports.checkers, 'all-serve': answer } }

  await executePlan(plan(stage('only', gate('gate', allServe, { within: 20, every: 10 }))), 'run-1', ports)

  expect(workstation.state.gates.get('gate')?.verdict?.differences).toEqual(['a', 'b3'])
})

test.each<[string, (poll: number) => string[], string, number]>([
  ['one lasts', () => ['a'], 'paused', 60],
  ['a later one lasts', poll => [poll < 4 ? 'a' : 'b'], 'paused', 100],
  ['each goes in time, and there is always a next one', poll => [`task ${Math.floor(poll / 4)}`], 'finished', 80],
  ['one lasts among those that go', poll => ['a', `task ${poll}`], 'paused', 60],
])('differences that may come and go, of which %s', async (_, name, run, seconds) => {
  const verdict = { passed: false, observed: 'lacks', expected: '', waiting: 'may-flap' } as const
  const answers = Array.from({ length: 100 }, (_, poll) => ({ ...verdict, differences: name(poll) }))

  expect(await overAnswers({ within: 60, every: 10, steady: 0 }, answers)).toMatchObject({ outcome: { run }, seconds })
})

test.each<[string, (poll: number) => string[], string, number]>([
  ['the second goes in its own time', poll => (poll < 5 ? ['a'] : poll < 9 ? ['b'] : []), 'finished', 90],
  ['the second lasts', poll => [poll < 5 ? 'a' : 'b'], 'paused', 110],
  ['there is always a next one', poll => [`task ${Math.floor(poll / 4)}`], 'paused', 80],
])('differences that must go, and follow each other: %s', async (_, name, run, seconds) => {
  const answers = Array.from({ length: 100 }, (_, poll) => name(poll)).map(differences =>
    differences.length > 0
      ? { passed: false, observed: 'lacks', expected: '', differences }
      : { passed: true, observed: '', expected: '' },
  )

  expect(await overAnswers({ within: 60, every: 10, steady: 0 }, answers)).toMatchObject({ outcome: { run }, seconds })
})

test('a master that failed untouched gets its turn while another one has had its hook, although a third ranks first', async () => {
  const [cluster, disk] = [new FakeCluster(['m1', 'm2', 'm3']), [] as Disk]
  const lanes = ['m1', 'm2', 'm3'].map(node => ({
    node,
    parts: [
      gate(`${node}/before`, allServe),
      { ...note(`${node}/hook`), isHook: true as const },
      gate(`${node}/after`, allServe),
      note(`${node}/work`),
    ],
  }))
  let choices = 0
  const run = (ranks: readonly string[], healthyPolls: number) => {
    const workstation = new Workstation(cluster, disk)
    const ports = {
      ...workstation.ports,
      checkers: {
        ...workstation.ports.checkers,
        'all-serve': async () => ({ passed: healthyPolls-- > 0, observed: '', expected: '' }),
      },
      choose: async (_: unknown, { candidates }: { candidates: readonly string[] }) =>
        ++choices > 50
          ? { wait: 'in circles' }
          : { start: ranks.find(node => candidates.includes(node)) ?? '', reason: '' },
    }
    return disk.length > 0
      ? executeResumedRun(workstation.state, ports)
      : executePlan(plan(stage('only', rolling('masters', lanes, { order: 'by-rank' }))), 'run-1', ports)
  }

  expect(await run(['m3', 'm2', 'm1'], 0)).toMatchObject({ stop: { part: 'm3/before' } })
  expect(await run(['m2', 'm3', 'm1'], 1)).toMatchObject({ stop: { part: 'm2/after' } })
  expect(await run(['m1', 'm3', 'm2'], Infinity)).toMatchObject({ run: 'finished' })
})

test('a final verdict does not wait out the time limit', async () => {
  const workstation = new Workstation(new FakeCluster(['m1']))
  const answer = vi.fn(
    async (): Promise<CheckVerdict> => ({ passed: false, observed: 'gone', expected: '', waiting: 'final' }),
  )
  const ports = { ...workstation.ports, checkers: { ...workstation.ports.checkers, 'all-serve': answer } }

  const outcome = await executePlan(plan(stage('only', gate('gate', allServe, { within: 600 }))), 'run-1', ports)

  expect([outcome.run, answer.mock.calls.length]).toEqual(['paused', 1])
})

test('an override of another gate does not let this one pass', async () => {
  const cluster = new FakeCluster(['m1', 'm2', 'm3'])
  const disk: Disk = []
  cluster.fault('m2', 'does-not-come-back')
  await new Workstation(cluster, disk).execute(upgradeOf('m1', 'm2', 'm3'))
  disk.push({ event: 'overridden', part: 'm3/serves', by: 'operator', reason: 'it is always slow' })

  expect(await new Workstation(cluster, disk).resume()).toMatchObject({ run: 'paused', stop: { part: 'm2/serves' } })
})

test('an override does not let another gate pass that has found the same', async () => {
  const [cluster, disk] = [new FakeCluster(['m1']), [] as Disk]
  const never = async () => ({ passed: false, observed: 'no', expected: 'yes' })
  const drive = (failing: object) => {
    const { ports } = new Workstation(cluster, disk)
    return { ...ports, checkers: { ...ports.checkers, ...failing } }
  }
  const gates = plan(stage('only', gate('one', allServe), gate('other', { type: 'serves', node: 'm1' })))
  await executePlan(gates, 'r1', drive({ serves: never }))
  disk.push({ event: 'overridden', part: 'other', by: 'ann', reason: 'known' })

  const ports = drive({ serves: never, 'all-serve': never })
  const outcome = await executeResumedRun(new Workstation(cluster, disk).state, ports)

  expect(outcome).toMatchObject({ run: 'paused', stop: { part: 'one' } })
})

test('on resume, gates in front of what is finished are not asked, those after it are', async () => {
  const cluster = new FakeCluster(['m1'])
  const disk: Disk = []
  const first = new Workstation(cluster, disk)
  first.at('ask all-serve', () => {}).at('ended note/done', () => first.stop.abort())
  const gates = plan(
    stage('well', gate('first', allServe)),
    stage('work', gate('in-front', allServe), note('done'), gate('after', allServe)),
  )
  await first.execute(gates)
  const second = new Workstation(cluster, disk)

  await second.resume()

  expect(second.told.flatMap(event => (event.event === 'gate-passed' ? [event.part] : []))).toEqual(['after'])
})

const lacks = { passed: false, observed: 'lacks', expected: '', differences: ['a'], waiting: 'may-flap' } as const
const election = new Error('no leader')

test.each([
  ['an election at the last poll is waited out', [...Array(6).fill(lacks), election, true], 'finished', 70],
  ['a lack that outlasts the election has not flapped', [...Array(6).fill(lacks), election, lacks], 'paused', 70],
  ['a silence that lasts gets the time limit once', [lacks, lacks, election], 'paused', 80],
  ['a silence from the start gets no more', [election], 'paused', 60],
])('a gate that loses its answers: %s', async (_, answers, run, seconds) => {
  expect(await overAnswers({ within: 60, every: 10, steady: 0 }, answers)).toMatchObject({ outcome: { run }, seconds })
})
