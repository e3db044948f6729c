// What is known of a backup after it was verified again: levels only rise by what was seen, and fall by what failed.
import { describe, expect, test } from 'vitest'
import type { Manifest } from '../../../src/store/manifest.ts'
import {
  describeFindings,
  getHighestVerifiedLevel,
  listFailedObjects,
  mergeVerificationResult,
  type VerificationOutcome,
} from '../../../src/store/merge-verification.ts'
import { migrateVerificationRecord } from '../../../src/store/migrate-manifest.ts'
import type { VerificationLevel, VerificationRecord } from '../../../src/store/verified.ts'

const [monday, tuesday] = ['2026-11-23T02:00:00.000Z', '2026-11-24T02:00:00.000Z']

const outcome = (
  verifiedAt: string,
  reached: VerificationLevel | undefined,
  failed?: VerificationLevel,
): VerificationOutcome => ({
  backup: '2026-11-20T020000Z-7f3a',
  clusterId: 'id',
  verifiedAt,
  reached,
  failure: failed && { level: failed, why: 'it broke' },
})
const drilledOnMonday: VerificationRecord = mergeVerificationResult(undefined, outcome(monday, 'drilled'))

test('a level that was reached implies those below, and leaves those above as they were', () => {
  const { reached, failed } = mergeVerificationResult(drilledOnMonday, outcome(tuesday, 'decoded'))

  expect(reached).toEqual({ stored: tuesday, decoded: tuesday, opened: monday, drilled: monday })
  expect(failed).toBeNull()
})

test('a level that failed takes those above with it', () => {
  const { reached, failed } = mergeVerificationResult(drilledOnMonday, outcome(tuesday, 'stored', 'opened'))

  expect(reached).toEqual({ stored: tuesday, decoded: monday })
  expect(failed).toEqual({ at: tuesday, level: 'opened', why: 'it broke' })
})

test('a backup whose bytes are not as they were has reached nothing', () => {
  const known = mergeVerificationResult(drilledOnMonday, outcome(tuesday, undefined, 'stored'))

  expect(known.reached).toEqual({})
  expect(getHighestVerifiedLevel(known)).toBeUndefined()
})

test('a failure stays known until its own level was well again', () => {
  const broken = mergeVerificationResult(undefined, outcome(monday, 'stored', 'opened'))

  expect(mergeVerificationResult(broken, outcome(tuesday, 'decoded')).failed).toMatchObject({ level: 'opened' })
  expect(mergeVerificationResult(broken, outcome(tuesday, 'opened')).failed).toBeNull()
})

describe('the damaged objects', () => {
  const manifest = { objects: [{ name: 'a.tar.zst' }, { name: 'b/c.json.zst.age' }] } as Manifest
  const all = ['a.tar.zst', 'b/c.json.zst.age']
  const cases = [
    ['b/c.json.zst.age', 'flipped', ['b/c.json.zst.age']],
    ['SHA256SUMS', 'missing', []],
    ['notes.txt', 'surplus', []],
    ['manifest.json', 'contradicts', all],
  ] as const

  test.each(cases)(
    'are stored by name, and read from the words of an older record: %s is %s',
    (object, fault, damaged) => {
      const { why, ...fields } = describeFindings([{ object, fault, observed: 'x', expected: 'y' }], manifest)
      const older = migrateVerificationRecord({ failed: { level: 'stored', why } }) as VerificationRecord

      expect(listFailedObjects({ level: 'stored', why: 'other words', ...fields }, manifest)).toEqual(damaged)
      expect(older.failed && listFailedObjects(older.failed, manifest)).toEqual(damaged)
    },
  )

  test('may be any, if the words of an older record were cut', () => {
    const record = { failed: { level: 'stored', why: 'a.tar.zst: flipped: '.padEnd(2000, 'x') } }

    expect(migrateVerificationRecord(record)).toEqual(record)
  })
})
