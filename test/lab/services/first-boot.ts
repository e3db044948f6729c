// A lab starts as a cluster that has been in use: with a known id, two apps and two jobs. That is put in once.
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { createClusterIdZnode } from './cluster-id.ts'
import { etcdMemberList } from './etcd-discovery.ts'
import { keepFirstApps, marathonSettingsOf } from './marathon-store.ts'
import { formatMemberList } from './member-list.ts'
import { MetronomeJobs } from './metronome-jobs.ts'
import { firstBootFile, installedVersion, isSince, type NodeConfig, nodePath } from './node-config.ts'
import { ZookeeperSession } from './zookeeper-session.ts'

/** Waits for a quorum. The master's other units wait for its end, and Mesos for all masters. */
export async function fillZookeeper(config: NodeConfig): Promise<void> {
  const session = new ZookeeperSession([`${config.address}:2181`], 10_000)
  try {
    await once(session, 'connected')
    await createClusterIdZnode(session, config.clusterId)
    const masters = config.masters.map(({ address }) => address)
    const version = installedVersion(config)
    if (config.databases && isSince(version, 2, 1)) await session.ensure(etcdMemberList, formatMemberList(masters))
    if (config.address === masters[0]) {
      await keepFirstApps(session, new Date(), marathonSettingsOf(config))
      await MetronomeJobs.keepFirstJobs(session)
    }
    rmSync(nodePath(config, firstBootFile))
  } finally {
    await session.close()
  }
}
