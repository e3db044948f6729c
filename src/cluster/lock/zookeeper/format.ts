// The format of dcosctl's own znodes: JSON that people can read.

import { z } from 'zod'
import { DcosctlError } from '../../../base/errors.ts'
import { restoreModeSchema } from '../../../plan/types.ts'
import { runNameSchema, sanitizeName, singleLineSchema, storeObjectNameSchema } from '../../../plan/values.ts'

/** The znodes of the cluster lock. `/dcosctl` belongs to dcosctl, and is never restored. */
export const lockZnodePaths = {
  rootPath: '/dcosctl',
  /**
   * The fencing token: a persistent counter that each process raises when it takes the lock. It is never lowered or
   * removed.
   */
  token: '/dcosctl/token',
  /** A persistent znode that names the run that holds the lock, from its start to its end. */
  lock: '/dcosctl/claim',
  /** An ephemeral znode that names the process that is executing the run now. */
  holder: '/dcosctl/holder',
  /** Contains an ephemeral znode for each read-only run. */
  reading: '/dcosctl/reading',
} as const

/** A name in a lock. It is sanitized on reading, because 0.1.0 wrote names unchanged, such as `Jane Doe`. */
const name = z.string().transform(sanitizeName)

/**
 * The fields of every lock znode. Any ZooKeeper client can write them, and we put their values into suggested commands.
 * So no value may contain a command, and the pid must be positive: others address several processes (kill(1)).
 */
const commonFields = {
  format: z.literal(1),
  run: runNameSchema,
  who: z.object({ user: name, host: name, pid: z.int().min(1) }),
  /** The start time, as ISO 8601 in UTC. */
  since: z.iso.datetime(),
}
const token = z.int().min(1)

export const lockRecordFields = {
  ...commonFields,
  /** `/cluster-id` of the locked cluster. */
  cluster: z.string(),
  runbook: name,
  token,
}

/** Describes a restore to other operators. An invalid value is dropped instead of making the whole lock unreadable. */
const restores = z
  .object({ backup: storeObjectNameSchema, only: singleLineSchema.max(1000), how: restoreModeSchema })
  .optional()
  .catch(undefined)

/**
 * The content of /dcosctl/claim. `who` is the last process that executed the run, which can be resumed only on that
 * `host`.
 */
const lockRecordSchema = z.object({ ...lockRecordFields, state: z.enum(['running', 'paused']), restores })

const holder = z.object({ ...commonFields, token })

const reading = z.object({ ...commonFields, runbook: name })

/** The user, workstation and process behind a lock. It may be a cron job. */
export type LockOwner = Readonly<z.infer<typeof commonFields.who>>
export type LockRecord = Readonly<z.infer<typeof lockRecordSchema>>
export type LockHolderRecord = Readonly<z.infer<typeof holder>>
export type ReadLockRecord = Readonly<z.infer<typeof reading>>

export const encodeLockRecord = (lockZnodeRecord: LockRecord | LockHolderRecord | ReadLockRecord): Buffer =>
  Buffer.from(`${JSON.stringify(lockZnodeRecord)}\n`)

/**
 * Parses the content of /dcosctl/claim.
 * @throws DcosctlError REFUSED if this version of dcosctl can't read it
 */
export const parseLockRecord = (znodeData: Buffer): LockRecord => read(lockZnodePaths.lock, lockRecordSchema, znodeData)
/**
 * Parses the content of /dcosctl/holder.
 * @throws DcosctlError REFUSED
 */
export const parseLockHolderRecord = (bytes: Buffer): LockHolderRecord => read(lockZnodePaths.holder, holder, bytes)
/**
 * Parses the content of a znode below /dcosctl/reading.
 * @throws DcosctlError REFUSED
 */
export const parseReadLockRecord = (bytes: Buffer): ReadLockRecord => read(lockZnodePaths.reading, reading, bytes)

export const encodeFencingTokenCounter = (fencingToken: number): Buffer => Buffer.from(`${fencingToken}\n`)

/**
 * Parses the number in /dcosctl/token.
 * @throws DcosctlError REFUSED
 */
export function parseFencingTokenCounter(znodeData: Buffer): number {
  const tokenText = znodeData.toString('utf8').trim()
  if (!/^\d{1,15}$/.test(tokenText))
    throw unreadableZnodeError(lockZnodePaths.token, `holds ${JSON.stringify(tokenText.slice(0, 40))}, wanted a number`)
  return Number(tokenText)
}

function read<T>(znodePath: string, schema: z.ZodType<T>, znodeData: Buffer): T {
  let parsedJson: unknown
  try {
    parsedJson = JSON.parse(znodeData.toString('utf8'))
  } catch {
    throw unreadableZnodeError(znodePath, 'is not JSON')
  }
  const formatFieldParse = z.object({ format: z.number() }).safeParse(parsedJson)
  if (formatFieldParse.success && formatFieldParse.data.format !== 1) {
    throw unreadableZnodeError(znodePath, `has format ${formatFieldParse.data.format}, this dcosctl knows format 1`)
  }
  const parseResult = schema.safeParse(parsedJson)
  if (!parseResult.success)
    throw unreadableZnodeError(
      znodePath,
      `is not what dcosctl writes (${z.prettifyError(parseResult.error).replaceAll('\n', ' ')})`,
    )
  return parseResult.data
}

function unreadableZnodeError(znodePath: string, problemText: string): DcosctlError {
  return new DcosctlError('REFUSED', {
    what: `ZooKeeper's ${znodePath} ${problemText}.`,
    state: 'Somebody else may be working on this cluster. Nothing was changed.',
    next: ['use the version of dcosctl that wrote it, or ask whoever works on this cluster before removing it'],
  })
}
