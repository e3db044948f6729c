// A name has whole seconds and a random end, so it can't order two backups of the same second.
import { expect, test } from 'vitest'
import { bytesToStream } from '../../../src/store/bytes.ts'
import { openCatalog } from '../../../src/store/catalog.ts'
import { trusted } from '../../utils/signing.ts'
import { contentOf } from './content-of.ts'
import { circumstances, cluster, freshStore, writerTo } from './sample-backup.ts'

test('the backup of an emptied tree is not good, also if its name sorts before the full one', async () => {
  const store = freshStore()
  const [full, empty] = ['2026-11-20T020000Z-ffff', '2026-11-20T020000Z-0000']
  for (const [backup, started, topLevelZnodes] of [
    [full, '2026-11-20T02:00:00.100Z', 3],
    [empty, '2026-11-20T02:00:00.900Z', 0],
  ] as const) {
    const writer = writerTo(store, { backup, readBack: true })
    const content = contentOf('zookeeper-files', { topLevelZnodes })
    await writer.object('zookeeper/files.tar', bytesToStream(Buffer.from('x')), () => content)
    await writer.commit({ ...circumstances, started })
  }

  const catalog = await openCatalog(store, cluster, { signers: trusted })

  expect(await catalog.get(empty)).toMatchObject({ problem: { kind: 'empty' }, losses: [{ normal: { backup: full } }] })
})
