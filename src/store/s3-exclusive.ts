// Creates an S3 object only if it does not exist yet.
import { setTimeout as pause } from 'node:timers/promises'
import type { S3Client } from '@aws-sdk/client-s3'
import { getS3ErrorInfo, isS3NotImplemented } from './s3-errors.ts'
import type { S3CreateParams, S3Sdk } from './s3-options.ts'

export interface ExclusiveCreateOptions {
  readonly bucketAndKey: { readonly Bucket: string; readonly Key: string }
  readonly createParams: S3CreateParams
  readonly content: Uint8Array
  isThere(): Promise<boolean>
  /** Whether the object has exactly our bytes. */
  isOurs(): Promise<boolean>
}

/**
 * Creates the object unless it exists. On servers that ignore `If-None-Match`, racing writers can overwrite each other.
 */
export async function createS3ObjectExclusively(
  sdk: S3Sdk,
  client: S3Client,
  { bucketAndKey, createParams, content, isThere: checkExists, isOurs }: ExclusiveCreateOptions,
): Promise<'created' | 'exists'> {
  // Check first, because Ceph 16 ignores the condition on versioned buckets and Swift rejects it.
  if (await checkExists()) return 'exists'
  const putParams = { ...bucketAndKey, ...createParams, Body: content }
  let ifNoneMatchParams: { readonly IfNoneMatch?: '*' } = { IfNoneMatch: '*' }
  for (let attemptNumber = 1; ; attemptNumber++) {
    try {
      await client.send(new sdk.PutObjectCommand({ ...putParams, ...ifNoneMatchParams }))
      return 'created'
    } catch (error) {
      const { status } = getS3ErrorInfo(error)
      // 409: another request is writing the object and may still fail.
      if (status === 409 && attemptNumber < 10) await pause(100 * attemptNumber)
      else if (isS3NotImplemented(error) && ifNoneMatchParams.IfNoneMatch) ifNoneMatchParams = {}
      else if (status !== 412) throw error
      // 412 after a retry: the object may come from our first attempt.
      else return wasRetried(error) && (await isOurs()) ? 'created' : 'exists'
    }
  }
}

/** Finds out whether the server honours `If-None-Match`, by trying to overwrite `existingObject`. */
export async function supportsConditionalPut(
  sdk: S3Sdk,
  client: S3Client,
  existingObject: { readonly Bucket: string; readonly Key: string; readonly Body: Uint8Array },
): Promise<boolean> {
  try {
    await client.send(new sdk.PutObjectCommand({ ...existingObject, IfNoneMatch: '*' }))
    return false
  } catch (error) {
    const { status } = getS3ErrorInfo(error)
    // A bucket that is locked refuses every overwrite: R2 with 409, Google with 403.
    if (status === 412 || status === 409 || status === 403) return true
    if (isS3NotImplemented(error)) return false
    throw error
  }
}

function wasRetried(error: unknown): boolean {
  if (!(error instanceof Error) || !('$metadata' in error)) return false
  const metadata = error.$metadata
  return typeof metadata === 'object' && metadata !== null && 'attempts' in metadata && metadata.attempts !== 1
}
