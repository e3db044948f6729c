// Every kind of object in a backup: its name, the service that it comes from, and its fields in the manifest.
import { z } from 'zod'
import { nodeName, zxid } from './values.ts'

const count = z.int().min(0)
/** The node that the object was copied from. */
const from = z.string()

/** The znode with the most data. Missing in older backups. */
const largestZnode = z.object({ path: z.string(), bytes: count }).exactOptional()

/** Set if ZooKeeper's members had different data, and no majority agreed with this copy. */
const noMajority = z.literal(true).exactOptional()

/** The members whose data differed from the majority's. */
const oddMembers = z.array(z.string()).exactOptional()

/** `before-upgrade` marks a backup taken to roll back an upgrade or a configuration change. */
export const backupPurpose = z.enum(['before-upgrade'])
export type BackupPurpose = z.infer<typeof backupPurpose>

/** The service that an object is read from: at its leader, or on the node where discovery found it. */
export type Holder = 'mesos' | 'marathon' | 'metronome' | 'overlay' | 'iam' | 'etcd' | 'genconf'

interface Place {
  /** The object's name in the backup. */
  readonly name: string
  readonly of: Holder
  /** Set if every master has a complete copy. */
  readonly onAnyMaster?: true
}

/**
 * @param fields the manifest fields that dcosctl reads; an object may have more, for human readers
 * @param place omitted if the runbooks choose the nodes
 */
const object = <K extends string, S extends z.ZodRawShape>(kind: K, fields: S, place?: Place) => ({
  kind,
  content: z.object({ kind: z.literal(kind), ...fields }).catchall(z.json()),
  place,
})

/** A backup copies the kinds that have a `place` in this order. */
export const objectKinds = [
  object('zookeeper-files', {
    from,
    serverVersion: z.string(),
    exactAt: zxid,
    fuzzEnd: zxid,
    znodesInSnapshot: count,
    /** The znode count from the server or its logs. The snapshot's count can be months old on a quiet server. */
    znodes: count.exactOptional(),
    /** A sentence that says whether the last change was committed. */
    committed: z.string().exactOptional(),
    largestZnode,
    noMajority,
    oddMembers,
  }),
  object('zookeeper-znodes', {
    from,
    serverVersion: z.string(),
    znodes: count,
    claim: z.enum(['exact', 'except', 'fuzzy']),
    largestZnode,
    noMajority,
    oddMembers,
  }),
  object('replicated-logs', {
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
  object('node-files', { from, files: count, version: z.string().exactOptional() }),
  object('mesos-registry', { from, agents: count }, { name: 'mesos/registry.json', of: 'mesos' }),
  object('mesos-state', { from, version: z.string() }, { name: 'mesos/state.json', of: 'mesos' }),
  object('mesos-flags', { from }, { name: 'mesos/flags.json', of: 'mesos' }),
  object('mesos-roles', { from }, { name: 'mesos/roles.json', of: 'mesos' }),
  object('mesos-quota', { from }, { name: 'mesos/quota.json', of: 'mesos' }),
  object('mesos-weights', { from }, { name: 'mesos/weights.json', of: 'mesos' }),
  object('mesos-maintenance-schedule', { from }, { name: 'mesos/maintenance-schedule.json', of: 'mesos' }),
  object('mesos-maintenance-status', { from }, { name: 'mesos/maintenance-status.json', of: 'mesos' }),
  object('overlay-state', { from }, { name: 'mesos/overlay.json', of: 'overlay' }),
  // `apps` is optional because 0.1.0 did not count them.
  object('marathon-groups', { from, apps: count.exactOptional() }, { name: 'marathon/groups.json', of: 'marathon' }),
  object('marathon-info', { from, version: z.string() }, { name: 'marathon/info.json', of: 'marathon' }),
  object('metronome-jobs', { from }, { name: 'metronome/jobs.json', of: 'metronome' }),
  object('iam-database', { from }, { name: 'iam/iam.sql', of: 'iam', onAnyMaster: true }),
  object('etcd', { from }, { name: 'etcd/etcd.tar.gz', of: 'etcd', onAnyMaster: true }),
  object('bootstrap-genconf', { from }, { name: 'bootstrap/genconf.tar', of: 'genconf' }),
  // Copied from the host that runs dcosctl.
  object('cluster-file', {
    /** The public keys that an encrypted backup was encrypted for. */
    recipients: z.array(z.string()).exactOptional(),
    /** Set only for a ZooKeeper ensemble. */
    members: z.array(z.object({ name: nodeName, address: z.ipv4() })).exactOptional(),
    /**
     * A `BackupPurpose`, or a value from a later version. Missing in ordinary backups, and in all backups made by 0.4.
     */
    purpose: z.string().exactOptional(),
  }),
  object('known-hosts', {}),
] as const
