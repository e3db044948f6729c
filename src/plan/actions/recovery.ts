// Schemas of the actions that bring back lost masters.

import { z } from 'zod'
import { clusterIdSchema, nodeNameSchema, sha256Schema, zxidSchema } from '../values.ts'
import { describeSource, pinnedBackupObjectSchema } from './backup.ts'
import { declareAction } from './declare.ts'
import { describeEdits, leaveOut, marks, restoredDataKindSchema, room, swap, znodeEditsSchema } from './restore.ts'

const names = z.array(nodeNameSchema)

/** The services that a recovery keeps stopped until their data is back. */
export const heldServices = [
  'zookeeper',
  'etcd',
  'iamDatabase',
  'mesosMaster',
  'marathon',
  'metronome',
  'adminRouter',
] as const
export type HeldService = (typeof heldServices)[number]

export const recoveryActionSchemas = [
  /**
   * Stops DC/OS on a master, keeps `heldServices` stopped, and gives the master its role and the cluster's id.
   * `hadClusterId` is what the plan found there.
   */
  declareAction('hold-master', { node: nodeNameSchema, hadClusterId: clusterIdSchema.nullable() }),
  declareAction('release-services', { node: nodeNameSchema, services: z.array(z.enum(heldServices)) }),
  /** Copies a stopped master's data into the run's folder on that master. */
  declareAction('save-master-data', { node: nodeNameSchema, kinds: z.array(restoredDataKindSchema) }).withTraits({
    describe: action => [action.kinds.join(', ')],
  }),
  declareAction('restore-master-files', {
    node: nodeNameSchema,
    source: pinnedBackupObjectSchema,
    onlyMissing: z.literal(true).exactOptional(),
  }).withTraits({ describe: action => describeSource(action.source) }),
  /** Creates the folders of services that have never run, and moves the data of `startsEmpty` aside. */
  declareAction('prepare-data-folders', {
    node: nodeNameSchema,
    startsEmpty: z.array(z.enum(['iam', 'etcd'])),
  }).withTraits({
    describe: action =>
      action.startsEmpty.map(service => `move the database of ${service === 'iam' ? 'IAM' : service} aside`),
  }),
  /** Copies the newest data that the survivors have saved to every master, beside its own. */
  declareAction('stage-survivor-data', {
    ...swap,
    survivors: names.min(1),
    /** The zxid, log position or revision that the plan saw. */
    minPosition: zxidSchema,
    /** The name by which the masters record this data. */
    image: sha256Schema,
    marks: marks.exactOptional(),
    leaveOut,
    edits: znodeEditsSchema.exactOptional(),
    room,
  }).withTraits({
    describe: action => [`the newest that is saved on ${action.survivors.join(', ')}`, ...describeEdits(action.edits)],
  }),
  /** Moves the prepared data into place while `hold-master` keeps the services stopped. */
  declareAction('put-data-in-place', { ...swap }),
  /** Gives an agent the cluster's id, if it has taken that of newly installed masters. */
  declareAction('reset-cluster-id', { node: nodeNameSchema, address: z.ipv4() }),
  /** Writes the masters' addresses from the cluster file into an agent's static list. */
  declareAction('write-master-list', { node: nodeNameSchema, address: z.ipv4() }),
  declareAction('restore-exhibitor-tls', { node: nodeNameSchema, source: pinnedBackupObjectSchema }).withTraits({
    describe: action => describeSource(action.source),
  }),
] as const
