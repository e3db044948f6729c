// `--until`: how it is read, and which nodes still start.
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { getSuggestedArgs, type Suggestion } from '../../../src/base/text/suggestion.ts'
import { parseWindowEnd } from '../../../src/cli/window.ts'
import { executePlan, executeResumedRun } from '../../../src/engine/engine.ts'
import { createTimeLeftEstimator } from '../../../src/engine/time-left.ts'
import fc from '../../utils/fast-check.ts'
import { FakeCluster } from './fake-cluster.ts'
import { carefulLane, plan, rolling, stage } from './plans.ts'
import { Workstation } from './workstation.ts'

const now = Date.parse('2027-01-15T22:00Z')
const dayMs = 86_400_000

beforeEach(() => void vi.stubEnv('TZ', 'UTC'))
afterEach(() => void vi.unstubAllEnvs())

test.each([
  ['5:00', '2027-01-16T05:00'],
  ['05:00 UTC', '2027-01-16T05:00'],
  ['2027-01-31T05:00:00.000+0100', '2027-01-31T04:00'],
  ['22:01', '2027-01-15T22:01'],
  ['21:44', '2027-01-16T21:44'],
  ['05:00 Europe/Berlin', '2027-01-16T04:00'],
  ['23:30 Europe/Berlin', '2027-01-15T22:30'],
  ['2027-07-01T05:00 America/Argentina/Buenos_Aires', '2027-07-01T08:00'],
  ['2027-07-01 05:00 Europe/Berlin', '2027-07-01T03:00'],
  ['2027-03-28T05:00 Europe/Berlin', '2027-03-28T03:00'],
  ['2027-10-31T02:30 Europe/Berlin', '2027-10-31T00:30'],
  ['2027-03-28T02:30 Europe/Berlin', '2027-03-28T00:30'],
  ['00:30+02:00', '2027-01-15T22:30'],
  ['2027-01-31 05:00-08:00', '2027-01-31T13:00'],
])('--until %s is %s UTC', (text, end) => {
  expect(parseWindowEnd(text, now)).toBe(`${end}:00.000Z`)
})

test.each([
  '',
  '5',
  '5pm',
  '25:00',
  '05:60',
  '05:00+25:00',
  '2027-02-30T05:00',
  '2027-01-15T22:00',
  '2027-01-31',
  '05:00 BST',
  '05:00 Europe/Nowhere',
])('--until %j is refused', text => {
  expect(() => parseWindowEnd(text, now)).toThrow('--until')
})

test.each([
  ['22:00', 15, '2027-01-16T22:00'],
  ['21:45', 15, '2027-01-16T21:45'],
  ['20:00', 120, '2027-01-16T20:00'],
  ['22:50 Europe/Berlin', 15, "'2027-01-16T22:50 Europe/Berlin'"],
])('--until %s has just passed within %i minutes, and the advised date works', (text, minutes, dated) => {
  expect(() => parseWindowEnd(text, now, minutes)).toThrow(
    expect.objectContaining({
      code: 'USAGE',
      next: expect.arrayContaining([expect.stringContaining(`--until ${dated}`)]),
    }),
  )
  expect(parseWindowEnd(dated.replaceAll("'", ''), now, minutes)).toMatch(/^2027-01-16T2/)
})

test.each([
  ['America/Los_Angeles', '05:00', ['2027-01-16T13:00', '2027-01-16T05:00']],
  ['Japan', '2027-01-31 05:00', ['2027-01-30T20:00', '2027-01-31T05:00']],
  ['Europe/London', '2027-07-01T05:00', ['2027-07-01T04:00', '2027-07-01T05:00']],
  ['UTC', '02:00-08:00', ['2027-01-16T08:00', '2027-01-16T10:00']],
])('on a host in %s, --until %s is refused, and both advised spellings work', async (zone, text, ends) => {
  vi.stubEnv('TZ', zone)

  const { code, next } = await (async () => parseWindowEnd(text, now))().catch(error => error)

  expect(code).toBe('USAGE')
  expect(
    next.map((advice: Suggestion) => parseWindowEnd(getSuggestedArgs(advice)[1]?.replaceAll("'", '') ?? '', now)),
  ).toEqual(ends.map(end => `${end}:00.000Z`))
})

test('a time needs no zone while the host has the time of UTC', () => {
  vi.stubEnv('TZ', 'Europe/London')

  expect(parseWindowEnd('05:00', now)).toBe('2027-01-16T05:00:00.000Z')
})

test('any text is a usage error or a time to come, without a date within a day', async () => {
  const nearlyTime = fc.stringMatching(
    /^(202[678]-[01]\d-[0-3]\d[T ])?[0-2]?\d:[0-6]\d(:[0-6]\d)?(Z|[+-][0-2]\d:[036]0)?$/,
  )
  await fc.assert(
    fc.property(fc.oneof(nearlyTime, fc.string()), text => {
      let leftMs: number
      try {
        leftMs = Date.parse(parseWindowEnd(text, now)) - now
      } catch (error) {
        expect(error).toMatchObject({ code: 'USAGE' })
        return true
      }
      return leftMs > 0 && (text.startsWith('202') || leftMs <= dayMs)
    }),
    { numRuns: 500 },
  )
})

const twoNodes = plan(stage('all', rolling('agents', [carefulLane('a1'), carefulLane('a2')])))

test.each(['begun a1/upgrade', 'ask others-serve a2'])('if time gets short at "%s", only a1 is done', async point => {
  const workstation = new Workstation(new FakeCluster(['a1', 'a2', 'a3']))
  const { processIdentity, clock } = workstation.ports
  const until = new Date(clock.now().getTime() + dayMs).toISOString()
  let seconds = 60
  workstation.at(point, () => {
    seconds = dayMs / 1000 + 1
  })
  const ports = {
    ...workstation.ports,
    processIdentity: { ...processIdentity, until },
    estimateLaneSeconds: () => seconds,
  }

  expect(await executePlan(twoNodes, 'r1', ports)).toMatchObject({ stop: { why: 'window' } })
  expect(await executeResumedRun(workstation.state, ports)).toMatchObject({ stop: { why: 'window' } })
  expect(workstation.state.rollings.get('agents')?.doneCount).toBe(1)
  expect(workstation.points).not.toContain('before a2/upgrade')
  expect(await workstation.resume()).toEqual({ run: 'finished' })
})

test('a second try, which may only repeat a gate, does not say how long a node takes', () => {
  const times = createTimeLeftEstimator()
  const at = (seconds: number, node = 'a1') => ({ rolling: 'agents', node, at: new Date(seconds * 1000).toISOString() })
  times.handleEvent({ event: 'lane-started', reason: '', ...at(0) })
  times.handleEvent({ event: 'lane-stopped', stop: { part: 'a1', why: 'gate', reason: '' }, ...at(600) })
  const estimate = times.getSlowestSeconds('agents')
  times.handleEvent({ event: 'lane-started', reason: '', ...at(700) })
  times.handleEvent({ event: 'lane-finished', ...at(702) })
  expect(times.getSlowestSeconds('agents')).toBe(estimate)

  times.handleEvent({ event: 'lane-started', reason: '', ...at(800, 'a2') })
  times.handleEvent({ event: 'lane-finished', ...at(1100, 'a2') })
  expect(times.getSlowestSeconds('agents')).toBe(300)
})
