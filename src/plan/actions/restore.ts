// Schemas of the actions that restore data.

import { z } from 'zod'
import { formatDuration } from '../../base/text/durations.ts'
import { formatShortList } from '../../base/text/format.ts'
import { type Immutable, restoreModeSchema } from '../types.ts'
import {
  appIdSchema,
  nodeNameSchema,
  runNameSchema,
  sha256Schema,
  singleLineSchema,
  znodePathSchema,
  zxidSchema,
} from '../values.ts'
import { describeSource, pinnedBackupObjectSchema } from './backup.ts'
import { declareAction, detail } from './declare.ts'

const names = z.array(nodeNameSchema)
const lines = z.array(singleLineSchema)
const count = z.int().min(0)

/** What a restore writes in place of the backup's znodes, so that an application works afterwards. */
export const znodeEditsSchema = z.strictObject({
  /** Written in every mode, and created if the backup lacks them. `counter` numbers the next sequential child. */
  set: z.array(
    z.strictObject({
      path: znodePathSchema,
      data: z.string().max(64 * 1024 * 1024),
      encoding: z.literal('base64').exactOptional(),
      counter: z.int32().min(0).exactOptional(),
    }),
  ),
  /** Treated as if the backup lacked them, with all below them. */
  leaveOut: z.array(znodePathSchema),
  /** Left as they are now, with all below them. */
  keep: z.array(znodePathSchema),
})
export type ZnodeEdits = Immutable<z.infer<typeof znodeEditsSchema>>

/** A part of ZooKeeper that is restored through its API. */
export const subtreeRestoreFields = {
  /** Null if a `deletion` is undone from the members' own files alone. */
  source: pinnedBackupObjectSchema.nullable(),
  /** Only the znodes that this session has deleted in these transactions are restored. `sha256` is of those znodes. */
  deletion: z
    .strictObject({ session: zxidSchema, first: zxidSchema, last: zxidSchema, sha256: sha256Schema })
    .exactOptional(),
  /** The zxid of the state to restore, or null for the last one in the backup. */
  at: zxidSchema.nullable(),
  path: znodePathSchema,
  /** The destination: `path` itself, or another path. */
  into: znodePathSchema,
  /**
   * `merge` creates missing znodes. `overwrite` also updates those that differ. `mirror` also deletes those that the
   * backup lacks.
   */
  how: restoreModeSchema,
  /** Sequence counters that are more steps than this behind are not restored. */
  skipCountersAbove: z.int().min(0).exactOptional(),
  /** With `mirror`, znodes created after this zxid are kept, because they were not in the plan. */
  removesUpTo: zxidSchema,
  edits: znodeEditsSchema.exactOptional(),
  /** Of Marathon's state, only this app or pod is restored. `drops` are its instances that the backup lacks. */
  app: z.strictObject({ id: appIdSchema, drops: z.array(znodePathSchema) }).exactOptional(),
}
const subtreeRestoreSchema = z.strictObject(subtreeRestoreFields)
export type SubtreeRestore = Immutable<z.infer<typeof subtreeRestoreSchema>>

const masterSchedulerSchema = z.enum(['marathon', 'metronome'])
export type MasterScheduler = z.infer<typeof masterSchedulerSchema>

/** The schedulers that are stopped while a restore changes their znodes. */
const stoppedSchedulersSchema = z.strictObject({
  units: z.array(z.strictObject({ node: nodeNameSchema, scheduler: masterSchedulerSchema })),
  /** The app that runs the scheduler of an SDK service. */
  app: z.strictObject({ id: appIdSchema, instances: count }).exactOptional(),
})
export type StoppedSchedulers = Immutable<z.infer<typeof stoppedSchedulersSchema>>

/**
 * The data that a restore replaces while the service is stopped on every master. `replicated-log` means both logs of
 * Mesos.
 */
export const restoredDataKindSchema = z.enum(['zookeeper', 'replicated-log', 'etcd'])
export type RestoredDataKind = z.infer<typeof restoredDataKindSchema>

export const swap = { what: restoredDataKindSchema, masters: names }
/** Seconds until a master starts a stopped service by itself. */
const backAfter = z.int().min(2)
/** The free space required, in KiB. */
export const room = count

/** The kinds of znodes that the servers support, besides persistent and ephemeral ones. */
export const marks = z.enum(['none', 'containers', 'containers-and-ttl'])
/** Znodes that are not restored, with all below them. */
export const leaveOut = z.array(znodePathSchema).exactOptional()

const zookeeperImageFields = {
  masters: names,
  /** The zxid of the last transaction to include. */
  at: zxidSchema,
  marks,
  leaveOut,
  /** Lines that replace the backup's /zookeeper/config. */
  config: lines.exactOptional(),
  edits: znodeEditsSchema.exactOptional(),
  room,
  /** The members whose present files lack data that they serve. With `isAll`, none is known to have complete files. */
  incomplete: z.strictObject({ members: z.array(nodeNameSchema), isAll: z.boolean() }).exactOptional(),
}

const onlyOne = ([first, ...others]: readonly string[]): string | undefined => (others.length === 0 ? first : undefined)

export function describeEdits(edits: ZnodeEdits | undefined): readonly string[] {
  if (!edits) return []
  const editedPaths = [...edits.set.map(({ path }) => path), ...edits.leaveOut, ...edits.keep]
  return [`with changes that applications need, in ${formatShortList(editedPaths)}`]
}

export const restoreActionSchemas = [
  declareAction('restore-subtree', { ...subtreeRestoreFields }).withTraits({
    describe: action => {
      const { source: backupObject, deletion, at: zxid, path: znodePath, into, how } = action
      return [
        action.app
          ? `the definition of ${action.app.id}, and its instances with volumes`
          : `${znodePath}${into === znodePath ? '' : ` to ${into}`}, ${how}`,
        ...(deletion
          ? [`what session ${deletion.session} has deleted from ${deletion.first} to ${deletion.last}`]
          : []),
        ...(backupObject
          ? [
              `from ${backupObject.object} of ${backupObject.backup} in ${backupObject.store}`,
              detail(`sha256 ${backupObject.sha256}`),
            ]
          : []),
        ...(zxid === null ? [] : [`the state at ${zxid}`]),
        ...describeEdits(action.edits),
      ]
    },
  }),
  /** Scales the app to 0. A timer on each master starts its units again. */
  declareAction('stop-schedulers', { ...stoppedSchedulersSchema.shape, backAfter }).withTraits({
    describe: ({ units, app, backAfter }) => [
      ...(units.length > 0
        ? [`each master starts it again after ${formatDuration(backAfter)}, even if dcosctl can't`]
        : []),
      ...(app ? [`by scaling ${app.id} to 0`] : []),
    ],
  }),
  /** Once the restore has begun, the app gets its definition in `settings`. */
  declareAction('start-schedulers', {
    ...stoppedSchedulersSchema.shape,
    settings: pinnedBackupObjectSchema.exactOptional(),
  }).withTraits({ describe: ({ settings }) => (settings ? [`with its settings in ${settings.backup}`] : []) }),
  /** Copies one snapshot of the backup's state to every master, beside its data. */
  declareAction('stage-zookeeper-image', {
    source: pinnedBackupObjectSchema,
    /**
     * The last transaction that may be partly in the backup's snapshot, or null if that must be read from the files.
     */
    fuzzEnd: zxidSchema.nullable(),
    ...zookeeperImageFields,
  }).withTraits({
    describe: action => [...describeSource(action.source), `the state at ${action.at}`, ...describeEdits(action.edits)],
  }),
  /** The same from the data that an earlier run has set aside on a node. `sha256` is of its znodes. */
  declareAction('stage-kept-zookeeper', {
    source: z.strictObject({ run: runNameSchema, node: nodeNameSchema, sha256: sha256Schema }),
    ...zookeeperImageFields,
  }).withTraits({
    describe: action => [`the state at ${action.at}, from ${action.source.node}`, ...describeEdits(action.edits)],
  }),
  /** Copies the backup's replicated logs to every master, beside its own. Without `source`, it stages empty logs. */
  declareAction('stage-log-image', { masters: names, source: pinnedBackupObjectSchema.nullable(), room }).withTraits({
    describe: action => (action.source ? describeSource(action.source) : []),
  }),
  /** Builds a new etcd member from the snapshot on every master, beside its data. */
  declareAction('stage-etcd-image', { masters: names, source: pinnedBackupObjectSchema, room }).withTraits({
    describe: action => describeSource(action.source),
  }),
  /** Dumps the IAM database into a file on the master, for root alone. */
  declareAction('save-iam', { node: nodeNameSchema }),
  /** Replaces the IAM database of the whole cluster. With `unsaved`, it does so even if that can't be dumped first. */
  declareAction('restore-iam', {
    node: nodeNameSchema,
    source: pinnedBackupObjectSchema,
    unsaved: z.literal(true).exactOptional(),
  }).withTraits({ describe: action => describeSource(action.source) }),
  /** Writes the backup's keys of etcd's v2 API through this master. */
  declareAction('restore-etcd-v2-keys', { node: nodeNameSchema, source: pinnedBackupObjectSchema }),
  /** Restarts Calico on all nodes. If this master's etcd lacks Docker's network, an agent creates it again. */
  declareAction('restart-calico', { node: nodeNameSchema }).withTraits({
    describe: () => ['only those that are running'],
  }),
  /** Makes Bouncer and Admin Router on a master use the database's signing key. Stopped units stay stopped. */
  declareAction('reload-iam', { node: nodeNameSchema }).withTraits({ describe: () => ['only those that are running'] }),
  /** Prepares an empty data folder for one ZooKeeper server. */
  declareAction('stage-empty-zookeeper', { node: nodeNameSchema, room }),
  /** Creates a systemd unit for a server that was started by hand, without stopping it. */
  declareAction('give-zookeeper-unit', { node: nodeNameSchema }),
  /** Stops the services that use the data. A timer on each master starts them again. */
  declareAction('stop-for-swap', { ...swap, backAfter }).withTraits({
    describe: action => [
      `${onlyOne(action.masters) ?? 'each node'} starts it again after ${formatDuration(action.backAfter)}, even if dcosctl can't`,
    ],
    recordsFacts: true,
  }),
  /** Moves the prepared data into place on every master, or on none. */
  declareAction('swap-data', { ...swap, backAfter }).withTraits({
    describe: action => [
      `${onlyOne(action.masters) ? '' : 'on all nodes or on none; '}the old data is kept next to it`,
    ],
  }),
  /** Starts the services, with the new data everywhere if any master has it in place, and otherwise with the old. */
  declareAction('start-after-swap', { ...swap }),
] as const
