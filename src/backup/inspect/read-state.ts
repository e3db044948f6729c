// Reads ZooKeeper files for `inspect zookeeper`.

import { errorMessage } from '../../base/errors.ts'
import { inspectZookeeperFiles, type ZookeeperInspection } from '../../formats/zookeeper/inspect.ts'
import { BrokenArchiveError, openForInspection, readArchiveManifestInfo } from './open.ts'
import type { StoredZookeeperFiles } from './stored.ts'

export interface ReadStateOptions {
  readonly upTo: bigint | undefined
  /** The value of `--fuzz-end`, which overrides the one in a manifest. */
  readonly fuzzEnd: bigint | undefined
  readonly stored: StoredZookeeperFiles | undefined
}

/** Rebuilds ZooKeeper's state from its files. @throws DcosctlError USAGE if `path` can't be inspected; disk errors */
export async function readZookeeperState(
  path: string,
  { upTo, fuzzEnd: answer, stored }: ReadStateOptions,
): Promise<ZookeeperInspection> {
  if (stored) return inspectZookeeperFiles(await stored.open(), { upTo, fuzzEnd: answer ?? stored.fuzzEnd })
  try {
    const files = await openForInspection(path)
    const recorded = await readArchiveManifestInfo(path)
    const inspection = await inspectZookeeperFiles(files, { upTo, fuzzEnd: answer ?? recorded.fuzzEnd })
    return { ...inspection, notes: [...recorded.notes, ...inspection.notes] }
  } catch (error) {
    if (!(error instanceof BrokenArchiveError)) throw error
    return { claim: 'none', reason: errorMessage(error), notes: [] }
  }
}
