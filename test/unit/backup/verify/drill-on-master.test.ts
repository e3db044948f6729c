// A drill beside a live ZooKeeper must leave the master room, and say why it failed.
import { expect, test } from 'vitest'
import { prepareTrialRestoreOnMaster } from '../../../../src/backup/verify/drill-on-master.ts'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import { openFolderOrArchive } from '../../../../src/formats/zookeeper/open-files.ts'
import { saveZookeeperFiles } from '../../../../src/formats/zookeeper/unpack-files.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fixture } from '../../formats/zookeeper/fixtures.ts'

const gib = 1024 ** 3

/** The master has 4 GiB free. Once the drill has its folder, every script fails, each with its own number. */
async function prepare(treeBytes: number) {
  const { ctx, node } = fakeContext()
  const answers = [
    '/usr/bin/java\n/zookeeper.jar\n',
    `${(4 * gib) / 1024}\n4096\n`,
    'ann\n',
    '/var/tmp/dcosctl-drill.x\n',
  ]
  let failureCount = 0
  const host: Host = {
    ...node('m1').host,
    async run() {
      const stdout = answers.shift()
      if (stdout === undefined) throw new Error(`failure ${++failureCount}`)
      return { exit: 0, stdout, stderr: '' }
    },
  }
  const files = await saveZookeeperFiles(await openFolderOrArchive(fixture('3.4.14-stopped')), scratch())
  const hosts = { ...ctx.hosts, host: async () => host }
  return prepareTrialRestoreOnMaster({ ...ctx, hosts }, 'm1', { files, treeBytes }, '/opt/zookeeper', () => {})
}

test('small files whose logs make a large tree need room for its snapshot', async () => {
  await expect(prepare(2 * gib)).rejects.toThrow('m1 has too little room for a drill')
})

test('a cleanup that fails too does not hide what went wrong first', async () => {
  await expect(prepare(0)).rejects.toThrow('failure 1')
})
