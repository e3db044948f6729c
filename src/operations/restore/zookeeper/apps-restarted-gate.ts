// Checks that Marathon has caught up with its restored state. It asks Mesos, since Marathon counts ended tasks for a while.

import { errorMessage, ignoreMissing } from '../../../base/errors.ts'
import { mapParallel } from '../../../base/parallel.ts'
import { formatCount, formatShortList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { fetchAppHealth } from '../../../clients/marathon/app-health.ts'
import { fetchTasksWithResources } from '../../../clients/mesos/task-resources.ts'
import { NoNodeError, ZookeeperRefusedError } from '../../../clients/zookeeper/session/errors.ts'
import { openZookeeperSession } from '../../../clients/zookeeper/session/session.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { listJsonTexts } from '../../../cluster/dcos/scheduler-znodes.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon.ts'
import { getMesosLeaderClient } from '../../../cluster/discovery/mesos-leader.ts'
import { identifyTask } from '../../../cluster/discovery/task-snapshot.ts'
import { buildZookeeperSessionOptions } from '../../../cluster/discovery/zookeeper-session.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'

const maxOpenRequests = 256

/**
 * Returns the ids of the tasks in Marathon's instances. Marathon ends every other task, also a later one of the same
 * instance (mesosphere/marathon TaskStatusUpdateProcessorImpl.scala).
 */
export async function fetchKnownTaskIds(ctx: ClusterContext): Promise<ReadonlySet<string>> {
  const session = await openZookeeperSession(await buildZookeeperSessionOptions(ctx))
  const unlessGone = <T>(request: Promise<T>) => ignoreMissing(request, error => error instanceof NoNodeError)
  const listChildren = async (parent: string) =>
    ((await unlessGone(session.children(parent))) ?? []).map(name => `${parent}/${name}`)
  try {
    const paths = await Promise.all((await listChildren('/marathon/state/instance')).map(listChildren))
    const instances = await mapParallel(paths.flat(), maxOpenRequests, path => unlessGone(session.get(path)))
    return new Set(instances.flatMap(instance => listJsonTexts(Buffer.from(instance?.data ?? []).toString(), 'taskId')))
  } finally {
    await session.close()
  }
}

export const appsRestartedCheck: GateCheck<'apps-restarted'> = async ({ apps }, ctx) => {
  const wanted = 'the tasks that the restored Marathon wants, and no others'
  try {
    const { marathon, info } = await findMarathonLeader(ctx)
    const [liveApps, tasks] = await Promise.all([
      fetchAppHealth(marathon),
      getMesosLeaderClient(ctx).then(fetchTasksWithResources),
    ])
    const knownIds = await fetchKnownTaskIds(ctx)
    const running = tasks.filter(({ framework, outcome }) => framework.id === info.frameworkId && outcome === 'running')
    const unknownCount = running.filter(({ id }) => !knownIds.has(id)).length
    const serving = running.filter(({ id, isServing }) => isServing && knownIds.has(id))
    const servingByApp = Map.groupBy(
      serving.map(task => identifyTask({ ...task, framework: { name: 'marathon' } })),
      ({ service }) => service,
    )
    const wantedByApp = new Map(liveApps.map(({ id, instances }) => [id, instances]))
    const starting = apps.flatMap(({ id, instances }) => {
      const count = new Set(servingByApp.get(id)?.map(({ name }) => name)).size
      const wantedCount = Math.min(instances, wantedByApp.get(id) ?? 0)
      return count < wantedCount ? `${id} (${count} of ${wantedCount})` : []
    })
    const problems = [
      ...(starting.length > 0 ? [`Still starting: ${formatShortList(starting, ', ', 20)}`] : []),
      ...(unknownCount > 0 ? [`Marathon has yet to end ${formatCount(unknownCount, 'newer task')}`] : []),
    ]
    if (problems.length === 0) return { well: true, saw: `${formatCount(serving.length, 'task')} in Mesos`, wanted }
    return { well: false, onlyWarns: true, saw: problems.join('. '), wanted, remedy: suggest`see:  dcosctl status` }
  } catch (error) {
    // A whole restore needs no login to ZooKeeper, and its data is in place by now.
    const saw = `Can't tell whether the apps run again: ${errorMessage(error)}`
    return error instanceof ZookeeperRefusedError
      ? { well: true, saw, wanted, warning: saw }
      : { well: false, unknown: true, onlyWarns: true, saw, wanted }
  }
}
