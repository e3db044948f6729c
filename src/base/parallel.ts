// Works on many items in parallel. Results stay in order.

/** The first rejection rejects the whole; what is under way then is left to end by itself. */
export async function mapParallel<T, R>(
  items: readonly T[],
  atOnce: number,
  work: (item: T) => Promise<R>,
): Promise<R[]> {
  const results = new Array<R>(items.length)
  const queue = items.entries()
  const worker = async () => {
    for (const [index, item] of queue) results[index] = await work(item)
  }
  await Promise.all(Array.from({ length: Math.min(atOnce, items.length) }, worker))
  return results
}

/** Connecting to a node costs a socket and a login. */
export const nodesAtOnce = 50
