// The way back from a restore of all of ZooKeeper. The scripts run for real.
// @module-tag heavy
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { beforeAll, describe, expect, test, vi } from 'vitest'
import { planRestore } from '../../../src/operations/restore/plan-restore.ts'
import * as lockZnodes from '../../../src/operations/restore/zookeeper/lock-znodes.ts'
import { planUndoOfRestore } from '../../../src/operations/restore/zookeeper/plan-undo.ts'
import { listMissingAcceptances } from '../../../src/plan/consent.ts'
import { unless } from '../../utils/needs.ts'
import { noteTexts } from '../../utils/plan-notes.ts'
import { ensembleUnavailable } from '../clients/zookeeper/ensemble.ts'
import { logFile } from '../formats/zookeeper/write-files.ts'
import { realServer } from '../operations/restore/subtree/real-tree.ts'
import { Faults, runOf } from './faults.ts'
import {
  backUp,
  backup,
  dataDir,
  root,
  snapshotOf,
  solrAt,
  withoutSample,
  writeData,
  type Znodes,
  zookeeperMasters,
} from './zookeeper-masters.ts'

const [first, second, third] = ['2026-11-21T030000Z-0001', '2026-11-21T040000Z-0002', '2026-11-21T050000Z-0003']
const kept = (epoch = 5) => `${root}/.dcosctl-restore-${first}/old/snapshot/snapshot.${epoch}00000000`

describe('a restore', unless(ensembleUnavailable), () => {
  const server = realServer()
  beforeAll(() => {
    vi.spyOn(lockZnodes, 'buildLockZnodesForRestoredData').mockResolvedValue([])
    return () => vi.restoreAllMocks()
  })
  const worldOf = (masters: number) => zookeeperMasters(masters, { '/today': '' }, () => server.member.connect(10_000))
  async function restore(
    world: Awaited<ReturnType<typeof worldOf>>,
    faults = new Faults(),
    backedUp: Znodes = { '/yesterday': '' },
  ) {
    await backUp(world.ctx, backedUp)
    const open = () => faults.open(world.ctx, 'm1')
    const flags = {
      only: 'zookeeper',
      how: 'merge',
      accept: ['solr-is-stopped', 'lose-solr-cores'],
      reason: 'a test',
    } as const
    const run = runOf(withoutSample(await planRestore(open(), backup, flags)), first)
    await run.start(open())
    const planUndo = async (of = run, ctx = open()) =>
      withoutSample(await planUndoOfRestore(ctx, { state: of.state(), startedAt: new Date().toISOString() }, {}))
    return { open, planUndo }
  }

  test('is undone from the copy that would win an election, with a higher epoch, and so is that', async () => {
    const world = await worldOf(3)
    await writeData(world.master('m2'), { '/today': '', '/last-write': '' }, 6)
    await writeData(world.master('m3'), { '/today': '', '/unreadable': '' }, 7)
    const { open, planUndo } = await restore(world)
    const damaged = readFileSync(world.master('m3').path(kept(7)))
    writeFileSync(world.master('m3').path(kept(7)), damaged.fill(0x55, 60, 64))

    const plan = await planUndo()
    const undo = runOf(plan, second)

    expect(noteTexts(plan).join('\n')).toMatch(
      /data that m2 had.*m1 ends at 0x500000001.*later writes can't be used. m3/s,
    )
    expect(await undo.start(open())).toMatchObject({ run: 'finished' })
    expect(world.serves('today', 'last-write', 'yesterday')).toEqual(Array(3).fill('today,last-write'))
    expect(world.master('m1').read(`${dataDir}/version-2/currentEpoch`)).toBe(String(7 + 256 + 256))
    await runOf(await planUndo(undo), third).start(open())
    expect(world.serves('today', 'yesterday')).toEqual(Array(3).fill('yesterday'))
  })

  test('is undone from the copy that has all transactions, and from another only with consent', async () => {
    const world = await worldOf(3)
    const { planUndo } = await restore(world)
    const keptLogs = `${root}/.dcosctl-restore-${first}/old/transactions`
    const keepLog = (node: string, zxid: bigint) =>
      writeFileSync(
        world.master(node).path(`${keptLogs}/log.${zxid.toString(16)}`),
        logFile([{ session: zxid, zxid, time: 1, type: -10, body: Buffer.alloc(4) }], 8192),
      )
    keepLog('m3', 0x6_0000_0001n)
    for (const node of ['m1', 'm2', 'm3']) {
      keepLog(node, 0x7_0000_0001n)
      writeFileSync(world.master(node).path(kept().replace(/[^/]+$/, 'currentEpoch')), '7')
    }

    const plan = await planUndo()
    expect(noteTexts(plan).join('\n')).toMatch(/data that m3 had.*m1 lacks transactions.*m2 lacks transactions/s)
    expect(listMissingAcceptances(plan)).not.toContain('incomplete-copy')

    // Now each copy lacks what another has.
    keepLog('m1', 0x5_0000_0002n)
    expect(listMissingAcceptances(await planUndo())).toContain('incomplete-copy')
  })

  test('is not undone with changed data, without a copy, or in another cluster than it was', async () => {
    const world = await worldOf(1)
    const { open, planUndo } = await restore(world)
    const plan = await planUndo()
    writeFileSync(world.master('m1').path(kept()), await snapshotOf({ '/planted': '' }))

    expect(await runOf(plan, second).start(open())).toMatchObject({
      stop: { reason: expect.stringContaining('has changed since the plan') },
    })
    const renamed = { ...open(), file: { ...world.ctx.file, masters: [{ name: 'm9', address: '192.0.2.9' }] } }
    await expect(planUndo(undefined, renamed)).rejects.toThrow('they were m1, and are m9')
    world.fake.node('m1').version = '2.2.0'
    await expect(planUndo()).rejects.toThrow('the data of DC/OS 2.1.1, and the masters run 2.2.0')
    world.fake.node('m1').version = '2.1.1'
    rmSync(world.master('m1').path(`${root}/.dcosctl-restore-${first}/old/transactions/log.500000001`))
    await expect(planUndo()).rejects.toThrow(/No intact copy.*m1: its files are incomplete/s)
    rmSync(world.master('m1').path(`${root}/.dcosctl-restore-${first}/old/transactions`), { recursive: true })
    await expect(planUndo()).rejects.toThrow(/No intact copy.*m1: its files are gone/s)
    expect(world.serves('yesterday')).toEqual(['yesterday'])
  })

  test('is not undone from the other copies while one could not be fetched', async () => {
    const world = await worldOf(3)
    const { planUndo } = await restore(world)
    const ctx = new Faults("m2: copying ZooKeeper's files #1", 'fails').open(world.ctx, 'm2')

    await expect(planUndo(undefined, ctx)).rejects.toThrow('Cannot fork')
  })

  test('is not undone under the applications that it has brought back', async () => {
    const { planUndo } = await restore(await worldOf(1), new Faults(), solrAt('/solr'))

    await expect(planUndo()).rejects.toThrow('Solr at /solr will lack 1 core')
  })

  test('is not undone before its swap is settled', async () => {
    const world = await worldOf(1)
    world.master('m1').program('/run/dcos/units/dcos-exhibitor.start', 'exit 1')
    const { planUndo } = await restore(world)

    await expect(planUndo()).rejects.toThrow('has not settled yet')
  })

  test('stops nothing that it could not start again, and then has nothing to undo', async () => {
    const world = await worldOf(3)
    world.master('m3').program('/run/dcos/units/dcosctl-settle-dcos-exhibitor.start', 'exit 8')
    const { planUndo } = await restore(world)

    expect(world.hasStopped()).toBe(false)
    await expect(planUndo()).rejects.toThrow('nothing to undo')
  })
})
