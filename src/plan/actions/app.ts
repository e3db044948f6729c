// Schemas of the actions that change apps, jobs and frameworks.

import { z } from 'zod'
import type { Immutable } from '../types.ts'
import {
  appIdSchema,
  appVersionSchema,
  mesosIdSchema,
  sha256Schema,
  singleLineSchema,
  znodePathSchema,
  zxidSchema,
} from '../values.ts'
import { pinnedBackupObjectSchema } from './backup.ts'
import { declareAction } from './declare.ts'

const lines = z.array(singleLineSchema)
const count = z.int().min(0)

/** An operator's file of app definitions, pinned when the plan was made. */
const definitionFile = z.strictObject({ file: singleLineSchema.startsWith('/'), sha256: sha256Schema })
/**
 * A package from which Cosmos renders the app. `sha256` is the package's digest. Without `options`, those stored in the
 * app are used.
 */
const packageSource = z.strictObject({
  package: z.strictObject({ name: singleLineSchema, version: singleLineSchema }),
  sha256: sha256Schema,
  options: definitionFile.nullable(),
})
export type CosmosPackageSource = Immutable<z.infer<typeof packageSource>>
const definitionSource = z.union([pinnedBackupObjectSchema, definitionFile, packageSource])
export type AppDefinitionSource = Immutable<z.infer<typeof definitionSource>>

/** The reservations of a removed framework on one agent. */
const reservedByFramework = {
  framework: singleLineSchema,
  agent: mesosIdSchema,
  roles: z.array(singleLineSchema).min(1),
  /** The keys of the reservations to free, if others have or may make reservations in these roles. */
  only: z.array(z.string()).exactOptional(),
}

const app = {
  kind: z.enum(['app', 'pod']),
  id: appIdSchema,
  /** The deployment's timeout in seconds. */
  within: z.number(),
}

export const appActionSchemas = [
  /**
   * Creates or updates an app. The plan omits the definition, which may contain secrets. `was` is the app's Marathon
   * version at planning time (null if it did not exist), which detects changes by others.
   */
  declareAction('put-app', {
    ...app,
    source: definitionSource,
    was: singleLineSchema.nullable(),
    /** Roll back if the deployment does not end in time. */
    rollBack: z.literal(true).exactOptional(),
    /** No later step needs the app, so the run goes on if the deployment does not end in time. */
    mayStall: z.literal(true).exactOptional(),
    /** Another app that takes the traffic until this one is ready. The previous step has stopped this one. */
    after: appIdSchema.exactOptional(),
  }),
  /**
   * Removes an app. `was` is its Marathon version at planning time, or null for an app that `start-beside` of the same
   * run created.
   */
  declareAction('remove-app', { ...app, was: singleLineSchema.nullable() }),
  /**
   * Creates a Marathon group, or changes its settings. `within` is the number of seconds to wait for Marathon to accept
   * the change.
   */
  declareAction('put-group', {
    id: appIdSchema,
    enforceRole: z.boolean().exactOptional(),
    dependencies: z.array(appIdSchema).readonly().exactOptional(),
    within: z.number(),
  }),
  /** Removes a group, but only if it holds no app or pod. */
  declareAction('remove-group', { id: appIdSchema, within: z.number() }),
  /** Starts the new version of `beside` as a separate app. `was` is the current version of `beside`. */
  declareAction('start-beside', {
    ...app,
    beside: appIdSchema,
    instances: count,
    source: definitionSource,
    was: singleLineSchema,
  }),
  /** Scales an app. `was` is its expected Marathon version, or null if any version may be scaled. */
  declareAction('scale-app', { ...app, instances: count, was: singleLineSchema.nullable() }),
  /** Rolls an app back to a version that Marathon has stored. */
  declareAction('return-to-version', { ...app, version: appVersionSchema }),
  declareAction('cancel-deployment', {
    deployment: mesosIdSchema,
    how: z.enum(['roll-back', 'stop']),
    changes: z.array(z.strictObject({ kind: app.kind, id: app.id })),
    within: app.within,
  }),
  /**
   * Creates or updates a Metronome job. `was` holds the digests of the job and its schedules at planning time, and is
   * empty if the job did not exist.
   */
  declareAction('put-job', { id: appIdSchema, source: pinnedBackupObjectSchema, was: lines }),
  declareAction('remove-job', { id: appIdSchema, was: lines }),
  /** Deletes the data on these persistent volumes. */
  declareAction('destroy-volumes', {
    ...reservedByFramework,
    volumes: z.array(z.strictObject({ id: singleLineSchema, mib: z.number() })).min(1),
  }).withTraits({ describe: action => action.volumes.map(({ id, mib }) => `${id} (${mib} MiB)`) }),
  declareAction('unreserve', { ...reservedByFramework }).withTraits({
    describe: action => [`${action.only ? 'only its own, in the ' : ''}role ${action.roles.join(', ')}`],
  }),
  /**
   * Deletes the znodes of a removed service. Those created after the zxid `upTo` are kept, because they were not shown
   * when the plan was made.
   */
  declareAction('delete-service-znodes', {
    framework: singleLineSchema,
    path: znodePathSchema,
    upTo: zxidSchema,
  }),
] as const
