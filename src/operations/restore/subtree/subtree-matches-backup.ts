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
  const expectedText = `${check.into} as in the backup`
  const differenceText = describeDiff(difference)
  if (differenceText === undefined) {
    const { unreadable } = difference
    const unreadableSuffix = unreadable.length > 0 ? `; ${unreadable.length} can't be seen with these credentials` : ''
    return { well: true, saw: `${wanted.znodes.size} znodes compared${unreadableSuffix}`, wanted: expectedText }
  }
  const suggestion = suggest`if a service writes there, stop it, then:  dcosctl run resume`
  return { well: false, saw: differenceText, wanted: expectedText, remedy: suggestion }
}

function describeDiff({ creates, sets, acls, removes, counters, kept }: SubtreeDiff): string | undefined {
  const formatGroup = (label: string, changes: readonly SubtreeDiffEntry[]) =>
    changes.length === 0
      ? []
      : [`${changes.length} ${label} (${formatShortList(changes.map(getDiffEntryPath).map(znodeKeyToPath))})`]
  const newerZnodes = kept.later.map(path => ({ path }))
  const groupTexts = [
    ...formatGroup('missing', creates),
    ...formatGroup('with different data', sets),
    ...formatGroup('with a different ACL', acls),
    ...formatGroup('not in the backup', removes),
    ...formatGroup('created since the plan was made', newerZnodes),
    ...formatGroup('that would reuse a sequence number', counters),
  ]
  return groupTexts.length === 0 ? undefined : groupTexts.join(', ')
}
