// Checks that no scheduler runs whose znodes a restore is about to change, and that Metronome is back.

import { formatShortList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { findMetronomeLeader } from '../../../cluster/discovery/marathon/metronome.ts'
import { withBatchClient } from '../../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { failVerdict, passVerdict } from '../../../plan/verdict.ts'
import { readBackedUpSubtree } from '../subtree/read-subtree.ts'
import { compareSubtree } from '../subtree/reconcile-subtree.ts'
import { toRestoreModeAndCutoff } from '../subtree/restore-subtree.ts'
import { findTouchedSchedulers } from './find-schedulers.ts'

/** It compares again, since a scheduler may have started or written since the plan was made. */
export const schedulersStoppedCheck: GateCheck<'schedulers-stopped'> = async (check, ctx, { signal }) => {
  const expected = 'no running scheduler whose znodes change'
  const { wanted: subtree, login } = await readBackedUpSubtree(ctx, check)
  const schedulers = await withBatchClient(
    ctx,
    async client => {
      const { difference } = await compareSubtree(client, subtree, toRestoreModeAndCutoff(check))
      return findTouchedSchedulers(client, check.into, difference)
    },
    { signal, ...login },
  )
  const running = schedulers.filter(({ isChanged, servers }) => isChanged && servers.length > 0)
  if (running.length === 0) return passVerdict(expected, expected)
  return failVerdict(
    running.map(({ name, servers }) => `${name} runs on ${formatShortList(servers)}`).join('; '),
    expected,
    suggest`make a new plan, after:  dcosctl run abandon --reason '…'`,
  )
}

export const metronomeAnswersCheck: GateCheck<'metronome-answers'> = async (_, ctx) =>
  passVerdict(`${(await findMetronomeLeader(ctx)).node} leads`, 'a leader')
