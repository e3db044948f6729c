// Knows the top-level znodes of a DC/OS cluster.
import { toPrintableLine } from '../../base/text/one-line.ts'

/**
 * Matches the znodes of ZooKeeper, DC/OS and dcosctl (dcos/dcos packages exhibitor, mesos, marathon, cosmos, cockroach,
 * etcd, calico; dcos/dcos-net dcos_dns_key_mgr.erl). SDK services use /dcos-service-<name>.
 */
const systemZnodePattern =
  /^\/(zookeeper|mesos|marathon|metronome|cosmos|cluster|cluster-id|dcos|cockroach|etcd|navstar_key|dcosctl|dcos-service-.+)$/

/** Returns true if a top-level znode belongs to the cluster itself. */
export const isDcosSystemZnode = (topLevelZnodePath: string): boolean => systemZnodePattern.test(topLevelZnodePath)

export const describeNonDcosZnodes = (foreignZnodePaths: readonly string[]): readonly string[] => [
  foreignZnodePaths.length === 0
    ? 'Foreign top-level znodes: none.'
    : `Foreign top-level znodes (not made by DC/OS): ${foreignZnodePaths.map(toPrintableLine).join(', ')}`,
]
