// Measures the znodes, apps and jobs that the cluster has now, to compare them with what is normal.
import { OperationError } from '../../base/errors.ts'
import { fetchAppStatuses } from '../../clients/marathon/marathon.ts'
import { fetchAllJobs } from '../../clients/metronome/metronome.ts'
import type { BatchClient } from '../../clients/zookeeper/batch/client.ts'
import { countDescendants, countLastingZnodes, type WalkedCount } from '../../clients/zookeeper/walk/count-znodes.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { pathToByteString } from '../../formats/zookeeper/znode-path.ts'
import { type Census, type Copy, sumOf, takeCensus } from '../../store/census.ts'
import { type CountedPart, exactSize, findLoss, type NormalSize, type PartSize, shrinkLimit } from '../../store/loss.ts'
import type { NormalSizes } from '../../store/normal-size.ts'
import { isCounted } from '../../store/unit-loss.ts'
import { getChroot } from '../config/connect.ts'
import { type ClusterContext, listMasterNames } from '../context/cluster-context.ts'
import { findMarathonLeader } from './marathon/marathon.ts'
import { findMetronomeLeader } from './marathon/metronome.ts'
import { addUninstalledServices } from './marathon/uninstalled-services.ts'
import { withBatchClient } from './zookeeper/zookeeper-batch-client.ts'
import { fetchZookeeperMntrCounters, fetchZookeeperState } from './zookeeper/zookeeper-server.ts'

export interface LiveSize extends PartSize {
  /** Set if a loss is neither certain nor unlikely. */
  readonly isInDoubt?: true
}

type Lately = Pick<NormalSizes, 'otherZnodes' | 'copies'>

/** @throws if the service does not answer */
export async function measureLivePart(
  ctx: ClusterContext,
  part: CountedPart,
  normal: NormalSize,
  lately: Lately,
): Promise<LiveSize> {
  if (part === 'znodes') return measureLiveTree(ctx, normal, lately)
  if (part === 'jobs') return exactSize((await fetchAllJobs((await findMetronomeLeader(ctx)).metronome)).length)
  return exactSize((await fetchAppStatuses((await findMarathonLeader(ctx)).marathon)).filter(app => !app.isPod).length)
}

/** The root counts twice, beside `/zookeeper`, its `quota`, and from 3.5 on its `config`. */
const ownZnodes = { atLeast: 4, atMost: 20 }

/** The most znodes that a check looks at. */
const maxVisits = 10_000

/** A loss on one server is a disagreement instead. @throws OperationError */
async function findServerWithMostZnodes(ctx: ClusterContext) {
  const answers = await Promise.allSettled(
    listMasterNames(ctx).map(async name => ({ name, ...(await fetchZookeeperState(ctx, name)) })),
  )
  const [server] = answers
    .flatMap(answer => (answer.status === 'fulfilled' ? answer.value : []))
    .toSorted((a, b) => (b.znodes ?? 0) - (a.znodes ?? 0))
  if (server?.znodes === undefined) throw new OperationError('no server says how many znodes it has')
  return { ...server, znodes: server.znodes }
}

type Server = Awaited<ReturnType<typeof findServerWithMostZnodes>>

const askServer = <T>(ctx: ClusterContext, { name }: Server, work: (client: BatchClient) => Promise<T>) =>
  withBatchClient(ctx, work, { masters: [name] }).catch(() => undefined)

/** Counts the units that are small enough to be walked. For the others, the server's total is an upper bound. */
async function measureLiveTree(ctx: ClusterContext, normal: NormalSize, lately: Lately): Promise<LiveSize> {
  const server = await findServerWithMostZnodes(ctx)
  const essentials = (normal.census?.units ?? []).flatMap(unit => unit.essentials ?? []).map(pathToByteString)
  const walked = await askServer(ctx, server, client => countLastingZnodes(client, maxVisits, essentials))

  const { lastingZnodes = 0, expiringZnodes = 0, topLevel } = walked?.tree.counts ?? {}
  const seen = { atLeast: lastingZnodes - expiringZnodes, zxid: formatHex(server.zxid), ...(topLevel && { topLevel }) }
  const bound =
    walked?.unfinished.size === 0
      ? { atMost: lastingZnodes }
      : await findUpperBound(ctx, server, normal, { ...lately, lastingZnodes })
  const census = toLiveCensus(walked, lately.copies, bound.atMost)
  return { ...seen, ...bound, census: await addUninstalledServices(ctx, census, normal.census) }
}

function toLiveCensus(walked: WalkedCount | undefined, copies: readonly Copy[], atMost: number): Census {
  if (!walked) return { units: [], others: { atLeast: 0, atMost: 0 }, uncounted: { atMost, has: () => true } }
  const census = takeCensus(walked.tree, copies)
  if (walked.unfinished.size === 0) return census

  const has = (path: string) => walked.unfinished.has(pathToByteString(path))
  const units = census.units.filter(unit => isCounted({ ...census, uncounted: { atMost, has } }, unit))
  const counted = sumOf(units, ({ withRoutine = 0 }) => withRoutine)
  return { ...census, units, uncounted: { atMost: Math.max(0, atMost - counted), has } }
}

/** The server's count includes the znodes of sessions. Where those could hide a loss, `mntr` is asked for them. */
async function findUpperBound(
  ctx: ClusterContext,
  server: Server,
  normal: NormalSize,
  { lastingZnodes, otherZnodes = 0 }: Lately & { readonly lastingZnodes: number },
): Promise<Pick<LiveSize, 'atMost' | 'isInDoubt'>> {
  const limit = ctx.file.checks.limits[shrinkLimit.id]
  const isLoss = (atMost: number) =>
    findLoss('znodes', { atMost, zxid: formatHex(server.zxid) }, normal, limit) !== undefined
  const hasChroot = getChroot(ctx.file) !== ''
  const canCountChroot = hasChroot && !/^3\.[0-5]\./.test(server.version ?? '3.4.')
  const inChroot = canCountChroot ? await askServer(ctx, server, countDescendants) : undefined
  const atMost = inChroot ?? Math.max(0, server.znodes - ownZnodes.atLeast)
  if (!isLoss(lastingZnodes) || isLoss(atMost)) return { atMost }

  const counters = hasChroot ? undefined : await fetchZookeeperMntrCounters(ctx, server.name).catch(() => undefined)
  const [total, ephemerals] = ['zk_znode_count', 'zk_ephemerals_count'].map(name => Number(counters?.get(name)))
  const lasting = (total ?? Number.NaN) - (ephemerals ?? Number.NaN) - ownZnodes.atLeast
  if (!Number.isNaN(lasting)) return { atMost: Math.max(0, lasting) }

  const isOwnCount = !hasChroot || inChroot !== undefined
  const looksFine = isOwnCount && !isLoss(Math.max(0, atMost - otherZnodes - ownZnodes.atMost))
  return { atMost, ...(!looksFine && { isInDoubt: true }) }
}
