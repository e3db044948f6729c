// Every kind of object in a backup: its name there, whom to ask for it, and what the manifest says about it.
import { z } from 'zod'
import { nodeName, zxid } from './values.ts'

const count = z.int().min(0)
/** The node that it was copied from. */
const from = z.string()

/** The znode with most data; missing in older backups. */
const largestZnode = z.object({ path: z.string(), bytes: count }).exactOptional()

/** ZooKeeper's members had different data, and no majority had that of this copy. */
const noMajority = z.literal(true).exactOptional()

/** Those that differed from the majority. */
const oddMembers = z.array(z.string()).exactOptional()

/** `before-upgrade`: the way back from an upgrade or a new configuration. */
export const backupPurpose = z.enum(['before-upgrade'])
export type BackupPurpose = z.infer<typeof backupPurpose>

/** A leader, or the node where the survey found this part of DC/OS. */
export type Holder = 'mesos' | 'marathon' | 'metronome' | 'overlay' | 'iam' | 'etcd' | 'genconf'

interface Place {
  /** Its name in the backup. */
  readonly name: string
  readonly of: Holder
  /** Every master has a complete copy. */
  readonly onAnyMaster?: true
}

/**
 * @param fields those that dcosctl reads; an object may have more, for people
 * @param place missing if the runbooks choose the nodes
 */
const object = <K extends string, S extends z.ZodRawShape>(kind: K, fields: S, place?: Place) => ({
  kind,
  content: z.object({ kind: z.literal(kind), ...fields }).catchall(z.json()),
  place,
})

/** A backup copies those with a place in this order. */
export const objectKinds = [
  object('zookeeper-files', {
    from,
    serverVersion: z.string(),
    exactAt: zxid,
    fuzzEnd: zxid,
    znodesInSnapshot: count,
    /** As the server or its logs count them. The snapshot of a quiet server is months old. */
    znodes: count.exactOptional(),
    /** Whether the last change was committed, in words. */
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
    /** How the copy is older than the leader's registry: nothing, if it is not. Missing in older backups. */
    behind: z.array(z.string()).exactOptional(),
    /** Why it could not be compared. */
    notCompared: z.string().exactOptional(),
    /** Masters whose logs have holes, among those that were read, and what they lack. */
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
  // 0.1.0 did not count them.
  object('marathon-groups', { from, apps: count.exactOptional() }, { name: 'marathon/groups.json', of: 'marathon' }),
  object('marathon-info', { from, version: z.string() }, { name: 'marathon/info.json', of: 'marathon' }),
  object('metronome-jobs', { from }, { name: 'metronome/jobs.json', of: 'metronome' }),
  object('iam-database', { from }, { name: 'iam/iam.sql', of: 'iam', onAnyMaster: true }),
  object('etcd', { from }, { name: 'etcd/etcd.tar.gz', of: 'etcd', onAnyMaster: true }),
  object('bootstrap-genconf', { from }, { name: 'bootstrap/genconf.tar', of: 'genconf' }),
  // From the control host.
  object('cluster-file', {
    /** The public keys of whoever can open an encrypted backup. */
    recipients: z.array(z.string()).exactOptional(),
    /** Only of a ZooKeeper ensemble. */
    members: z.array(z.object({ name: nodeName, address: z.ipv4() })).exactOptional(),
    /** A `BackupPurpose`, or one of a later version. Missing in ordinary backups, and in all of 0.4. */
    purpose: z.string().exactOptional(),
  }),
  object('known-hosts', {}),
] as const
