// The report of a run for a browser, from its events alone.
import { expect, test } from 'vitest'
import { buildRunTimeline, createTimeScaleWithoutPauses } from '../../../../src/cli/progress/run-history.ts'
import { renderRunReportHtml } from '../../../../src/cli/progress/run-page.ts'
import type { JournaledEvent, TimestampedRunEvent } from '../../../../src/engine/events.ts'
import { replayRunEvents } from '../../../../src/engine/state.ts'
import { pauseAtA2, planOf, recordedRun, recorder, upgradeAgents } from './recorded-run.ts'

const journaled = (told: readonly TimestampedRunEvent[]): readonly JournaledEvent[] =>
  told.flatMap(event => {
    const { event: name } = event
    return name === 'said' || name === 'gate-asked' || name === 'waiting' || name === 'stopping' ? [] : [event]
  })

function pageOf(told: readonly TimestampedRunEvent[], status: string): string {
  const events = journaled(told)
  const state = replayRunEvents(events)
  if (!state) throw new Error('there are no events')
  return renderRunReportHtml(events, state, status)
}

function historyIn(told: readonly TimestampedRunEvent[]) {
  const events = journaled(told)
  const [first] = events
  if (first?.event !== 'run-started') throw new Error('the run has not started')
  return buildRunTimeline(first, events)
}

test('a pause is told with its reason and who continued, and takes no room on the time line', () => {
  const { told, end } = recordedRun()
  const { pauses, spansByTrack } = historyIn(told)

  expect(pauses).toMatchObject([{ stop: { why: 'gate' }, endedBy: 'ann on desk' }])
  expect([...spansByTrack.keys()]).toEqual(expect.arrayContaining(['m1', 'm2', 'm3', 'a1', 'a2', 'a3', 'a4']))
  const from = Date.parse(told[0]?.at ?? '')
  const { seconds } = createTimeScaleWithoutPauses({ from, to: end.getTime() }, pauses)
  expect(seconds).toBe((end.getTime() - from) / 1000 - 3 * 3600)
})

test('a check that did not pass is named with what it last saw and how long it was waited for', () => {
  const { slowChecks } = historyIn(recordedRun().told)

  expect(slowChecks).toContainEqual({
    nodeOrStage: 'a2',
    lastObservation: 'a2 is not registered (unavailable)',
    waitSeconds: 600,
    outcome: 'not passed',
    checkTitle: expect.stringContaining('back in Mesos'),
  })
})

test('a process that was killed leaves a pause without a reason', () => {
  const it = recorder(planOf(1))
  it.start()
  it.pass(60)
  it.resume()

  expect(historyIn(it.told).pauses).toMatchObject([{ stop: undefined, endedBy: 'ann on desk' }])
})

test('what people decided stands there with their reasons', () => {
  const it = recorder(planOf(4))
  it.start()
  upgradeAgents(it, 'a2')
  pauseAtA2(it)
  it.emit({ event: 'held', node: 'a3', by: 'bob@desk', reason: 'its disk is slow' })
  it.emit({ event: 'overridden', part: 'agents/a2/agent-registered', by: 'ann@desk', reason: 'a2 is retired' })

  const page = pageOf(it.told, 'paused')

  for (const text of [
    'put a3 on hold',
    'its disk is slow',
    'continue although this check fails: a2: ',
    'a2 is retired',
  ])
    expect(page).toContain(text)
})

test('the page allows no script, should one get into it', () => {
  const it = recorder(planOf(2))
  it.start()

  const [, policy] = /"Content-Security-Policy" content="([^"]*)"/.exec(pageOf(it.told, 'paused')) ?? []

  expect(policy).toContain("default-src 'none'")
  expect(policy).not.toContain('script-src')
})

test('text from nodes and people stays text', () => {
  const withText = (text: string) => {
    const it = recorder(planOf(2))
    it.start()
    it.stepBegins('agents/a1/upgrade')
    it.stepEnds('agents/a1/upgrade', text)
    it.waitingGate('agents/a1/agent-registered', { observed: text, expected: text }, 10)
    it.emit({ event: 'held', node: 'a2', by: text, reason: text })
    it.emit({ event: 'run-paused', stop: { part: text, why: 'step', reason: text, suggestion: text } })
    return pageOf(it.told, 'paused')
  }
  const hostile = `</pre></title><script>alert(1)</script><img src=x onerror="alert(2)"> ' onclick='x' "&lt;`
  const escaped = hostile
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
    .replaceAll("'", '&#39;')

  expect(withText(hostile).replaceAll(escaped, 'x')).toBe(withText('x'))
  expect(withText('turned \u202e around')).not.toContain('\u202e')
})
