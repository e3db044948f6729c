// One measured copy of ZooKeeper files from a node into S3, by the parts that a backup is made of: hot copy over SSH, decoding on the way, zstd, upload, reading back.
// What is left out is constant: the plan, the claim, the questions to the living server.

import { decodeWhileCopying } from '../../src/backup/objects/object-source.ts'
import { createHostPool, defaultLoginTimeoutAndKeepalive } from '../../src/clients/ssh/host-pool.ts'
import { decodeZookeeperArchive } from '../../src/formats/zookeeper/decode-archive.ts'
import { zookeeperCopyScript } from '../../src/formats/zookeeper/hot-copy.ts'
import { createBackupWriter } from '../../src/store/backup-writer.ts'
import { contentOf } from '../unit/store/content-of.ts'
import { benchStore, cluster, readSettings } from './bench-store.ts'

const [file = '', backup = '', readBack = ''] = process.argv.slice(2)
const { node, ssh, s3 } = readSettings(file)
const hosts = createHostPool({
  nodes: [{ name: node.name, host: node.address, address: node.address }],
  ssh: { user: ssh.user, identities: [ssh.identityFile], knownHosts: [ssh.knownHostsFile], config: '/dev/null' },
  pulse: defaultLoginTimeoutAndKeepalive,
  afterLogin: async () => {},
})
const writer = createBackupWriter({
  store: await benchStore(s3),
  cluster,
  backup,
  encryption: 'none',
  readBack: readBack === 'read-back',
  signedBy: 'nobody',
})
const started = new Date().toISOString()
try {
  const host = await hosts.host(node.name)
  const stdout = await host.stream(zookeeperCopyScript, {
    purpose: 'a test',
    runAs: 'root',
    variables: { root: node.files },
    idleTimeoutMs: 60_000,
  })
  const { stream, result } = decodeWhileCopying(stdout, copy => decodeZookeeperArchive(copy, { fuzzEnd: 0n }))
  const object = await writer.object('zookeeper/files.tar', stream, () => contentOf('zookeeper-files'))
  const { exactAt, notes } = result()
  if (exactAt === undefined) throw new Error(`not exact: ${JSON.stringify(notes)}`)
  const finished = new Date().toISOString()
  await writer.commit({ dcosctl: 'bench', started, finished, host: 'bench', way: 'files', absent: [] })
  process.stdout.write(`${JSON.stringify({ bytes: object.bytes, plainBytes: object.plainBytes })}\n`)
} finally {
  await hosts.close()
}
