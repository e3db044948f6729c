// Marathon. It keeps each item in state/CATEGORY/BUCKET/ID (mesosphere/marathon core/storage/store/impl/zk), and reads
// them only when it becomes the leader.

import { formatCount } from '../../../base/text/format.ts'
import { parseMarathonTaskId } from '../../../clients/marathon/task-id.ts'
import { hasInstanceEnded, listJsonTexts } from '../../../cluster/dcos/scheduler-znodes.ts'
import { dcosUnits } from '../../../cluster/dcos/units.ts'
import { applicationLayouts } from '../../../formats/zookeeper/applications.ts'
import { omitFalse } from '../../../plan/builders.ts'
import { restartedTasksLoss, toLoss } from '../../../plan/losses.ts'
import { lossNote, type Note, stopNote } from '../../../plan/notes.ts'
import { type Risk, riskNote } from '../../../plan/risks.ts'
import { appIdSchema } from '../../../plan/values.ts'
import { loseVolumesRisk } from '../../../plan/volumes.ts'
import type { Application, ApplicationZnodes, RestoredInstallation } from './application.ts'
import { formatNamesForNote, getRestoredZnode, getZnodeName, listMatchingPaths } from './znodes.ts'

const instances = 'state/instance/*/*'

export const marathonApplication: Application = {
  ...applicationLayouts.marathon,
  dcosInstallation: { root: '/marathon', stop: `systemctl stop ${dcosUnits.marathon} on all masters` },
  znodes: [instances, 'state/framework-id', 'state/group', 'leader-curator/*', 'leader'],
  serverZnodePatterns: ['leader-curator/*'],
  nameServer: (serverZnodePath, znodes) => znodes.get(serverZnodePath)?.text || getZnodeName(serverZnodePath),
  riskNames: [loseVolumesRisk],
  assess: (installations, { knowsAgents, knowsTasks = false }) =>
    installations.map(installation => {
      const risks = knowsAgents ? [] : findVolumeRisk(installation)
      return { notes: [...risks.map(riskNote), ...describeInstances(installation, knowsTasks)] }
    }),
}

/** Marathon deletes an item by emptying its znode. */
const readInstances = (znodes: ApplicationZnodes) =>
  listMatchingPaths(znodes, instances).flatMap(path => {
    const json = znodes.get(path)?.text
    if (!json) return []
    const hasEnded = hasInstanceEnded(json)
    const [tasks, volumes] = [listJsonTexts(json, 'taskId'), listJsonTexts(json, 'persistenceId')]
    return { path, app: parseMarathonTaskId(getZnodeName(path))?.app ?? '', hasEnded, tasks, volumes }
  })

const groupRunning = (all: ReturnType<typeof readInstances>) =>
  Map.groupBy(
    all.filter(({ app, hasEnded }) => !hasEnded && appIdSchema.safeParse(app).success),
    ({ app }) => app,
  )

/** A task that is started again keeps its instance, and gets a new id. Marathon kills a task whose id it does not know. */
function describeInstances(installation: RestoredInstallation, knowsTasks: boolean): readonly Note[] {
  if (installation.live.size === 0) return []
  const restored = [...installation.backup.keys(), ...installation.live.keys()].flatMap(path => {
    const znode = getRestoredZnode(installation, path)
    return znode ? [[path, znode] as const] : []
  })
  const [backup, live] = [readInstances(new Map(restored)), readInstances(installation.live)]
  const [backupPaths, livePaths] = [backup, live].map(all => new Set(all.map(({ path }) => path)))
  const knownTasks = new Set(backup.flatMap(({ tasks }) => tasks))
  const started = live.filter(({ path }) => !backupPaths?.has(path))
  const restarted = live.filter(
    ({ path, hasEnded, tasks }) => backupPaths?.has(path) && !hasEnded && tasks.some(id => !knownTasks.has(id)),
  )
  const killed = new Set([...started, ...restarted])
  const emptiedApps = [...groupRunning(live)].flatMap(([app, running]) =>
    running.every(each => killed.has(each)) ? app : [],
  )
  const endedCount = backup.filter(({ path, volumes }) => !livePaths?.has(path) && volumes.length === 0).length
  return omitFalse<Note>(
    started.length > 0 &&
      lossNote(
        `${formatCount(started.length, 'instance')} ${started.length === 1 ? 'was' : 'were'} started since then. Marathon will not know them and will kill their tasks.`,
        [{ what: 'the end of instances that were started since the backup', count: started.length }],
      ),
    restarted.length > 0 &&
      lossNote(
        `Since then, ${formatCount(restarted.length, 'older instance')} got a new task. Marathon will kill those tasks too, and start them again.`,
        [toLoss(restartedTasksLoss, restarted.length)],
      ),
    emptiedApps.length > 0 &&
      !knowsTasks &&
      stopNote(`These apps lose all their instances at once: ${formatNamesForNote(emptiedApps.toSorted())}.`),
    endedCount > 0 &&
      `${formatCount(endedCount, 'instance')} ${endedCount === 1 ? 'has' : 'have'} ended since then. Marathon will start them again.`,
  )
}

/** Without Mesos to ask, the live instances are all that shows the volumes. A restored root group lacks newer apps. */
function findVolumeRisk(installation: RestoredInstallation): readonly Risk[] {
  const backupApps = new Set(readInstances(installation.backup).map(({ app }) => app))
  const losesApps = installation.mode !== 'merge' && installation.covers('state/group/2/root')
  const lost = readInstances(installation.live)
    .filter(({ path, app }) => !getRestoredZnode(installation, path)?.text || (losesApps && !backupApps.has(app)))
    .flatMap(({ volumes }) => volumes)
  if (lost.length === 0) return []
  const description = `The Marathon at ${installation.root} will destroy the persistent volumes that its restored data does not know`
  const ways = ["first copy their folders, in volumes/roles below each agent's work_dir"]
  return [{ name: loseVolumesRisk, description, items: lost, extent: lost, ways }]
}
