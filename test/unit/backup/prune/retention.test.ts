// Which backups the rules keep: examples that a person can check, and what must hold for any set of backups and any rules.

import { describe, expect, test } from 'vitest'
import { applyRetention } from '../../../../src/backup/prune/retention.ts'
import { createRunName } from '../../../../src/engine/runs.ts'
import type { RetentionRules } from '../../../../src/plan/actions/backup.ts'
import { dateBackupByName } from '../../../../src/store/order.ts'
import fc from '../../../utils/fast-check.ts'

type Keep = RetentionRules['keep']
const nothing: Keep = { last: 0, daily: 0, weekly: 0, monthly: 0, yearly: 0 }
const rules = (keep: Partial<Keep>, zone = 'UTC'): RetentionRules => ({
  keep: { ...nothing, ...keep },
  zone,
})
const decide = (names: readonly string[], by: RetentionRules) => applyRetention(names.map(dateBackupByName), by)
const named = (moment: string): string => createRunName(new Date(moment), '0000')
const kept = (candidates: readonly string[], by: RetentionRules): readonly string[] =>
  decide(candidates, by)
    .filter(({ isKept }) => isKept)
    .map(({ backup }) => backup)
const moments = (...all: readonly string[]): readonly string[] => all.map(named)
const dayAndHour = (backups: readonly string[]) => backups.map(backup => backup.slice(5, 13))

describe('by example', () => {
  test('daily keeps the newest of each of the last days that have one', () => {
    const all = moments(
      '2026-11-01T02:00Z',
      '2026-11-01T14:00Z',
      '2026-11-05T02:00Z',
      '2026-11-05T03:00Z',
      '2026-11-20T02:00Z',
    )

    expect(dayAndHour(kept(all, rules({ daily: 2 })))).toEqual(['11-05T03', '11-20T02'])
    expect(dayAndHour(kept(all, rules({ daily: 3 })))).toEqual(['11-01T14', '11-05T03', '11-20T02'])
  })

  test('hourly keeps the newest of each of the last hours that have one, also in a zone with half hours', () => {
    const all = moments('2026-11-20T01:55Z', '2026-11-20T02:25Z', '2026-11-20T02:35Z', '2026-11-20T05:00Z')

    expect(kept(all, rules({ hourly: 2 }))).toEqual(all.slice(2))
    expect(kept(all, rules({ hourly: 9 }, 'Asia/Kolkata'))).toEqual(all.slice(1))
  })

  test('within counts from the newest backup, however old that is', () => {
    const all = moments('2020-11-19T01:55Z', '2020-11-19T02:00Z', '2020-11-20T02:00Z')

    expect(decide(all, rules({ within: '1d' })).map(({ reason }) => reason)).toEqual([
      'not within 1 day of the newest',
      'within 1 day of the newest',
      'within 1 day of the newest; newest that is signed and verified',
    ])
  })

  test('weeks begin on Monday, and the turn of the year is in the week of its Thursday', () => {
    const all = moments('2026-12-27T02:00Z', '2026-12-28T02:00Z', '2027-01-03T02:00Z', '2027-01-04T02:00Z')

    expect(decide(all, rules({ weekly: 9 })).map(({ reason }) => reason)).toEqual([
      'weekly 2026-W52',
      'weekly: a newer one of 2026-W53',
      'weekly 2026-W53',
      'weekly 2027-W01; newest that is signed and verified',
    ])
  })

  test('a day begins at midnight of the zone', () => {
    const all = moments('2026-11-20T22:30Z', '2026-11-20T23:30Z')

    expect(kept(all, rules({ daily: 5 }))).toHaveLength(1)
    expect(kept(all, rules({ daily: 5 }, 'Europe/Berlin'))).toHaveLength(2)
  })

  test('an hour that comes twice when clocks are set back is one day all the same', () => {
    const all = moments('2026-10-25T00:30Z', '2026-10-25T01:30Z', '2026-10-25T22:59Z', '2026-10-25T23:01Z')

    expect(dayAndHour(kept(all, rules({ daily: 9 }, 'Europe/Berlin')))).toEqual(['10-25T22', '10-25T23'])
  })

  test('each says every rule that keeps it, or why no rule does', () => {
    const all = moments(
      '2026-09-30T02:00Z',
      '2026-10-30T02:00Z',
      '2026-10-31T02:00Z',
      '2026-11-20T02:00Z',
      '2026-11-20T03:00Z',
    )

    expect(decide(all, rules({ last: 1, daily: 2, monthly: 2, yearly: 1 })).map(({ reason }) => reason)).toEqual([
      'not among the last 1; daily: beyond the last 2; monthly: beyond the last 2; yearly: a newer one of 2026',
      'not among the last 1; daily: beyond the last 2; monthly: a newer one of 2026-10; yearly: a newer one of 2026',
      'daily 2026-10-31; monthly 2026-10',
      'not among the last 1; daily: a newer one of 2026-11-20; monthly: a newer one of 2026-11; yearly: a newer one of 2026',
      'last 1; daily 2026-11-20; monthly 2026-11; yearly 2026; newest that is signed and verified',
    ])
  })

  test('the newest one is kept whatever the rules say', () => {
    const all = moments('2026-11-01T02:00Z', '2026-11-02T02:00Z', '2026-11-03T02:00Z')

    expect(dayAndHour(kept(all, rules({})))).toEqual(['11-03T02'])
  })
})

describe('for any backups and any rules', () => {
  const moment = fc.date({ min: new Date('2024-12-20'), max: new Date('2027-01-10'), noInvalidDate: true })
  const candidates = fc.uniqueArray(fc.tuple(moment, fc.integer({ min: 0, max: 65535 })).map(nameOf), { maxLength: 60 })
  const few = fc.integer({ min: 0, max: 6 })
  const anyRules = fc.record({
    keep: fc.record({
      last: few,
      within: fc.constantFrom(undefined, '2h', '30d'),
      hourly: few,
      daily: few,
      weekly: few,
      monthly: few,
      yearly: few,
    }),
    zone: fc.constantFrom('UTC', 'Europe/Berlin', 'Pacific/Kiritimati', 'America/Caracas'),
  })

  test('a backup is kept exactly if at least one rule keeps it', async () => {
    await fc.assert(
      fc.property(candidates, anyRules, (all, by) => {
        const names: readonly (keyof Keep)[] = ['last', 'within', 'hourly', 'daily', 'weekly', 'monthly', 'yearly']
        const alone = names.flatMap(name => kept(all, { ...by, keep: { ...nothing, [name]: by.keep[name] } }))
        expect(new Set(kept(all, by))).toEqual(new Set([...alone, ...kept(all, { ...by, keep: nothing })]))
      }),
    )
  })

  test('each rule keeps one backup of each period, its newest', async () => {
    await fc.assert(
      fc.property(candidates, fc.integer({ min: 1, max: 6 }), (all, daily) => {
        const days = new Map(all.map(backup => [backup.slice(0, 10), backup] as const).toSorted())
        const newest = [...days.values()].toSorted().slice(-daily)
        expect(kept(all, rules({ daily }))).toEqual(newest)
      }),
    )
  })

  test('raising a rule never removes more', async () => {
    await fc.assert(
      fc.property(candidates, anyRules, fc.constantFrom(...keysOfKeep), few, (all, by, name, more) => {
        const after = new Set(kept(all, { ...by, keep: { ...by.keep, [name]: by.keep[name] + more } }))
        expect(kept(all, by).filter(backup => !after.has(backup))).toEqual([])
      }),
    )
  })

  test('removing any part of what is not kept changes no other fate: neither a second prune nor one beside it removes more', async () => {
    await fc.assert(
      fc.property(candidates, anyRules, fc.iterator(fc.boolean(), { minLength: Infinity }), (all, by, coin) => {
        const before = decide(all, by)
        const gone = new Set(
          before.filter(({ isKept }) => !isKept && coin.next().value === true).map(({ backup }) => backup),
        )

        const after = decide(
          all.filter(backup => !gone.has(backup)),
          by,
        )

        const fate = ({ backup, isKept }: { backup: string; isKept: boolean }) => ({ backup, isKept })
        expect(after.map(fate)).toEqual(before.filter(({ backup }) => !gone.has(backup)).map(fate))
      }),
    )
  })

  test('every one has a fate with a reason, oldest first, in whatever order they came', async () => {
    await fc.assert(
      fc.property(candidates, anyRules, (all, by) => {
        const fates = decide(all, by)
        expect(fates.map(({ backup }) => backup)).toEqual(all.toSorted())
        expect(decide(all.toReversed(), by)).toEqual(fates)
        if (Object.values(by.keep).some(Boolean)) expect(fates.filter(({ reason }) => reason === '')).toEqual([])
      }),
    )
  })
})

const keysOfKeep = ['last', 'daily', 'weekly', 'monthly', 'yearly'] as const

function nameOf([at, random]: readonly [Date, number]): string {
  return createRunName(at, random.toString(16).padStart(4, '0'))
}
