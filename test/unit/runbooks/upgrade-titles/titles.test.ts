// @module-tag heavy
// Each check of an upgrade asks all that its title says, and does not pass without an answer.
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { rolloutConditions } from '../../../../src/runs/rollout/still-healthy-gates.ts'
import { type Row, rowsByCondition, rowsByGate } from './rows.ts'
import { askAt, listMoments, now } from './scene.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: new Date(now) }))
afterEach(() => void vi.useRealTimers())

let moments: ReturnType<typeof listMoments> | undefined
const getMoments = () => (moments ??= listMoments())

async function findMoment(gateId: string) {
  const moment = (await getMoments()).get(gateId)
  if (!moment) throw new Error(`the plan has no gate ${gateId}`)
  return moment
}

const listComplete = (table: Readonly<Record<string, readonly Row[]>>) =>
  Object.entries(table).flatMap(([name, rows]) =>
    rows.some(({ kind }) => kind === 'is false') && rows.some(({ kind }) => kind !== 'is false') ? name : [],
  )

test('every gate of the plan has a row in which its title is false, and one without an answer', async () => {
  const inAnyLane = (gateId: string) => gateId.replace(/\/[ma]\d+\//, '/*/')

  expect(new Set(listComplete(rowsByGate).map(inAnyLane))).toEqual(
    new Set([...(await getMoments()).keys()].map(inAnyLane)),
  )
})

test('so has every condition of still-healthy, and some gate is asked with each of those rows', () => {
  const asked = new Set(Object.values(rowsByGate).flat())

  expect(listComplete(rowsByCondition)).toEqual(Object.keys(rolloutConditions))
  expect(Object.values(rowsByCondition).flatMap(rows => rows.filter(row => !asked.has(row)))).toEqual([])
})

describe.each(Object.entries(rowsByGate))('%s', (gateId, rows) => {
  test('passes without a warning in a healthy cluster', async () => {
    const { passed, warning, observed } = await askAt(await findMoment(gateId))

    expect({ passed, warning }, observed).toEqual({ passed: true })
  })

  for (const { kind, when, change, culprit } of rows)
    test(`${kind} if ${when}`, async () => {
      const { passed, warning, observed } = await askAt(await findMoment(gateId), change)

      expect(passed, `${observed}; warning: ${warning}`).toBe(kind === 'only warns')
      expect((passed ? warning : observed) ?? '').toMatch(culprit)
    })
})
