// The lines of a run, for logs.
import { expect, test } from 'vitest'
import { createLogRenderer } from '../../../../src/cli/progress/log-renderer.ts'
import type { TimestampedRunEvent } from '../../../../src/engine/events.ts'
import { appendDetailsToTitle } from '../../../../src/plan/part-labels.ts'
import { planOf, recordedRun, recorder } from './recorded-run.ts'

/** What a renderer writes of these events, after it was told what had passed. */
function linesOf(told: readonly TimestampedRunEvent[], past: readonly TimestampedRunEvent[] = []): string {
  let text = ''
  const renderer = createLogRenderer(written => {
    text += written
  })
  renderer.replay(past)
  for (const event of told) renderer.emit(event)
  return text
}

test('a whole run reads as it did before', async () => {
  await expect(linesOf(recordedRun().told)).toMatchFileSnapshot('../../../fixtures/golden/run upgrade, log.txt')
})

test('a resumed run names parts by their titles and begins with the date', () => {
  const { told, pausedAt } = recordedRun()

  const lines = linesOf(told.slice(pausedAt), told.slice(0, pausedAt)).split('\n')

  expect(lines.slice(0, 4)).toEqual([
    '2026-11-21, times are UTC',
    '01:21:59 run       resumed by ann on desk',
    '01:21:59 a2        = starting: second try; it had failed: a2 is not registered',
    '01:21:59 a2        + is back in Mesos with its old id (active as S1)',
  ])
})

test('the date stands where it changes, and nowhere else', () => {
  const dates = linesOf(recordedRun().told)
    .split('\n')
    .filter(line => line.endsWith('times are UTC'))

  expect(dates).toEqual(['2026-11-20, times are UTC', '2026-11-21, times are UTC'])
})

test('each event is one line, whatever a node says', () => {
  const it = recorder(planOf(4))
  it.start()
  it.stepBegins('masters/m3/upgrade', 'first\nsecond\r\n\u001b[2Jcleared\u0007\u202e')

  expect(linesOf(it.told).split('\n').at(-2)).toBe('22:00:02 m3            first second cleared')
})

test('a failed step says why, and an override who let what pass', () => {
  const it = recorder(planOf(4))
  it.start()
  it.emit({ event: 'step-failed', part: 'masters/m3/upgrade', error: 'm3 runs 2.1.1' })
  const verdict = { passed: false, observed: '2 of 3 serving', expected: '3 of 3 serving' }
  it.emit({ event: 'overridden', part: 'preflight/all-serving', by: 'ann', reason: 'm2 is being replaced' })
  it.emit({ event: 'gate-passed', part: 'preflight/all-serving', verdict })

  expect(linesOf(it.told).split('\n').slice(2, 5)).toEqual([
    '22:00:00 m3        ! Upgrade failed: m3 runs 2.1.1',
    '22:00:00 preflight ! Exhibitor: every master is serving: overridden by ann: m2 is being replaced',
    '22:00:00 preflight ! Exhibitor: every master is serving: continued by your override, although 2 of 3 serving',
  ])
})

test('what a title says already is not said again', () => {
  expect(appendDetailsToTitle('s3://x is writable', 's3://x is writable')).toBe('s3://x is writable')
  expect(appendDetailsToTitle('The backup was read back and verified', 'b1, 10 objects')).toBe(
    'The backup was read back and verified (b1, 10 objects)',
  )
  expect(appendDetailsToTitle('a10 is back', 'a1')).toBe('a10 is back (a1)')
})

test('a node beside a line is not named twice, unless the sentence is about it', () => {
  const it = recorder(planOf(4))
  it.start()
  it.stepBegins('masters/m1/upgrade')
  it.stepEnds('masters/m1/upgrade', 'm1 runs 2.2.1')
  it.waitingGate(
    'masters/m1/node-is-well',
    { observed: 'm1: dcos-mesos-master is not running', expected: 'all well' },
    90,
  )

  expect(linesOf(it.told).split('\n').slice(2, 5)).toEqual([
    '22:00:00 m1        > Upgrade',
    '22:00:00 m1        + Upgrade (m1 runs 2.2.1)',
    '22:00:00 m1        ? runs 2.2.1 and its checks pass: dcos-mesos-master is not running (expected: all well)',
  ])
})
