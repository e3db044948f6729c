// A journal stores facts as fields. Only what older releases stored as sentences is parsed.
import { expect, test } from 'vitest'
import { afterAbandoningRun, type Suggestion, suggest, toSuggestionValue } from '../../../src/base/text/suggestion.ts'
import { type RunEvent, runEventSchema } from '../../../src/engine/events.ts'
import { decodeJournal, encodeJournalRecord } from '../../../src/engine/journal.ts'
import { migrateEvent } from '../../../src/engine/migrate-journal.ts'
import { everyPart } from '../../security/every-part.ts'

const pausedWith = (suggestion: Suggestion): RunEvent => ({
  event: 'run-paused',
  stop: { part: 'p', why: 'gate', reason: '', suggestion },
})

test.each([
  ['a command', afterAbandoningRun(suggest`see why:  ls ${'a b'}`)],
  ['words that only look like one', 'a node said:  rm -r /'],
])('a suggestion with %s is read as it was written', (_, suggestion) => {
  const by = { user: 'ann', host: 'desk', pid: 1, token: 1 }
  const events: readonly RunEvent[] = [{ event: 'run-started', run: 'r', plan: everyPart, by }, pausedWith(suggestion)]
  const lines = events.map((event, index) => encodeJournalRecord({ seq: index + 1, at: '', event }))

  const read = decodeJournal(Buffer.from(lines.join('')), 'journal').records[1]?.event

  expect(read && 'stop' in read && toSuggestionValue(read.stop.suggestion ?? '')).toEqual(toSuggestionValue(suggestion))
})

test("an older release's suggestion gets its command back", () => {
  expect(migrateEvent(pausedWith("see why:  ls 'a b'"))).toMatchObject({
    stop: { suggestion: { text: 'see why:', args: ['ls', "'a b'"] } },
  })
})

test.each(['new', 'old'])("an older release's swap still says that it has started the %s data", outcome => {
  const evidence = `dcos-exhibitor.service runs on m1, m2, with the ${outcome} data`

  expect(migrateEvent({ event: 'step-finished', part: 'swap/start', found: 'absent', evidence })).toMatchObject({
    outcome,
  })
})

test.each([
  ['mayFlap', 'may-flap'],
  ['onlyWarns', 'only-warns'],
  ['isRoutine', 'routine'],
  ['isFinal', 'final'],
])("an older release's verdict with %s waits in the same way", (flag, waiting) => {
  const verdict = { well: false, saw: 'a', wanted: 'b', [flag]: true }

  const event = runEventSchema.parse(migrateEvent({ event: 'gate-unwell', part: 'p', verdict }))

  expect(event).toHaveProperty('verdict', { passed: false, observed: 'a', expected: 'b', waiting })
})
