// Marathon. It keeps each item in state/CATEGORY/BUCKET/ID (mesosphere/marathon core/storage/store/impl/zk), and reads
// them only when it becomes the leader.

import { dcosUnits } from '../../../cluster/dcos/units.ts'
import { omitFalse } from '../../../plan/builders.ts'
import { lossNote, type Note } from '../../../plan/notes.ts'
import type { Application, ApplicationZnodes, RestoredInstallation } from './application.ts'
import { formatStopFirstNote, getZnodeName, listMatchingPaths, listServers } from './znodes.ts'

const instances = 'state/instance/*/*'

export const marathonApplication: Application = {
  id: 'marathon',
  name: 'Marathon',
  // Metronome has a framework id and instances too, but no groups.
  markerPaths: ['state/framework-id', 'state/group'],
  dcosInstallation: { root: '/marathon', stop: `systemctl stop ${dcosUnits.marathon} on all masters` },
  znodes: [instances, 'state/framework-id', 'state/group', 'leader-curator/*', 'leader'],
  serverZnodePatterns: ['leader-curator/*'],
  nameServer: (serverZnodePath, znodes) => znodes.get(serverZnodePath)?.text || getZnodeName(serverZnodePath),
  assess: installations =>
    installations.map(installation => ({
      notes: installation.mode === 'whole' ? describeInstances(installation) : [askToStop(installation)],
    })),
}

const askToStop = ({ root, stopInstruction, live }: RestoredInstallation): string =>
  formatStopFirstNote(
    root,
    "Marathon's apps, instances and election",
    stopInstruction ?? 'every server of this Marathon',
    listServers(marathonApplication, live),
  )

/** Marathon deletes an item by emptying its znode. */
const listInstances = (znodes: ApplicationZnodes): ReadonlySet<string> =>
  new Set(listMatchingPaths(znodes, instances).filter(instanceZnodePath => znodes.get(instanceZnodePath)?.text))

const countMissing = (instancePaths: ReadonlySet<string>, otherInstancePaths: ReadonlySet<string>): number =>
  [...instancePaths].filter(instancePath => !otherInstancePaths.has(instancePath)).length

function describeInstances({ backup: backupZnodes, live: liveZnodes }: RestoredInstallation): readonly Note[] {
  if (liveZnodes.size === 0) return []
  const backupInstancePaths = listInstances(backupZnodes)
  const liveInstancePaths = listInstances(liveZnodes)
  const started = countMissing(liveInstancePaths, backupInstancePaths)
  const endedInstanceCount = countMissing(backupInstancePaths, liveInstancePaths)
  return omitFalse<Note>(
    started > 0 &&
      lossNote(`${started} instances were started since then. Marathon will not know them and will kill their tasks.`, [
        { what: 'the end of instances that were started since the backup', count: started },
      ]),
    endedInstanceCount > 0 && `${endedInstanceCount} instances have ended since then. Marathon will start them again.`,
  )
}
