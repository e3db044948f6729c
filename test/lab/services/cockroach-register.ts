// Decides whether this master's simulated CockroachDB founds a cluster or joins one. Rules: dcos/dcos packages/cockroach, register.py.
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import {
  buildFirstStore,
  cockroachJoinFile,
  cockroachMemberList,
  cockroachStoreFile,
  findPeers,
  readStore,
  writeStore,
} from './cockroach-store.ts'
import { addToMemberList, readMemberList, takeLock } from './member-list.ts'
import type { ZookeeperSession } from './zookeeper-session.ts'

export async function registerCockroach(session: ZookeeperSession, address: string): Promise<void> {
  await session.ensure('/cockroach/locking')
  if (!(await readMemberList(session, cockroachMemberList)).includes(address)) {
    await takeLock(session, '/cockroach/lock')
    if ((await readMemberList(session, cockroachMemberList)).length === 0) await startWithoutJoin(address)
  }
  const nodes = await addToMemberList(session, cockroachMemberList, address)
  mkdirSync(dirname(cockroachJoinFile), { recursive: true })
  writeFileSync(cockroachJoinFile, nodes.join(','))
}

/** A store that is there stays in its cluster, and comes up only with a majority of that. */
async function startWithoutJoin(address: string): Promise<void> {
  const store = readStore()
  if (store && !(await findPeers(store)).hasQuorum) throw new Error('its store belongs to a cluster without a majority')
  if (store) return
  // The original writes as that user, and so fails in a folder that it does not own.
  execFileSync('runuser', ['-u', 'dcos_cockroach', '--', 'test', '-w', dirname(cockroachStoreFile)])
  writeStore(buildFirstStore(address))
  execFileSync('chown', ['dcos_cockroach:', cockroachStoreFile])
}
