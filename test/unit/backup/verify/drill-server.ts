// The files of real servers, opened as a drill opens them, and a drill's server on them.

import { createReadStream } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { createGunzip } from 'node:zlib'
import { onTestFinished } from 'vitest'
import type { ReplayedZookeeperFiles } from '../../../../src/backup/verify/open-zookeeper.ts'
import { prepareLocalTrialRestore } from '../../../../src/backup/verify/trial-restore/local-server.ts'
import {
  pickScratchPort,
  waitUntilScratchServerServes,
} from '../../../../src/backup/verify/trial-restore/scratch-server.ts'
import { openBatchClient } from '../../../../src/clients/zookeeper/batch/client.ts'
import { opCodes } from '../../../../src/clients/zookeeper/batch/protocol.ts'
import { rebuildAndVerifyZookeeperTree } from '../../../../src/formats/zookeeper/inspect.ts'
import { unpackZookeeperFiles } from '../../../../src/formats/zookeeper/unpack-files.ts'
import { scratch } from '../../formats/zookeeper/run-hot-copy.ts'

const fixtures = join(import.meta.dirname, '../../../fixtures/zookeeper')

export async function opened(name: string): Promise<ReplayedZookeeperFiles> {
  const files = await unpackZookeeperFiles(
    createReadStream(join(fixtures, `${name}.tar.gz`)).pipe(createGunzip()),
    scratch(),
  )
  const found = await rebuildAndVerifyZookeeperTree(files)
  if (found.claim !== 'exact') throw new Error(`${name} is not exact`)
  const { zxid, state, transactions } = found
  return { files, zxid, fuzzEnd: zxid, znodes: state.totals.znodes, transactions, treeBytes: files.bytes }
}

export async function startDrillServer() {
  const backup = await opened('3.4.14-quirks')
  const place = await prepareLocalTrialRestore(backup.files, undefined)
  const port = pickScratchPort()
  const server = await place.start(port)
  onTestFinished(() => server.stop())
  await waitUntilScratchServerServes(server, backup.files.bytes)
  const readAsStranger = async () => {
    const endpoint = { name: 'scratch', connect: async () => connect(port, '127.0.0.1') }
    const pipe = await openBatchClient({ endpoints: [endpoint], timeoutMs: 30_000 })
    return pipe.call(opCodes.getData, 'get', to => to.string('/plain').boolean(false)).finally(() => pipe.close())
  }
  return { server, readAsStranger }
}
