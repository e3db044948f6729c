// The measure that other tests rely on tells linear work from quadratic work.
import { expect, test } from 'vitest'
import { countWork } from './count-work.ts'

const numbers = Array.from({ length: 1000 }, (_, index) => index)

test.each([
  ['callbacks', () => numbers.filter(a => numbers.some(b => a === b))],
  ['includes', () => numbers.filter(a => numbers.includes(a))],
  ['indexOf', () => numbers.map(a => numbers.indexOf(a))],
])('quadratic work in %s is counted, also after V8 has optimized it', async (_, work) => {
  for (let round = 0; round < 20; round++) work()

  expect((await countWork(work)).steps).toBeGreaterThan(500_000)
})

test('linear work counts little, and gives its result', async () => {
  const { result, steps } = await countWork(() => numbers.filter(number => number < 2))

  expect(result).toEqual([0, 1])
  expect(steps).toBeLessThan(2000)
})
