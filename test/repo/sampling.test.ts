// A sample of a slow test's combinations leaves out no value, and no combination for long.
import { expect, test } from 'vitest'
import fc from '../utils/fast-check.ts'
import { pairBySeed } from '../utils/sampling.ts'

const numbers = (length: number) => Array.from({ length }, (_, index) => index)
const list = fc.integer({ min: 1, max: 8 }).map(numbers)

test('each seed meets every value, in as few pairs as that takes', async () => {
  await fc.assert(
    fc.property(list, list, fc.nat(), (firsts, seconds, seed) => {
      const pairs = pairBySeed(firsts, seconds, seed)

      expect(new Set(pairs.map(([first]) => first))).toEqual(new Set(firsts))
      expect(new Set(pairs.map(([, second]) => second))).toEqual(new Set(seconds))
      expect(pairs).toHaveLength(Math.max(firsts.length, seconds.length))
    }),
  )
})

test('consecutive seeds go through all pairs, which is what no seed returns', async () => {
  await fc.assert(
    fc.property(list, list, fc.nat(), (firsts, seconds, seed) => {
      const seeds = numbers(Math.min(firsts.length, seconds.length)).map(step => seed + step)
      const all = pairBySeed(firsts, seconds, undefined)

      expect(all).toHaveLength(firsts.length * seconds.length)
      expect(seeds.flatMap(each => pairBySeed(firsts, seconds, each)).toSorted()).toEqual(all.toSorted())
    }),
  )
})
