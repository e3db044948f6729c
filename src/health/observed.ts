// Fetches the data that health checks need, each item only once however many checks use it.

import { storeStates } from '../backup/copy/store-states.ts'
import { because } from '../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../base/parallel.ts'
import { apps, deployments } from '../clients/marathon/marathon.ts'
import { queued } from '../clients/marathon/queue.ts'
import { clusterInBrief, rolesWithFramework } from '../clients/mesos/cluster-in-brief.ts'
import { masterPort } from '../clients/mesos/master.ts'
import { masterMetrics, mesosFlags } from '../clients/mesos/master-metrics.ts'
import { memberNamed } from '../cluster/context/kind.ts'
import { masterNames, serviceOn, type World } from '../cluster/context/world.ts'
import { exhibitor } from '../cluster/dcos/exhibitor.ts'
import { adminRouterCertificate } from '../cluster/discovery/certificate.ts'
import { memberHost } from '../cluster/discovery/ensemble.ts'
import { answersAnybody } from '../cluster/discovery/from-here.ts'
import { leadingMarathon } from '../cluster/discovery/marathon.ts'
import { leadingMesos } from '../cluster/discovery/mesos-leader.ts'
import { catalogOf } from '../cluster/discovery/newest-backup.ts'
import { findStepProblem, nodeHost } from '../cluster/discovery/node-host.ts'
import { provesDown } from '../cluster/discovery/outage.ts'
import { someAgents } from '../cluster/discovery/some-agents.ts'
import { serverCounters, serverState } from '../cluster/discovery/zookeeper-server.ts'
import { upkeepOf } from '../cluster/ensemble/upkeep.ts'
import type { Check } from '../plan/checks.ts'
import type { NodeName } from '../plan/types.ts'
import { checkers } from '../runs/checks.ts'
import type { AssessedBackup, Catalog } from '../store/catalog.ts'
import { findDeletedBackupsHint } from '../store/deleted-backups.ts'
import { findEarlier, findNewestGood } from '../store/newest-good.ts'
import { backupPlace } from './backup-place.ts'
import { nightlyHere } from './backup-status.ts'
import type { Reading } from './history.ts'

/** The answer of one node, or why there is none. */
export type OfNode<T> = { readonly node: NodeName } & (
  | { readonly value: T }
  | { readonly trouble: string; readonly isDown?: boolean }
)

/** The earlier readings that `--since` compares with. */
export interface Past {
  /** Readings that were recorded on this machine, oldest first. */
  readonly past: readonly Reading[]
  /** The length in seconds of the recent period that is compared with the time before it. */
  readonly period: number
}

export type Observed = ReturnType<typeof observe>

export function observe(world: World, signal: AbortSignal, { past, period }: Past) {
  const masters = masterNames(world)
  const leader = remembered(() => leadingMesos(world))
  const marathon = remembered(async () => (await leadingMarathon(world)).marathon)
  const onMasters = <T>(ask: (master: NodeName) => Promise<T>) => remembered(() => askEach(masters, ask))
  /** Each master's clock, memory, disks and journal. */
  const masterHosts = onMasters(master => nodeHost(world, master))
  /** The sample of active agents to log in to; `rest` describes the agents that are skipped. */
  const sample = remembered(async () => {
    const { agents, drained: _, ...rest } = await someAgents(world)
    return { active: agents.flatMap(({ name, standing }) => (standing === 'active' ? [name] : [])), ...rest }
  })
  const catalog = remembered(() => catalogOf(world))
  const ask = <A extends Check['ask']>(check: Extract<Check, { ask: A }>) => checkers[check.ask](check, world, signal)
  return {
    world,
    masters,
    /** The `srvr` output of each ZooKeeper server. */
    servers: onMasters(master => serverState(world, master)),
    /** Each member's settings, process, disks and clock. Only for ensembles. */
    memberHosts: onMasters(async name => {
      const [host, member] = [await world.hosts.host(name), memberNamed(world, name)]
      const [found, upkeep] = await Promise.all([memberHost(world, name), upkeepOf(host, member)])
      return { member, ...found, ...upkeep }
    }),
    /** `mntr` of each master's ZooKeeper. */
    zookeeper: onMasters(master => serverCounters(world, master)),
    /** `/metrics/snapshot` of each master's Mesos. */
    mesos: onMasters(master => masterMetrics(serviceOn(world, master, 'mesos'))),
    /** Flags of the leading Mesos master. */
    mesosFlags: remembered(async () => mesosFlags(await leader())),
    /** A summary of the agents and frameworks, from the leading Mesos master. */
    inBrief: remembered(async () => clusterInBrief(await leader())),
    /** Roles that a framework is subscribed to. */
    rolesInUse: remembered(async () => rolesWithFramework(await leader())),
    masterHosts,
    /** Host data of the masters and the sampled agents; `rest` describes the agents that are skipped. */
    nodeHosts: remembered(async () => {
      const { active, ...rest } = await sample()
      const hosts = await Promise.all([masterHosts(), askEach(active, agent => nodeHost(world, agent))])
      return { hosts: hosts.flat(), ...rest }
    }),
    /** For each master and sampled agent, the reason why a step could not run there, if any. */
    async stepProblems() {
      const { active, ...rest } = await sample()
      return { problems: await askEach([...masters, ...active], node => findStepProblem(world, node)), ...rest }
    },
    /** The expiry date of Admin Router's certificate on each master, or why it has none. */
    certificates: onMasters(master => adminRouterCertificate(world, master)),
    apps: remembered(async () => apps(await marathon())),
    deployments: remembered(async () => deployments(await marathon())),
    queued: remembered(async () => queued(await marathon())),
    /** The newest backup, preferably a good one, followed by earlier ones to compare it with. */
    newestBackups: remembered(async () => newestBackups(await catalog())),
    /** Damaged backups that are newer than the newest good one. */
    damagedBackups: async () =>
      (await findNewestGood(await catalog())).passedOver.filter(({ kind }) => kind === 'damaged'),
    backupPlace: () => backupPlace(world),
    stores: remembered(() => storeStates(world)),
    deletedBackupsHint: () => world.store().then(findDeletedBackupsHint, () => undefined),
    nightly: () => nightlyHere(world.file.cluster.name),
    /** Returns the masters where this host can reach the service without SSH or a login. */
    async answeringAnybody(service: keyof typeof harmless) {
      const { port, path } = harmless[service]
      const open = await Promise.all(masters.map(master => answersAnybody(world, master, port, path)))
      return masters.filter((_, index) => open[index])
    },
    /** The time when the checks began, in epoch milliseconds. */
    now: Date.now(),
    past,
    period,
    /** Runs the same check as a gate of an upgrade. */
    gate: (check: Check) => ask(check),
  }
}

const askEach = <T>(nodes: readonly NodeName[], ask: (node: NodeName) => Promise<T>): Promise<readonly OfNode<T>[]> =>
  mapParallel(nodes, nodesAtOnce, async (node): Promise<OfNode<T>> => {
    try {
      return { node, value: await ask(node) }
    } catch (error) {
      return { node, trouble: because(error), isDown: provesDown(error) }
    }
  })

/** Read-only endpoints, used to test whether a service is open to anybody. */
const harmless = {
  mesos: { port: masterPort, path: '/version' },
  exhibitor: { port: exhibitor.ports[0], path: '/exhibitor/v1/config/get-state' },
} as const

async function newestBackups(catalog: Catalog): Promise<readonly AssessedBackup[]> {
  const { newest, passedOver } = await findNewestGood(catalog)
  const last = newest ?? passedOver.find(({ assessed }) => assessed)?.assessed
  return last ? [last, ...(await findEarlier(catalog, last))] : []
}

function remembered<T>(ask: () => Promise<T>): () => Promise<T> {
  let answer: Promise<T> | undefined
  return () => (answer ??= ask())
}
