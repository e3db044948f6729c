// Asks whether Marathon or Metronome has apps or jobs whose znodes are lost. A scheduler reads ZooKeeper only when it
// becomes the leader, so its memory is then the only copy, and the stop of any master can end that.

import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage, ignoreMissing } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { afterAbandoningRun } from '../../base/text/suggestion.ts'
import { fetchAppStatuses, type MarathonAppStatus } from '../../clients/marathon/marathon.ts'
import { fetchAllJobs } from '../../clients/metronome/metronome.ts'
import type { BatchClient } from '../../clients/zookeeper/batch/client.ts'
import { opCodes } from '../../clients/zookeeper/batch/protocol.ts'
import { NoNodeError } from '../../clients/zookeeper/session/errors.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import { findMetronomeLeader } from '../../cluster/discovery/marathon/metronome.ts'
import { withBatchClient } from '../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { listAncestors } from '../../formats/zookeeper/znode-path.ts'
import { suggestUndelete } from '../../plan/facts/undelete.ts'
import type { CheckVerdict } from '../../plan/types.ts'
import { passVerdict } from '../../plan/verdict.ts'

/** What a scheduler has only in its memory. */
interface Unstored {
  readonly scheduler: 'Marathon' | 'Metronome'
  readonly ids: readonly string[]
  /** The znode below which they belong. */
  readonly path: string
}

/** Returns undefined for a znode that is missing. */
type ListChildren = (path: string) => Promise<readonly string[] | undefined>

const expected = 'znodes for all apps and jobs'

/** The time in which a scheduler has stored a change, or has forgotten what it has deleted. */
const settleMs = 1000

const listWith =
  (client: BatchClient): ListChildren =>
  async path => {
    const reply = await ignoreMissing(
      client.call(opCodes.getChildren, `list ${path}`, writer => writer.string(path).boolean(false)),
      error => error instanceof NoNodeError,
    )
    return reply?.vector(() => reply.string()) ?? undefined
  }

/** Marathon keeps each item in state/CATEGORY/BUCKET/ID, with `_` for each slash of an id. */
async function findUnstoredApps(list: ListChildren, apps: readonly MarathonAppStatus[]): Promise<Unstored | undefined> {
  const state = '/marathon/state'
  const listItems = async (category: string) => {
    const buckets = (await list(`${state}/${category}`)) ?? []
    return (await Promise.all(buckets.map(bucket => list(`${state}/${category}/${bucket}`)))).flatMap(ids => ids ?? [])
  }
  const categories = ['group', 'framework-id', 'apps', 'pods', 'instance'] as const
  const [groups = [], frameworkIds = [], appNames, podNames, instances = []] = await Promise.all(
    categories.map(listItems),
  )

  const toName = ({ id }: MarathonAppStatus) => id.slice(1).replaceAll('/', '_')
  const [storedApps, storedPods] = [new Set(appNames), new Set(podNames)]
  const withInstances = new Set(instances.map(name => name.slice(0, name.lastIndexOf('.'))))
  const running = apps.filter(({ tasksRunning }) => tasksRunning > 0)
  const unstoredByCategory = {
    apps: apps.filter(app => !app.isPod && !storedApps.has(toName(app))),
    pods: apps.filter(app => app.isPod && !storedPods.has(toName(app))),
    group: groups.includes('root') ? [] : apps,
    instance: running.filter(app => !withInstances.has(toName(app))),
    'framework-id': frameworkIds.length > 0 ? [] : running,
  }

  const lost = Object.entries(unstoredByCategory).filter(([, unstored]) => unstored.length > 0)
  if (!lost[0]) return undefined
  const ids = [...new Set(lost.flatMap(([, unstored]) => unstored.map(({ id }) => id)))]
  return { scheduler: 'Marathon', ids, path: lost.length === 1 ? `${state}/${lost[0][0]}` : state }
}

export async function findUnstoredJobs(list: ListChildren, jobIds: readonly string[]): Promise<Unstored | undefined> {
  const path = '/metronome/state/job-specs'
  const stored = new Set(await list(path))
  const ids = jobIds.filter(id => !stored.has(id))
  return ids.length > 0 ? { scheduler: 'Metronome', ids, path } : undefined
}

/** The deletion has begun at the highest znode that is missing. */
async function withPathOfDeletion(list: ListChildren, unstored: Unstored): Promise<Unstored> {
  for (const path of listAncestors(unstored.path)) if (!(await list(path))) return { ...unstored, path }
  return unstored
}

/** A scheduler that does not answer has nothing to lose, and other checks report it. */
async function findUnstored(ctx: ClusterContext): Promise<readonly Unstored[]> {
  const [apps, jobs] = await Promise.all([
    findMarathonLeader(ctx)
      .then(({ marathon }) => fetchAppStatuses(marathon))
      .catch(() => []),
    findMetronomeLeader(ctx)
      .then(({ metronome }) => fetchAllJobs(metronome))
      .catch(() => []),
  ])
  if (apps.length + jobs.length === 0) return []

  return withBatchClient(ctx, async client => {
    await client.sync()
    const list = listWith(client)
    const jobIds = jobs.map(({ id }) => id)
    const found = await Promise.all([findUnstoredApps(list, apps), findUnstoredJobs(list, jobIds)])
    return Promise.all(found.flatMap(unstored => (unstored ? withPathOfDeletion(list, unstored) : [])))
  })
}

function toVerdict(ctx: ClusterContext, lost: readonly [Unstored, ...Unstored[]]): CheckVerdict {
  const sentences = lost.map(
    ({ scheduler, ids, path }) =>
      `${scheduler} has ${formatShortList(ids)} only in its memory: znodes at ${path} are lost`,
  )
  const undelete = suggestUndelete(ctx.file, lost[0].path)
  return {
    passed: false,
    observed: `${sentences.join('. ')}. A scheduler forgets that when a master stops`,
    expected,
    differences: lost.map(({ scheduler }) => `${scheduler}'s znodes are lost`),
    ...(undelete && { suggestion: afterAbandoningRun(undelete) }),
    waiting: 'final',
  }
}

export async function checkSchedulersAreStored(
  ctx: ClusterContext,
  signal: AbortSignal,
): Promise<readonly CheckVerdict[]> {
  try {
    const first = await findUnstored(ctx)
    if (first.length === 0) return []

    await pause(settleMs, undefined, { signal })
    const lostBefore = new Set(first.flatMap(({ ids }) => ids))
    const [lost, ...alsoLost] = (await findUnstored(ctx)).filter(({ ids }) => ids.some(id => lostBefore.has(id)))
    return lost ? [toVerdict(ctx, [lost, ...alsoLost])] : []
  } catch (error) {
    signal.throwIfAborted()
    const warning = `can't tell whether the schedulers' znodes are complete: ${errorMessage(error).replace(/\.$/, '')}`
    return [passVerdict(warning, expected, warning)]
  }
}
