// Stores the results of `verify` in a file next to the backup, because the manifest never changes.
import { z } from 'zod'
import type { PrivateSshKey } from '../formats/ssh-key.ts'
import { bytesToStream, readStreamToBuffer } from './bytes.ts'
import { getVerificationRecordKey } from './folders.ts'
import { isBackupId } from './manifest.ts'
import { migrateVerificationRecord } from './migrate-manifest.ts'
import type { ClusterNameAndId } from './read-manifest.ts'
import { checkSignature, createBackupSignature, type SignatureStatus, type TrustedSigner } from './signed.ts'
import { isUnreadableRecordError, type Store } from './store.ts'

/**
 * The verification levels, from lowest to highest: read back; every object decoded; ZooKeeper replayed and compared
 * with the rest; restored on a scratch server.
 */
export const verificationLevels = ['stored', 'decoded', 'opened', 'drilled'] as const
export type VerificationLevel = (typeof verificationLevels)[number]

const recordSchema = z.object({
  format: z.literal('dcosctl-verified'),
  version: z.literal(1),
  backup: z.string(),
  clusterId: z.string(),
  /** When each level was last reached. Levels that failed last time are missing. */
  reached: z.partialRecord(z.enum(verificationLevels), z.iso.datetime()),
  /** The last failure; null if the last verification succeeded. */
  failed: z
    .object({
      at: z.iso.datetime(),
      level: z.enum(verificationLevels),
      why: z.string(),
      /** The damaged objects. Without this, any of them may be. */
      objects: z.array(z.string()).readonly().exactOptional(),
    })
    .nullable(),
})
export type VerificationRecord = z.output<typeof recordSchema>

/** The record is signed, because it decides what may be removed. To check it by hand: `jq 'del(.signature)'`. */
const signedRecordSchema = recordSchema.extend({ signature: z.string().exactOptional() })

export type VerificationRecordWithSignature = VerificationRecord & { readonly signed: SignatureStatus }

/** The size limit for a verification record. It is ample: the longest reason has 2000 characters. */
const maxRecordBytes = 16 * 1024

/**
 * Writes a backup's verification record to the store, signed if a key is given.
 * @throws StoreError
 */
export async function writeVerificationRecord(
  store: Store,
  clusterName: string,
  verification: VerificationRecord,
  signingKey: PrivateSshKey | 'nobody',
): Promise<void> {
  if (!isBackupId(verification.backup)) throw new Error(`${verification.backup} is not the id of a backup`)
  const record = recordSchema.parse(verification)
  const recordToStore =
    signingKey === 'nobody' ? record : { ...record, signature: createBackupSignature(bytesOf(record), signingKey) }
  await store.put(getVerificationRecordKey(clusterName, verification.backup), bytesToStream(bytesOf(recordToStore)))
}

const bytesOf = (record: object): Buffer => Buffer.from(`${JSON.stringify(record, undefined, 2)}\n`)

/**
 * Returns a backup's verification record, or undefined if it was never verified or the record can't be read.
 * @throws StoreError
 */
export async function readVerificationRecord(
  store: Store,
  cluster: ClusterNameAndId,
  backupName: string,
  trustedSigners: readonly TrustedSigner[],
): Promise<VerificationRecordWithSignature | undefined> {
  try {
    const recordBytes = await readStreamToBuffer(
      await store.get(getVerificationRecordKey(cluster.name, backupName)),
      maxRecordBytes,
    )
    const stored: object = JSON.parse(recordBytes.toString('utf8'))
    const parsed = signedRecordSchema.safeParse(migrateVerificationRecord(stored))
    if (!parsed.success || parsed.data.backup !== backupName || parsed.data.clusterId !== cluster.id) return undefined
    const { signature: signatureText, ...record } = parsed.data
    // The signature also covers the fields that this release does not know.
    const signedBytes = bytesOf({ ...stored, signature: undefined })
    return { ...record, signed: checkSignature(signedBytes, signatureText, trustedSigners) }
  } catch (error) {
    if (isUnreadableRecordError(error)) return undefined
    throw error
  }
}
