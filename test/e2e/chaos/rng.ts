// Chance that can be had again: the same seed and name give the same throws, whatever else throws beside it.
import { createHash } from 'node:crypto'

export interface Rng {
  /** A whole number from 0 to below the limit. */
  below(limit: number): number
  oneOf<T>(choices: readonly T[]): T
}

/** One die per worker (`name`): what one of them throws doesn't depend on how fast the others are. */
export function createRng(seed: number, name: string): Rng {
  let thrown = 0
  const below = (limit: number) => {
    const digest = createHash('sha256').update(`${seed} ${name} ${thrown++}`).digest()
    return digest.readUInt32BE(0) % limit
  }
  return {
    below,
    oneOf(choices) {
      const chosen = choices[below(choices.length)]
      if (chosen === undefined) throw new RangeError('there is nothing to choose from')
      return chosen
    },
  }
}
