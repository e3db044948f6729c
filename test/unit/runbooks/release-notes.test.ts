// Which notes an upgrade gets: only those that are new between its two versions.
import { expect, test } from 'vitest'
import { getReleaseNotesForUpgrade } from '../../../runbooks/upgrade-notes.ts'

const has = (from: string, to: string, word: string) =>
  getReleaseNotesForUpgrade(from, to).some(message => String(message).includes(word))

test('an upgrade without known trouble has no notes', () => {
  expect(getReleaseNotesForUpgrade('2.1.1', '2.2.1')).toEqual([])
})

test('what came with a release is a note for everybody who comes from before it', () => {
  expect(has('1.12.5', '1.13.9', 'log in again')).toBe(true)
  expect(has('1.11.13', '1.13.3', 'log in again')).toBe(true)
  expect(has('1.13.9', '2.0.6', 'log in again')).toBe(false)
  expect(has('1.11.13', '1.12.5', 'log in again')).toBe(false)
})

test('a bug is a note only up to the release that fixes it, and numbers are compared as such', () => {
  expect(has('1.12.5', '1.13.9', 'Telegraf')).toBe(true)
  expect(has('1.12.5', '1.13.10', 'Telegraf')).toBe(false)
  expect(has('1.13.6', '2.0.5', 'Telegraf')).toBe(true)
  expect(has('1.13.6', '2.0.5', 'Metronome')).toBe(false)
  expect(has('2.0.6', '2.1.0', 'Telegraf')).toBe(true)
  expect(has('2.0.6', '2.1.1', 'Telegraf')).toBe(false)
})

test('a patch release repeats nothing', () => {
  expect(getReleaseNotesForUpgrade('1.13.5', '1.13.6')).toEqual([])
})
