// Compares the format of Marathon's state in a backup with the one in ZooKeeper (mesosphere/marathon Migration.scala).

import { refusedError } from '../../../base/errors.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { walkZnodeData } from '../../../clients/zookeeper/walk/walk.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { readSchedulerZnode, storageVersionZnode } from '../../../cluster/dcos/scheduler-znodes.ts'
import { withBatchClient } from '../../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { isAtOrBelow, pathToByteString } from '../../../formats/zookeeper/znode-path.ts'
import { compareNamesNaturally } from '../../../plan/facts/ranks.ts'
import { type KeyNote, warningNote } from '../../../plan/notes.ts'
import type { RestoredZnodes } from '../../../plan/volumes.ts'
import { nameScheduler } from './find-schedulers.ts'

/**
 * Marathon migrates older state only as a whole, and does not start with newer state.
 * @param roots those whose znodes change
 * @throws DcosctlError REFUSED
 */
export async function checkMarathonVersions(
  ctx: ClusterContext,
  { znodes, path: top, how }: RestoredZnodes,
  roots: readonly string[],
): Promise<readonly KeyNote[]> {
  const notes: KeyNote[] = []
  for (const { root, storageVersion: saved } of znodes) {
    const live = saved && roots.includes(root) && (await withBatchClient(ctx, client => readLiveVersion(client, root)))
    if (!saved || !live || saved === live) continue
    const text = `The backup has the state of another version of ${nameScheduler(root)}: its format is ${saved}, and the current one is ${live}.`
    const isOlder = compareNamesNaturally(saved, live) < 0
    if (!isOlder || how !== 'mirror' || !isAtOrBelow(`${root}/state`, top))
      throw refusedError(
        [text, isOlder ? 'It can migrate older state only as a whole.' : "It can't read newer state."],
        suggest`apps and jobs can be restored to any version:  --only ${root === '/metronome' ? 'metronome' : 'marathon'}`,
        ...(isOlder ? [suggest`or replace all of its state:  --only path:${root} --how mirror`] : []),
      )
    notes.push(warningNote(`${text} It migrates that state when it starts.`, 'a migration', [root]))
  }
  return notes
}

async function readLiveVersion(client: BatchClient, root: string): Promise<string | undefined> {
  const path = `${root}/${storageVersionZnode}`
  let version: string | undefined
  await walkZnodeData(client, pathToByteString(path), {
    isShallow: true,
    onZnode({ data }) {
      version = readSchedulerZnode(path, () => data)?.storageVersion
    },
  })
  return version
}
