// @module-tag heavy
// Each check of an upgrade asks all that its title says, and does not pass without an answer.
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { rowsByGate } from './rows.ts'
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

test('every gate of the plan has a row in which its title is false, and one without an answer', async () => {
  const inAnyLane = (gateId: string) => gateId.replace(/\/[ma]\d+\//, '/*/')
  const complete = Object.entries(rowsByGate).flatMap(([gateId, rows]) =>
    rows.some(({ kind }) => kind === 'is false') && rows.some(({ kind }) => kind !== 'is false') ? gateId : [],
  )

  expect(new Set(complete.map(inAnyLane))).toEqual(new Set([...(await getMoments()).keys()].map(inAnyLane)))
})

describe.each(Object.entries(rowsByGate))('%s', (gateId, rows) => {
  test('passes without a warning in a healthy cluster', async () => {
    const { well, warning, saw } = await askAt(await findMoment(gateId))

    expect({ well, warning }, saw).toEqual({ well: true })
  })

  for (const { kind, when, change, culprit } of rows)
    test(`${kind} if ${when}`, async () => {
      const { well, warning, saw } = await askAt(await findMoment(gateId), change)

      expect(well, `${saw}; warning: ${warning}`).toBe(kind === 'only warns')
      expect((well ? warning : saw) ?? '').toMatch(culprit)
    })
})
