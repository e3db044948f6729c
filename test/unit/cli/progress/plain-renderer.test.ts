// The few lines of a run that a person follows.
import { expect, onTestFinished, test, vi } from 'vitest'
import { createPlainRenderer } from '../../../../src/cli/progress/plain-renderer.ts'
import type { TimestampedRunEvent } from '../../../../src/engine/events.ts'
import { expectShortScreen } from '../../../utils/screen.ts'
import { masterBegins, planOf, preflight, recordedRun, recorder, takeBackup } from './recorded-run.ts'

/** Plays the events at their times. */
function render(events: readonly TimestampedRunEvent[], past: readonly TimestampedRunEvent[] = []): string {
  vi.useFakeTimers({ now: Date.parse(events[0]?.at ?? '') })
  onTestFinished(() => void vi.useRealTimers())
  const written: string[] = []
  const renderer = createPlainRenderer(text => written.push(text), 80)
  renderer.replay(past)
  for (const event of events) {
    vi.advanceTimersByTime(Date.parse(event.at) - Date.now())
    renderer.emit(event)
  }
  renderer.close()
  return written.join('')
}

function upgradingM3() {
  const run = recorder(planOf(4))
  run.start()
  preflight(run)
  takeBackup(run)
  masterBegins(run, 'm3', 'leads nothing')
  return run
}

test('a run that pauses and is resumed has a line for each stage and node, and for long waits', async () => {
  const { told, pausedAt } = recordedRun()
  const first = render(told.slice(0, pausedAt))
  const resumed = render(told.slice(pausedAt), told.slice(0, pausedAt))

  expectShortScreen(first, 25)
  await expect(`${first}\n${resumed}`).toMatchFileSnapshot('../../../fixtures/golden/run upgrade, plain.txt')
})

test('a step that takes long is shown with its last output, even if no event comes', () => {
  const run = upgradingM3()
  run.pass(130)
  run.stepEnds('masters/m3/upgrade', 'done')

  expect(render(run.told)).toMatch(/ \. m3: still at "Upgrade" \(2 min so far\): Fetching packages\n$/)
})

test('warnings are shown at once, each as one harmless line, and that of a check only once', () => {
  const run = upgradingM3()
  const verdict = { well: true, saw: '2 of 3', wanted: '3 of 3' }
  run.emit({ event: 'said', part: 'masters/m3/upgrade', text: 'lost\n\u001b[2Jit', isWarning: true })
  run.stepEnds('masters/m3/upgrade', 'done')
  for (const gate of ['all-serving', 'registrar-recovered'])
    run.emit({ event: 'gate-passed', part: `masters/m3/${gate}`, verdict: { ...verdict, warning: 'not tried' } })
  run.emit({ event: 'overridden', part: 'masters/m3/node-is-well', by: 'ann', reason: 'known' })
  run.emit({ event: 'gate-passed', part: 'masters/m3/node-is-well', verdict: { ...verdict, well: false } })

  expect(render(run.told).match(/!.*/g)).toEqual([
    '! m3: lost it',
    '! m3: not tried',
    '! m3: continued by your override, although 2 of 3',
  ])
})
