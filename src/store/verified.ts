// Stores the results of `verify` in a file next to the backup, because the manifest never changes.
import { z } from 'zod'
import type { PrivateSshKey } from '../formats/ssh-key.ts'
import type { Cluster } from './backups.ts'
import { collected, once } from './bytes.ts'
import { recordKey } from './folders.ts'
import { isBackupId } from './manifest.ts'
import { type Signed, type Signer, signature, signedBy } from './signed.ts'
import { isArchived, isNotFound, type Store } from './store.ts'

/**
 * The verification levels, from lowest to highest: read back; every object decoded; ZooKeeper replayed and compared
 * with the rest; restored on a scratch server.
 */
export const verifiedLevels = ['stored', 'decoded', 'opened', 'drilled'] as const
export type VerifiedLevel = (typeof verifiedLevels)[number]

const record = z.strictObject({
  format: z.literal('dcosctl-verified'),
  version: z.literal(1),
  backup: z.string(),
  clusterId: z.string(),
  /** When each level was last reached. Levels that failed last time are missing. */
  reached: z.partialRecord(z.enum(verifiedLevels), z.iso.datetime()),
  /** The last failure; null if the last verification succeeded. */
  failed: z.strictObject({ at: z.iso.datetime(), level: z.enum(verifiedLevels), why: z.string() }).nullable(),
})
export type Verified = z.output<typeof record>

/** The record is signed, because it decides what may be removed. To check it by hand: `jq 'del(.signature)'`. */
const file = record.extend({ signature: z.string().exactOptional() })

export type SeenRecord = Verified & { readonly signed: Signed }

/** This is ample: the longest reason has 2000 characters. */
const largest = 16 * 1024

/** @throws StoreError */
export async function recordVerified(
  store: Store,
  cluster: string,
  verified: Verified,
  by: PrivateSshKey | 'nobody',
): Promise<void> {
  if (!isBackupId(verified.backup)) throw new Error(`${verified.backup} is not the id of a backup`)
  const plain = record.parse(verified)
  const signed = by === 'nobody' ? plain : { ...plain, signature: signature(bytesOf(plain), by) }
  await store.put(recordKey(cluster, verified.backup), once(bytesOf(signed)))
}

const bytesOf = (value: object): Buffer => Buffer.from(`${JSON.stringify(value, undefined, 2)}\n`)

/**
 * Returns a backup's verification record, or undefined if it was never verified or the record can't be read.
 * @throws StoreError
 */
export async function readVerified(
  store: Store,
  cluster: Cluster,
  backup: string,
  trusted: readonly Signer[],
): Promise<SeenRecord | undefined> {
  try {
    const bytes = await collected(await store.get(recordKey(cluster.name, backup)), largest)
    const seen = file.safeParse(JSON.parse(bytes.toString('utf8')))
    if (!seen.success || seen.data.backup !== backup || seen.data.clusterId !== cluster.id) return undefined
    const { signature: text, ...plain } = seen.data
    return { ...plain, signed: signedBy(bytesOf(plain), text, trusted) }
  } catch (error) {
    if (isNotFound(error) || isArchived(error) || error instanceof SyntaxError || error instanceof RangeError)
      return undefined
    throw error
  }
}
