// Schemas of the actions that take backups, and that sign and remove them.

import { z } from 'zod'
import { formatDuration } from '../../base/text/durations.ts'
import { backupObjectKinds, backupPurposeSchema, omissionKindSchema } from '../backup-objects.ts'
import type { Immutable } from '../types.ts'
import {
  appIdSchema,
  nodeNameSchema,
  sha256Schema,
  singleLineSchema,
  storeNameSchema,
  storeObjectNameSchema,
} from '../values.ts'
import { declareAction, detail, type Line } from './declare.ts'

const names = z.array(nodeNameSchema)
const lines = z.array(singleLineSchema)
const count = z.int().min(0)

/** An object of a backup that a restore reads, pinned by the digest of its stored bytes. */
export const pinnedBackupObjectSchema = z.strictObject({
  /** The store's location, shown to the operator and compared with the cluster file's store. */
  store: singleLineSchema,
  /** The cluster that the backup is of, if it is another one. */
  cluster: nodeNameSchema.exactOptional(),
  backup: storeObjectNameSchema,
  /** The object's full name in the backup, such as `zookeeper/files.tar.zst.age`. */
  object: storeObjectNameSchema,
  sha256: sha256Schema,
  /** The digest of the backup's manifest. Without it, only the object is compared. */
  manifest: sha256Schema.exactOptional(),
  /** Path of the age identity on the workstation; null if the object is not encrypted. */
  identity: singleLineSchema.startsWith('/').nullable(),
})
export type PinnedBackupObject = Immutable<z.infer<typeof pinnedBackupObjectSchema>>

const backupObject = z.strictObject({
  /** The object's name in the backup, without the extensions that compression and encryption add. */
  name: storeObjectNameSchema,
  what: z.enum([
    ...backupObjectKinds.map(({ kind }) => kind),
    /** ZooKeeper's files, read from a member's disk while there is no quorum. */
    'zookeeper-files-at-rest',
    /** Files read from the copy that this run's `copy-stopped` step left on the node. */
    'zookeeper-files-stopped',
    'replicated-logs-stopped',
  ]),
  from: nodeNameSchema,
  /** Fallback nodes to read the object from if `from` fails. */
  orElse: names.exactOptional(),
  /** Set only for the cluster file object, whose manifest entry records the backup's purpose. */
  purpose: backupPurposeSchema.exactOptional(),
  /** Set only for the cluster file object too: why the backup has no lock. */
  withoutLock: z.string().exactOptional(),
})
export type PlannedBackupObject = Immutable<z.infer<typeof backupObject>>

/** The backup method: copy the files of a running member, copy those of a stopped member, or read znode by znode. */
const methodSchema = z.enum(['files', 'stopped', 'api'])
export type BackupMethod = z.infer<typeof methodSchema>

/** The services that `--way stopped` stops on a master. */
const service = z.enum(['zookeeper', 'mesos-master'])
export type ServiceStoppedForBackup = z.infer<typeof service>

/** The rules that decide which backups to keep. */
const retention = z.strictObject({
  /** `daily: 14` keeps the newest backup of each of the last 14 days that have one. */
  keep: z.strictObject({
    last: count,
    within: singleLineSchema.optional(),
    hourly: count.optional(),
    daily: count,
    weekly: count,
    monthly: count,
    yearly: count,
  }),
  /** The IANA time zone in which days begin. */
  zone: singleLineSchema,
})
export type RetentionRules = Immutable<z.infer<typeof retention>>

/** A backup that the operator named, pinned by its manifest. */
const namedBackup = { store: singleLineSchema, backup: storeObjectNameSchema, manifest: sha256Schema }
const namedBackupData = z.strictObject(namedBackup)
export type PinnedBackupReference = Immutable<z.infer<typeof namedBackupData>>

/** What a backup is for its store, from the smallest loss to the largest. */
export const removalImpacts = ['none', 'newest', 'last-way-back', 'only'] as const
export type RemovalImpact = (typeof removalImpacts)[number]

const encryption = z.union([z.literal('none'), lines])

export const describeSource = ({
  store: storeLocation,
  backup,
  object,
  sha256,
}: PinnedBackupObject): readonly Line[] => [`${object} of ${backup} in ${storeLocation}`, detail(`sha256 ${sha256}`)]

const describeEncryption = (recipients: 'none' | readonly string[]): string =>
  recipients === 'none'
    ? 'not encrypted'
    : `encrypted for ${recipients.length} age ${recipients.length === 1 ? 'recipient' : 'recipients'}`

export const backupActionSchemas = [
  /** Takes a backup, which gets the name of the run. */
  declareAction('take-backup', {
    store: singleLineSchema,
    encryption,
    // The backup method.
    method: methodSchema.default('files'),
    objects: z.array(backupObject),
    /** Components that this cluster lacks or that are left out on purpose, each with the reason. */
    absent: z
      .array(z.strictObject({ what: singleLineSchema, why: z.string(), kind: omissionKindSchema.exactOptional() }))
      .default([]),
    /** If set, an object that can't be copied is left out, unless it is ZooKeeper or the replicated logs. */
    mayLack: z.literal(true).exactOptional(),
    /** Makes the sizes in this backup the normal ones, however much has gone. */
    lossAccepted: z.strictObject({ by: singleLineSchema, reason: singleLineSchema }).exactOptional(),
  }).withTraits({
    describe: action => [
      describeEncryption(action.encryption),
      ...action.objects.map(({ name: objectName, what: objectKind, from, orElse = [] }) =>
        detail(`${objectName} from ${[from, ...orElse].join(objectKind === 'node-facts' ? ', ' : ', or ')}`),
      ),
      ...action.absent.map(({ what, why }) => `not included: ${what}: ${why}`),
    ],
  }),
  /** Takes another backup, whose name and source nodes are chosen when the step runs. */
  declareAction('take-second-backup', {
    store: singleLineSchema,
    encryption,
    /** It ends a rollout, and is taken only if tasks have ended. */
    isFinal: z.literal(true).exactOptional(),
  }).withTraits({
    describe: action => [
      ...(action.isFinal ? ['only if tasks have ended, whose replacements no earlier backup knows'] : []),
      describeEncryption(action.encryption),
      detail('what `dcosctl backup` takes; its sources are chosen then'),
    ],
  }),
  /** Backs up what a restore is about to change. The sources are chosen when the step runs. */
  declareAction('back-up-before-restore', {
    store: singleLineSchema,
    encryption,
    /** The flags of the restore that goes back. Without them, all of ZooKeeper is saved. */
    back: z
      .strictObject({
        only: singleLineSchema.regex(/^(path:\/|service:|marathon:\/|marathon$|metronome$)/),
        how: z.enum(['overwrite', 'mirror']).exactOptional(),
      })
      .exactOptional(),
    keepsVolumes: z.literal(true).exactOptional(),
    /** Set if ZooKeeper's files lack data. The tree is then read through the API, for at most this many seconds. */
    fromMemoryWithin: z.number().int().positive().max(3600).exactOptional(),
  }).withTraits({
    describe: ({ encryption, fromMemoryWithin }) => [
      describeEncryption(encryption),
      ...(fromMemoryWithin ? [`through ZooKeeper's API, within ${formatDuration(fromMemoryWithin)}`] : []),
    ],
  }),
  /** Backs up the apps that a run is about to delete. If that fails, it saves their definitions in the run's folder. */
  declareAction('save-apps', {
    ids: z.array(appIdSchema).min(1),
    store: singleLineSchema.nullable(),
    encryption,
  }),
  /**
   * Copies a backup to these stores. `takenBy` is the step that named the backup, if it does not have the run's name.
   */
  declareAction('copy-backup', {
    to: z.array(storeNameSchema),
    takenBy: storeObjectNameSchema.exactOptional(),
  }),
  /**
   * Stops the service, copies its files on the node's disk and starts it again. A timer on the node
   * starts it in any case.
   */
  declareAction('copy-stopped', { node: nodeNameSchema, service }),
  declareAction('start-again', { node: nodeNameSchema, service }),
  /** Removes a backup, after checking again that the manifest is ours and that no rule keeps it. */
  declareAction('remove-backup', {
    store: singleLineSchema,
    backup: singleLineSchema,
    rules: retention,
    reason: z.string(),
  }).withTraits({ describe: action => [action.reason] }),
  declareAction('sign-backup', { ...namedBackup }),
  /** Removes a backup regardless of the retention rules, unless that now has more `impact`. */
  declareAction('remove-named-backup', {
    ...namedBackup,
    impact: z.enum(removalImpacts).exactOptional(),
  }),
  /** Removes a partial backup that a killed run left, if it was last written at least `olderThan` seconds ago. */
  declareAction('remove-leftover', {
    store: singleLineSchema,
    backup: singleLineSchema,
    olderThan: z.number(),
  }),
  /** Discards unfinished uploads that belong to complete backups. */
  declareAction('discard-uploads', { store: singleLineSchema, keys: lines, olderThan: z.number() }).withTraits({
    describe: action => action.keys,
  }),
] as const
