// What is known of a backup after it was verified again: levels only rise by what was seen, and fall by what failed.
import { expect, test } from 'vitest'
import {
  getHighestVerifiedLevel,
  mergeVerificationResult,
  type VerificationOutcome,
} from '../../../src/store/merge-verification.ts'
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
