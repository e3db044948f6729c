// The verification of a restore, on a server that deletes empty containers, also those that never had a child.
// @module-tag slow

import { describe, expect, test } from 'vitest'
import { compareSubtree } from '../../../../../src/operations/restore/subtree/reconcile-subtree.ts'
import { describeRemainingDiff } from '../../../../../src/operations/restore/subtree/subtree-matches-backup-gate.ts'
import { newestRelease } from '../../../../lab/zookeeper-releases.ts'
import { unless } from '../../../../utils/needs.ts'
import { ensembleUnavailable } from '../../../clients/zookeeper/ensemble.ts'
import { toDelete, write } from '../../../clients/zookeeper/walk/write-load.ts'
import { overwrite, realServer, restored, wantedOf, znode } from './real-tree.ts'

describe('the verification of a restore', unless(ensembleUnavailable), () => {
  const jvmFlags = ['-Dznode.container.checkIntervalMs=100', '-Dznode.container.maxNeverUsedIntervalMs=100']
  const server = realServer({ release: newestRelease, jvmFlags })

  test('misses no container that the server has deleted, but one that should have a znode', async () => {
    const client = await server.pipe()
    const wanted = wantedOf(
      [
        znode('/app', { createdCount: 4 }),
        znode('/app/never-used', { lifetime: 'container' }),
        znode('/app/emptied', { lifetime: 'container', createdCount: 7 }),
        znode('/app/outer', { lifetime: 'container', createdCount: 1 }),
        znode('/app/outer/inner', { lifetime: 'container' }),
        znode('/app/full', { lifetime: 'container', createdCount: 1 }),
        znode('/app/full/entry'),
      ],
      '/app',
    )
    const compare = async () => (await compareSubtree(client, wanted, overwrite)).difference
    const countMissing = async () => (await compare()).creates.length

    await restored(client, wanted)
    await expect.poll(countMissing).toBe(4)
    expect(describeRemainingDiff(await compare())).toBeUndefined()

    await write(client, toDelete('/app/full/entry'))
    await expect.poll(countMissing).toBe(6)
    expect(describeRemainingDiff(await compare())).toBe('2 missing (/app/full, /app/full/entry)')
  })
})
