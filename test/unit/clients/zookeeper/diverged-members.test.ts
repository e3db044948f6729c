// A member with other data: what `check`, gates, backups and restores make of it. The lab has the real servers.
// @module-tag heavy

import { Readable } from 'node:stream'
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { planBackupByMethod } from '../../../../src/backup/create/backup-method.ts'
import { takeBackupHandler } from '../../../../src/backup/create/take-backup.ts'
import { loadDiffSide } from '../../../../src/backup/diff/diff-side.ts'
import { openLiveDiffSource } from '../../../../src/backup/diff/open-diff-source.ts'
import { decodeAndValidateBackupObject } from '../../../../src/backup/objects/open-and-decode.ts'
import * as zookeeperPipe from '../../../../src/cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { buildZookeeperSessionOptions } from '../../../../src/cluster/discovery/zookeeper/zookeeper-session.ts'
import { createInitialRunState } from '../../../../src/engine/state.ts'
import { decodeZookeeperArchive } from '../../../../src/formats/zookeeper/decode-archive.ts'
import { findSignsOfDivergenceFromLeader } from '../../../../src/formats/zookeeper/file-edges.ts'
import { loadTreeLikeServer } from '../../../../src/formats/zookeeper/loaded-tree.ts'
import { openFolderOrArchive } from '../../../../src/formats/zookeeper/open-files.ts'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { planRestore } from '../../../../src/operations/restore/plan-restore.ts'
import { readCurrentMemberZnodeTrees } from '../../../../src/operations/restore/zookeeper/current-tree.ts'
import {
  countTreeRestoreChanges,
  previewZookeeperRestore,
} from '../../../../src/operations/restore/zookeeper/preview.ts'
import { getNoteText } from '../../../../src/plan/notes.ts'
import { suggestForPausedRun } from '../../../../src/runs/reports/explain-outcome.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { noteTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'
import { verdictOf } from '../../cluster/gates/verdict.ts'
import { fixture, truth } from '../../formats/zookeeper/fixtures.ts'
import { znodeLines } from '../../formats/zookeeper/printed.ts'
import { unpackedFixture } from '../../formats/zookeeper/run-hot-copy.ts'
import { contextOf } from '../../operations/restore/restore-backup.ts'
import { formatVerbosePlan } from '../../plan/plan-text.ts'
import { listBackups } from '../../store/list-backups.ts'
import { clusterWithFiles, copyOf, edgesOf, filesOf38, filesWithOtherData, recordings } from './member-files.ts'

const healthy = () => unpackedFixture('3.4.14-small')
const withLostLog = () => unpackedFixture('damaged-log-missing')
const rebuildCommand = (node: string) => expect.stringContaining(`dcosctl restore --only zookeeper --node ${node}`)

function withCounts(...counts: readonly number[]): FakeContext {
  const fake = fakeContext({ masters: counts.length })
  for (const [at, znodes] of counts.entries()) fake.node(`m${at + 1}`).znodes = znodes
  return fake
}

/** No two of them are ever at the same zxid. */
function alwaysWriting(): FakeContext {
  const fake = withCounts(28, 8, 30)
  for (const [at, name] of fake.masters.entries()) fake.node(name).zxid += BigInt(at)
  return fake
}

const check = async ({ ctx }: FakeContext, id = 'zookeeper-same-data') =>
  (await runHealthChecks(ctx, selectHealthChecks(id, false)))[0]

describe('the files of a member', () => {
  test.each(['damaged-log-missing', 'damaged-log-flip-eor-older'])(
    '%s make the tree that ZooKeeper makes',
    async name => {
      const loaded = await loadTreeLikeServer(await openFolderOrArchive(fixture(name)), recordings['3.4.14'])

      expect('state' in loaded && (await znodeLines(loaded))).toEqual(truth(`${name}.zookeeper-yields.jsonl.gz`).znodes)
    },
  )

  test('make no tree before the end of their snapshot, or after their logs', async () => {
    const files = await openFolderOrArchive(healthy())

    expect(await loadTreeLikeServer(files, 0x200000100n)).toMatchObject({ isRace: true })
    expect(await loadTreeLikeServer(files, 0x200000290n)).toMatchObject({ isRace: true })
  })

  test('show at their edges what is wrong', () => {
    expect(findSignsOfDivergenceFromLeader(edgesOf(filesOf38()))).toBeUndefined()
    expect(findSignsOfDivergenceFromLeader(edgesOf(filesOf38('snapshot.7db', 'snapshot.68e')))).toBeUndefined()
    expect(findSignsOfDivergenceFromLeader(edgesOf(filesOf38('snapshot.7db', 'snapshot.68e', 'log.68f')))).toContain(
      '0x68e and 0x7dc',
    )
    expect(findSignsOfDivergenceFromLeader(edgesOf(filesWithOtherData()))).toContain('tree digest')
  })

  test('prove their digest while they stream by, from the first transaction on', async () => {
    const young = filesOf38(...['f2', '1d9', '2be', '3ca', '516', '68e', '7db'].map(zxid => `snapshot.${zxid}`))
    const digestOf = async (root: string) =>
      (await decodeZookeeperArchive(bytesToStream(copyOf(root)), { fuzzEnd: 0n })).digestVerdict

    const verdicts = await Promise.all([young, filesOf38(), filesWithOtherData(), healthy()].map(digestOf))

    expect(verdicts).toEqual(['matches', 'matches', 'differs', 'none'])
  })
})

describe('check', () => {
  test('names the odd member and its cure', async () => {
    expect(await check(withCounts(28, 8, 28))).toMatchObject({
      healthy: false,
      severity: 'error',
      observed: 'm2 has 20 znodes fewer than m1 and m3 at the same zxid',
      next: [rebuildCommand('m2')],
    })
  })

  test('only notes that it could not compare', async () => {
    expect(await check(alwaysWriting())).toMatchObject({ unknown: true, severity: 'note' })
  })

  test('finds a lost write by the digest, and copies no files of healthy members', async () => {
    const { fake, copied } = clusterWithFiles('3.8.0', filesOf38(), filesOf38(), filesOf38())
    const diverged = clusterWithFiles('3.8.0', filesOf38(), filesOf38(), filesWithOtherData())

    expect({ ...(await check(fake)), copied }).toMatchObject({ healthy: true, copied: [] })
    expect((await check(diverged.fake))?.observed).toMatch(/^m3 differs from m1 and m2: 1 changed znode/)
  })

  test('raises no alarm for a digest that all members have outlived', async () => {
    const { fake } = clusterWithFiles('3.8.0', filesWithOtherData(), filesWithOtherData(), filesWithOtherData())

    expect(await check(fake)).toMatchObject({ healthy: true })
  })

  test('compares every znode only on request', async () => {
    const { fake } = clusterWithFiles('3.4.14', healthy(), withLostLog(), healthy())

    expect(selectHealthChecks(undefined, true).map(({ id }) => id)).not.toContain('zookeeper-same-trees')
    expect(await check(fake)).toMatchObject({ healthy: true })
    expect(await check(fake, 'zookeeper-same-trees')).toMatchObject({
      observed: expect.stringMatching(/^m2 differs from m1 and m3: .*69 missing znodes/),
      next: [rebuildCommand('m2')],
    })
  })
})

describe.each(['others-are-well', 'others-can-fill'] as const)('the gate %s', ask => {
  const without = (fake: FakeContext, node: string) =>
    verdictOf(fake, { type: ask, node, others: fake.masters.filter(name => name !== node) }, true)

  test('keeps a healthy master up while the others disagree, and lets the odd one go', async () => {
    const fake = withCounts(28, 8, 28)

    expect(await without(fake, 'm3')).toMatchObject({ passed: false, suggestion: rebuildCommand('m2') })
    expect(await without(fake, 'm2')).toMatchObject({ passed: true })
  })

  test('does not advise to resume a run after it was abandoned', async () => {
    const fake = withCounts(28, 8, 28)
    const plan = await planBackupByMethod(fake.ctx, { store: '/backups', encryption: 'none' }, {}, 'ana')
    const by = { user: 'ana', host: 'desk', pid: 1, token: 1 }
    const { suggestion = '' } = await without(fake, 'm3')

    const next = suggestForPausedRun(
      { part: 'masters/m3/others', why: 'gate', reason: '', suggestion },
      createInitialRunState({ event: 'run-started', run: 'r1', plan, by }),
    )

    expect(next[0]).toMatch(/^abandon this run/)
    expect(next.map(String).filter(line => line.includes('run resume'))).toEqual([expect.stringMatching(/^or /)])
  })

  test('passes if nothing can be compared, or the master is down already', async () => {
    const fake = withCounts(28, 8, 28)
    fake.node('m3').zookeeper = 'closed'

    expect(await without(alwaysWriting(), 'm3')).toMatchObject({
      passed: true,
      warning: expect.stringContaining('m1 and m2 was not compared: too many writes'),
    })
    expect(await without(withCounts(28, 28, 28), 'm3')).not.toHaveProperty('warning')
    expect(await without(fake, 'm3')).toMatchObject({ passed: true })
  })
})

describe('a rebuild', () => {
  const rebuild = ({ ctx }: Pick<FakeContext, 'ctx'>, node: string) =>
    planRestore(ctx, undefined, { only: 'zookeeper', how: 'merge', node })

  test('of a healthy member is refused, and that of the odd one says what is lost', async () => {
    await expect(rebuild(withCounts(28, 8, 28), 'm3')).rejects.toMatchObject({ next: [rebuildCommand('m2')] })
    expect(noteTexts(await rebuild(withCounts(28, 8, 28), 'm2')).join(' ')).toContain('What only m2 has is lost')
  })

  test('of two odd members begins with the leader, from which the other would copy', async () => {
    await expect(rebuild(withCounts(28, 8, 9, 28, 28), 'm3')).resolves.toBeDefined()
    await expect(rebuild(withCounts(8, 28, 9, 28, 28), 'm1')).resolves.toBeDefined()
    await expect(rebuild(withCounts(8, 28, 9, 28, 28), 'm3')).rejects.toMatchObject({ next: [rebuildCommand('m1')] })
  })

  test('has not worked while the member still differs', async () => {
    const filled = { type: 'member-is-filled', node: 'm2', others: ['m1', 'm3'] } as const

    expect(await verdictOf(withCounts(28, 8, 28), filled)).toMatchObject({ passed: false })
  })

  test('is planned in an ensemble, if the other voters are a quorum', async () => {
    const text = formatVerbosePlan(await rebuild(fakeEnsemble(), 'zk2'))

    expect(text).toContain('Rebuild ZooKeeper on zk2 in solr from zk1 and zk3')
    expect(text).not.toMatch(/master|Mesos|DC\/OS/)
    await expect(rebuild(fakeEnsemble(3, 2), 'zk3')).resolves.toBeDefined()
    await expect(rebuild(fakeEnsemble(3, 2), 'zk2')).rejects.toThrow('without it, the others have no quorum')
  })
})

describe('a backup', () => {
  let warnings = ''
  beforeEach(() => {
    warnings = ''
  })

  /** As a saved plan has it, which knows of no odd member. */
  async function take({ ctx, masters }: FakeContext) {
    const store = await ctx.store()
    const orElse = masters.filter(name => name !== 'm2').toReversed()
    const objects = [{ name: 'zookeeper/files.tar', what: 'zookeeper-files', from: 'm2', orElse }] as const
    await takeBackupHandler.perform(
      { type: 'take-backup', method: 'files', store: store.where, encryption: 'none', objects, absent: [] },
      ctx,
      {
        ...contextOf(),
        run: '2026-11-20T020000Z-7f3a',
        log(text, level) {
          if (level === 'warning') warnings += text
        },
      },
    )
    const [object] = (await listBackups(store, ctx.file.cluster)).whole[0]?.objects ?? []
    if (!object) throw new Error('there is no backup')
    return object
  }

  test('comes from the majority, and warns of the odd member', async () => {
    const { fake } = clusterWithFiles('3.4.14', healthy(), healthy(), healthy())
    fake.node('m2').znodes = 8

    const { content } = await take(fake)

    expect(content).toMatchObject({ from: 'm3', oddMembers: ['m2'] })
    expect(content).not.toHaveProperty('noMajority')
    expect(warnings).toEqual(rebuildCommand('m2'))
  })

  test('is taken and marked without a majority', async () => {
    const { fake } = clusterWithFiles('3.4.14', healthy(), healthy(), healthy())
    fake.node('m2').znodes = 8
    fake.node('m3').znodes = 9

    expect((await take(fake)).content).toMatchObject({ from: 'm1', noMajority: true })
  })

  test('without a majority passes over the best member if its files have a gap', async () => {
    const { fake } = clusterWithFiles('3.4.14', withLostLog(), healthy(), healthy())
    fake.node('m2').znodes = 8
    fake.node('m3').znodes = 9
    const files = fake.node('m2').streams
    files.splice(0, files.length)

    expect((await take(fake)).content).toMatchObject({ from: 'm3', noMajority: true })
  })

  test('that meets a gap in the logs compares the trees, and warns although the counts agree', async () => {
    const { fake } = clusterWithFiles('3.4.14', healthy(), withLostLog(), healthy())

    expect((await take(fake)).content).toMatchObject({ from: 'm3', oddMembers: ['m2'] })
    expect(warnings).toEqual(rebuildCommand('m2'))
  })

  test('is compared with another member if the first has a gap', async () => {
    const { fake, copied } = clusterWithFiles('3.4.14', healthy(), withLostLog(), withLostLog())
    const live = await openLiveDiffSource(fake.ctx, new AbortController().signal)
    const objects = live.objects.filter(({ kind }) => kind === 'zookeeper-files')

    const { zookeeper } = await loadDiffSide({ ...live, objects }, scratch(), () => {})

    expect([copied.at(0) === 'm1', copied.at(-1), zookeeper?.zxid]).toEqual([false, 'm1', recordings['3.4.14']])
  })

  test('is restored by path by what the majority has, although the counts agree', async () => {
    const { fake } = clusterWithFiles('3.4.14', withLostLog(), healthy(), healthy())
    await take(fake)
    const ctx = { ...fake.ctx, cache: new Map() }
    const pipe = vi.spyOn(zookeeperPipe, 'withBatchClient').mockRejectedValue(new Error('far enough'))
    onTestFinished(() => pipe.mockRestore())

    await expect(planRestore(ctx, 'latest', { only: 'path:/', how: 'merge' })).rejects.toThrow('far enough')

    expect((await buildZookeeperSessionOptions(ctx)).endpoints.map(({ name }) => name)).toEqual(['m2', 'm3', 'm1'])
  })

  test('without a majority takes its lock on the member with most znodes', async () => {
    const { ctx } = withCounts(8, 28, 9)

    await planBackupByMethod(ctx, { store: '/backups', encryption: 'none' }, {}, 'ana')

    expect((await buildZookeeperSessionOptions(ctx)).endpoints[0]?.name).toBe('m2')
  })

  test('is not made of a copy with a wrong digest, and a verification finds an older one that was', async () => {
    const { fake } = clusterWithFiles('3.8.0', filesOf38(), filesWithOtherData(), filesOf38())

    const object = await take(fake)

    expect(object.content).toMatchObject({ from: 'm3', oddMembers: ['m2'] })
    await expect(decodeAndValidateBackupObject(object, Readable.from([copyOf(filesOf38())]))).resolves.toBeUndefined()
    await expect(decodeAndValidateBackupObject(object, Readable.from([copyOf(filesWithOtherData())]))).rejects.toThrow(
      'digest',
    )
  })

  test('fails if every copy has a wrong digest', async () => {
    const { fake } = clusterWithFiles('3.8.0', filesWithOtherData(), filesWithOtherData())

    await expect(take(fake)).rejects.toThrow('could not be restored')
  })

  test.each(['files', 'stopped'])('by way of %s plans around the odd member, and stops nothing', async way => {
    const { ctx } = withCounts(28, 8, 28)

    const text = formatVerbosePlan(
      await planBackupByMethod(ctx, { store: '/backups', encryption: 'none' }, { way }, 'ana'),
    )

    expect(text).toContain('zookeeper/files.tar from m3, or m1, or m2')
    expect(text).toContain('Nothing is stopped')
    expect((await buildZookeeperSessionOptions(ctx)).endpoints.map(({ name }) => name)).toEqual(['m1', 'm3', 'm2'])
  })
})

test('the preview of a backup of the odd member shows what the others would lose', async () => {
  const { fake } = clusterWithFiles('3.4.14', healthy(), withLostLog(), healthy())
  const backup = await loadTreeLikeServer(await openFolderOrArchive(withLostLog()), recordings['3.4.14'])
  if (!('state' in backup)) throw new Error(backup.why)

  const { trees, ...ofMembers } = await readCurrentMemberZnodeTrees(fake.ctx)
  const changes = await Promise.all(
    trees.map(async ({ members, dataTree }) => ({
      members,
      treeChanges: await countTreeRestoreChanges(backup.state, dataTree),
    })),
  )
  const text = previewZookeeperRestore({
    ...ofMembers,
    changes,
    point: { zxid: 1n, time: undefined },
    leftOut: { keptZnodeCount: 1, droppedEphemeralCount: 0, containerCount: 0, ttlZnodeCount: 0 },
    supportedZnodeKinds: 'none',
    noun: 'master',
    impactNotes: [],
    autoRestartSeconds: 60,
  })
    .map(getNoteText)
    .join('\n')

  expect(text).toMatch(/^Compared with now on m1 and m3: .* \d+ deleted/m)
  expect(text).toContain('Compared with now on m2: the data and ACLs are the same.')
  expect(text).not.toContain('nothing would change')
})
