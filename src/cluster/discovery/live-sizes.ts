// Measures the znodes, apps and jobs that the cluster has now, to compare them with what is normal.
import { OperationError } from '../../base/errors.ts'
import { fetchAppStatuses } from '../../clients/marathon/marathon.ts'
import { fetchAllJobs } from '../../clients/metronome/metronome.ts'
import type { BatchClient } from '../../clients/zookeeper/batch/client.ts'
import { countDescendants, countLastingZnodes, listTopLevelPaths } from '../../clients/zookeeper/walk/count-znodes.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { describeTopLevel } from '../../formats/zookeeper/lasting-znodes.ts'
import { type CountedPart, exactSize, findLoss, type NormalSize, type PartSize, shrinkLimit } from '../../store/loss.ts'
import { getChroot } from '../config/connect.ts'
import { type ClusterContext, listMasterNames } from '../context/cluster-context.ts'
import { findMarathonLeader } from './marathon.ts'
import { findMetronomeLeader } from './metronome.ts'
import { withBatchClient } from './zookeeper-batch-client.ts'
import { fetchZookeeperMntrCounters, fetchZookeeperState } from './zookeeper-server.ts'

export interface LiveSize extends PartSize {
  /** Set if a loss is neither certain nor unlikely. */
  readonly isInDoubt?: true
}

/** @throws if the service does not answer */
export async function measureLivePart(
  ctx: ClusterContext,
  part: CountedPart,
  normal: NormalSize,
  otherZnodes = 0,
): Promise<LiveSize> {
  if (part === 'znodes') return measureLiveTree(ctx, normal, otherZnodes)
  if (part === 'jobs') return exactSize((await fetchAllJobs((await findMetronomeLeader(ctx)).metronome)).length)
  return exactSize((await fetchAppStatuses((await findMarathonLeader(ctx)).marathon)).filter(app => !app.isPod).length)
}

/** The root counts twice, beside `/zookeeper`, its `quota`, and from 3.5 on its `config`. */
const ownZnodes = { atLeast: 4, atMost: 20 }

/** The most znodes that a check looks at. */
const maxVisits = 10_000

/**
 * Asks the server with the most znodes: a loss on one server is a disagreement instead. Its count includes the znodes
 * of sessions, so the tree is walked, or `mntr` is asked for them.
 * @param otherZnodes how many such znodes there were lately
 */
async function measureLiveTree(ctx: ClusterContext, normal: NormalSize, otherZnodes: number): Promise<LiveSize> {
  const answers = await Promise.allSettled(
    listMasterNames(ctx).map(async name => ({ name, ...(await fetchZookeeperState(ctx, name)) })),
  )
  const [server] = answers
    .flatMap(answer => (answer.status === 'fulfilled' ? answer.value : []))
    .toSorted((a, b) => (b.znodes ?? 0) - (a.znodes ?? 0))
  if (server?.znodes === undefined) throw new OperationError('no server says how many znodes it has')
  const onServer = <T>(work: (client: BatchClient) => Promise<T>) =>
    withBatchClient(ctx, work, { masters: [server.name] }).catch(() => undefined)
  const zxid = formatHex(server.zxid)
  const isLoss = (atMost: number) =>
    findLoss('znodes', { atMost, zxid }, normal, ctx.file.checks.limits[shrinkLimit.id]) !== undefined

  const hasChroot = getChroot(ctx.file) !== ''
  const inChroot =
    hasChroot && !/^3\.[0-5]\./.test(server.version ?? '3.4.') ? await onServer(countDescendants) : undefined
  const atMost = inChroot ?? Math.max(0, server.znodes - ownZnodes.atLeast)
  const isCounted = !hasChroot || inChroot !== undefined
  const looksFine = isCounted && !isLoss(Math.max(0, atMost - otherZnodes - ownZnodes.atMost))
  // New sessions may hide a loss even then. It is enough to see half of the tree, and no use to begin with a large one.
  const enough = !looksFine ? normal.atMost : isLoss(maxVisits) ? 0 : Math.floor(normal.atMost / 2) + 1
  const [walked, topLevelPaths] =
    (await onServer(client =>
      Promise.all([countLastingZnodes(client, enough, maxVisits), listTopLevelPaths(client)]),
    )) ?? []
  const topLevel = topLevelPaths && describeTopLevel(topLevelPaths).topLevel
  const seen = { zxid, ...(topLevel && { topLevel }) }
  const { lasting = 0, aboveEphemerals = 0, isComplete = false } = walked ?? {}
  const atLeast = lasting - aboveEphemerals
  if (isComplete) return { atLeast, atMost: lasting, ...seen }
  if (!isLoss(lasting) || isLoss(atMost)) return { atLeast, atMost, ...seen }
  const counters = hasChroot ? undefined : await fetchZookeeperMntrCounters(ctx, server.name).catch(() => undefined)
  const [total, ephemerals] = ['zk_znode_count', 'zk_ephemerals_count'].map(name => Number(counters?.get(name)))
  const counted = (total ?? Number.NaN) - (ephemerals ?? Number.NaN) - ownZnodes.atLeast
  if (Number.isNaN(counted)) return { atLeast, atMost, ...seen, ...(!looksFine && { isInDoubt: true }) }
  return { atLeast, atMost: Math.max(0, counted), ...seen }
}
