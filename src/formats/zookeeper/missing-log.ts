// Says whether files without a gap look as if a log were missing. Only the server's tree can prove it.

import { countInEpoch, getEpoch } from './choose-files.ts'
import type { ZookeeperArchiveSummary } from './decode-archive.ts'

/** Each election begins an epoch, so that is no sign. But few leaders go without having written anything. */
export function findSignOfMissingLog({
  epochJumps,
  digestVerdict,
}: Pick<ZookeeperArchiveSummary, 'epochJumps' | 'digestVerdict'>): string | undefined {
  if (digestVerdict === 'matches') return undefined
  if (digestVerdict === 'differs') return 'the tree digests in them contradict each other'

  for (const { from, to, beginsFile } of epochJumps) {
    // The snapshot that a leader sends when it begins has nothing of its own epoch.
    const isEmptyEpoch = from !== 0n && countInEpoch(from) === 0
    const expectedEpoch = getEpoch(from) + (isEmptyEpoch ? 0n : 1n)
    if (beginsFile && expectedEpoch < getEpoch(to)) return `their logs have nothing of epoch ${expectedEpoch}`
  }
  return undefined
}
