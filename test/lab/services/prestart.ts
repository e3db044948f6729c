// What DC/OS' units do in ZooKeeper before they start. Usage: prestart.ts cluster-id|dcos-etcd|dcos-cockroach SERVER
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { renameSync, writeFileSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { clusterIdFile, createClusterIdZnode } from './cluster-id.ts'
import { readNodeConfig } from './node-config.ts'
import { ZookeeperSession } from './zookeeper-session.ts'

const [what, server] = process.argv.slice(2)
const { role, address } = readNodeConfig()

/** A master offers a new id, an agent none. Both then overwrite their file (dcos/dcos dcos_internal_utils/bootstrap.py). */
async function takeClusterId(session: ZookeeperSession): Promise<void> {
  if (role === 'master') await createClusterIdZnode(session, randomUUID())
  const id = await session.read('/cluster-id')
  const draft = `${clusterIdFile}.${process.pid}`
  writeFileSync(draft, `${id}\n`, { mode: 0o644 })
  renameSync(draft, clusterIdFile)
}

const session = new ZookeeperSession([`${server}:2181`], 10_000)
try {
  await once(session, 'connected', { signal: AbortSignal.timeout(15_000) })
  if (what === 'dcos-etcd') await (await import('./etcd-discovery.ts')).joinEtcd(session, address)
  else if (what === 'dcos-cockroach')
    await (await import('./cockroach-register.ts')).registerCockroach(session, address)
  else await takeClusterId(session)
} catch (error) {
  console.error(`${what}: ${error instanceof Error ? error.message : error}`)
  process.exitCode = 1
}
await session.close()
flushCompileCache()
