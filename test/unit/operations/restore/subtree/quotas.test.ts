// Quotas are restored with `/`, although their parents are the server's own.
// @module-tag slow
import { describe, expect, test } from 'vitest'
import { isSubtreeDiffEmpty } from '../../../../../src/operations/restore/subtree/compare.ts'
import { compareSubtree } from '../../../../../src/operations/restore/subtree/reconcile-subtree.ts'
import { unless } from '../../../../utils/needs.ts'
import { ensembleUnavailable } from '../../../clients/zookeeper/ensemble.ts'
import { create, held, mirror, realServer, restored, wantedOf, znode } from './real-tree.ts'

describe('a restore of /', unless(ensembleUnavailable), () => {
  const server = realServer()

  test('finds the quotas that it has created', async () => {
    const pipe = await server.pipe()
    const quota = (name: string, text: string) => znode(`/zookeeper/quota/app/${name}`, { data: Buffer.from(text) })
    const wanted = wantedOf(
      [
        ...['/', '/app', '/zookeeper', '/zookeeper/quota', '/zookeeper/quota/app'].map(path => znode(path)),
        quota('zookeeper_limits', 'count=100,bytes=-1'),
        quota('zookeeper_stats', 'count=7,bytes=7'),
      ],
      '/',
    )

    expect(await restored(pipe, wanted, mirror)).toMatchObject({ created: 4, removed: 0 })

    expect(isSubtreeDiffEmpty((await compareSubtree(pipe, wanted, mirror)).difference)).toBe(true)
  })

  test('keeps a quota that the backup lacks, which only a mirror of the quota itself deletes', async () => {
    const [pipe, top] = [await server.pipe(), '/zookeeper/quota/newer']
    for (const path of [top, `${top}/child`]) await create(pipe, path)

    await restored(pipe, wantedOf([znode('/')], '/'), mirror)
    expect((await held(pipe, top)).size).toBe(2)

    await restored(pipe, wantedOf([znode(top)], top), mirror)
    expect((await held(pipe, top)).size).toBe(1)
  })

  test('into another path leaves them out', () => {
    const all = ['/', '/app', '/zookeeper', '/zookeeper/quota', '/zookeeper/quota/app'].map(path => znode(path))

    expect([...wantedOf(all, '/', '/copy').znodes.keys()]).toEqual(['/copy', '/copy/app'])
  })
})
