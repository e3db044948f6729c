// The masters of Mesos. They keep only their election and the members of their replicated logs in ZooKeeper
// (apache/mesos zookeeper/group.cpp).

import { refusedError } from '../../../base/errors.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { mesosLogReplicaZnodePaths } from '../../../clients/zookeeper/protected-paths.ts'
import { dcosUnits } from '../../../cluster/dcos/units.ts'
import { applicationLayouts } from '../../../formats/zookeeper/applications.ts'
import { isAtOrBelow } from '../../../formats/zookeeper/znode-path.ts'
import type { Application } from './application.ts'
import { formatStopFirstNote, getZnodeName, listServers } from './znodes.ts'

export const mesosApplication: Application = {
  ...applicationLayouts.mesos,
  dcosInstallation: { root: '/mesos', stop: `systemctl stop ${dcosUnits.mesosMaster} on all masters` },
  znodes: ['log_replicas/*', 'overlay_log_replicas'],
  serverZnodePatterns: ['log_replicas/*'],
  // The data is the address of a process, such as log-replica(1)@10.0.0.11:5050.
  nameServer: (replicaPath, znodes) => znodes.get(replicaPath)?.text?.split('@')[1] ?? getZnodeName(replicaPath),
  // After a whole restore the masters elect a leader again by themselves.
  assess: installations =>
    installations
      .filter(({ mode }) => mode !== 'whole')
      .map(({ root, stopInstruction, live }) => ({
        notes: [
          formatStopFirstNote(
            root,
            'the election of the Mesos masters',
            stopInstruction ?? 'every master of this Mesos',
            listServers(mesosApplication, live),
          ),
        ],
      })),
}

/**
 * A restored member of a replicated log would count towards the quorum, but never answer.
 * @throws DcosctlError REFUSED for a path in a list of members
 */
export function refuseMesosLogMembers(restorePath: string): void {
  if (mesosLogReplicaZnodePaths.some(logReplicasPath => isAtOrBelow(restorePath, logReplicasPath)))
    throw refusedError(
      `${restorePath} lists the members of Mesos' replicated log. The masters write it themselves, so it can't be restored.`,
      suggest`restore the log itself:  dcosctl restore BACKUP --only replicated-log`,
    )
}
