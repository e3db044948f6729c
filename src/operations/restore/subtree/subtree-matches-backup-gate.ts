// Checks that a restored subtree matches the backup.

import { formatShortList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { withBatchClient } from '../../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { failVerdict, passVerdict } from '../../../plan/verdict.ts'
import { getDiffEntryPath, type SubtreeDiff, type SubtreeDiffEntry } from './compare.ts'
import { withoutEmptyContainers } from './empty-containers.ts'
import { readBackedUpSubtree } from './read-subtree.ts'
import { compareSubtree } from './reconcile-subtree.ts'
import { toRestoreModeAndCutoff } from './restore-subtree.ts'

export const subtreeAsBackupCheck: GateCheck<'subtree-as-backup'> = async (check, ctx, { run }) => {
  const { wanted, login } = await readBackedUpSubtree(ctx, check)
  const { difference } = await withBatchClient(
    ctx,
    pipe => compareSubtree(pipe, wanted, toRestoreModeAndCutoff(check)),
    login,
  )
  const expectedText = `${check.into} as ${check.deletion ? 'before the deletion' : 'in the backup'}`
  const { afterStop } = check
  // A pause has started the schedulers, and they have written since.
  if (afterStop !== undefined && (run.steps?.get(afterStop)?.attempt ?? 1) > 1)
    return passVerdict('not compared, since the schedulers have run in between', expectedText)
  // What they have created between the plan and their stop stays, as the plan says.
  const later = afterStop === undefined ? difference.kept.later : []
  const remainingDiffText = describeRemainingDiff({ ...difference, kept: { ...difference.kept, later } })
  if (remainingDiffText === undefined) {
    const describeOmission = (label: string, paths: readonly ByteString[]) =>
      paths.length === 0 ? [] : `${label}: ${formatShortList(paths.map(znodeKeyToPath))}`
    const warning = [
      describeOmission('not compared, because dcosctl may not read them', difference.unreadable),
      describeOmission('not restored, because clients have ephemeral znodes there', difference.blockingEphemerals),
    ]
      .flat()
      .join('; ')
    const observed = warning ? 'no difference in the other znodes' : `${wanted.znodes.size} znodes compared`
    return passVerdict(observed, expectedText, warning)
  }
  const suggestion = suggest`if a service writes there, stop it, then:  dcosctl run resume`
  return failVerdict(remainingDiffText, expectedText, suggestion)
}

/** Returns undefined if nothing differs that a restore is to blame for. */
export function describeRemainingDiff(difference: SubtreeDiff): string | undefined {
  const { creates, sets, acls, removes, counters, kept } = withoutEmptyContainers(difference)
  const formatDiffCategory = (categoryLabel: string, changes: readonly SubtreeDiffEntry[]) =>
    changes.length === 0
      ? []
      : [`${changes.length} ${categoryLabel} (${formatShortList(changes.map(getDiffEntryPath).map(znodeKeyToPath))})`]
  const createdSincePlan = kept.later.map(path => ({ path }))
  const diffCategoryTexts = [
    ...formatDiffCategory('missing', creates),
    ...formatDiffCategory('with different data', sets),
    ...formatDiffCategory('with a different ACL', acls),
    ...formatDiffCategory('not in the backup', removes),
    ...formatDiffCategory('created since the plan was made', createdSincePlan),
    ...formatDiffCategory('that would reuse a sequence number', counters),
  ]
  return diffCategoryTexts.length === 0 ? undefined : diffCategoryTexts.join(', ')
}
