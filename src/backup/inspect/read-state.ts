// Reads ZooKeeper files for `inspect zookeeper`.

import { errorMessage } from '../../base/errors.ts'
import { rebuildAndVerifyZookeeperTree, type ZookeeperInspection } from '../../formats/zookeeper/inspect.ts'
import { BrokenArchiveError, openFolderOrArchiveForInspect, readArchiveManifestInfo } from './open.ts'
import type { StoredZookeeperFiles } from './stored.ts'

export interface ReadZookeeperStateOptions {
  readonly upTo: bigint | undefined
  /** The value of `--fuzz-end`, which overrides the one in a manifest. */
  readonly fuzzEnd: bigint | undefined
  readonly stored: StoredZookeeperFiles | undefined
}

/** Rebuilds ZooKeeper's state from its files. @throws DcosctlError USAGE if `path` can't be inspected; disk errors */
export async function rebuildZookeeperStateFromFiles(
  path: string,
  { upTo, fuzzEnd: answer, stored }: ReadZookeeperStateOptions,
): Promise<ZookeeperInspection> {
  if (stored) {
    const found = await rebuildAndVerifyZookeeperTree(await stored.open(), { upTo, fuzzEnd: answer ?? stored.fuzzEnd })
    if (!stored.apiCopy || found.claim === 'none') return found
    return { ...found, base: 'a copy through the API', claim: stored.apiCopy.isExact ? found.claim : 'unproven' }
  }
  try {
    const files = await openFolderOrArchiveForInspect(path)
    const recorded = await readArchiveManifestInfo(path)
    const inspection = await rebuildAndVerifyZookeeperTree(files, { upTo, fuzzEnd: answer ?? recorded.fuzzEnd })
    return { ...inspection, notes: [...recorded.notes, ...inspection.notes] }
  } catch (error) {
    if (!(error instanceof BrokenArchiveError)) throw error
    return { claim: 'none', reason: errorMessage(error), notes: [] }
  }
}
