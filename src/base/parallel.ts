// Works on many items in parallel. Results stay in order.

/** Maps the items with limited concurrency. Rejects on the first error, without cancelling the remaining work. */
export async function mapParallel<T, R>(
  items: readonly T[],
  concurrency: number,
  work: (item: T) => Promise<R>,
): Promise<R[]> {
  const results = new Array<R>(items.length)
  const queue = items.entries()
  const worker = async () => {
    for (const [index, item] of queue) results[index] = await work(item)
  }
  await Promise.all(Array.from({ length: Math.min(concurrency, items.length) }, worker))
  return results
}

/** Limits how many nodes are contacted at once, since each costs a socket and a login. */
export const maxParallelNodes = 50
