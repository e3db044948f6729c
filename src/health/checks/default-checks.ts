// The basic checks that `status` shares with `check`. It loads them without all others.
import { formatCount } from '../../base/text/format.ts'
import { getChroot } from '../../cluster/config/connect.ts'
import { listTopLevelZnodes, missingChrootSuggestion } from '../../cluster/discovery/top-znodes.ts'
import { formatChroot } from '../../formats/zookeeper/chroot.ts'
import { markAllAsRequiringFeature, type WithRequiredClusterFeature } from '../../plan/facts/cluster-kind.ts'
import type { HealthCheck } from '../checklist/health-check.ts'
import { basicHealthChecks } from './basic.ts'
import { ensembleHealthChecks } from './ensemble.ts'
import { membersHaveSameDataHealthCheck } from './same-data.ts'

const clientCanReadHealthCheck: HealthCheck = {
  id: 'zookeeper-readable',
  title: 'ZooKeeper: a client can read the top of the tree',
  category: 'zookeeper',
  severity: 'error',
  isBasic: true,
  source: 'https://zookeeper.apache.org/doc/current/zookeeperProgrammers.html#ch_zkSessions',
  why: 'Servers that say they are healthy may still refuse the login, or have lost the chroot of the connection string.',
  async ask({ ctx, fetchSrvr }) {
    const root = formatChroot(getChroot(ctx.file))
    const wanted = `a session that can read ${root}`
    if (!(await fetchSrvr()).some(serverAnswer => 'value' in serverAnswer))
      return { well: false, unknown: true, saw: "can't tell: no server serves", wanted }
    const topZnodes = await listTopLevelZnodes(ctx)
    return topZnodes
      ? { well: true, saw: `${formatCount(topZnodes.length, 'znode')} of applications directly below ${root}`, wanted }
      : { well: false, saw: `${root} does not exist`, wanted, remedy: missingChrootSuggestion }
  },
}

export const quickHealthChecks: readonly WithRequiredClusterFeature<HealthCheck>[] = [
  ...markAllAsRequiringFeature('plain-zookeeper', ensembleHealthChecks),
  { ...clientCanReadHealthCheck, needs: 'connection-string' },
  ...markAllAsRequiringFeature('dcos', basicHealthChecks),
  membersHaveSameDataHealthCheck,
]
