import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { runTrialRestore } from '../../../../src/backup/verify/drill.ts'
import type { ReplayedZookeeperFiles } from '../../../../src/backup/verify/open-zookeeper.ts'
import { compareScratchZookeeperWithBackup } from '../../../../src/backup/verify/trial-restore/compare-server.ts'
import {
  findLocalZookeeperInstall,
  prepareLocalTrialRestore,
} from '../../../../src/backup/verify/trial-restore/local-server.ts'
import {
  pickScratchPort,
  scratchLogin,
  waitUntilScratchServerServes,
} from '../../../../src/backup/verify/trial-restore/scratch-server.ts'
import { opCodes } from '../../../../src/clients/zookeeper/batch/protocol.ts'
import { withSaslLogin } from '../../../../src/clients/zookeeper/session/sasl.ts'
import { OPEN_ACL } from '../../../../src/formats/zookeeper/acl.ts'
import { rebuildAndVerifyZookeeperTree } from '../../../../src/formats/zookeeper/inspect.ts'
import { openFolderOrArchive } from '../../../../src/formats/zookeeper/open-files.ts'
import { saveZookeeperFiles } from '../../../../src/formats/zookeeper/unpack-files.ts'
import { unless } from '../../../utils/needs.ts'
import { ensembleUnavailable } from '../../clients/zookeeper/ensemble.ts'
import { heldIn, put } from '../../formats/zookeeper/printed.ts'
import { scratch } from '../../formats/zookeeper/run-hot-copy.ts'
import { aclVector, buffer, int, logFile, snapshotFile, string } from '../../formats/zookeeper/write-files.ts'
import { opened, startDrillServer } from './drill-server.ts'

test.for(['3.4.14-stopped', '3.4.14-quirks', '3.8.0-stopped'])(
  'a server on the files of %s serves what was decoded',
  unless(ensembleUnavailable),
  async name => {
    const backup = await opened(name)

    const drilled = await runTrialRestore(backup, await prepareLocalTrialRestore(backup.files, undefined), () => {})

    expect(drilled).toMatchObject({ differences: [], differing: 0, version: expect.stringMatching(/^3\.\d+\.\d+$/) })
    expect(drilled.problem).toBeUndefined()
    expect(drilled.znodes).toBeGreaterThanOrEqual(backup.znodes)
  },
)

/** 240 znodes of 500 KB, all of them in the log. */
async function openTreeInLog(): Promise<ReplayedZookeeperFiles> {
  const records = Array.from({ length: 240 }, (_, index) => ({
    session: 1n,
    zxid: BigInt(index + 1),
    time: 0,
    type: opCodes.create,
    body: Buffer.concat([
      string(`/n${index}`),
      buffer(Buffer.alloc(500_000, index)),
      aclVector(OPEN_ACL),
      Buffer.of(0),
      int(index + 1),
    ]),
  }))
  const root = { ...surplus, path: '', aclId: -1n, czxid: 0n, mzxid: 0n, pzxid: 0n }
  const folder = scratch()
  writeFileSync(join(folder, 'snapshot.0'), snapshotFile({ sessions: [], acls: [], znodes: [root] }))
  writeFileSync(join(folder, 'log.1'), logFile(records, 1000))
  const files = await saveZookeeperFiles(await openFolderOrArchive(folder), scratch())
  return { files, zxid: 240n, fuzzEnd: 0n, znodes: 241, transactions: 240, treeBytes: files.bytes }
}

test('a large tree that is still in the logs gets enough heap', unless(ensembleUnavailable), async () => {
  const backup = await openTreeInLog()

  const drilled = await runTrialRestore(backup, await prepareLocalTrialRestore(backup.files, undefined), () => {})

  expect(drilled).toMatchObject({ zxid: 240n, differences: [] })
  expect(drilled.znodes).toBeGreaterThan(240)
})

test('too little memory for it is an error, and no fault of the backup', unless(ensembleUnavailable), async () => {
  const backup = await openTreeInLog()
  const available = vi.spyOn(process, 'availableMemory').mockReturnValue(150 * 1024 * 1024)
  onTestFinished(() => available.mockRestore())

  const drilling = runTrialRestore(backup, await prepareLocalTrialRestore(backup.files, undefined), () => {})

  await expect(drilling).rejects.toThrow(/ran out of memory/)
})

test('a server that serves something else is told apart, znode by znode', unless(ensembleUnavailable), async () => {
  const backup = await opened('3.4.14-small')
  const place = await prepareLocalTrialRestore(backup.files, undefined)
  const server = await place.start(pickScratchPort())
  onTestFinished(() => server.stop())
  const { zxid } = await waitUntilScratchServerServes(server, backup.files.bytes)
  const found = await rebuildAndVerifyZookeeperTree(backup.files, { rules: '3.6' })
  if (found.claim !== 'exact') throw new Error('not exact')
  const { state } = found
  const [one, other, third] = [...heldIn(state.tree.znodes).keys()].filter(key => key.split('/').length > 3)
  if (!one || !other || !third) throw new Error('too few znodes to change')
  const changed = (key: string, change: object) => {
    const znode = heldIn(state.tree.znodes).get(key)
    if (znode) put(state.tree.znodes, key, { ...znode, ...change })
  }
  changed(one, { data: Buffer.from('another') })
  changed(other, { acl: [] })
  changed(third, { mzxid: 7n })
  put(state.tree.znodes, '/surplus', surplus)

  const socket = server.isShared ? withSaslLogin(await server.dial(), scratchLogin) : await server.dial()
  const compared = await compareScratchZookeeperWithBackup(socket, { expectedTree: state, zxid })

  const told = compared.differences.map(({ path, observed }) => `${path}: ${observed.split(' ')[0]}`)
  expect(told.toSorted()).toEqual([`${one}: data`, `${other}: ACL`, `${third}: mzxid`, '/surplus: znode'].toSorted())
  expect(compared.differing).toBe(4)
  expect(compared.znodes).toBe(state.totals.znodes)
})

test(
  'without a network of its own, it asks for a login that only the drill has',
  unless(ensembleUnavailable),
  async () => {
    const programs = scratch()
    writeFileSync(join(programs, 'unshare'), '#!/bin/sh\nexit 1\n', { mode: 0o755 })
    vi.stubEnv('PATH', `${programs}:${process.env.PATH}`)
    onTestFinished(() => void vi.unstubAllEnvs())
    const { server, readAsStranger } = await startDrillServer()
    const backup = await opened('3.4.14-quirks')

    expect(server.isShared).toBe(true)
    await expect(readAsStranger()).rejects.toThrow()
    const drilled = await runTrialRestore(backup, await prepareLocalTrialRestore(backup.files, undefined), () => {})
    expect(drilled).toMatchObject({ differing: 0, znodes: expect.toSatisfy(count => count > 0) })
  },
)

const surplus = {
  data: null,
  acl: [],
  children: 0,
  czxid: 1n,
  mzxid: 1n,
  pzxid: 1n,
  ctime: 0,
  mtime: 0,
  version: 0,
  cversion: 0,
  aversion: 0,
  ephemeralOwner: 0n,
}

test('where there is no ZooKeeper it is said which place was looked at', async () => {
  await expect(findLocalZookeeperInstall('/nowhere')).rejects.toThrow(/zookeeper\*\.jar in \/nowhere|there is no java/)
})
