// What the preview of a restore says would be created, changed and deleted.
import { expect, test } from 'vitest'
import { countTreeRestoreChanges } from '../../../../src/operations/restore/zookeeper/preview.ts'
import { stateOf } from '../../formats/zookeeper/small-state.ts'

test('what the backup has and the cluster has not is created; what differs is set; the rest is deleted', async () => {
  const backup = await stateOf({ '/a': 'then', '/b': 'same', '/c': 'acl of then', '/gone': 'x' })
  const living = await stateOf({ '/a': 'now', '/b': 'same', '/c': 'of now', '/new': 'x' })

  expect(await countTreeRestoreChanges(backup, living)).toMatchObject({
    created: { count: 1, examples: ['/gone'] },
    modified: { count: 2, examples: ['/a', '/c'] },
    deleted: { count: 1, examples: ['/new'] },
  })
})

test('an ephemeral znode counts for nothing on its side', async () => {
  const backup = await stateOf({ '/both': 'ephemeral', '/then': 'ephemeral', '/now': 'x' })
  const living = await stateOf({ '/both': 'ephemeral', '/then': 'x', '/now': 'ephemeral' })

  expect(await countTreeRestoreChanges(backup, living)).toMatchObject({
    created: { count: 1, examples: ['/now'] },
    modified: { count: 0 },
    deleted: { count: 1, examples: ['/then'] },
  })
})

test("ZooKeeper's own znodes and dcosctl's are left out", async () => {
  const backup = await stateOf({ '/dcosctl/claim': 'then', '/zookeeper/quota/a': 'x', '/dcosctl-like': 'x' })

  expect(await countTreeRestoreChanges(backup, await stateOf({}))).toMatchObject({
    created: { count: 1, examples: ['/dcosctl-like'] },
  })
})
