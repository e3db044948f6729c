// The format of dcosctl's own znodes: JSON that people can read.

import { z } from 'zod'
import { DcosctlError } from '../../../base/errors.ts'
import { restoreMode } from '../../../plan/types.ts'
import { line, objectName, plainName, runName } from '../../../plan/values.ts'

/** `/dcosctl` belongs to dcosctl: it is never restored. */
export const paths = {
  root: '/dcosctl',
  /** Persistent counter: raised by each new driver, never lowered or removed. */
  token: '/dcosctl/token',
  /** Persistent: which run holds the lock, from its start to its end. */
  claim: '/dcosctl/claim',
  /** Ephemeral: the process that executes the run now. */
  holder: '/dcosctl/holder',
  /** Contains an ephemeral znode for each run that only reads. */
  reading: '/dcosctl/reading',
} as const

/** 0.1.0 wrote names as they are: `Jane Doe`. */
const name = z.string().transform(plainName)

/**
 * Any client of ZooKeeper can write these znodes, and we tell operators what to type about them. So
 * no value may be a command, and no process id may stand for several processes (kill(1)).
 */
const described = {
  format: z.literal(1),
  run: runName,
  who: z.object({ user: name, host: name, pid: z.int().min(1) }),
  /** When it began, ISO 8601 in UTC. */
  since: z.iso.datetime(),
}
const token = z.int().min(1)

export const claimed = {
  ...described,
  /** `/cluster-id` of the locked cluster. */
  cluster: z.string(),
  runbook: name,
  token,
}

/** Tells others what a restore does. One that can't be read is no reason to refuse the lock. */
const restores = z
  .object({ backup: objectName, only: line.max(1000), how: restoreMode })
  .optional()
  .catch(undefined)

/** `who` is the last driver; only on its `host` can the run be resumed. */
const claim = z.object({ ...claimed, state: z.enum(['running', 'paused']), restores })

const holder = z.object({ ...described, token })

const reading = z.object({ ...described, runbook: name })

/** A user, or cron, at a workstation. */
export type Who = Readonly<z.infer<typeof described.who>>
export type ClaimNode = Readonly<z.infer<typeof claim>>
export type HolderNode = Readonly<z.infer<typeof holder>>
export type ReadingNode = Readonly<z.infer<typeof reading>>

export const toBytes = (node: ClaimNode | HolderNode | ReadingNode): Buffer => Buffer.from(`${JSON.stringify(node)}\n`)

/** @throws DcosctlError REFUSED if this version of dcosctl can't read it */
export const readClaim = (bytes: Buffer): ClaimNode => read(paths.claim, claim, bytes)
/** @throws DcosctlError REFUSED */
export const readHolder = (bytes: Buffer): HolderNode => read(paths.holder, holder, bytes)
/** @throws DcosctlError REFUSED */
export const readReading = (bytes: Buffer): ReadingNode => read(paths.reading, reading, bytes)

export const counterBytes = (token: number): Buffer => Buffer.from(`${token}\n`)

/** @throws DcosctlError REFUSED */
export function readCounter(bytes: Buffer): number {
  const text = bytes.toString('utf8').trim()
  if (!/^\d{1,15}$/.test(text))
    throw unreadable(paths.token, `holds ${JSON.stringify(text.slice(0, 40))}, wanted a number`)
  return Number(text)
}

function read<T>(path: string, schema: z.ZodType<T>, bytes: Buffer): T {
  let value: unknown
  try {
    value = JSON.parse(bytes.toString('utf8'))
  } catch {
    throw unreadable(path, 'is not JSON')
  }
  const format = z.object({ format: z.number() }).safeParse(value)
  if (format.success && format.data.format !== 1) {
    throw unreadable(path, `has format ${format.data.format}, this dcosctl knows format 1`)
  }
  const parsed = schema.safeParse(value)
  if (!parsed.success)
    throw unreadable(path, `is not what dcosctl writes (${z.prettifyError(parsed.error).replaceAll('\n', ' ')})`)
  return parsed.data
}

function unreadable(path: string, finding: string): DcosctlError {
  return new DcosctlError('REFUSED', {
    what: `ZooKeeper's ${path} ${finding}.`,
    state: 'Somebody else may be working on this cluster. Nothing was changed.',
    next: ['use the version of dcosctl that wrote it, or ask whoever works on this cluster before removing it'],
  })
}
