// The releases of ZooKeeper that tests start on 127.0.0.1: Debian's, and those of the lab.

import { join } from 'node:path'
import { repository } from '../../../lab/paths.ts'
import { downloadRelease, ensureRelease, newestRelease, type Release } from '../../../lab/zookeeper-releases.ts'
import { jars } from './ensemble.ts'

export type ServerRelease = Release | 'debian'

/** Newer servers refuse more than Debian's does, so the tests of the clients run on both. */
export const releasesInCi = ['debian', newestRelease] as const satisfies readonly ServerRelease[]

/** Gets the jars from Maven Central once. Only root may write to the lab's cache. */
export async function getClassPath(release: ServerRelease): Promise<readonly string[]> {
  if (release === 'debian') return jars

  const isRoot = process.getuid?.() === 0
  const folder = isRoot
    ? ensureRelease(release)
    : await downloadRelease(release, join(repository, 'node_modules/.cache'))
  return [`${folder}/*`]
}
