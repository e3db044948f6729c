// Checks that a restored subtree matches the backup.

import { formatShortList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { withBatchClient } from '../../../cluster/discovery/zookeeper-batch-client.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { getDiffEntryPath, type SubtreeDiff, type SubtreeDiffEntry } from './compare.ts'
import { readBackedUpSubtree } from './read-subtree.ts'
import { compareSubtree } from './reconcile-subtree.ts'
import { toRestoreModeAndCutoff } from './restore-subtree.ts'

export const subtreeMatchesBackupCheck: GateCheck<'subtree-as-backup'> = async (check, ctx) => {
  const { wanted } = await readBackedUpSubtree(ctx, check)
  const { difference } = await withBatchClient(ctx, pipe => compareSubtree(pipe, wanted, toRestoreModeAndCutoff(check)))
  const wantedText = `${check.into} as in the backup`
  const saw = describeDiff(difference)
  if (saw === undefined) {
    const { unseen } = difference
    const hidden = unseen.length > 0 ? `; ${unseen.length} can't be seen with these credentials` : ''
    return { well: true, saw: `${wanted.znodes.size} znodes compared${hidden}`, wanted: wantedText }
  }
  const remedy = suggest`if a service writes there, stop it, then:  dcosctl run resume`
  return { well: false, saw, wanted: wantedText, remedy }
}

function describeDiff({ creates, sets, acls, removes, counters, stays }: SubtreeDiff): string | undefined {
  const named = (what: string, changes: readonly SubtreeDiffEntry[]) =>
    changes.length === 0
      ? []
      : [`${changes.length} ${what} (${formatShortList(changes.map(getDiffEntryPath).map(znodeKeyToPath))})`]
  const later = stays.later.map(path => ({ path }))
  const all = [
    ...named('missing', creates),
    ...named('with different data', sets),
    ...named('with a different ACL', acls),
    ...named('not in the backup', removes),
    ...named('created since the plan was made', later),
    ...named('that would reuse a sequence number', counters),
  ]
  return all.length === 0 ? undefined : all.join(', ')
}
