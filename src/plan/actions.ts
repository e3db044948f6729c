// Schemas of all actions that a plan can contain.
import { z } from 'zod'
import { backupPurpose, objectKinds } from './backup-objects.ts'
import { type Immutable, restoreMode } from './types.ts'
import {
  appId,
  digest,
  diskItem,
  hostPath,
  line,
  mesosId,
  nodeName,
  objectName,
  runName,
  storedAt,
  storeName,
  version,
  webUrl,
  znodePath,
  zxid,
} from './values.ts'

const names = z.array(nodeName)
const lines = z.array(line)
const count = z.int().min(0)

export const role = z.enum(['master', 'agent'])
export const oneService = z.enum(['zookeeper', 'mesos', 'marathon', 'agent'])
export type OneService = z.output<typeof oneService>
export type Role = z.infer<typeof role>

/** Pinned when the plan is made. Nodes refuse a script with another digest. */
export const upgradeScript = z.strictObject({
  url: webUrl,
  sha256: digest,
  from: version,
  to: version,
  /** Of a new configuration: the version file doesn't show whether a node has it. */
  packages: digest.exactOptional(),
})
export type UpgradeScript = Immutable<z.infer<typeof upgradeScript>>

/** An object of a backup that a restore reads, pinned by the digest of its stored bytes. */
const backupSource = z.strictObject({
  /** For people; also compared with the cluster file's store. */
  store: line,
  backup: objectName,
  /** Its full name in the backup, e.g. `zookeeper/files.tar.zst.age`. */
  object: objectName,
  sha256: digest,
  /** Missing in runs of older versions. */
  manifest: digest.exactOptional(),
  /** Path of the age identity on the workstation; null if the object is not encrypted. */
  identity: line.startsWith('/').nullable(),
})
export type BackupSource = Immutable<z.infer<typeof backupSource>>

/** App definitions in a file of the operator, pinned when the plan was made. */
const definitionFile = z.strictObject({ file: line.startsWith('/'), sha256: digest })
/** Cosmos renders the app. `sha256` is that of the package; without `options`, those stored in the app count. */
const packageSource = z.strictObject({
  package: z.strictObject({ name: line, version: line }),
  sha256: digest,
  options: definitionFile.nullable(),
})
export type PackageSource = Immutable<z.infer<typeof packageSource>>
const definitionSource = z.union([backupSource, definitionFile, packageSource])
export type DefinitionSource = Immutable<z.infer<typeof definitionSource>>

const backupObject = z.strictObject({
  /** Its name in the backup, without the endings that compression and encryption add. */
  name: objectName,
  what: z.enum([
    ...objectKinds.map(({ kind }) => kind),
    /** From a stopped member, while there is no quorum. */
    'zookeeper-files-at-rest',
    /** From the copy that `copy-stopped` of this run left on the node. */
    'zookeeper-files-stopped',
    'replicated-logs-stopped',
  ]),
  from: nodeName,
  /** Other nodes to read it from, if `from` fails. */
  orElse: names.exactOptional(),
  /** Only of the cluster file, whose content records it. */
  purpose: backupPurpose.exactOptional(),
})
export type PlannedObject = Immutable<z.infer<typeof backupObject>>

/** Files of a running member, files of a stopped member, or znode by znode. */
const way = z.enum(['files', 'stopped', 'api'])
export type BackupWay = z.infer<typeof way>

/** What `--way stopped` stops on a master. */
const service = z.enum(['zookeeper', 'mesos-master'])
export type StoppedService = z.infer<typeof service>

/** Days begin in `zone`. */
const retention = z.strictObject({
  /** `daily: 14` keeps the newest backup of each of the last 14 days that have one. */
  keep: z.strictObject({ last: count, daily: count, weekly: count, monthly: count, yearly: count }),
  /** IANA name. It decides when days begin. */
  zone: line,
})
export type RetentionRules = Immutable<z.infer<typeof retention>>

/** A part of ZooKeeper that is restored through its API. */
export const subtree = {
  source: backupSource,
  /** The state at this zxid; null: the last one in the backup. */
  at: zxid.nullable(),
  path: znodePath,
  /** `path` itself, or another place. */
  into: znodePath,
  /**
   * merge: create what is missing. overwrite: also set what differs. mirror: also delete what the
   * backup lacks.
   */
  how: restoreMode,
  /** For mirror: znodes created after this zxid were not in the plan, and stay. */
  removesUpTo: zxid,
}
const subtreeData = z.strictObject(subtree)
export type Subtree = Immutable<z.infer<typeof subtreeData>>

/**
 * What a restore replaces while the service is stopped on every master. `replicated-log` means both
 * logs of Mesos.
 */
export const replacedData = z.enum(['zookeeper', 'replicated-log'])
export type ReplacedData = z.infer<typeof replacedData>

/** A backup that the operator named, pinned by its manifest. */
const namedBackup = { store: line, backup: objectName, manifest: digest }
const namedBackupData = z.strictObject(namedBackup)
export type NamedBackup = Immutable<z.infer<typeof namedBackupData>>

/** What a removed framework reserved on one agent. */
const reservedByFramework = { framework: line, agent: mesosId, roles: z.array(line).min(1) }

/** In the order in which they are deleted: an image is free only without its containers. */
export const deletableKinds = ['containers', 'images', 'sandboxes', 'packages', 'journal', 'zookeeper'] as const
export type DeletableKind = (typeof deletableKinds)[number]

/** Something on a node's disk. */
export const deletable = z.strictObject({
  name: diskItem,
  /** Changes with the thing: then it is not deleted. */
  identity: diskItem,
  bytes: count,
  /** What people call it, if not by its name. */
  says: line.exactOptional(),
})
export type Deletable = Immutable<z.infer<typeof deletable>>

/** How old things have to be, in seconds, and how many snapshots of ZooKeeper stay. */
const diskLimits = z.strictObject({ packages: count, containers: count, journal: count, snapshots: count })
export type DiskLimits = Immutable<z.infer<typeof diskLimits>>

const agent = { node: nodeName, id: mesosId }
const app = {
  kind: z.enum(['app', 'pod']),
  id: appId,
  /** Seconds for its deployment. */
  within: z.number(),
}
const swap = { what: replacedData, masters: names }
/** Seconds until a master starts a stopped service by itself. */
const backAfter = z.int().min(2)
/** KiB that must be free. */
const room = count

const encryption = z.union([z.literal('none'), lines])

export const action = z.discriminatedUnion('do', [
  /** The backup is named like the run. */
  z.strictObject({
    do: z.literal('take-backup'),
    store: line,
    encryption,
    // Missing in older plans.
    way: way.default('files'),
    objects: z.array(backupObject),
    /** What this cluster lacks, or what is left out on purpose, and why. */
    absent: z.array(z.strictObject({ what: line, why: z.string() })).default([]),
    /** An object that can't be copied is left out, unless it is ZooKeeper or the replicated logs. */
    mayLack: z.literal(true).exactOptional(),
  }),
  /** Its name and its sources are chosen when it is taken. */
  z.strictObject({ do: z.literal('take-second-backup'), store: line, encryption }),
  /** To these stores of the cluster file. `takenBy`: the step that has named the backup, unless it is named like the run. */
  z.strictObject({ do: z.literal('copy-backup'), to: z.array(storeName), takenBy: objectName.exactOptional() }),
  /**
   * Stops the service, copies its files on the node's disk and starts it again. A timer on the node
   * starts it in any case.
   */
  z.strictObject({ do: z.literal('copy-stopped'), node: nodeName, service }),
  z.strictObject({ do: z.literal('start-again'), node: nodeName, service }),
  /** Removes the write permission of group and others from genconf/serve and all below it. */
  z.strictObject({ do: z.literal('protect-served-files'), genconf: hostPath }),
  /** Copies the configuration that this master runs to genconf. */
  z.strictObject({ do: z.literal('keep-config'), master: nodeName, genconf: hostPath, name: objectName }),
  /** The bundle is named like the run. `master` tries to download its script. */
  z.strictObject({
    do: z.literal('generate-bundle'),
    master: nodeName,
    genconf: hostPath,
    installer: hostPath,
    installerSha256: digest,
    configSha256: digest,
    /** ip-detect and its like, as they were compared for the plan. */
    scripts: z
      .array(z.strictObject({ file: hostPath, sha256: digest }))
      .readonly()
      .exactOptional(),
    from: version,
    to: version,
  }),
  z.strictObject({ do: z.literal('serve-bundle'), genconf: hostPath, bundle: runName }),
  z.strictObject({ do: z.literal('restore-subtree'), ...subtree }),
  z.strictObject({ do: z.literal('upgrade-node'), node: nodeName, role, script: upgradeScript }),
  /** Downloads the script and asks for its packages, in a step on the node. Installs nothing. */
  z.strictObject({ do: z.literal('rehearse-node'), node: nodeName, script: upgradeScript }),
  /** Its DC/OS services or one of them, not the machine. */
  z.strictObject({ do: z.literal('restart-node'), node: nodeName, role, service: oneService.exactOptional() }),
  /** Moves the old DC/OS aside, and runs this dcos_install.sh. */
  z.strictObject({
    do: z.literal('install-node'),
    node: nodeName,
    address: z.ipv4(),
    role: z.enum(['master', 'slave', 'slave_public']),
    version,
    url: webUrl,
    sha256: digest,
    /** Name servers for the time without DC/OS' own. */
    resolvers: z.array(z.ipv4()),
  }),
  z.strictObject({ do: z.literal('restore-exhibitor-tls'), node: nodeName, source: backupSource }),
  /** Ends its tasks, each after at most so many seconds; null: as long as it wants. */
  z.strictObject({ do: z.literal('drain-agent'), ...agent, grace: z.number().nullable() }),
  /** Its tasks run on, and no new ones start. */
  z.strictObject({ do: z.literal('deactivate-agent'), ...agent }),
  z.strictObject({ do: z.literal('activate-agent'), ...agent }),
  /**
   * Without the definition, which may contain secrets. `was` is Marathon's version of it when the
   * plan was made (null: there was none): if it changed since, somebody else changed it.
   */
  z.strictObject({
    do: z.literal('put-app'),
    ...app,
    source: definitionSource,
    was: line.nullable(),
    /** Roll back if the deployment does not end in time. */
    rollBack: z.literal(true).exactOptional(),
    /** The app that has its traffic until then. It itself was stopped by the step before. */
    after: appId.exactOptional(),
  }),
  /** `was` is null for an app that `start-beside` of the same run created. */
  z.strictObject({ do: z.literal('remove-app'), ...app, was: line.nullable() }),
  /** Creates a Marathon group, or changes its settings. `within`: seconds to wait until Marathon takes the change. */
  z.strictObject({
    do: z.literal('put-group'),
    id: appId,
    enforceRole: z.boolean().exactOptional(),
    dependencies: z.array(appId).readonly().exactOptional(),
    within: z.number(),
  }),
  /** Only if no app or pod is in it. */
  z.strictObject({ do: z.literal('remove-group'), id: appId, within: z.number() }),
  /** Starts the new version of `beside` as an app of its own. `was` is the version of `beside`. */
  z.strictObject({
    do: z.literal('start-beside'),
    ...app,
    beside: appId,
    instances: count,
    source: definitionSource,
    was: line,
  }),
  /** `was` as in `put-app`; null if any version may be scaled. */
  z.strictObject({ do: z.literal('scale-app'), ...app, instances: count, was: line.nullable() }),
  /** Back to a version that Marathon remembers. */
  z.strictObject({ do: z.literal('return-to-version'), ...app, version: storedAt }),
  z.strictObject({
    do: z.literal('cancel-deployment'),
    deployment: mesosId,
    how: z.enum(['roll-back', 'stop']),
    changes: z.array(z.strictObject({ kind: app.kind, id: app.id })),
    within: app.within,
  }),
  /**
   * `was`: digests of the job and its schedules when the plan was made; empty if there was none.
   */
  z.strictObject({ do: z.literal('put-job'), id: appId, source: backupSource, was: lines }),
  z.strictObject({ do: z.literal('remove-job'), id: appId, was: lines }),
  /** Checked again right before: the manifest is ours, and no rule keeps the backup. */
  z.strictObject({ do: z.literal('remove-backup'), store: line, backup: line, rules: retention, because: z.string() }),
  z.strictObject({ do: z.literal('sign-backup'), ...namedBackup }),
  /** Whatever the retention rules say. */
  z.strictObject({ do: z.literal('remove-named-backup'), ...namedBackup }),
  /** What killed runs left behind; last written to at least `olderThan` seconds ago. */
  z.strictObject({ do: z.literal('remove-leftover'), store: line, backup: line, olderThan: z.number() }),
  /** Unfinished uploads beside whole backups. */
  z.strictObject({ do: z.literal('discard-uploads'), store: line, keys: lines, olderThan: z.number() }),
  /** Copies one snapshot of the backup's state to every master, beside its data. */
  z.strictObject({
    do: z.literal('lay-zookeeper-image'),
    masters: names,
    source: backupSource,
    /** The state after this transaction. */
    at: zxid,
    /**
     * The last transaction that may be partly in the backup's snapshot. Null if only the files can
     * tell.
     */
    fuzzEnd: zxid.nullable(),
    /** Kinds of znodes that the servers know, apart from persistent and ephemeral ones. */
    marks: z.enum(['none', 'containers', 'containers-and-ttl']),
    /** The lines of /zookeeper/config in place of the backup's. */
    config: lines.exactOptional(),
    room,
  }),
  /**
   * Copies the backup's replicated logs to every master, beside its own; without `source`, empty
   * ones.
   */
  z.strictObject({ do: z.literal('lay-log-image'), masters: names, source: backupSource.nullable(), room }),
  /** Prepares an empty data folder for one ZooKeeper server. */
  z.strictObject({ do: z.literal('lay-empty-zookeeper'), node: nodeName, room }),
  /** For a server that was started by hand. It keeps running. */
  z.strictObject({ do: z.literal('give-zookeeper-unit'), node: nodeName }),
  /** Stops what uses the data. A timer on each master starts it again. */
  z.strictObject({ do: z.literal('stop-for-swap'), ...swap, backAfter }),
  /** Moves the prepared data into place on every master, or on none. */
  z.strictObject({ do: z.literal('swap-data'), ...swap, backAfter }),
  /** Starts with the new data everywhere if any master has it in place, otherwise with the old. */
  z.strictObject({ do: z.literal('start-after-swap'), ...swap }),
  z.strictObject({
    do: z.literal('mark-agent-gone'),
    id: mesosId,
    /** Mesos must see another id on this host by now. Null: nobody knows where the agent ran. */
    host: z.strictObject({ node: nodeName, address: z.ipv4() }).nullable(),
    /** The operator accepted that the agent may come back. */
    mayReturn: z.boolean(),
  }),
  /** Deletes the data on these persistent volumes. */
  z.strictObject({
    do: z.literal('destroy-volumes'),
    ...reservedByFramework,
    volumes: z.array(z.strictObject({ id: line, mib: z.number() })).min(1),
  }),
  z.strictObject({ do: z.literal('unreserve'), ...reservedByFramework }),
  /** What was created later than `upTo` was not shown when the plan was made, and stays. */
  z.strictObject({ do: z.literal('delete-service-znodes'), framework: line, path: znodePath, upTo: zxid }),
  /** Only these things, and only what nothing uses by then. */
  z.strictObject({
    do: z.literal('free-disk'),
    kind: z.enum(deletableKinds),
    limits: diskLimits,
    nodes: z.array(z.strictObject({ node: nodeName, address: z.ipv4(), items: z.array(deletable).min(1) })).min(1),
  }),
])
export type Action = Immutable<z.infer<typeof action>>
export type ActionOf<D extends Action['do']> = Extract<Action, { do: D }>
