// A subtree restored through a real ZooKeeper server holds what the backup says: data, null and empty, ACLs, the next sequence number.
// @module-tag slow

import { describe, expect, test, vi } from 'vitest'
import { type BatchClient, openBatchClient } from '../../../../../src/clients/zookeeper/batch/client.ts'
import { opCodes, writeAcl } from '../../../../../src/clients/zookeeper/batch/protocol.ts'
import { buildAclForUnfinishedRestore } from '../../../../../src/clients/zookeeper/temporary-acl.ts'
import type { BackedUpZnode } from '../../../../../src/clients/zookeeper/walk/read-znodes.ts'
import { rebuildAndVerifyZookeeperTree } from '../../../../../src/formats/zookeeper/inspect.ts'
import { openFolderOrArchive } from '../../../../../src/formats/zookeeper/open-files.ts'
import { CONTAINER_OWNER } from '../../../../../src/formats/zookeeper/tree.ts'
import {
  applySubtreeDiff,
  ConcurrentZnodeChangeError,
  WriteAfterLostLockError,
} from '../../../../../src/operations/restore/subtree/apply.ts'
import { getDiffEntryPath, isSubtreeDiffEmpty } from '../../../../../src/operations/restore/subtree/compare.ts'
import {
  compareSubtree,
  reconcileSubtree,
  TooManyConflictsError,
} from '../../../../../src/operations/restore/subtree/reconcile-subtree.ts'
import fc from '../../../../utils/fast-check.ts'
import { unless } from '../../../../utils/needs.ts'
import { ensembleUnavailable } from '../../../clients/zookeeper/ensemble.ts'
import { znodesIn } from '../../../formats/zookeeper/printed.ts'
import { backUp } from './backed-up-tree.ts'
import { cutAfter } from './cut-line.ts'
import {
  create,
  digestOf,
  held,
  mirror,
  nextFence,
  open,
  overwrite,
  realServer,
  restored,
  somebody,
  trees,
  user,
  wantedOf,
  znode,
} from './real-tree.ts'

const name = 'a subtree is restored through a real server'
const why = ensembleUnavailable

describe(name, unless(why), () => {
  const server = realServer({ heapMb: 256 })
  let tops = 0
  const freshTop = () => `/top${tops++}`
  const mine = { perms: 31, scheme: 'digest', id: digestOf('operator:secret') }
  const theirs = [{ perms: 31, scheme: 'digest', id: digestOf('somebody:else') }]

  test.for([
    [true, 600],
    [false, 1600],
  ] as const)(
    'an unchanged tree is compared in few requests, and changes show (multiRead: %s)',
    async ([isNew, limit]) => {
      const [pipe, top] = [await server.pipe(user), freshTop()]
      pipe.hasMultiRead = async () => isNew
      const children = Array.from({ length: 1000 }, (_, n) => znode(`${top}/n${n}`))
      await restored(pipe, wantedOf([znode(top), ...children], top))
      const setAcl = (name: string, acl: typeof open) =>
        pipe.call(opCodes.setAcl, 'setAcl', to => writeAcl(to.string(`${top}/${name}`), acl).int(-1))
      const compare = async (backup: readonly BackedUpZnode[]) => {
        const { acls, sets } = (await compareSubtree(pipe, wantedOf(backup, top), overwrite)).difference
        return [acls, sets].map(list => list.map(entry => getDiffEntryPath(entry).slice(top.length + 1)).sort())
      }
      const backup = await backUp(pipe, top)
      const ask = vi.spyOn(pipe, 'ask')

      expect(await compare(backup)).toEqual([[], []])
      expect(ask.mock.calls.length).toBeLessThan(limit)

      await setAcl('n1', [mine])
      await pipe.call(opCodes.setData, 'set', to => to.string(`${top}/n2`).buffer(null).int(-1))
      await pipe.call(opCodes.delete, 'delete', to => to.string(`${top}/n3`).int(-1))
      await restored(pipe, wantedOf([znode(`${top}/n3`, { acl: [mine] })], `${top}/n3`))
      expect(await compare(backup)).toEqual([['n1', 'n3'], ['n2']])

      // The same version with another ACL, as after a whole restore; and an ACL that was replaced in the snapshot.
      const edited = (await backUp(pipe, top)).map(each => ({
        ...each,
        acl: each.path.endsWith('/n1') ? open : each.path.endsWith('/n4') ? theirs : each.acl,
      }))
      expect(await compare(edited)).toEqual([['n1', 'n4'], []])
    },
  )

  test('a subtree that is too large to keep in memory is created, compared and set right', async () => {
    const [pipe, top] = [await server.pipe(), freshTop()]
    const children = Array.from({ length: 40 }, (_, n) => znode(`${top}/n${n}`, { data: Buffer.alloc(450_000, n) }))
    const wanted = wantedOf([znode(top), ...children], top)
    const last = `${top}/n39`
    expect(Buffer.isBuffer(wanted.znodes.get(last)?.data)).toBe(false)
    const listWrongPaths = async () => {
      const live = await held(pipe, top)
      return children
        .filter(({ path, data }) => live.get(path)?.data !== data?.toString('base64'))
        .map(({ path }) => path)
    }

    await restored(pipe, wanted)
    expect(await listWrongPaths()).toEqual([])

    await pipe.call(opCodes.setData, 'set', to => to.string(last).buffer(Buffer.alloc(450_000)).int(-1))
    const { sets } = (await compareSubtree(pipe, wanted, overwrite)).difference
    expect(sets.map(({ znode }) => znode.path)).toEqual([last])
    await restored(pipe, wanted)
    expect(await listWrongPaths()).toEqual([])
  })

  test('any tree restored into nothing is held as it was, and another restore has nothing to do', async () => {
    const pipe = await server.pipe(user)
    const acls = [open, [mine], [mine, { perms: 1, scheme: 'world', id: 'anyone' }], [{ ...mine, perms: 17 }]]

    await fc.assert(
      fc.property(
        fc.constant(0).chain(() => trees(freshTop(), acls)),
        async znodes => {
          const top = znodes[0]?.path ?? ''
          const wanted = wantedOf(znodes, top)

          await restored(pipe, wanted, overwrite)

          const expected = new Map(
            znodes.map(({ path, data, acl, createdCount }) => [
              path,
              { data: data?.toString('base64') ?? null, acl, next: createdCount },
            ]),
          )
          expect(await held(pipe, top)).toEqual(expected)
          expect(isSubtreeDiffEmpty((await compareSubtree(pipe, wanted, overwrite)).difference)).toBe(true)
        },
      ),
      { numRuns: 15 },
    )
  })

  /** `/top/same`, `/top/other` (backed up with other data) and `/top/extra/deep` (not backed up) are there; `/top/gone` is not. */
  async function changedTree(pipe: BatchClient) {
    const top = freshTop()
    await create(pipe, top, Buffer.from(top))
    for (const each of ['same', 'other', 'extra', 'extra/deep'])
      await create(pipe, `${top}/${each}`, Buffer.from(each === 'same' ? `${top}/same` : 'now'))
    const paths = [top, `${top}/same`, `${top}/other`, `${top}/gone`, `${top}/gone/below`]
    const wanted = wantedOf(
      paths.map(path => znode(path, { acl: path.endsWith('other') ? [...open, mine] : open })),
      top,
    )
    const shortly = async () =>
      [...(await held(pipe, top))].map(([path, { data, acl }]) => [
        path.slice(top.length),
        Buffer.from(data ?? '', 'base64').toString() === path ? 'as backed up' : 'as it was',
        acl.length,
      ])
    return { top, expected: wanted, shortly }
  }

  test('merge makes what is missing, and touches nothing that is there', async () => {
    const pipe = await server.pipe()
    const { expected: wanted, shortly } = await changedTree(pipe)

    expect(await restored(pipe, wanted, { mode: 'merge', removesUpTo: 0n })).toMatchObject({ created: 2, set: 0 })

    expect((await shortly()).toSorted()).toEqual([
      ['', 'as backed up', 1],
      ['/extra', 'as it was', 1],
      ['/extra/deep', 'as it was', 1],
      ['/gone', 'as backed up', 1],
      ['/gone/below', 'as backed up', 1],
      ['/other', 'as it was', 1],
      ['/same', 'as backed up', 1],
    ])
  })

  test('overwrite also sets data and ACLs that differ, and leaves what the backup has not', async () => {
    const pipe = await server.pipe()
    const { expected: wanted, shortly } = await changedTree(pipe)

    expect(await restored(pipe, wanted, overwrite)).toMatchObject({ created: 2, set: 1, acls: 1, removed: 0 })

    expect((await shortly()).toSorted().filter(([path]) => path === '/other' || path === '/extra')).toEqual([
      ['/extra', 'as it was', 1],
      ['/other', 'as backed up', 2],
    ])
  })

  test('mirror also removes what the backup has not, children first', async () => {
    const pipe = await server.pipe()
    const { top, expected: wanted } = await changedTree(pipe)

    expect(await restored(pipe, wanted, mirror)).toMatchObject({ removed: 2 })

    expect([...(await held(pipe, top)).keys()].toSorted()).toEqual(
      ['', '/gone', '/gone/below', '/other', '/same'].map(path => top + path),
    )
  })

  test('mirror leaves what was created after the plan, ephemerals of living sessions, and what they stand under', async () => {
    const pipe = await server.pipe()
    const { top, expected: wanted } = await changedTree(pipe)
    const { upTo } = await compareSubtree(pipe, wanted, mirror)
    await create(pipe, `${top}/extra/later`)
    await create(pipe, `${top}/lock`)
    await create(pipe, `${top}/lock/holder`, null, 1)

    const rule = { mode: 'mirror', removesUpTo: upTo } as const
    await restored(pipe, wanted, rule)

    const { difference } = await compareSubtree(pipe, wanted, rule)
    expect(difference.kept.later).toContain(`${top}/extra/later`)
    expect(difference.removes).toEqual([])
    expect([...(await held(pipe, top)).keys()].filter(path => /extra|lock/.test(path)).toSorted()).toEqual(
      ['/extra', '/extra/later', '/lock', '/lock/holder'].map(path => top + path),
    )
  })

  test('what was ephemeral is never made, and no sequence number is given twice for it', async () => {
    const pipe = await server.pipe()
    const top = freshTop()
    const wanted = wantedOf(
      [znode(top, { createdCount: 7 }), znode(`${top}/n-0000000006`, { lifetime: 'ephemeral' })],
      top,
    )

    await restored(pipe, wanted)

    expect([...(await held(pipe, top)).keys()]).toEqual([top])
    expect(await create(pipe, `${top}/n-`, null, 2)).toBe(`${top}/n-0000000007`)
  })

  test('big gaps in the sequence numbers of many parents are closed exactly', async () => {
    const pipe = await server.pipe()
    const top = freshTop()
    const parents = Array.from({ length: 12 }, (_, at) => znode(`${top}/p${at}`, { createdCount: at * 70 }))

    await restored(pipe, wantedOf([znode(top, { createdCount: 12 }), ...parents], top))

    const next = [...(await held(pipe, top))].filter(([path]) => path !== top).map(([path, each]) => [path, each.next])
    expect(Object.fromEntries(next)).toEqual(
      Object.fromEntries(parents.map(({ path, createdCount }) => [path, createdCount])),
    )
  })

  test('it goes elsewhere, with empty znodes above where none are', async () => {
    const pipe = await server.pipe()
    const top = freshTop()
    const wanted = wantedOf([znode('/a'), znode('/a/b'), znode('/a/b/c')], '/a/b', `${top}/x/y`)

    await restored(pipe, wanted)

    const all = await held(pipe, top)
    expect([...all.keys()].toSorted()).toEqual(['', '/x', '/x/y', '/x/y/c'].map(path => top + path))
    expect(all.get(`${top}/x`)?.data).toBe('')
    expect(all.get(`${top}/x/y/c`)?.data).toBe(Buffer.from('/a/b/c').toString('base64'))
  })

  test('a container is made as one, which only the files of the server tell', async () => {
    const pipe = await server.pipe()
    const top = freshTop()

    await restored(pipe, wantedOf([znode(top, { lifetime: 'container' })], top))

    const inspection = await rebuildAndVerifyZookeeperTree(await openFolderOrArchive(server.member.dataDir))
    if (inspection.claim === 'none') throw new Error(inspection.reason)
    expect((await znodesIn(inspection)).get(top)?.ephemeralOwner).toBe(CONTAINER_OWNER)
  })

  test('znodes that only others may enter are made whole, below them as well, by another user', async () => {
    const pipe = await server.pipe(user)
    const top = freshTop()
    const paths = [top, `${top}/a`, `${top}/a/b`, `${top}/a/b/c`]
    const wanted = wantedOf(
      paths.map(path => znode(path, { acl: theirs, createdCount: 5 })),
      top,
    )

    await restored(pipe, wanted)

    const again = await compareSubtree(pipe, wanted, overwrite)
    expect(again.difference.unreadable).toEqual([top])
    expect(isSubtreeDiffEmpty(again.difference)).toBe(true)
    const other = await server.pipe(somebody)
    expect([...(await held(other, top))].map(([path, { acl, next }]) => [path, acl, next]).toSorted()).toEqual(
      paths.map(path => [path, theirs, 5]),
    )
  })

  test('cut off behind any request, it shows a stranger nothing that the backup protects', async () => {
    const [pipe, stranger] = [await server.pipe(user), await server.pipe()]
    const options = {
      lockFence: undefined,
      supportsContainers: true,
      log: () => {},
      size: { maxOpCount: 1, bytes: 1000 },
    }
    let isCut = true

    for (let requests = 2; isCut; requests++) {
      const top = freshTop()
      await create(pipe, top, Buffer.from('open now'))
      const paths = [top, `${top}/a`, `${top}/a/b`]
      const wanted = wantedOf(
        paths.map(path => znode(path, { acl: theirs, data: Buffer.from('secret') })),
        top,
      )
      const way = cutAfter(server.member, requests)
      const line = await openBatchClient({ endpoints: [way], timeoutMs: 10_000, auth: user }).catch(() => undefined)
      if (line) await reconcileSubtree(line, wanted, overwrite, options).catch(() => {})
      isCut = way.isCut
      line?.drop('over')

      for (const path of paths) {
        const read = stranger.call(opCodes.getData, 'get', to => to.string(path).boolean(false))
        expect(await read.then(body => String(body.buffer()), String), `request ${requests}`).not.toBe('secret')
      }
    }
  })

  test('a request that is too large is named, and not one before it', async () => {
    const [pipe, top] = [await server.pipe(), freshTop()]
    const sizes = { a: 1_000_000, b: 0xfffff - 30, c: 10 }
    const children = Object.entries(sizes).map(([name, size]) => znode(`${top}/${name}`, { data: Buffer.alloc(size) }))

    await expect(restored(pipe, wantedOf([znode(top), ...children], top))).rejects.toThrow(`${top}/b`)
  })

  test('a temporary ACL that an earlier try left is made the right one, by merge as well', async () => {
    const pipe = await server.pipe(user)
    const top = freshTop()
    await create(pipe, top, Buffer.from(top))
    await pipe.call(opCodes.setAcl, 'setAcl', to => {
      to.string(top).int(2)
      for (const { perms, scheme, id } of buildAclForUnfinishedRestore()) to.int(perms).string(scheme).string(id)
      to.int(-1)
    })

    await restored(pipe, wantedOf([znode(top, { acl: [mine] })], top), { mode: 'merge', removesUpTo: 0n })

    expect((await held(pipe, top)).get(top)?.acl).toEqual([mine])
  })

  test('cut off behind any request, it comes to its end when it is begun again', async () => {
    const pipe = await server.pipe(user)
    const shape = (top: string) =>
      wantedOf(
        [
          ...[top, `${top}/a`, `${top}/a/b`, `${top}/c`].map(path => znode(path, { acl: [mine], createdCount: 6 })),
          ...[1, 2, 3, 4, 5, 6].map(at => znode(`${top}/a/b/n${at}`, { acl: at % 2 ? open : [mine] })),
        ],
        top,
      )
    const options = { supportsContainers: true, log: () => {} }
    const token = freshTop()
    await create(pipe, token)
    const size = { maxOpCount: 4, bytes: 1000 }
    let isCut = true
    let requests = 2

    for (; isCut; requests++) {
      const top = freshTop()
      await create(pipe, top, Buffer.from('now'))
      await create(pipe, `${top}/extra`)
      const way = cutAfter(server.member, requests)
      const wanted = shape(top)
      const line = await openBatchClient({ endpoints: [way], timeoutMs: 10_000, auth: user }).catch(() => undefined)
      const lockFence = await nextFence(pipe, token)
      if (line) await reconcileSubtree(line, wanted, mirror, { ...options, lockFence, size }).catch(() => {})
      isCut = way.isCut
      line?.drop('over')

      await reconcileSubtree(pipe, wanted, mirror, { ...options, lockFence: await nextFence(pipe, token) })

      expect(
        isSubtreeDiffEmpty((await compareSubtree(pipe, wanted, mirror)).difference),
        `cut behind request ${requests}`,
      ).toBe(true)
      const all = await held(pipe, top)
      expect(all.size).toBe(wanted.znodes.size)
      for (const { path, acl, createdCount } of wanted.znodes.values())
        expect(all.get(path), `${path}, cut behind request ${requests}`).toMatchObject({
          acl,
          ...(createdCount > 0 ? { next: createdCount } : {}),
        })
    }

    expect(requests).toBeGreaterThan(20)
  })

  test('cut off behind any request while what is above it was missing, too, every ACL is the right one in the end', async () => {
    const pipe = await server.pipe(user)
    const options = { supportsContainers: true, log: () => {} }
    const token = freshTop()
    await create(pipe, token)
    let isCut = true

    for (let requests = 2; isCut; requests++) {
      const top = freshTop()
      const paths = [top, `${top}/a`, `${top}/a/b`, `${top}/a/b/c`].map(path =>
        znode(path, { acl: [mine], createdCount: 1 }),
      )
      const wanted = wantedOf(paths, `${top}/a/b`)
      const way = cutAfter(server.member, requests)
      const line = await openBatchClient({ endpoints: [way], timeoutMs: 10_000, auth: user }).catch(() => undefined)
      const size = { maxOpCount: 1, bytes: 1000 }
      const lockFence = await nextFence(pipe, token)
      if (line) await reconcileSubtree(line, wanted, overwrite, { ...options, lockFence, size }).catch(() => {})
      isCut = way.isCut
      line?.drop('over')

      await reconcileSubtree(pipe, wanted, overwrite, { ...options, lockFence: await nextFence(pipe, token) })

      const acls = [...(await held(pipe, top))].map(([path, { acl }]) => [path.slice(top.length), acl])
      expect(Object.fromEntries(acls), `cut behind request ${requests}`).toEqual({
        '': [mine],
        '/a': [mine],
        '/a/b': [mine],
        '/a/b/c': [mine],
      })
    }
  })

  test('who writes between the comparison and the change is not written over: it is compared again', async () => {
    const pipe = await server.pipe()
    const writer = await server.pipe()
    const { top, expected: wanted } = await changedTree(pipe)
    const said: string[] = []
    let isOvertaken = false
    const overtaking = new Proxy(pipe, {
      get(target, key) {
        const value = Reflect.get(target, key, target)
        if (key !== 'ask') return typeof value === 'function' ? value.bind(target) : value
        return async (...args: Parameters<BatchClient['ask']>) => {
          if (args[0] !== opCodes.multi || isOvertaken) return target.ask(...args)
          isOvertaken = true
          await create(writer, `${top}/gone`, Buffer.from('by somebody else'))
          target.ask(...args)
        }
      },
    })

    const options = {
      lockFence: undefined,
      supportsContainers: true,
      log: (text: string) => said.push(text),
    }
    await reconcileSubtree(overtaking, wanted, { mode: 'merge', removesUpTo: 0n }, options)

    expect(said).toHaveLength(1)
    expect(said.join()).toContain(`${top}/gone was changed by somebody else`)
    expect(Buffer.from((await held(pipe, top)).get(`${top}/gone`)?.data ?? '', 'base64').toString()).toBe(
      'by somebody else',
    )
  })

  test.each(['other', 'extra/deep'])('data that is set after the comparison is not lost: %s', async name => {
    const pipe = await server.pipe()
    const { top, expected: wanted } = await changedTree(pipe)
    const [path, theirData] = [`${top}/${name}`, Buffer.from('by somebody else')]
    const { difference } = await compareSubtree(pipe, wanted, mirror)
    await pipe.call(opCodes.setData, 'setData', to => to.string(path).buffer(theirData).int(-1))

    const applying = applySubtreeDiff(pipe, difference, {
      lockFence: undefined,
      supportsContainers: true,
    })

    await expect(applying).rejects.toThrow(ConcurrentZnodeChangeError)
    expect((await held(pipe, top)).get(path)?.data).toBe(theirData.toString('base64'))
  })

  test('the counts include what was changed before a conflict', async () => {
    const [pipe, writer, top] = [await server.pipe(), await server.pipe(), freshTop()]
    const wanted = wantedOf([znode(top), ...['a', 'b', 'c'].map(name => znode(`${top}/${name}`))], top)
    await create(pipe, top)
    let overtaking: Promise<unknown> | undefined
    const overtaken = new Proxy(pipe, {
      get(target, key) {
        const value = Reflect.get(target, key, target)
        if (key !== 'ask') return typeof value === 'function' ? value.bind(target) : value
        return async (...args: Parameters<BatchClient['ask']>) => {
          if (args[0] === opCodes.multi) overtaking ??= create(writer, `${top}/c`)
          if (args[0] !== opCodes.multiRead) await overtaking
          target.ask(...args)
        }
      },
    })
    const size = { maxOpCount: 1, bytes: 100_000 }
    const options = { lockFence: undefined, supportsContainers: true, size, log: () => {} }

    const counts = await reconcileSubtree(overtaken, wanted, { mode: 'merge', removesUpTo: 0n }, options)

    expect(counts).toEqual({ created: 2, set: 0, acls: 0, removed: 0, counted: 0 })
  })

  test('who writes faster than can be compared ends it after some tries, by name', async () => {
    const pipe = await server.pipe()
    const writer = await server.pipe()
    const top = freshTop()
    const missing = Array.from({ length: 9 }, (_, at) => `${top}/n${at}`)
    const wanted = wantedOf([znode(top), ...missing.map(path => znode(path))], top)
    await create(pipe, top)
    const left = [...missing]
    const overtaken = new Proxy(pipe, {
      get(target, key) {
        const value = Reflect.get(target, key, target)
        if (key !== 'ask') return typeof value === 'function' ? value.bind(target) : value
        return async (...args: Parameters<BatchClient['ask']>) => {
          const next = args[0] === opCodes.multi ? left.shift() : undefined
          if (next) await create(writer, next)
          target.ask(...args)
        }
      },
    })

    const options = { lockFence: undefined, supportsContainers: true, log: () => {} }
    const end = reconcileSubtree(overtaken, wanted, { mode: 'merge', removesUpTo: 0n }, options)

    await expect(end).rejects.toThrow(TooManyConflictsError)
    await expect(end).rejects.toThrow(/n4 was changed by somebody else.*5 tries/)
  })

  test('a driver that has lost the cluster changes nothing any more', async () => {
    const pipe = await server.pipe()
    const { top, expected: wanted } = await changedTree(pipe)
    await create(pipe, `${top}-token`, Buffer.from('2'))
    const before = await held(pipe, top)

    const lockFence = { path: `${top}-token`, version: 1 }
    const options = { lockFence, supportsContainers: true, log: () => {} }
    await expect(reconcileSubtree(pipe, wanted, overwrite, options)).rejects.toThrow(WriteAfterLostLockError)

    expect(await held(pipe, top)).toEqual(before)
  })
})
