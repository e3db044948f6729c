// High sequence counters: what the plan says of them, and what a real server counts after a skip or an interruption.
// @module-tag slow

import { describe, expect, test } from 'vitest'
import { createProgressReporter, describeCounters } from '../../../../../src/operations/restore/subtree/counters.ts'
import { compareSubtree, reconcileSubtree } from '../../../../../src/operations/restore/subtree/reconcile-subtree.ts'
import { unless } from '../../../../utils/needs.ts'
import { ensembleUnavailable } from '../../../clients/zookeeper/ensemble.ts'
import { create, digestOf, held, overwrite, realServer, restored, user, wantedOf, znode } from './real-tree.ts'

const sequential = 2

test('the plan gives the time and the log that 100 million steps take, and the flag that skips them', () => {
  const counters = [
    { path: '/small', size: 7 },
    { path: '/locks', size: 100_000_000 },
  ]

  const text = describeCounters({ counters, skippedCounters: [] }).join('\n')

  expect(text).toMatch(/TAKES 1 h 23 min TO 13 h 53 min, and writes about 1\d[.\d]* Gi?B of log/)
  expect(text).toContain('/locks (100000000), /small (7)')
  expect(text).toContain('--skip-counters-above 100000')
  expect(describeCounters({ counters: counters.slice(0, 1), skippedCounters: [] })).toHaveLength(1)
})

test('progress names the time left at the measured speed, at first every 3 s and later once a minute', () => {
  const lines: [number, string][] = []
  let seconds = 0
  const report = createProgressReporter(
    text => lines.push([seconds, text]),
    () => seconds * 1000,
  )

  for (; seconds < 3600; seconds++) report(seconds * 5000, 100_000_000)

  expect(lines[0]).toEqual([3, '15000 of 100000000 changes done, about 5 h 33 min left'])
  expect((lines.at(-1)?.[0] ?? 0) - (lines.at(-2)?.[0] ?? 0)).toBe(60)
})

describe('on a real server', unless(ensembleUnavailable), () => {
  const server = realServer()

  test('only the counters above the limit are skipped', async () => {
    const pipe = await server.pipe()
    const znodes = [znode('/a'), znode('/a/low', { createdCount: 50 }), znode('/a/high', { createdCount: 100_000_000 })]

    await restored(pipe, wantedOf(znodes, '/a'), { ...overwrite, skipCountersAbove: 50 })

    expect(await create(pipe, '/a/low/n', null, sequential)).toBe('/a/low/n0000000050')
    expect(await create(pipe, '/a/high/n', null, sequential)).toBe('/a/high/n0000000000')
  })

  test('an interrupted counter goes on where it was, and its znode gets its ACL in the end', async () => {
    const acl = [{ perms: 17, scheme: 'digest', id: digestOf('operator:secret') }]
    const wanted = wantedOf([znode('/b', { createdCount: 5000, acl })], '/b')
    const [first, second] = [await server.pipe(user), await server.pipe(user)]
    const stop = new AbortController()
    const options = { lockFence: undefined, supportsContainers: true, log: () => {} }
    const interrupted = { ...options, signal: stop.signal, onProgress: () => stop.abort() }
    await expect(reconcileSubtree(first, wanted, overwrite, interrupted)).rejects.toThrow('abort')
    await first.close()
    const reached = (await held(second, '/b')).get('/b')?.next ?? 0
    const totals = new Set<number>()

    await reconcileSubtree(second, wanted, overwrite, { ...options, onProgress: (_done, of) => void totals.add(of) })

    expect(reached).toBeGreaterThan(0)
    expect([...totals]).toEqual([5000 - reached + 1])
    expect((await held(second, '/b')).get('/b')).toMatchObject({ next: 5000, acl })
  })

  test('an empty container takes one step, after which the server would delete it', async () => {
    const container = { lifetime: 'container', createdCount: 1_000_000 } as const
    const wanted = wantedOf(
      [znode('/c'), znode('/c/empty', container), znode('/c/full', container), znode('/c/full/x')],
      '/c',
    )

    const { difference } = await compareSubtree(await server.pipe(), wanted, overwrite)

    expect(difference.counters).toEqual([
      { path: '/c/empty', size: 1 },
      { path: '/c/full', size: 999_999 },
    ])
  })
})
