// Works on many items in parallel. Results stay in order.

/** Maps the items with limited concurrency. Rejects on the first error, without cancelling the remaining work. */
export async function mapParallel<T, R>(
  items: readonly T[],
  concurrency: number,
  mapItem: (item: T) => Promise<R>,
): Promise<R[]> {
  const results = new Array<R>(items.length)
  const itemIterator = items.entries()
  const runWorker = async () => {
    for (const [index, item] of itemIterator) results[index] = await mapItem(item)
  }
  await Promise.all(Array.from({ length: Math.min(concurrency, items.length) }, runWorker))
  return results
}

/** Limits how many nodes are contacted at once, since each costs a socket and a login. */
export const maxParallelNodes = 50
