// The manifest: describes a backup in one JSON file that ends with its own digest.

import { z } from 'zod'
import { OperationError } from '../base/errors.ts'
import { withoutLineBreaks } from '../base/line-breaks.ts'
import { sortJsonKeys } from '../base/same-json.ts'
import { sha256Hex } from './bytes.ts'
import { type ObjectContent, type ObjectContentOfKind, objectContentSchema } from './content.ts'
import { migrateManifest } from './migrate-manifest.ts'
import {
  backupIdSchema,
  censusSchema,
  countedPartSchema,
  doubtSchema,
  manifestLineSchema,
  peakSchema,
  sharpLossSchema,
} from './sizes-schema.ts'

/** The size limit for a manifest. A real one has 10 KB with three masters, and 15 KB with nine. */
export const maxManifestBytes = 1024 * 1024

export const manifestFileName = 'manifest.json'
export const checksumsFileName = 'SHA256SUMS'
/** The manifest's signature, which can be checked with `ssh-keygen -Y verify`. */
export const signatureFileName = 'manifest.json.sig'

const reservedNames: readonly string[] = [manifestFileName, checksumsFileName, signatureFileName]

const digestSchema = z.string().regex(/^[0-9a-f]{64}$/, 'is not a SHA-256 in lower-case hex')
const sizeSchema = z.int().min(0)
const timestampSchema = z.iso.datetime()

/** Up to 0.9, a folder with such a name is no backup: those releases neither take it for `latest` nor prune it. */
export const getNameOfBackupBeforeRestore = (run: string): string => `${run}-before`
/** It goes by the name, so that it holds also for a backup whose manifest can't be read. */
export const isBackupBeforeRestore = ({ backup }: { readonly backup: string }): boolean => backup.endsWith('-before')

/** A path that `sha256sum -c`, S3 and every file system accept. */
export const storedObjectNameSchema = z
  .string()
  .max(400)
  .regex(/^[A-Za-z0-9_][A-Za-z0-9._@+=-]*(\/[A-Za-z0-9_][A-Za-z0-9._@+=-]*)*$/, 'is not a name of an object')
  .refine(objectName => !reservedNames.includes(objectName), 'is kept for the backup itself')

/**
 * How far an object was verified when it was written. `decoded`: its content was readable. `stored`: its bytes were
 * read back as well.
 */
const levelSchema = z.enum(['decoded', 'stored'])

const backupObjectSchema = z.object({
  name: storedObjectNameSchema,
  bytes: sizeSchema,
  sha256: digestSchema,
  plainBytes: sizeSchema,
  plainSha256: digestSchema,
  level: levelSchema,
  content: objectContentSchema,
})

/** Fields of later releases are ignored. A change of meaning raises `version`. */
const manifestSchema = z.object({
  format: z.literal('dcosctl-backup'),
  version: z.literal(1),
  backup: backupIdSchema,
  cluster: z.object({ name: manifestLineSchema, id: manifestLineSchema }),
  dcosctl: manifestLineSchema,
  started: timestampSchema,
  finished: timestampSchema,
  /** The host on which dcosctl ran. */
  host: manifestLineSchema,
  way: z.enum(['files', 'stopped', 'api']),
  encryption: z.enum(['none', 'age']),
  levels: z.object({ decoded: z.literal(true), stored: z.boolean() }),
  objects: z.array(backupObjectSchema).min(1),
  /** What is missing in this backup, and why. A `kind` that this release does not know counts as a failure. */
  absent: z.array(z.object({ what: z.string().min(1), why: z.string().min(1), kind: z.string().exactOptional() })),
  /** Missing up to 0.10. */
  census: censusSchema.exactOptional(),
  peaks: z.array(peakSchema).exactOptional(),
  /** What had shrunk by much within a week. It makes the backup doubtful, which is still good. */
  doubts: z.array(doubtSchema).exactOptional(),
  /** The parts that had shrunk sharply when the backup was taken. They make it suspect, unless `lossAccepted` is set. */
  losses: z.array(sharpLossSchema).max(countedPartSchema.options.length).exactOptional(),
  lossAccepted: z.object({ by: manifestLineSchema, reason: manifestLineSchema }).exactOptional(),
  /** Why it could not be compared with earlier backups. Then later ones are not compared with it. */
  notCompared: manifestLineSchema.exactOptional(),
  /** Set if a restore has begun with it. It then holds only what that restore could change. */
  beforeRestore: z
    .object({
      run: manifestLineSchema,
      /** The `--only` that goes back, unless the restore has set the old data aside. */
      only: manifestLineSchema.exactOptional(),
      /** Set if the restore had `--keep-volumes`. */
      keepsVolumes: z.literal(true).exactOptional(),
    })
    .exactOptional(),
  /** SHA-256 of SHA256SUMS. */
  sums: digestSchema,
})

export type Manifest = z.output<typeof manifestSchema>
export type BackupObject = z.output<typeof backupObjectSchema>
export type BackupObjectOfKind<K extends ObjectContent['kind']> = BackupObject & {
  readonly content: ObjectContentOfKind<K>
}

export const hasObjectKind = <K extends ObjectContent['kind']>(
  backupObject: BackupObject,
  objectContentKind: K,
): backupObject is BackupObjectOfKind<K> => backupObject.content.kind === objectContentKind

/** Returns the name without the suffixes of compression and encryption, such as `nodes/m1.tar`. */
export const getPlainObjectName = ({ name }: BackupObject): string => name.replace(/\.zst(\.age)?$/, '')

/** The manifest is damaged or not a manifest. */
export class ManifestError extends OperationError {
  override readonly name = 'ManifestError'
}

export const parseBackupIdTime = (backupId: string): Date =>
  new Date(backupId.replace(/^(.{10})T(\d\d)(\d\d)(\d\d)Z.*$/, '$1T$2:$3:$4Z'))

export function isBackupId(candidateName: string): boolean {
  return backupIdSchema.safeParse(candidateName).success
}

/**
 * Serializes a new manifest. Its digest covers every byte before the digest's own line: `head -n -2 manifest.json |
 * sha256sum`.
 * @throws ZodError for an invalid manifest, RangeError for one that is too large to be read again
 */
export function serializeManifest(manifest: Manifest): Buffer {
  const manifestJsonObject = z.encode(manifestSchema, manifest)
  manifestSchema.parse(manifestJsonObject) // `encode` misses faults within arrays that have a minimum (zod 4.6).
  const jsonText = JSON.stringify(sorted(manifestJsonObject), undefined, 2)
  const bytesBeforeDigest = Buffer.from(`${jsonText.slice(0, -'\n}'.length)},\n`)
  if (bytesBeforeDigest.length > maxManifestBytes - 100)
    throw new RangeError(`a manifest of ${bytesBeforeDigest.length} bytes is too large`)
  return Buffer.concat([bytesBeforeDigest, Buffer.from(lastLines(sha256Hex(bytesBeforeDigest)))])
}

/** Keyed by identity, so that a changed copy of a manifest can't pass for the one that was signed. */
const storedBytesByManifest = new WeakMap<Manifest, Buffer>()

/** Returns the bytes that a manifest was parsed from. Only these are signed, compared and copied. */
export function getStoredBytes(manifest: Manifest): Buffer {
  const storedBytes = storedBytesByManifest.get(manifest)
  if (!storedBytes) throw new Error(`the manifest of ${manifest.backup} does not come from parseManifest`)
  return storedBytes
}

export const manifestDigest = (manifest: Manifest): string => sha256Hex(getStoredBytes(manifest))

/**
 * Parses a manifest and checks its own digest.
 * @throws ManifestError if a single byte has changed
 */
export function parseManifest(manifestBytes: Uint8Array): Manifest {
  const bytesBeforeDigest = manifestBytes.subarray(0, manifestBytes.byteLength - lastLines('0'.repeat(64)).length)
  const expectedTail = lastLines(sha256Hex(bytesBeforeDigest))
  const actualTail = Buffer.from(manifestBytes.subarray(bytesBeforeDigest.byteLength))
  if (manifestBytes.byteLength < expectedTail.length || !actualTail.equals(Buffer.from(expectedTail))) {
    throw new ManifestError('its bytes do not have the digest that its last line says: it is damaged or was cut off')
  }
  const jsonText = `${new TextDecoder('utf-8', { fatal: true }).decode(bytesBeforeDigest).trimEnd().slice(0, -1)}}`
  const parseResult = manifestSchema.safeParse(migrateManifest(JSON.parse(jsonText)))
  if (!parseResult.success)
    throw new ManifestError(
      `it is whole, but not a manifest of version 1: ${withoutLineBreaks(z.prettifyError(parseResult.error))}`,
    )
  const manifest = parseResult.data
  storedBytesByManifest.set(manifest, Buffer.from(manifestBytes))
  return manifest
}

function lastLines(manifestSha256: string): string {
  return `  "sha256": "${manifestSha256}"\n}\n`
}

/** Sorts keys alphabetically, except at the top, where the order of the schema reads best. */
const sorted = (manifest: z.input<typeof manifestSchema>) => ({
  ...manifest,
  objects: manifest.objects.map(backupObject => ({ ...backupObject, content: sortJsonKeys(backupObject.content) })),
})

/** Formats the objects' digests for `sha256sum -c`. */
export function formatChecksumsFile(objects: readonly { readonly name: string; readonly sha256: string }[]): string {
  return objects.map(({ name, sha256 }) => `${sha256}  ${name}\n`).join('')
}
