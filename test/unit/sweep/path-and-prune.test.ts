// Each request of a restore by path, and of a prune, breaks in turn.
// @module-tag heavy
import { cpSync, globSync, readdirSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from 'vitest'
import { planPrune } from '../../../src/backup/prune/plan.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { planRestore } from '../../../src/operations/restore/plan-restore.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { recordBackupUsedForRestore } from '../../../src/store/restored.ts'
import { writeVerificationRecord } from '../../../src/store/verified.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'
import { ownKey } from '../../utils/signing.ts'
import { ensembleUnavailable } from '../clients/zookeeper/ensemble.ts'
import { cutAfter } from '../operations/restore/subtree/cut-line.ts'
import { create, held, realServer } from '../operations/restore/subtree/real-tree.ts'
import { backupAt, takeBackupAt } from '../store/history.ts'
import { type Faults, runOf, sweep } from './faults.ts'
import { backUp, backup, byFirstBytes, solrAt, withoutSample, type Znodes } from './zookeeper-masters.ts'

describe('a restore by path', { ...unless(ensembleUnavailable), timeout: 600_000 }, () => {
  const server = realServer()
  beforeAll(async () => {
    const pipe = await server.pipe()
    await create(pipe, '/dcosctl')
    await create(pipe, '/dcosctl/token', Buffer.from('1\n'))
  })
  let worlds = 0

  /** Besides each connection, the line breaks behind each of its requests. */
  async function worldWith(faults: Faults, live: (root: string) => Znodes) {
    const root = `/w${++worlds}`
    const pipe = await server.pipe()
    const add = async (znodes: Znodes) => {
      for (const [path, text] of Object.entries(znodes))
        await create(pipe, path, Buffer.from(text ?? ''), text === null ? 1 : 0)
    }
    await add(live(root))
    const { ctx } = fakeContext({ masters: 1, store: createDirectoryStore(scratch()) })
    await backUp(ctx, { [root]: '', [`${root}/yesterday`]: 'back' })
    const connect = () =>
      cutAfter(
        server.member,
        request => faults.see(`request ${request.readInt32BE(8)}`, 'is lost').way !== undefined,
      ).connect(10_000)
    const host = async (name: string) => {
      const fake = await ctx.hosts.host(name)
      return {
        ...fake,
        connect: (port: number, options: { timeoutMs: number }) =>
          byFirstBytes(() => fake.connect(port, options), connect),
      }
    }
    return {
      add,
      root,
      open: () => faults.open({ ...ctx, hosts: { ...ctx.hosts, host } }, 'm1'),
      async plan(opened: ClusterContext, accept: string[] = []) {
        const flags = { only: `path:${root}`, how: 'mirror', accept, reason: 'a test' } as const
        const plan = withoutSample(await planRestore(opened, backup, flags))
        // The backup at its beginning would read the znodes of all earlier scenes.
        return { ...plan, stages: plan.stages.filter(({ id }) => id !== 'way-back') }
      },
      paths: async () => [...(await held(pipe, root)).keys()].map(path => path.slice(root.length)).sort(),
    }
  }

  test.each([
    ['runs', true, false],
    ['would lose a core', false, false],
    ['has started since the plan', true, true],
  ])('changes nothing where Solr %s', async (_, runs, startsLate) => {
    const { found, count } = await sweep(async faults => {
      const world = await worldWith(faults, solrAt)
      const start = () => world.add({ [`${world.root}/live_nodes/s1:8983_solr`]: null })
      if (runs && !startsLate) await start()
      const ctx = world.open()
      const planned = await world.plan(ctx, runs ? ['lose-solr-cores'] : []).catch(String)
      if (startsLate) await start()
      const before = await world.paths()
      const end = typeof planned === 'string' ? planned : JSON.stringify(await runOf(planned).start(ctx))

      if (faults.isRecording) expect(end).toMatch(runs ? /Solr runs/ : /lack 1 core/)
      expect(await world.paths()).toEqual(before)
    }, 4)

    expect(found).toEqual([])
    expect(count).toBeGreaterThan(20)
  })

  test('finishes, at the latest after a resume', async () => {
    const { found, count } = await sweep(async faults => {
      const world = await worldWith(faults, root => ({ [root]: '', [`${root}/today`]: '' }))
      const ctx = world.open()
      const run = runOf(await world.plan(ctx).catch(() => world.plan(world.open())))
      const first = await run.start(ctx)

      expect(first.run === 'paused' ? await run.resume(world.open()) : first).toMatchObject({ run: 'finished' })
      expect(await world.paths()).toEqual(['', '/yesterday'])
    }, 4)

    expect(found).toEqual([])
    expect(count).toBeGreaterThan(20)
  })
})

test('a prune deletes nothing that must stay, and the next one finishes', { timeout: 600_000 }, async () => {
  const { cluster } = fakeContext().ctx.file
  const [restored, expired, lastGood, failed, damaged] = [1, 2, 3, 4, 5].map(day => `2026-11-0${day}T02`) as [
    string,
    string,
    string,
    string,
    string,
  ]
  const model = scratch()
  const store = createDirectoryStore(model)
  for (const day of [restored, expired, lastGood, failed, damaged]) await takeBackupAt(store, cluster, day)
  await recordBackupUsedForRestore(store, cluster.name, backupAt(restored), 'zookeeper')
  const failure = { at: '2026-11-06T00:00:00Z', level: 'drilled', why: 'it does not start' } as const
  const record = {
    format: 'dcosctl-verified',
    version: 1,
    clusterId: cluster.id,
    reached: {},
    failed: failure,
  } as const
  await writeVerificationRecord(store, cluster.name, { ...record, backup: backupAt(failed) }, ownKey)
  writeFileSync(join(model, cluster.name, backupAt(damaged), 'mesos/state.json.zst'), 'cut')
  await writeVerificationRecord(
    store,
    cluster.name,
    { ...record, backup: backupAt(expired), failed: null, reached: { stored: failure.at } },
    ownKey,
  )
  for (const file of globSync(`${model}/*/2026*/**`)) utimesSync(file, new Date(failure.at), new Date(failure.at))
  const mustStay = [restored, lastGood].map(backupAt)

  const { found, count } = await sweep(async faults => {
    const folder = scratch()
    cpSync(model, folder, { recursive: true, preserveTimestamps: true })
    const { ctx } = fakeContext({ store: createDirectoryStore(folder), file: { retention: { keep: { last: 1 } } } })
    const prune = async (opened: ClusterContext) => runOf((await planPrune(opened, new Date())).plan).start(opened)
    const left = () => readdirSync(join(folder, cluster.name))

    await prune(faults.open(ctx, '')).catch(() => undefined)
    expect(left()).toEqual(expect.arrayContaining(mustStay))
    faults.isOn = false
    await prune(faults.open(ctx, ''))

    expect(left()).toEqual(expect.arrayContaining(mustStay))
    expect(left()).not.toContain(backupAt(expired))
  })

  expect(found).toEqual([])
  expect(count).toBeGreaterThan(20)
})
