// The fields of a manifest that say how large the cluster's parts were, and what they had lost.
import { z } from 'zod'

const sizeSchema = z.int().min(0)

/** The schema of a backup id, which is the time and a random suffix: `2026-11-20T020000Z-7f3a`. */
export const backupIdSchema = z.string().regex(/^\d{4}-\d{2}-\d{2}T\d{6}Z-[0-9a-f]{4}(-before)?$/, 'is not a backup id')

/**
 * The schema of a one-line text. Such text is printed before the signature is checked, so it must not be able to fake
 * lines of our output.
 */
export const manifestLineSchema = z.string().regex(/^[^\r\n]+$/, 'is not one line')

export const countedPartSchema = z.enum(['znodes', 'apps', 'jobs'])

/** Together they name a unit. See `TreeUnit`, also for the other fields. */
const unitName = { path: manifestLineSchema, application: manifestLineSchema.exactOptional() }

const unitSizeSchema = z.object({
  ...unitName,
  atLeast: sizeSchema,
  atMost: sizeSchema,
  largestItem: sizeSchema.exactOptional(),
  bulk: manifestLineSchema.exactOptional(),
  /** Set if its path is `/`. */
  topLevel: z.array(manifestLineSchema).exactOptional(),
  essentials: z.array(manifestLineSchema).exactOptional(),
  /** Set if `restore --into` has made it, and nobody has used it since. */
  isCopy: z.literal(true).exactOptional(),
})

/** The znodes that are meant to stay, by unit. */
export const censusSchema = z.object({
  units: z.array(unitSizeSchema),
  /** The sum of the units that are not listed. */
  others: z.object({ atLeast: sizeSchema, atMost: sizeSchema }),
  /** Set if it was taken from files, which tell containers and TTL znodes from others. */
  knowsLifetimes: z.literal(true).exactOptional(),
})

/** What a part is compared with: its size in the last backup in which it was not suspect. */
export const normalSizeSchema = z.object({
  backup: backupIdSchema,
  /** The store that has this backup, if it is another one. */
  store: manifestLineSchema.exactOptional(),
  /** Set if the size was measured after a restore, and is not that of the backup. */
  isAfterRestore: z.literal(true).exactOptional(),
  atLeast: sizeSchema,
  atMost: sizeSchema,
  /** The hashes of the applications' top-level znodes. */
  topLevel: z.array(z.string()).exactOptional(),
  zxid: z
    .string()
    .regex(/^0x[0-9a-f]{1,16}$/)
    .exactOptional(),
  /** Missing up to 0.10. */
  census: censusSchema.exactOptional(),
})

const unitLossSchema = z.object({
  ...unitName,
  has: sizeSchema,
  had: sizeSchema,
  /** A znode that is gone, and that the unit can't do without. */
  lacks: manifestLineSchema.exactOptional(),
  /** The deepest path that is known to hold the deletion. Missing if no deletion explains the loss. */
  at: manifestLineSchema.exactOptional(),
})

export const sharpLossSchema = z.object({
  part: countedPartSchema,
  has: sizeSchema,
  had: sizeSchema,
  normal: normalSizeSchema,
  /** Set if only the top-level znodes show it: none of the earlier ones is left. */
  isReplaced: z.literal(true).exactOptional(),
  /** Where znodes were lost. Without an application, the path `/` stands for all units that were not judged singly. */
  units: z.array(unitLossSchema).exactOptional(),
})

/** A size that a unit had lately, and has no more. Apps and jobs have the path `/`. */
export const peakSchema = z.object({ part: countedPartSchema, ...unitName, had: sizeSchema, backup: backupIdSchema })

export const doubtSchema = peakSchema.extend({
  has: sizeSchema,
  at: manifestLineSchema.exactOptional(),
  /** Set in the first backup that shows it. */
  isNew: z.literal(true).exactOptional(),
})
