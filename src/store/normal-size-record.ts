// Records which sizes a finished restore has made normal. The record lies beside the newest backup, and is signed.
import { z } from 'zod'
import type { PrivateSshKey } from '../formats/ssh-key.ts'
import { bytesToStream, readStreamToBuffer } from './bytes.ts'
import { getNormalSizeRecordKey } from './folders.ts'
import type { ByPart, NormalSize } from './loss.ts'
import type { ClusterNameAndId } from './read-manifest.ts'
import { checkSignature, createBackupSignature, type TrustedSigner } from './signed.ts'
import { countedPartSchema, normalSizeSchema } from './sizes-schema.ts'
import { isUnreadableRecordError, type Store } from './store.ts'

const format = 'dcosctl-normal-size'

/** It names its cluster and backup, so that a copy of it can't hide a later loss. */
const recordSchema = z.object({
  format: z.literal(format),
  version: z.literal(1),
  backup: z.string(),
  clusterId: z.string(),
  sizes: z.partialRecord(countedPartSchema, normalSizeSchema),
  copies: z.array(z.string()).default([]),
})

export interface RestoreEffects {
  readonly sizes: ByPart<NormalSize>
  /** The paths that `--into` has made. */
  readonly copies?: readonly string[]
}

const maxRecordBytes = 512 * 1024

/** Writes the record as one line of JSON, and its signature below that. @throws StoreError */
export async function writeNormalSizeRecord(
  store: Store,
  cluster: ClusterNameAndId,
  record: { readonly backup: string; readonly run: string } & RestoreEffects,
  signingKey: PrivateSshKey,
): Promise<void> {
  const line = `${JSON.stringify({ format, version: 1, clusterId: cluster.id, ...record })}\n`
  const text = line + createBackupSignature(Buffer.from(line), signingKey)
  await store.put(getNormalSizeRecordKey(cluster.name, record.backup), bytesToStream(Buffer.from(text)))
}

/** Returns undefined unless a trusted key has signed the record for this backup. @throws StoreError */
export async function readNormalSizeRecord(
  store: Store,
  cluster: ClusterNameAndId,
  backup: string,
  signers: readonly TrustedSigner[],
): Promise<RestoreEffects | undefined> {
  try {
    const bytes = await readStreamToBuffer(
      await store.get(getNormalSizeRecordKey(cluster.name, backup)),
      maxRecordBytes,
    )
    const line = bytes.subarray(0, bytes.indexOf('\n') + 1)
    if (checkSignature(line, bytes.toString('latin1', line.length), signers).by !== 'trusted') return undefined
    const { data } = recordSchema.safeParse(JSON.parse(line.toString()))
    return data?.backup === backup && data.clusterId === cluster.id
      ? { sizes: data.sizes, copies: data.copies }
      : undefined
  } catch (error) {
    if (isUnreadableRecordError(error)) return undefined
    throw error
  }
}
