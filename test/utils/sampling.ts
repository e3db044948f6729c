// How much a slow test tries. The functions `choose…` return a sample, or everything under `npm run test:endurance`,
// for which their file needs the tag `rounds`.

const triesEverything = Boolean(process.env.ENDURANCE)

/** `npm run test:extended` sets it, and prints it. */
const suiteSeed = Number(process.env.SUITE_SEED ?? 0)

/** Minor versions have seeds that are 100 apart. With that step, a list of 2, 4 or 5 would always give the same value. */
const rotation = suiteSeed + Math.floor(suiteSeed / 100)

/** How often to repeat something that goes differently each time. */
export const chooseRounds = (few: number, many: number): number => (triesEverything ? many : few)

/**
 * Returns the fewest pairs in which every value of both lists occurs. Consecutive seeds go through all pairs.
 * Without a seed, it returns all of them.
 */
export function pairBySeed<A, B>(firsts: readonly A[], seconds: readonly B[], seed: number | undefined): [A, B][] {
  const period = Math.min(firsts.length, seconds.length)
  return firsts.flatMap((first, row) =>
    seconds
      .filter((_, column) => seed === undefined || (row + seed) % period === column % period)
      .map((second): [A, B] => [first, second]),
  )
}

export const choosePairs = <A, B>(firsts: readonly A[], seconds: readonly B[]): [A, B][] =>
  pairBySeed(firsts, seconds, triesEverything ? undefined : rotation)

/** Returns the values of `seconds` that this run combines with `first`. */
export const choosePartners = <A, B>(first: A, firsts: readonly A[], seconds: readonly B[]): B[] =>
  choosePairs(firsts, seconds).flatMap(([each, second]) => (each === first ? [second] : []))

/** True of one index in `period`. That many consecutive seeds go through all of them. */
export const isInShare = (index: number, period: number): boolean =>
  triesEverything || (index + rotation) % period === 0

/** Returns one value in `period`, and at least one. */
export const chooseShare = <T>(values: readonly T[], period: number): T[] =>
  values.filter((_, index) => isInShare(index, Math.min(period, values.length)))

export const chooseOne = <T>(values: readonly T[]): T[] => chooseShare(values, values.length)

/** Returns the same values with every seed. The others are left to the endurance tests. */
export const chooseOnly = <T>(values: readonly T[], isChosen: (value: T) => boolean): T[] =>
  values.filter(value => triesEverything || isChosen(value))

/** Options of a test in a file that CI runs. They leave a repetition with other values to the extended suite. */
export const extendedUnless = (isInCi: boolean): { tags?: string[] } => (isInCi ? {} : { tags: ['extended'] })
