// Checks that a restored subtree matches the backup.

import { listSome } from '../../../base/text/list-some.ts'
import { withPipe } from '../../../cluster/discovery/zookeeper-pipe.ts'
import type { Ask } from '../../../cluster/gates/checker.ts'
import { renderPath } from '../../../formats/zookeeper/print-tree.ts'
import { type Changed, type Difference, pathOfChange } from './compare.ts'
import { readSubtree } from './read-subtree.ts'
import { compare } from './restore.ts'
import { mergeRuleOf } from './restore-subtree.ts'

export const subtreeAsBackup: Ask<'subtree-as-backup'> = async (check, world) => {
  const { wanted } = await readSubtree(world, check)
  const { difference } = await withPipe(world, pipe => compare(pipe, wanted, mergeRuleOf(check)))
  const wantedText = `${check.into} as in the backup`
  const saw = said(difference)
  if (saw === undefined) {
    const { unseen } = difference
    const hidden = unseen.length > 0 ? `; ${unseen.length} can't be seen with these credentials` : ''
    return { well: true, saw: `${wanted.znodes.size} znodes compared${hidden}`, wanted: wantedText }
  }
  const remedy = 'if a service writes there, stop it, then:  dcosctl run resume'
  return { well: false, saw, wanted: wantedText, remedy }
}

function said({ creates, sets, acls, removes, counters, stays }: Difference): string | undefined {
  const named = (what: string, changes: readonly Changed[]) =>
    changes.length === 0 ? [] : [`${changes.length} ${what} (${listSome(changes.map(pathOfChange).map(renderPath))})`]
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
