// The restore of a subtree from a backup in a store: planned, carried out and asked about, against a real ZooKeeper server behind fake nodes.
// @module-tag heavy

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Duplex, PassThrough } from 'node:stream'
import { gunzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { z } from 'zod'
import { buildRestoreSubtreePlan } from '../../../../../runbooks/restore-subtree.ts'
import { openBackupObjectPinnedByDigest } from '../../../../../src/backup/read/open-pinned-object.ts'
import { OperationError } from '../../../../../src/base/errors.ts'
import type { Host } from '../../../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../../../src/cluster/context/cluster-context.ts'
import { compareMembersAtPath } from '../../../../../src/cluster/discovery/zookeeper/compare-members.ts'
import * as inspect from '../../../../../src/formats/zookeeper/inspect.ts'
import { openZookeeperArchive } from '../../../../../src/formats/zookeeper/open-archive.ts'
import { readTransactionTimeline } from '../../../../../src/formats/zookeeper/time-to-zxid.ts'
import type { RestoreOptions } from '../../../../../src/operations/restore/options.ts'
import type { DesiredZnode } from '../../../../../src/operations/restore/subtree/desired-subtree.ts'
import { planSubtreeRestore } from '../../../../../src/operations/restore/subtree/plan-subtree.ts'
import { refuseLargeZnodes } from '../../../../../src/operations/restore/subtree/preview.ts'
import type { SubtreeRestore } from '../../../../../src/plan/actions/restore.ts'
import type { DcosPlan } from '../../../../../src/plan/dcos-plan.ts'
import { actionHandlers } from '../../../../../src/runs/actions.ts'
import { gateChecks } from '../../../../../src/runs/gates.ts'
import { createBackupWriter } from '../../../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../../../src/store/directory.ts'
import type { Manifest } from '../../../../../src/store/manifest.ts'
import { gateContextOf, stepContextOf } from '../../../../utils/contexts.ts'
import { fakeContext } from '../../../../utils/fake-world.ts'
import { unless } from '../../../../utils/needs.ts'
import { noteTexts } from '../../../../utils/plan-notes.ts'
import { ownKey } from '../../../../utils/signing.ts'
import { ensembleUnavailable } from '../../../clients/zookeeper/ensemble.ts'
import { connectAsApplication } from '../../../clients/zookeeper/plain-client.ts'
import { fixture, truth } from '../../../formats/zookeeper/fixtures.ts'
import { contentOf } from '../../../store/content-of.ts'
import { circumstances } from '../../../store/sample-backup.ts'
import { create, digestOf, held, realServer, restored, znode as toZnode, wantedOf } from './real-tree.ts'

const name = 'a subtree from a backup'
const why = ensembleUnavailable
const backup = '2026-11-20T020000Z-7f3a'
const znode = z.object({
  path: z.string(),
  dataBase64: z.string().nullable(),
  acl: z.array(z.object({ perms: z.number(), scheme: z.string(), id: z.string() })),
  stat: z.object({ ephemeralOwner: z.string() }),
  persisted: z.object({ cversion: z.number() }),
})

/** What ZooKeeper 3.4.14 itself made of its files. */
const of34 = truth('3.4.14-stopped.expected.jsonl.gz')
const znodes34 = of34.znodes.map(line => znode.parse(JSON.parse(line)))

/** A connection that leads to `words` if it begins with a four-letter word, and else to `sessions`. */
function splitByFirstRequest(words: Duplex, sessions: Duplex): Duplex {
  const [readable, writable] = [new PassThrough(), new PassThrough()]
  writable.once('data', (first: Buffer) => {
    const [used, unused] = first.length <= 5 ? [words, sessions] : [sessions, words]
    unused.destroy()
    used.on('error', () => readable.end()).write(first)
    writable.pipe(used).pipe(readable)
  })
  return Duplex.from({ readable, writable })
}

test("the time limits of the comparisons, and of the schedulers' stop, grow with the subtree", () => {
  const limitsOf = (backedUp: number, live: number) => {
    const timing = { within: 120, every: 5, steady: 0 }
    const plan = buildRestoreSubtreePlan({
      cluster: { name: 'orchard', id: 'any' },
      masters: ['m1'],
      restore: { source: { backup }, path: '/a', into: '/a' } as SubtreeRestore,
      notes: [],
      accepted: [],
      timeouts: { cluster: timing, master: timing, agent: timing },
      touchesScheduler: true,
      stop: { units: [] },
      size: { backedUp, live },
    })
    return JSON.stringify(plan.stages[1])
      .match(/"(within|backAfter)":\d+/g)
      ?.join()
  }

  expect(limitsOf(10, 10)).toBe('"backAfter":240,"within":120,"within":120')
  expect(limitsOf(10, 1_000_000)).toBe('"backAfter":240,"within":1120,"within":1120')
  expect(limitsOf(1_000_000, 0)).toBe('"backAfter":5000,"within":1120,"within":1120')
})

describe(name, unless(why), () => {
  const server = realServer()
  /** The same requests give the znodes below /app the same zxids there, so it can be a member that has lost a write. */
  const fork = realServer()
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-subtree-'))
  const store = createDirectoryStore(folder)
  let ctx: ClusterContext
  let manifest: Manifest

  beforeAll(async () => {
    const fake = fakeContext({ masters: 1, store })
    ctx = {
      ...fake.ctx,
      hosts: {
        host: async node => ({
          ...fake.node(node).host,
          connect: async (_port, { timeoutMs }) => server.member.connect(timeoutMs),
        }),
        close: async () => {},
      },
    }
    const { cluster } = ctx.file
    const writer = createBackupWriter({ store, cluster, encryption: 'none', backup, readBack: false, signedBy: ownKey })
    const tar = gunzipSync(readFileSync(fixture('3.4.14-stopped')))
    await writer.object('zookeeper/files.tar', bytesToStream(tar), () =>
      contentOf('zookeeper-files', { exactAt: '0x200000ba9' }),
    )
    manifest = await writer.commit(circumstances)
    const pipe = await server.pipe()
    for (const each of [pipe, await fork.pipe()]) {
      await create(each, '/dcosctl')
      await create(each, '/dcosctl/token', Buffer.from('1\n'))
      for (const path of ['', '/data', '/acl', '/queue', '/queue/a', '/busy']) await create(each, `/app${path}`)
      await create(each, '/app/data/below')
    }
  })
  afterAll(() => rmSync(folder, { recursive: true }))

  const planned = (only: string, over: Partial<RestoreOptions> = {}, cluster = ctx): Promise<DcosPlan> =>
    planSubtreeRestore(cluster, manifest, {
      scope: { kind: 'path', path: only },
      at: undefined,
      into: undefined,
      how: 'merge',
      node: undefined,
      identity: undefined,
      accepted: [],
      ...over,
    })

  function subtreeOf({ stages }: DcosPlan): SubtreeRestore {
    for (const part of stages.flatMap(({ parts }) => parts))
      if (part.kind === 'step' && part.action.type === 'restore-subtree') return part.action
    throw new Error('the plan restores no subtree')
  }
  const context = (token = 1) => stepContextOf({ run: 'run-1', part: 'subtree/restore', token })
  const look = (subtree: SubtreeRestore) =>
    actionHandlers['restore-subtree'].probe({ type: 'restore-subtree', ...subtree }, ctx, context())
  const perform = (subtree: SubtreeRestore, token?: number) =>
    actionHandlers['restore-subtree'].perform({ type: 'restore-subtree', ...subtree }, ctx, context(token))
  const ask = (subtree: SubtreeRestore) =>
    gateChecks['subtree-as-backup'](
      { type: 'subtree-as-backup', ...subtree },
      ctx,
      gateContextOf({ signal: context().signal }),
    )

  describe('its members', () => {
    /** These masters are the fork. The fake nodes answer `srvr`, so that all report the same count. */
    function withFork(...forked: readonly string[]) {
      const fake = fakeContext({ store })
      const copied: string[] = []
      const host = async (node: string): Promise<Host> => ({
        ...fake.node(node).host,
        async stream() {
          copied.push(node)
          throw new OperationError('no files')
        },
        connect: async (port, options) =>
          splitByFirstRequest(
            await fake.node(node).host.connect(port, options),
            await (forked.includes(node) ? fork : server).member.connect(options.timeoutMs),
          ),
      })
      const forkedCtx = { ...fake.ctx, hosts: { host, close: async () => {} } }
      const compare = (root: string, znodeCount = 1) =>
        compareMembersAtPath(forkedCtx, fake.masters, { root, znodeCount })
      return { ctx: forkedCtx, copied, compare }
    }

    test('that disagree about the path are named in the plan, which compares with the others', async () => {
      const app = await connectAsApplication([server.member])
      await app.set('/app/data/below', 'new')
      await app.create('/app/data/below/child')
      await app.close()
      const { ctx: forkedCtx, copied } = withFork('m1')
      const leaf = znodes34.findLast(({ path, stat }) => path.startsWith('/marathon/') && stat.ephemeralOwner === '0x0')

      const notes = noteTexts(await planned(leaf?.path ?? '', { into: '/app/data' }, forkedCtx)).join('\n')

      expect(notes).toContain(
        'members disagree: m1 differs from m2 and m3: 1 changed znode (/app/data/below), 1 missing znode (/app/data/below/child). This plan compares with the majority',
      )
      expect(notes).toContain('/app/data now: 3 znodes')
      expect(copied).toEqual([])
    })

    test('that have lost an ACL or a deletion are found, but only below the path', async () => {
      const app = await connectAsApplication([server.member])
      await app.makeReadOnly('/app/acl')
      await app.delete('/app/queue/a')
      await app.close()
      const { compare } = withFork('m3')

      expect((await compare('/app/acl')).differenceTexts).toEqual([
        'm3 differs from m1 and m2: 1 changed znode (/app/acl)',
      ])
      expect(await compare('/app/queue')).toMatchObject({
        groups: [['m1', 'm2'], ['m3']],
        hasMajority: true,
        differenceTexts: ['m3 differs from m1 and m2: 1 extra znode (/app/queue/a)'],
      })
      expect((await compare('/dcosctl')).groups).toEqual([['m1', 'm2', 'm3']])
    })

    test('agree while a client keeps writing there', async () => {
      const app = await connectAsApplication([server.member])
      const stop = new AbortController()
      const keep = async (write: () => Promise<unknown>) => {
        while (!stop.signal.aborted) await write()
      }
      const writing = Promise.all([
        keep(() => app.set('/app/busy', 'again')),
        keep(async () => app.delete(await app.create('/app/busy/lock'))),
        keep(async () => app.delete(await app.create('/app/busy/item', '', 'sequential'))),
      ])
      const { compare, copied } = withFork()
      const groupCounts: number[] = []

      while (groupCounts.length < 5) groupCounts.push((await compare('/app/busy')).groups.length)
      stop.abort()
      await writing.finally(() => app.close())

      expect([new Set(groupCounts), copied]).toEqual([new Set([1]), []])
    })

    test('are compared by their files if the path is most of the tree, or not all of it may be read', async () => {
      const acl = [{ perms: 31, scheme: 'digest', id: digestOf('somebody:else') }]
      await restored(await server.pipe(), wantedOf([toZnode('/locked', { acl })], '/locked'))

      for (const [root, znodeCount] of [
        ['/app', 1000],
        ['/locked', 1],
      ] as const) {
        const { compare, copied } = withFork()
        await compare(root, znodeCount)
        expect(copied).toEqual(['m1', 'm2', 'm3'])
      }
    })
  })

  test('a znode that the servers are known to refuse ends the plan', () => {
    const creating = (bytes: number) => ({
      creates: [{ znode: { path: '/big', data: Buffer.alloc(bytes) } as DesiredZnode, needsTemporaryAcl: false }],
      sets: [],
    })

    expect(() => refuseLargeZnodes(creating(4040), 4096)).toThrow('/big')
    expect(() => refuseLargeZnodes(creating(3900), 4096)).not.toThrow()
  })

  test("the plan, the step and the gate build the backup's tree once", async () => {
    const rebuild = vi.spyOn(inspect, 'rebuildAndVerifyZookeeperTree')
    onTestFinished(() => rebuild.mockRestore())
    const subtree = subtreeOf(await planned('/', { into: '/built-once' }))

    for (const use of [look, perform, ask]) await use(subtree)

    expect(rebuild).toHaveBeenCalledOnce()
  })

  test('files of ZooKeeper 3.4: absent, then restored, then in place and well; data, ACLs and sequence numbers as they were', async () => {
    const subtree = subtreeOf(await planned('/', { into: '/from-3.4' }))
    expect(await look(subtree)).toBe('absent')
    expect(await ask(subtree)).toMatchObject({ passed: false })

    await perform(subtree)

    expect(await look(subtree)).toBe('in-place')
    expect(await ask(subtree)).toMatchObject({ passed: true })
    const live = await held(await server.pipe(), '/from-3.4')
    const expected = znodes34.filter(
      ({ path, stat }) =>
        stat.ephemeralOwner === '0x0' && !path.startsWith('/zookeeper') && !path.startsWith('/mesos/log_replicas/'),
    )
    const seen = expected.filter(({ acl }) => acl.some(({ scheme, perms }) => scheme === 'world' && perms & 1))
    expect(seen.length).toBeGreaterThan(100)
    for (const { path, dataBase64, acl, persisted } of seen) {
      const found = live.get(`/from-3.4${path === '/' ? '' : Buffer.from(path).toString('latin1')}`)
      if (found === undefined) continue // below one that only others may read
      // Who may not administer a znode is shown no digests.
      const shown = acl.map(entry => {
        const isDigest = entry.scheme === 'digest' && !acl.some(({ scheme, perms }) => scheme === 'world' && perms & 16)
        return isDigest ? { ...entry, id: `${entry.id.split(':')[0]}:x` } : entry
      })
      expect({ path, ...found }).toEqual({ path, data: dataBase64, acl: shown, next: persisted.cversion })
    }
    expect(live.size).toBeGreaterThan(100)
  })

  test('at an earlier zxid, and at a time, which is that of the last transaction before it', async () => {
    const end = BigInt(of34.summary.zxid)
    const { source } = subtreeOf(await planned('/', { into: '/x' }))
    const files = await openZookeeperArchive((await openBackupObjectPinnedByDigest(ctx, source)).plain)
    const { lastTimeMs: to } = await readTransactionTimeline(files, { fuzzEnd: 0n, upTo: undefined, timeMs: undefined })
    if (to === undefined) throw new Error('no transactions')

    const earlier = await planned('/', { into: '/x', at: { zxid: end - 3n } })
    const late = await planned('/', { into: '/x', at: { time: new Date(to) } })

    expect(noteTexts(earlier)[0]).toContain(`the state at 0x${(end - 3n).toString(16)}`)
    expect(subtreeOf(late).at).toBe(of34.summary.zxid)
    const years = 365 * 86_400_000
    await expect(planned('/', { into: '/x', at: { time: new Date(to - years) } })).rejects.toThrow('states go from')
    await expect(planned('/', { into: '/x', at: { time: new Date(to + years) } })).rejects.toThrow('more than an hour')
    await expect(planned('/', { into: '/x', at: { zxid: end + 1n } })).rejects.toThrow('states go from')
  })

  test('skipped counters are in the plan, and neither the step nor the gate misses them', async () => {
    const plan = await planned('/', { into: '/skipping', skipCountersAbove: 0 })
    const subtree = subtreeOf(plan)

    expect(await perform(subtree)).toContain(' 0 sequence counters set')

    expect(noteTexts(plan).join('\n')).toMatch(/NOT restored: \d+ sequence counters?, behind by: \/skipping/)
    expect([await look(subtree), (await ask(subtree)).passed]).toEqual(['in-place', true])
    expect((await ask(subtreeOf(await planned('/', { into: '/skipping' })))).observed).toContain(
      'reuse a sequence number',
    )
  })

  test('a znode that may not be read needs an acceptance if the mode would change it, and the gate warns of it', async () => {
    const acl = [{ perms: 31, scheme: 'digest', id: digestOf('somebody:else') }]
    const inBackup = znodes34.map(({ path }) => path).find(path => /^\/(?!zookeeper)[^/]+\/[^/]+$/.test(path)) ?? ''
    const parent = inBackup.replace(/\/[^/]+$/, '')
    const lock = async (path: string) => restored(await server.pipe(), wantedOf([toZnode(path, { acl })], path))
    const listRisks = async (into: string, how: RestoreOptions['how']) =>
      (await planned('/', { into, how })).notes.flatMap(({ risk }) => (risk ? [[risk.name, risk.extent]] : []))
    await lock('/extra/secret')
    await lock(`/known${parent}`)

    for (const how of ['merge', 'overwrite'] as const) {
      expect(await listRisks('/extra', how)).toEqual([])
      expect(await listRisks('/known', how)).toEqual([['unreadable-znodes', [`/known${parent}`]]])
    }
    expect(await listRisks('/extra', 'mirror')).toEqual([['unreadable-znodes', ['/extra/secret']]])
    const subtree = subtreeOf(await planned('/', { into: '/extra', how: 'mirror' }))
    await perform(subtree)
    expect(await ask(subtree)).toMatchObject({ passed: true, warning: expect.stringContaining('may not read them') })
  })

  test('the gate warns of an ephemeral znode that has come in the way since the plan', async () => {
    const subtree = subtreeOf(await planned('/marathon', { into: '/held' }))
    await create(await server.pipe(), '/held', Buffer.alloc(0), 1)

    await perform(subtree)

    expect(await ask(subtree)).toMatchObject({
      passed: true,
      warning: expect.stringMatching(/^not restored.*: \/held$/),
    })
  })

  test('a driver whose token is not the one in ZooKeeper changes nothing', async () => {
    const subtree = subtreeOf(await planned('/', { into: '/not-mine' }))

    await expect(perform(subtree, 7)).rejects.toThrow('another run has the lock')

    expect(await held(await server.pipe(), '/not-mine')).toEqual(new Map())
  })

  test.for([
    ['/mesos/log_replicas', {}, "members of Mesos'"],
    ['/dcosctl', {}, "dcosctl's own"],
    ['/marathon', { into: '/zookeeper/x' }, "the ZooKeeper server's own"],
    ['/nowhere', {}, 'nothing to restore at /nowhere'],
    ['/a//b', {}, 'not the path of a znode'],
    ['/marathon', { into: 'relative' }, 'not the path of a znode'],
    ['/marathon', { node: 'm1' }, "--node can't be used with --only path"],
  ] as const)('%s %o is refused', async ([path, over, message]) => {
    await expect(planned(path, over)).rejects.toThrow(message)
  })
})
