// Warns about restoring znodes that running services of DC/OS write to. Mesos, which also runs without DC/OS,
// is in operations/restore/applications/. Schedulers are stopped instead (operations/restore/schedulers/).
import type { ByteString } from '../../formats/zookeeper/jute.ts'
import { isAtOrBelow } from '../../formats/zookeeper/znode-path.ts'
import { dcosUnits } from './units.ts'

const liveZnodeTrees: readonly ZnodeInUseWarning[] = [
  { path: '/cosmos', contents: "Cosmos' repositories", first: 'systemctl stop dcos-cosmos on all masters' },
  {
    path: '/cockroach',
    contents: "CockroachDB's membership; a stale entry keeps a replaced master out",
    first: `systemctl stop ${dcosUnits.iamDatabase} on all masters`,
  },
  {
    path: '/etcd',
    contents: "etcd's membership; a stale entry keeps a replaced master out",
    first: 'systemctl stop dcos-etcd on all masters',
  },
  {
    path: '/dcos',
    contents: "DC/OS' users and secrets",
    first: 'stop what reads them: dcos-bouncer, dcos-vault, dcos-ca on all masters',
  },
]

export interface ZnodeInUseWarning {
  readonly path: ByteString
  readonly contents: string
  /** The service that the operator should stop before the restore. */
  readonly first: string
}

/** Returns a warning for each running service that writes at, above or below this path. */
export const findZnodeInUseWarnings = (target: ByteString): readonly ZnodeInUseWarning[] =>
  liveZnodeTrees.filter(({ path }) => isAtOrBelow(target, path) || isAtOrBelow(path, target))
