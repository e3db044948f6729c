// Backs up the settings of the masters' hosts, and keeps them as the last healthy records.
import { recordNodeFacts } from '../../cluster/discovery/node-records.ts'
import { bytesToStream } from '../../store/bytes.ts'
import type { ObjectSourceOpener } from './object-source.ts'

/** Reads `from` and all of `orElse`. Never fails: a node that can't be asked is left out. */
export const openNodeFactsSource: ObjectSourceOpener = async (ctx, { from, orElse = [] }) => {
  const records = await Promise.all(
    [from, ...orElse].map(async node => [node, await recordNodeFacts(ctx, node)] as const),
  )
  const recorded = records.filter(([, record]) => record !== undefined)
  return {
    plain: bytesToStream(Buffer.from(`${JSON.stringify(Object.fromEntries(recorded), undefined, 1)}\n`)),
    content: () => ({ kind: 'node-facts', nodes: recorded.map(([node]) => node) }),
  }
}
