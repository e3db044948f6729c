// Kafka's znodes are restored from a store: by path into a real ZooKeeper, and as the snapshot of a whole restore.
// @module-tag heavy
import { readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { Duplex } from 'node:stream'
import { gunzipSync } from 'node:zlib'
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { opCodes } from '../../../../../src/clients/zookeeper/batch/protocol.ts'
import { toZookeeperError, zookeeperErrorCodes } from '../../../../../src/clients/zookeeper/session/errors.ts'
import type { ClusterContext } from '../../../../../src/cluster/context/cluster-context.ts'
import { rebuildAndVerifyZookeeperTree } from '../../../../../src/formats/zookeeper/inspect.ts'
import * as brokers from '../../../../../src/operations/restore/applications/kafka/brokers.ts'
import { parseKafkaReplicaReport } from '../../../../../src/operations/restore/applications/kafka/replica-report.ts'
import { planRestore, type RestoreFlags } from '../../../../../src/operations/restore/plan-restore.ts'
import * as staging from '../../../../../src/operations/restore/swap/stage-data.ts'
import * as currentTree from '../../../../../src/operations/restore/zookeeper/current-tree.ts'
import * as lockZnodes from '../../../../../src/operations/restore/zookeeper/lock-znodes.ts'
import { listPlanDifferences } from '../../../../../src/plan/compare.ts'
import { type DcosPlan, parsePlan } from '../../../../../src/plan/dcos-plan.ts'
import { actionHandlers } from '../../../../../src/runs/actions.ts'
import { gateChecks } from '../../../../../src/runs/gates.ts'
import { readSavedPlanForCommand, replanAndCompare } from '../../../../../src/runs/saved-plan.ts'
import { createBackupWriter } from '../../../../../src/store/backup-writer.ts'
import { bytesToStream, readStreamToBuffer } from '../../../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../../../src/store/directory.ts'
import { gateContextOf } from '../../../../utils/contexts.ts'
import { fakeContext } from '../../../../utils/fake-world.ts'
import { unless } from '../../../../utils/needs.ts'
import { noteTexts, reportTexts } from '../../../../utils/plan-notes.ts'
import { scratch } from '../../../../utils/scratch.ts'
import { ownKey, signingInTests } from '../../../../utils/signing.ts'
import { ensembleUnavailable } from '../../../clients/zookeeper/ensemble.ts'
import { fakeEnsemble } from '../../../cluster/ensemble/fake-ensemble.ts'
import { contentOf } from '../../../store/content-of.ts'
import { circumstances } from '../../../store/sample-backup.ts'
import { contextOf } from '../restore-backup.ts'
import { create, held, realServer } from '../subtree/real-tree.ts'
import { readRecordedTree, recordingOf, replicaList, toTree } from './recordings.ts'

const backup = '2026-11-20T020000Z-7f3a'
const topics = '/kafka/brokers/topics'

async function withBackup(ctx: ClusterContext): Promise<ClusterContext> {
  const store = createDirectoryStore(scratch())
  const { cluster } = ctx.file
  const writer = createBackupWriter({ store, cluster, encryption: 'none', backup, readBack: false, signedBy: ownKey })
  await writer.object('zookeeper/files.tar', bytesToStream(gunzipSync(readFileSync(recordingOf('backup')))), () =>
    contentOf('zookeeper-files', { exactAt: '0x5f', fuzzEnd: '0x5f' }),
  )
  await writer.commit({ ...circumstances, started: new Date(Date.now() - 60_000).toISOString() })
  return { ...ctx, store: async () => store, signing: signingInTests }
}

const connectingTo = (ctx: ClusterContext, connect: () => Promise<Duplex>): ClusterContext => ({
  ...ctx,
  hosts: { ...ctx.hosts, host: async node => ({ ...(await ctx.hosts.host(node)), connect }) },
})

function mockMemberTrees(trees: currentTree.CurrentMemberZnodeTrees['trees']): void {
  const read = vi.spyOn(currentTree, 'readCurrentMemberZnodeTrees')
  read.mockResolvedValue({ trees, disagreement: undefined, unread: undefined })
  onTestFinished(() => void vi.restoreAllMocks())
}

function listReplicasNow(): string {
  const path = join(scratch(), 'replicas.txt')
  writeFileSync(path, replicaList.replaceAll(/time \d+/g, `time ${Math.floor(Date.now() / 1000)}`))
  return path
}

const partsOf = ({ stages }: DcosPlan) => stages.flatMap(({ parts }) => parts)
const actionsOf = (plan: DcosPlan) => partsOf(plan).flatMap(part => (part.kind === 'step' ? [part.action] : []))
const checksOf = (plan: DcosPlan) => partsOf(plan).flatMap(part => (part.kind === 'gate' ? [part.check] : []))

function askWhetherStopped(plan: DcosPlan, ctx: ClusterContext) {
  const check = checksOf(plan).find(check => check.type === 'applications-stopped')
  if (!check) throw new Error('the plan has no such gate')
  return gateChecks['applications-stopped'](check, ctx, gateContextOf({ signal: contextOf().signal }))
}

describe('by path', unless(ensembleUnavailable), () => {
  const server = realServer()
  beforeAll(async () => {
    const pipe = await server.pipe()
    await create(pipe, '/dcosctl')
    await create(pipe, '/dcosctl/token', Buffer.from('1\n'))
  })
  const open = () => withBackup(connectingTo(fakeContext({ masters: 1 }).ctx, () => server.member.connect(10_000)))
  const plan = (ctx: ClusterContext, flags: Partial<RestoreFlags>) =>
    planRestore(ctx, backup, { only: 'path:/kafka', how: 'merge', reason: 'test', ...flags })
  async function run(planned: DcosPlan, ctx: ClusterContext) {
    const action = actionsOf(parsePlan(JSON.parse(JSON.stringify(planned)))).find(one => one.type === 'restore-subtree')
    if (!action) throw new Error('the plan restores no subtree')
    expect(await askWhetherStopped(planned, ctx)).toMatchObject({ passed: true })
    await actionHandlers['restore-subtree'].perform(action, ctx, contextOf())
    expect(await actionHandlers['restore-subtree'].probe(action, ctx, contextOf())).toBe('in-place')
    expect(await askWhetherStopped(planned, ctx)).toMatchObject({ passed: true })
  }
  const read = async (path: string) => atob((await held(await server.pipe(), path)).get(path)?.data ?? '')
  const write = async (path: string, text: string) =>
    (await server.pipe()).call(opCodes.setData, 'set', to => to.string(path).buffer(Buffer.from(text)).int(-1))

  test('a merge of / after a total loss moves the numbers forward, also where a broker has left an empty znode', async () => {
    const ctx = await open()
    await create(await server.pipe(), '/kafka')
    await create(await server.pipe(), '/kafka/latest_producer_id_block', null)
    await expect(plan(ctx, { only: 'path:/' })).rejects.toThrow(/Is Kafka stopped.*Is ClickHouse stopped/s)
    const planned = await plan(ctx, {
      only: 'path:/',
      accept: ['kafka-is-stopped', 'clickhouse-is-stopped', 'lose-clickhouse-parts'],
      'kafka-replicas': listReplicasNow(),
      'keep-kafka-messages': true,
    })
    const saved = { path: 'plan.json', plan: planned, madeFrom: planned.madeFrom ?? expect.unreachable() }

    await run(await replanAndCompare(ctx, saved), ctx)

    expect(await read('/kafka/controller_epoch')).toBe('1001')
    expect(await read('/kafka/latest_producer_id_block')).toMatch(/"block_end":"1\d{9}"/)
    expect(JSON.parse(await read(`${topics}/orders/partitions/2/state`))).toMatchObject({ leader: 2, isr: [2] })
    expect(reportTexts(planned).join()).toContain('Start the brokers')
  })

  test('a mirror leaves the live topics alone; a plan of an older release would not, and is refused', async () => {
    const ctx = await open()
    const before = await held(await server.pipe(), topics)
    const planned = await plan(ctx, { how: 'mirror', 'keep-kafka-messages': true })
    const older = parsePlan(JSON.parse(JSON.stringify(planned), (key, value) => (key === 'edits' ? undefined : value)))

    await run(planned, ctx)

    // The restore before has rebuilt the topic `later`, which the backup lacks.
    const inBackup = new Map([...before].filter(([path]) => !path.includes('/later')))
    expect(before.size - inBackup.size).toBe(4)
    expect(await held(await server.pipe(), topics)).toEqual(inBackup)
    expect(await read('/kafka/controller_epoch')).toBe('2001')
    expect(listPlanDifferences(older, planned)).toEqual([expect.stringContaining("writes the backup's bytes")])
  })

  test('a broker that starts after the plan stops the run, also once it has stopped again', async () => {
    const ctx = await open()
    const flags = { only: `path:${topics}/orders`, how: 'overwrite' } as const
    const planned = await plan(ctx, flags)
    expect(partsOf(planned).slice(-3)).toMatchObject([{ noOverride: expect.any(String) }, { kind: 'step' }, {}])

    const broker = await server.pipe()
    await create(broker, '/kafka/brokers/ids/1', Buffer.from('{}'), 1)
    expect(await askWhetherStopped(planned, ctx)).toMatchObject({ passed: false, observed: 'Kafka runs: broker 1' })
    await expect(plan(ctx, flags)).rejects.toThrow('Kafka runs on the data in /kafka: broker 1.')

    await write('/kafka/controller_epoch', '2002')
    await broker.close()
    expect(await askWhetherStopped(planned, ctx)).toMatchObject({
      passed: false,
      observed: expect.stringContaining('has run since'),
    })
  })

  test("a whole restore that can't read the members' files asks the servers", async () => {
    const ctx = connectingTo(await withBackup(fakeEnsemble(1).ctx), () => server.member.connect(10_000))
    mockMemberTrees([])

    const planned = await plan(ctx, {
      only: 'zookeeper',
      accept: ['lose-clickhouse-parts'],
      'keep-kafka-messages': true,
    })

    expect(noteTexts(planned).join()).toContain('past the live 2002')
    expect(await askWhetherStopped(planned, ctx)).toMatchObject({ passed: true })
  })

  test('a mirror with a list rebuilds the newer topic, and a second one keeps it', async () => {
    const ctx = await open()
    for (const epoch of [1001, 2001]) {
      await run(
        await plan(ctx, { how: 'mirror', 'kafka-replicas': listReplicasNow(), 'keep-kafka-messages': true }),
        ctx,
      )

      expect(JSON.parse(await read(`${topics}/later/partitions/0/state`))).toMatchObject({
        leader: 2,
        leader_epoch: epoch,
      })
      expect(await read('/kafka/config/topics/later')).toContain('"retention.ms":"-1"')
    }
  })

  test('a merge with a fuller list adds its topic, although the backup has nothing to add', async () => {
    const ctx = await open()
    const list = listReplicasNow()
    writeFileSync(list, readFileSync(list, 'utf8').replaceAll('later', 'forgotten'))

    await run(await plan(ctx, { 'kafka-replicas': list }), ctx)

    expect(JSON.parse(await read(`${topics}/forgotten/partitions/0/state`))).toMatchObject({ leader: 2 })
  })

  test('other data is not refused, and its plan names the live sessions', async () => {
    const client = await server.pipe()
    await create(client, '/copy')
    await create(client, '/copy/lock', null, 1)

    const notes = noteTexts(await plan(await open(), { only: 'path:/ch', into: '/copy' }))

    expect(notes.join()).toMatch(/Their sessions: 0x[0-9a-f]+ \(\/copy\/lock\)/)
  })
})

describe('all of ZooKeeper', () => {
  const treesOf = async (live: 'running' | 'stopped' | undefined) =>
    live ? [{ members: ['zk1'], znodes: 0, serverVersion: '3.8.6', dataTree: await readRecordedTree(live) }] : []

  async function plan(live: 'running' | 'stopped' | undefined, flags: Partial<RestoreFlags>) {
    const ctx = connectingTo(await withBackup(fakeEnsemble().ctx), () =>
      Promise.reject(new Error('connection refused')),
    )
    mockMemberTrees(await treesOf(live))
    return {
      ctx,
      planned: await planRestore(ctx, backup, { only: 'zookeeper', how: 'merge', reason: 'test', ...flags }),
    }
  }

  test('is refused while Kafka and ClickHouse run', async () => {
    await expect(plan('running', {})).rejects.toThrow(/Kafka runs on.*ClickHouse runs on/s)
  })

  test('a saved plan lists the brokers again, and with a sudo password only if they are typed again', async () => {
    const source = { host: 'k1', path: '/data', changedMs: Date.now() }
    let timeMs = Date.now()
    const list = vi.spyOn(brokers, 'listReplicasOfBrokers').mockImplementation(async () => {
      timeMs += 5000
      return parseKafkaReplicaReport(replicaList).map(report => ({ ...report, timeMs, source }))
    })
    const accept = ['clickhouse-is-stopped', 'lose-clickhouse-parts', 'shorter-kafka-retention']
    const { ctx, planned } = await plan(undefined, { accept, 'kafka-brokers': 'k1' })
    const path = join(scratch(), 'plan.json')
    writeFileSync(path, JSON.stringify(planned))
    const saved = await readSavedPlanForCommand(path, 'restore', ['kafka-brokers'])
    const withPassword = { ...ctx, file: { ...ctx.file, ssh: { ...ctx.file.ssh, sudoPassword: { env: 'PASSWORD' } } } }

    await expect(replanAndCompare(withPassword, saved)).rejects.toThrow('sudo password')
    await expect(replanAndCompare(ctx, saved, undefined, 'k2')).rejects.toThrow('other brokers')
    expect(list).toHaveBeenCalledTimes(1)
    expect(actionsOf(await replanAndCompare(ctx, saved))).toEqual(actionsOf(planned))
    expect(actionsOf(await replanAndCompare(withPassword, saved, undefined, 'k1'))).toEqual(actionsOf(planned))
    source.changedMs += 5000
    await expect(replanAndCompare(ctx, saved)).rejects.toThrow('latest_producer_id_block')
  })

  test('gets a snapshot with the live leaders, after a gate', async () => {
    const { ctx, planned } = await plan('stopped', { accept: ['lose-clickhouse-parts', 'shorter-kafka-retention'] })
    const action = actionsOf(planned).find(one => one.type === 'stage-zookeeper-image')
    if (!action) throw new Error('the plan stages nothing')
    const files = new Map<string, Buffer>()
    vi.spyOn(lockZnodes, 'buildLockZnodesForRestoredData').mockResolvedValue([])
    vi.spyOn(staging, 'stageDataOnMasters').mockImplementation(async (_ctx, _request, staged) => {
      for await (const { path, bytes } of staged) files.set(basename(path), await readStreamToBuffer(bytes, 1e6))
      return 0
    })

    await actionHandlers['stage-zookeeper-image'].perform({ ...action, masters: [] }, ctx, contextOf())

    const open = (name: string) => bytesToStream(files.get(name) ?? Buffer.alloc(0))
    const found = await rebuildAndVerifyZookeeperTree({ names: [...files.keys()], open }, { fuzzEnd: 0n })
    if (found.claim === 'none') throw new Error(found.reason)
    const [restored, live] = [await toTree(found.state), await toTree(await readRecordedTree('stopped'))]
    const listTopics = (tree: typeof live) =>
      new Map(
        [...tree]
          .filter(([path]) => path.startsWith(topics) && !path.includes('later'))
          .map(([path, { text }]) => [path, text]),
      )
    expect(listTopics(restored)).toEqual(listTopics(live))
    expect(restored.has(`${topics}/later`)).toBe(false)
    expect(restored.get('/kafka/controller_epoch')?.text).toBe('1002')
    expect(planned.stages.find(({ id }) => id === 'swap')?.parts).toMatchObject([
      { check: { type: 'applications-stopped' } },
      { kind: 'during' },
    ])
  })

  test.for([
    ['stopped', { passed: true }],
    ['running', { passed: false, observed: expect.stringContaining('Kafka runs: broker 2') }],
    [undefined, { passed: false, unknown: true, suggestion: expect.stringContaining('run abandon --reason') }],
  ] as const)("without a login, the gate reads the members' files: %s", async ([live, verdict]) => {
    const { ctx, planned } = await plan('stopped', { accept: ['lose-clickhouse-parts', 'shorter-kafka-retention'] })
    const refusing = connectingTo(ctx, () =>
      Promise.reject(toZookeeperError(zookeeperErrorCodes.loginRequired, 'sync', '')),
    )
    mockMemberTrees(await treesOf(live))

    expect(await askWhetherStopped(planned, refusing)).toMatchObject(verdict)
  })

  test.for([
    ['stopped', false],
    [undefined, true],
  ] as const)('with a live tree that is %s, the gate passes without ZooKeeper: %s', async ([live, passed]) => {
    const accept = ['kafka-is-stopped', 'clickhouse-is-stopped', 'lose-clickhouse-parts', 'shorter-kafka-retention']
    const { ctx, planned } = await plan(live, { accept, exact: true })

    expect(await askWhetherStopped(planned, ctx)).toMatchObject({ passed })
  })
})
