// Schemas of all checks that a gate can run.
import { z } from 'zod'
import { oneService, replacedData, role, subtree, upgradeScript } from './actions.ts'
import type { Immutable } from './types.ts'
import { appId, dataImage, digest, line, mesosId, nodeName, version, znodePath, zxid } from './values.ts'

const names = z.array(nodeName)

const appBaseline = z.strictObject({ id: appId, instances: z.number(), running: z.number(), unhealthy: z.number() })
export type AppBaseline = Immutable<z.infer<typeof appBaseline>>

const knownAgents = z.array(z.strictObject({ node: nodeName, address: z.ipv4(), id: mesosId }))

/** The state of the cluster when the plan was made. */
const baseline = z.strictObject({
  frameworkId: mesosId.nullable(),
  /** The agents with their addresses, so that they can be found even if Mesos no longer lists them. */
  agents: knownAgents,
  /** Agents that are not compared at the end, but that earlier gates wait for. */
  otherAgents: knownAgents.exactOptional(),
  /** Agent ids that were already unreachable, and since when. They don't count as new agents. */
  unreachable: z.array(z.strictObject({ id: line, since: line })).exactOptional(),
  apps: z.array(appBaseline),
})
export type Baseline = Immutable<z.infer<typeof baseline>>

export const check = z.discriminatedUnion('ask', [
  /**
   * All masters serve, one ZooKeeper server leads, and no rolling configuration change is active.
   */
  z.strictObject({ ask: z.literal('all-serving'), masters: names }),
  /** One master is elected, all others name it, and it has recovered its registry. */
  z.strictObject({ ask: z.literal('one-mesos-leader'), masters: names }),
  z.strictObject({ ask: z.literal('registrar-recovered'), masters: names }),
  /** `unreached` lists masters that can't be asked. One of them may be the leader. */
  z.strictObject({ ask: z.literal('zookeeper-quorum'), masters: names, unreached: names.exactOptional() }),
  /** There is no quorum, but at least one of these masters' disks can be read. */
  z.strictObject({ ask: z.literal('zookeeper-at-rest'), masters: names }),
  z.strictObject({ ask: z.literal('no-deployments') }),
  /** Each app and pod runs all its instances, passes any health checks, and has no deployment in progress. */
  z.strictObject({ ask: z.literal('apps-settled'), apps: z.array(appId), pods: z.array(appId) }),
  /** The scheduler of an SDK service has nothing left to deploy or recover. */
  z.strictObject({ ask: z.literal('plans-complete'), app: appId }),
  /**
   * Every Marathon-LB that serves the app sends traffic to `instances` of its instances, and none is left on the app
   * `drained`.
   */
  z.strictObject({
    ask: z.literal('gets-traffic'),
    app: appId,
    instances: z.int().min(1),
    drained: appId.nullable(),
    /** The ids of the Marathon-LB apps. */
    balancers: z.array(appId).min(1),
  }),
  /** Never passes by itself: the operator decides whether the new version replaces the old one. */
  z.strictObject({
    ask: z.literal('operator-agrees'),
    app: appId,
    canary: appId,
    instances: z.int().min(1),
    of: z.int().min(1),
  }),
  /** The agents are registered. `all-known` means all that the cluster file names or Mesos lists. */
  z.strictObject({ ask: z.literal('agents-registered'), wanted: z.union([names, z.literal('all-known')]) }),
  z.strictObject({ ask: z.literal('one-version'), nodes: names, version: version.exactOptional() }),
  /** Checked before a master goes down: every other master serves, has recovered and is in the quorum. */
  z.strictObject({ ask: z.literal('others-are-well'), node: nodeName, others: names }),
  /**
   * The node has the right version and no interrupted package swap, its units are active, and DC/OS' own checks pass.
   */
  z.strictObject({
    ask: z.literal('node-is-well'),
    node: nodeName,
    role,
    version,
    /** The expected hash of the active packages, from the upgrade script. */
    packages: digest.exactOptional(),
  }),
  /**
   * Checked before an agent goes down, because Mesos refuses an agent that returns with different attributes or
   * resources.
   */
  z.strictObject({
    ask: z.literal('attributes-kept'),
    node: nodeName,
    /** The DC/OS version that the agent will run after the restart. */
    version,
    /** True if /opt/mesosphere is replaced while the agent is down. */
    reinstalls: z.boolean(),
  }),
  /** The agent is registered under the id on its disk, which may be new. */
  z.strictObject({ ask: z.literal('agent-joined'), node: nodeName }),
  /** The overlay log, CockroachDB and etcd are healthy. If all masters are listed, no replica may be missing. */
  z.strictObject({ ask: z.literal('databases-healthy'), masters: names }),
  z.strictObject({ ask: z.literal('agent-not-awaited'), id: mesosId }),
  z.strictObject({ ask: z.literal('agent-registered'), node: nodeName, id: mesosId }),
  z.strictObject({
    ask: z.literal('agent-standing'),
    node: nodeName,
    id: mesosId,
    is: z.enum(['drained', 'active']),
  }),
  /** The clocks, disks, packages and databases of these masters and of sampled agents are fine. */
  z.strictObject({ ask: z.literal('hosts-ready'), masters: names }),
  z.strictObject({ ask: z.literal('script-reachable'), nodes: names, script: upgradeScript }),
  z.strictObject({ ask: z.literal('store-writable'), store: line }),
  /** The newest backup was verified by reading it back, and is at most `atMost` seconds old. */
  z.strictObject({ ask: z.literal('backup-fresh'), atMost: z.number() }),
  /** The subtree matches the backup as far as `how` requires, and no sequence number would be used twice. */
  z.strictObject({ ask: z.literal('subtree-as-backup'), ...subtree }),
  z.strictObject({
    ask: z.literal('apps-no-worse'),
    node: nodeName,
    /** Apps that lacked tasks, or had unhealthy ones, when the plan was made. */
    baseline: z.array(z.strictObject({ id: appId, tasks: z.int().min(1) })),
  }),
  z.strictObject({ ask: z.literal('as-before'), baseline }),
  /**
   * Every master uses the restored data. For ZooKeeper, a sample of znodes is compared with the
   * backup.
   */
  z.strictObject({
    ask: z.literal('restored-data-serves'),
    what: replacedData,
    masters: names,
    image: dataImage,
    sample: z.array(z.strictObject({ path: znodePath, czxid: zxid })),
  }),
  /** Every master can be reached, runs this version of DC/OS, and has `room` KiB free. */
  z.strictObject({
    ask: z.literal('ready-for-swap'),
    what: replacedData,
    masters: names,
    version,
    room: z.int().min(0),
  }),
  /** Every member of an ensemble can be reached, stopped and started, and has `room` KiB free. */
  z.strictObject({ ask: z.literal('members-ready'), members: names, room: z.int().min(0) }),
  /** The other ZooKeeper servers have a quorum without this one, and are in sync. */
  z.strictObject({ ask: z.literal('others-can-fill'), node: nodeName, others: names }),
  /** ZooKeeper on this master has everything that the others have, and an id of its own. */
  z.strictObject({ ask: z.literal('member-is-filled'), node: nodeName, others: names }),
  /** No step is running on the masters, or on the sampled agents that answer. */
  z.strictObject({ ask: z.literal('no-running-step'), except: nodeName.exactOptional() }),
  z.strictObject({ ask: z.literal('marathon-answers') }),
  z.strictObject({ ask: z.literal('service-answers'), node: nodeName, service: oneService, answers: z.boolean() }),
])
export type Check = Immutable<z.infer<typeof check>>
