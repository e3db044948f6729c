// A cluster file with a chroot has its lock below that. A restore from above must leave it alone.
// @module-tag slow
import { describe, expect, test } from 'vitest'
import { unless } from '../../../../utils/needs.ts'
import { ensembleUnavailable } from '../../../clients/zookeeper/ensemble.ts'
import { create, held, mirror, realServer, restored, wantedOf, znode } from './real-tree.ts'

describe('a mirror above the lock of another cluster file', unless(ensembleUnavailable), () => {
  const server = realServer()
  const token = (chroot: string, text: string) => znode(`${chroot}/dcosctl/token`, { data: Buffer.from(text) })

  async function createLock(top: string, tokenText: string) {
    const pipe = await server.pipe()
    for (const path of ['', '/solr', '/solr/new', '/solr/dcosctl', '/solr/dcosctl/claim'])
      await create(pipe, top + path)
    await create(pipe, `${top}/solr/dcosctl/token`, Buffer.from(tokenText))
    return pipe
  }

  test('neither deletes it nor takes its token back', async () => {
    const pipe = await createLock('/a', '7')
    const before = await held(pipe, '/a/solr/dcosctl')
    const backup = [...['/a', '/a/solr', '/a/solr/dcosctl'].map(path => znode(path)), token('/a/solr', '3')]

    expect(await restored(pipe, wantedOf(backup, '/a'), mirror)).toMatchObject({ removed: 1 })

    expect(await held(pipe, '/a/solr/dcosctl')).toEqual(before)
  })

  test('keeps its parents, if the backup lacks them', async () => {
    const pipe = await createLock('/b', '7')

    await restored(pipe, wantedOf([znode('/b')], '/b'), mirror)

    const kept = ['/b', '/b/solr', '/b/solr/dcosctl', '/b/solr/dcosctl/claim', '/b/solr/dcosctl/token']
    expect([...(await held(pipe, '/b')).keys()].toSorted()).toEqual(kept)
  })

  test('does not bring back a claim of the backup', async () => {
    const pipe = await server.pipe()
    const backup = [...['/c', '/c/dcosctl', '/c/dcosctl/claim'].map(path => znode(path)), token('/c', '3')]

    await restored(pipe, wantedOf(backup, '/c'), mirror)

    expect([...(await held(pipe, '/c')).keys()]).toEqual(['/c'])
  })

  test("deletes an application's znodes that only have the same names", async () => {
    const pipe = await createLock('/d', 'secret')

    expect(await restored(pipe, wantedOf([znode('/d')], '/d'), mirror)).toMatchObject({ removed: 5 })
  })
})
