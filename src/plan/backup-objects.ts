// Every kind of object in a backup: its name, the service that it comes from, and its fields in the manifest.
import { z } from 'zod'
import { nodeNameSchema, zxidSchema } from './values.ts'

const count = z.int().min(0)
/** The node that the object was copied from. */
const from = z.string()

/** The znode with the most data. Missing in older backups. */
const largestZnode = z.object({ path: z.string(), bytes: count }).exactOptional()

/** The znode whose children need the largest answer, and the size of that. Missing up to 0.10. */
const longestChildList = z.object({ path: z.string(), bytes: count }).exactOptional()

/** See `LastingZnodeCounts`. 0.9 has only `topLevelZnodes`, and older releases have none. */
const lastingZnodeCounts = {
  lastingZnodes: count.exactOptional(),
  expiringZnodes: count.exactOptional(),
  topLevelZnodes: count.exactOptional(),
  topLevel: z.array(z.string()).exactOptional(),
}

/** Set if ZooKeeper's members had different data, and no majority agreed with this copy. */
const noMajority = z.literal(true).exactOptional()

/** The members whose data differed from the majority's. */
const oddMembers = z.array(z.string()).exactOptional()

/**
 * The reason why a backup was taken. `before-upgrade` marks one for rolling back an upgrade or a configuration change.
 */
export const backupPurposeSchema = z.enum(['before-upgrade'])
export type BackupPurpose = z.infer<typeof backupPurposeSchema>

/**
 * Why a backup lacks something. `not-needed`: the cluster has no such thing, or it can be generated. `not-asked-for`: the
 * cluster file or `--way` excluded it. `master-files`: those of one master could not be copied.
 */
export const omissionKindSchema = z.enum(['not-needed', 'not-asked-for', 'master-files'])
export type OmissionKind = z.infer<typeof omissionKindSchema>

/** The service that an object is read from: at its leader, or on the node where discovery found it. */
export type BackupSourceService = 'mesos' | 'marathon' | 'metronome' | 'overlay' | 'iam' | 'etcd' | 'genconf'

/** What plans and errors call the services that `--way stopped` stops. */
export const stoppedServiceLabels = { zookeeper: 'ZooKeeper', 'mesos-master': 'the Mesos master' } as const

interface ObjectLocation {
  /** The object's name in the backup. */
  readonly name: string
  readonly of: BackupSourceService
  /** Set if every master has a complete copy. */
  readonly onAnyMaster?: true
}

/**
 * Defines a kind of backup object.
 * @param fields the manifest fields that dcosctl reads; an object may have more, for human readers
 * @param place the object's name and source service; omitted if the runbooks choose the nodes
 */
const defineObjectKind = <K extends string, S extends z.ZodRawShape>(kind: K, fields: S, place?: ObjectLocation) => ({
  kind,
  content: z.object({ kind: z.literal(kind), ...fields }).catchall(z.json()),
  place,
})

/**
 * Every kind of object that a backup can contain. Those that have a `place` (a fixed name and source service) are
 * planned in this order.
 */
export const backupObjectKinds = [
  defineObjectKind('zookeeper-files', {
    from,
    serverVersion: z.string(),
    exactAt: zxidSchema,
    fuzzEnd: zxidSchema,
    znodesInSnapshot: count,
    /** The znode count from the server or its logs. The snapshot's count can be months old on a quiet server. */
    znodes: count.exactOptional(),
    /** A sentence that says whether the last change was committed. */
    committed: z.string().exactOptional(),
    /** Why it is unknown whether the files make the tree that the server had. */
    notComparedWithServer: z.string().exactOptional(),
    largestZnode,
    longestChildList,
    ...lastingZnodeCounts,
    noMajority,
    oddMembers,
  }),
  defineObjectKind('zookeeper-znodes', {
    from,
    serverVersion: z.string(),
    znodes: count,
    claim: z.enum(['exact', 'except', 'fuzzy']),
    largestZnode,
    longestChildList,
    ephemerals: count.exactOptional(),
    ...lastingZnodeCounts,
    noMajority,
    oddMembers,
  }),
  defineObjectKind('replicated-logs', {
    from,
    logs: z.record(z.string(), z.json()),
    /**
     * The ways in which the copy lags behind the leader's registry; empty if it is current. Missing in older backups.
     */
    behind: z.array(z.string()).exactOptional(),
    /** The reason why the copy could not be compared with the leader's registry. */
    notCompared: z.string().exactOptional(),
    /** The masters that were read and whose logs have holes, each with what it lacks. */
    incomplete: z.array(z.object({ from, why: z.string() })).exactOptional(),
  }),
  defineObjectKind('node-files', { from, files: count, version: z.string().exactOptional() }),
  // The settings of the masters' hosts, as `node diff` compares them.
  defineObjectKind('node-facts', { nodes: z.array(z.string()) }),
  defineObjectKind('mesos-registry', { from, agents: count }, { name: 'mesos/registry.json', of: 'mesos' }),
  defineObjectKind('mesos-state', { from, version: z.string() }, { name: 'mesos/state.json', of: 'mesos' }),
  defineObjectKind('mesos-flags', { from }, { name: 'mesos/flags.json', of: 'mesos' }),
  defineObjectKind('mesos-roles', { from }, { name: 'mesos/roles.json', of: 'mesos' }),
  defineObjectKind('mesos-quota', { from }, { name: 'mesos/quota.json', of: 'mesos' }),
  defineObjectKind('mesos-weights', { from }, { name: 'mesos/weights.json', of: 'mesos' }),
  defineObjectKind('mesos-maintenance-schedule', { from }, { name: 'mesos/maintenance-schedule.json', of: 'mesos' }),
  defineObjectKind('mesos-maintenance-status', { from }, { name: 'mesos/maintenance-status.json', of: 'mesos' }),
  defineObjectKind('overlay-state', { from }, { name: 'mesos/overlay.json', of: 'overlay' }),
  // Marathon's groups and apps. The count `apps` is optional because 0.1.0 did not record it.
  defineObjectKind(
    'marathon-groups',
    { from, apps: count.exactOptional() },
    { name: 'marathon/groups.json', of: 'marathon' },
  ),
  defineObjectKind('marathon-info', { from, version: z.string() }, { name: 'marathon/info.json', of: 'marathon' }),
  defineObjectKind(
    'metronome-jobs',
    { from, jobs: count.exactOptional() },
    { name: 'metronome/jobs.json', of: 'metronome' },
  ),
  defineObjectKind('iam-database', { from }, { name: 'iam/iam.sql', of: 'iam', onAnyMaster: true }),
  defineObjectKind('etcd', { from }, { name: 'etcd/etcd.tar.gz', of: 'etcd', onAnyMaster: true }),
  defineObjectKind('bootstrap-genconf', { from }, { name: 'bootstrap/genconf.tar', of: 'genconf' }),
  // The cluster file, copied from the host that runs dcosctl.
  defineObjectKind('cluster-file', {
    /** The public keys that an encrypted backup was encrypted for. */
    recipients: z.array(z.string()).exactOptional(),
    /** The members of a ZooKeeper ensemble. Not set for DC/OS. */
    members: z.array(z.object({ name: nodeNameSchema, address: z.ipv4() })).exactOptional(),
    /** The connection string of an ensemble that was reached by that alone. Paths in the backup are below its chroot. */
    connect: z.string().exactOptional(),
    /**
     * A `BackupPurpose`, or a value from a later version. Missing in ordinary backups, and in all backups made by 0.4.
     */
    purpose: z.string().exactOptional(),
    /** Set if no lock kept other runs out while the backup was taken, to the reason. */
    withoutLock: z.string().exactOptional(),
  }),
  defineObjectKind('known-hosts', {}),
] as const

/** True for the objects that hold ZooKeeper's tree: its files, or a copy through its API. */
export const isZookeeperObjectKind = (backupObjectKind: string): boolean =>
  backupObjectKind === 'zookeeper-files' || backupObjectKind === 'zookeeper-znodes'
