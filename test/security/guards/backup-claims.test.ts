// A backup claims only what is true: in its manifest, by its exit code, and in this host's record.
import { text } from 'node:stream/consumers'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { findLostBackup } from '../../../src/backup/copy/lost-backups.ts'
import { openZookeeperFilesSource } from '../../../src/backup/objects/zookeeper-files.ts'
import { createBackupContentVerifier } from '../../../src/backup/verify/deep-verifier.ts'
import { getBackupCatalog } from '../../../src/cluster/discovery/store/newest-backup.ts'
import { actionHandlers } from '../../../src/runs/actions.ts'
import { copyBackupAndReportGaps } from '../../../src/runs/backup-command/shortfall.ts'
import { mayBeRestorable } from '../../../src/store/assessment.ts'
import { bytesToStream } from '../../../src/store/bytes.ts'
import { nightlyStore } from '../../simulation/backups/nightly-store.ts'
import { clusterWithFiles, recordings } from '../../unit/clients/zookeeper/member-files.ts'
import { unpackedFixture } from '../../unit/formats/zookeeper/run-hot-copy.ts'
import { contextOf } from '../../unit/operations/restore/restore-backup.ts'
import { contentOf } from '../../unit/store/content-of.ts'
import { freshStore } from '../../unit/store/sample-backup.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

describe("a copy of ZooKeeper's files", () => {
  const lastLogged = recordings['3.4.14']

  async function copyFromServerAt(zxid: bigint) {
    const { fake } = clusterWithFiles('3.4.14', unpackedFixture('3.4.14-small'))
    fake.node('m1').zxid = zxid
    // Each look at the clock finds it a minute later.
    let nowMs = performance.now()
    vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 60_000))
    const object = { name: 'zookeeper/files.tar', what: 'zookeeper-files', from: 'm1' } as const
    const { plain, content } = await openZookeeperFilesSource(fake.ctx, object, new AbortController().signal, 'r')
    await text(plain)
    return content()
  }

  test('is committed once the server has applied the end of its log', async () => {
    expect(await copyFromServerAt(lastLogged)).toMatchObject({ exactAt: '0x20000028f', committed: 'yes' })
  })

  test('is refused if the server never applies it', async () => {
    await expect(copyFromServerAt(lastLogged - 1n)).rejects.toThrow('has applied only 0x20000028e')
  })
})

describe('a verification', () => {
  function decodeWithClaim(claim: object): Promise<void> {
    const bytes = Buffer.from(JSON.stringify({ version: '1.11.0', slaves: [{}, {}] }))
    const content = contentOf('mesos-state', { version: '1.11.0', agents: 2, ...claim })
    const sizes = { bytes: 1, sha256: '', plainBytes: bytes.length, plainSha256: '' }
    const object = { name: 'mesos/state.json.zst', level: 'stored', ...sizes, content } as const
    return createBackupContentVerifier(scratch(), undefined).decode(object, bytesToStream(bytes))
  }

  test('accepts an object that has what the manifest says', async () => {
    await expect(decodeWithClaim({})).resolves.toBeUndefined()
  })

  test.each([
    [{ agents: 3 }, 'the manifest says 3, in it is 2'],
    [{ version: '1.9.0' }, 'the manifest says "1.9.0", in it is "1.11.0"'],
  ])('refuses one if the manifest says %j', async (claim, message) => {
    await expect(decodeWithClaim(claim)).rejects.toThrow(message)
  })
})

test("a backup exits with 3 if ZooKeeper's members had no majority", async () => {
  const { take, ctx } = nightlyStore({ last: 1 })
  take()
  take({ noMajority: true })
  const { assessed } = await (await getBackupCatalog(ctx)).all()
  const mainOnly = { used: 'main', copyTargetStores: [], failedStores: [] }

  const endings = await Promise.all(assessed.map(backup => copyBackupAndReportGaps(ctx.file, {}, backup, mainOnly)))

  expect(endings).toMatchObject([undefined, { exitCode: 3, message: expect.stringContaining('no majority') }])
})

test('a backup does not restore what the listing shows to be missing or cut short', async () => {
  const { take, store, ctx } = nightlyStore({ last: 1 })
  const [, missing, cut] = [take(), take(), take()]
  await store.delete([`orchard/${missing}/zookeeper/files.tar.zst`])
  store.write(`orchard/${cut}/zookeeper/files.tar.zst`, Buffer.from('half'), new Date())

  const { assessed } = await (await getBackupCatalog(ctx)).all()

  expect(assessed.map(({ problem }) => problem?.kind)).toEqual([undefined, 'damaged', 'damaged'])
  expect(assessed.map(backup => mayBeRestorable(backup, 'zookeeper'))).toEqual([true, false, false])
})

test('the backup of a run is missed once the store has lost it', async () => {
  const [store, run] = [freshStore(), '2026-11-20T020000Z-7f3a']
  const ctx = { ...fakeContext({ store }).ctx, stateFolder: scratch() }
  const objects = [{ name: 'mesos/registry.json', what: 'mesos-registry', from: 'm1' }] as const
  await actionHandlers['take-backup'].perform(
    { type: 'take-backup', method: 'files', store: store.where, encryption: 'none', objects, absent: [] },
    ctx,
    { ...contextOf(), run },
  )
  expect(await findLostBackup(ctx)).toBeUndefined()

  await store.delete([`orchard/${run}/manifest.json`])

  expect(await findLostBackup(ctx)).toMatchObject({ backup: run })
})
