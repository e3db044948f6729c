// The basic checks that `status` shares with `check`. It loads them without all others.
import { formatCount } from '../../base/text/format.ts'
import { getChroot } from '../../cluster/config/connect.ts'
import { listTopLevelZnodes, missingChrootSuggestion } from '../../cluster/discovery/zookeeper/top-znodes.ts'
import { formatChroot } from '../../formats/zookeeper/chroot.ts'
import { markAllAsRequiringFeature, type WithRequiredClusterFeature } from '../../plan/facts/cluster-kind.ts'
import { failVerdict, passVerdict, unknownVerdict } from '../../plan/verdict.ts'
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
    const expected = `a session that can read ${root}`
    if (!(await fetchSrvr()).some(serverAnswer => 'value' in serverAnswer))
      return unknownVerdict("can't tell: no server serves", expected)
    const topZnodes = await listTopLevelZnodes(ctx)
    return topZnodes
      ? passVerdict(`${formatCount(topZnodes.length, 'znode')} of applications directly below ${root}`, expected)
      : failVerdict(`${root} does not exist`, expected, missingChrootSuggestion)
  },
}

export const quickHealthChecks: readonly WithRequiredClusterFeature<HealthCheck>[] = [
  ...markAllAsRequiringFeature('plain-zookeeper', ensembleHealthChecks),
  { ...clientCanReadHealthCheck, needs: 'connection-string' },
  ...markAllAsRequiringFeature('dcos', basicHealthChecks),
  membersHaveSameDataHealthCheck,
]
