// Masters that are folders, with a simulated ZooKeeper on each: it answers `srvr` from its files while its unit is active.

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { Duplex } from 'node:stream'
import { pack } from 'tar-stream'
import { PortClosedError } from '../../../src/clients/ssh/errors.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { dcosZookeeperServerSettings } from '../../../src/cluster/dcos/service-data.ts'
import { OPEN_ACL } from '../../../src/formats/zookeeper/acl.ts'
import { AclIdTable } from '../../../src/formats/zookeeper/acl-ids.ts'
import { encodeSnapshot } from '../../../src/formats/zookeeper/write-snapshot.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { createBackupWriter } from '../../../src/store/backup-writer.ts'
import { bytesToStream, readStreamToBuffer } from '../../../src/store/bytes.ts'
import { ownKey } from '../../utils/signing.ts'
import { logFile } from '../formats/zookeeper/write-files.ts'
import { type FolderMaster, folderMasters } from '../operations/restore/databases/folder-masters.ts'
import { contentOf } from '../store/content-of.ts'
import { circumstances } from '../store/sample-backup.ts'

export const backup = '2026-11-20T020000Z-7f3a'
export const { root, dataDir } = dcosZookeeperServerSettings
const { dataLogDir } = dcosZookeeperServerSettings

/** Parents come first. Null is an ephemeral znode. */
export type Znodes = Record<string, string | Buffer | null>

export const solrAt = (root: string): Znodes => ({
  [root]: '',
  [`${root}/aliases.json`]: '',
  [`${root}/live_nodes`]: '',
  [`${root}/collections`]: '',
  [`${root}/collections/c`]: '',
  [`${root}/collections/c/state.json`]: '{"c":{"shards":{"s":{"replicas":{"r":{"core":"newer"}}}}}}',
})

export function snapshotOf(znodes: Znodes): Promise<Buffer> {
  const acls = new AclIdTable()
  acls.idOfShared(OPEN_ACL)
  const stat = {
    czxid: 1n,
    mzxid: 1n,
    pzxid: 1n,
    ctime: 1,
    mtime: 1,
    version: 0,
    cversion: 0,
    aversion: 0,
    children: 0,
  }
  async function* batches() {
    yield Object.entries({ '': '', '/zookeeper': '', '/zookeeper/quota': '', ...znodes }).map(
      ([path, text]) =>
        [
          path,
          { ...stat, data: Buffer.from(text ?? ''), acl: OPEN_ACL, ephemeralOwner: text === null ? 7n : 0n },
        ] as const,
    )
  }
  return readStreamToBuffer(encodeSnapshot(acls, batches()), 1e6)
}

/** @param groups Marathon's root group, as its API gives it */
export async function backUp(ctx: ClusterContext, znodes: Znodes, groups?: unknown): Promise<void> {
  const { cluster } = ctx.file
  const store = await ctx.store()
  const writer = createBackupWriter({ store, cluster, encryption: 'none', backup, readBack: false, signedBy: ownKey })
  const tar = pack()
  tar.entry({ name: './zookeeper/snapshot/version-2/snapshot.100000000' }, await snapshotOf(znodes))
  tar.finalize()
  await writer.object('zookeeper/files.tar', bytesToStream(await readStreamToBuffer(tar, 1e6)), () =>
    contentOf('zookeeper-files', { exactAt: '0x100000000', fuzzEnd: '0x100000000' }),
  )
  await writer.object('nodes/m1.tar', bytesToStream(Buffer.alloc(1024)), () =>
    contentOf('node-files', { version: '2.1.1' }),
  )
  if (groups)
    await writer.object('marathon/groups.json', bytesToStream(Buffer.from(JSON.stringify(groups))), () =>
      contentOf('known-hosts'),
    )
  await writer.commit(circumstances)
}

export async function writeData(master: FolderMaster, znodes: Znodes, epoch = 5): Promise<void> {
  master.write(`${dataDir}/version-2/currentEpoch`, String(epoch))
  writeFileSync(master.path(`${dataDir}/version-2/snapshot.${epoch.toString(16)}00000000`), await snapshotOf(znodes))
  master.serviceFolder(`${dataLogDir}/version-2`)
  logSession(master)
}

/** As a server does once it has a client. Returns its zxid. */
function logSession(master: FolderMaster): bigint {
  const zxid = BigInt(`0x${newestSnapshot(master).slice('snapshot.'.length)}`) + 1n
  const path = master.path(`${dataLogDir}/version-2/log.${zxid.toString(16)}`)
  if (existsSync(path)) return zxid
  writeFileSync(path, logFile([{ session: 7n, zxid, time: 1, type: -10, body: Buffer.alloc(4) }], 8192))
  master.serviceFolder(root)
  return zxid
}

const newestSnapshot = (master: FolderMaster) =>
  readdirSync(master.path(`${dataDir}/version-2`))
    .filter(name => name.startsWith('snapshot.'))
    .sort()
    .at(-1) ?? ''

const isActive = (master: FolderMaster) => master.read('/run/dcos/units/dcos-exhibitor').trim() === 'active'

/** Leads four-letter words one way, and sessions another. */
export async function byFirstBytes(forWords: () => Promise<Duplex>, forSessions: () => Promise<Duplex>) {
  let far: Promise<Duplex> | undefined
  const line: Duplex = new Duplex({
    read() {},
    async write(bytes: Buffer, _encoding, done) {
      far ??= (bytes.length === 4 ? forWords() : forSessions()).then(opened =>
        opened
          .on('data', answer => line.push(answer))
          .on('end', () => line.push(null))
          .on('error', () => line.destroy())
          .on('close', () => opened.readableEnded || line.destroy()),
      )
      ;(await far).write(bytes)
      done()
    },
    destroy(error, done) {
      void far?.then(opened => opened.destroy())
      done(error)
    },
  })
  return line
}

/** @param openSession leads to a real server, for all that is no four-letter word */
export async function zookeeperMasters(count: number, live: Znodes, openSession: () => Promise<Duplex>) {
  const world = folderMasters(count)
  for (const master of world.all) {
    await writeData(master, live)
    master.write('/run/dcos/units/dcos-exhibitor', 'active\n')
    // As systemd does, it runs the guard before the unit.
    const settle = 'for file in /var/lib/dcosctl/*/restore-zookeeper/settle; do last=$file; done; sh "$last"'
    master.program(
      '/run/dcos/units/dcosctl-settle-dcos-exhibitor.start',
      `rm /run/dcos/units/dcosctl-settle-dcos-exhibitor; ${settle}`,
    )
    master.program('/run/dcos/units/dcos-exhibitor.start', settle)
  }
  function connect(name: string) {
    const master = world.master(name)
    if (!isActive(master)) throw new PortClosedError(name, { what: 'nothing listens' })
    const node = world.fake.node(name)
    node.zxid = logSession(master)
    return byFirstBytes(() => node.host.connect(2181, { timeoutMs: 1000 }), openSession)
  }
  const host = async (name: string) => ({ ...(await world.ctx.hosts.host(name)), connect: async () => connect(name) })
  return {
    ...world,
    ctx: { ...world.ctx, hosts: { ...world.ctx.hosts, host } },
    /** For each master, which of these words its data holds, or that it is down. */
    serves: (...words: string[]) =>
      world.all.map(master => {
        const bytes = readFileSync(master.path(`${dataDir}/version-2/${newestSnapshot(master)}`))
        return isActive(master) ? words.filter(word => bytes.includes(word)).join() : 'down'
      }),
    hasStopped: () => world.all.some(master => master.read('/run/dcos/units/log').includes('stop dcos-exhibitor')),
  }
}

/** No server loads the restored data here, so no znode of it can be sampled. Gates give up after two questions. */
export const withoutSample = (plan: DcosPlan): DcosPlan =>
  JSON.parse(JSON.stringify(plan), (key, value) =>
    key === 'sample' ? [] : value?.every && value?.within ? { within: 2, every: 1, steady: 0 } : value,
  )
