// Where DC/OS keeps the id of a cluster.
import type { ZookeeperSession } from './zookeeper-session.ts'

export const clusterIdFile = '/var/lib/dcos/cluster-id'

/** The first id stays, and its ACL lets nobody change it. */
export const createClusterIdZnode = (session: ZookeeperSession, id: string): Promise<void> =>
  session.ensure('/cluster-id', id, 'read-only')
