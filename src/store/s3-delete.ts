// Deletes objects from a bucket, and finds out which are locked.
import type { S3Client } from '@aws-sdk/client-s3'
import { ifThere } from '../base/errors.ts'
import { mapParallel } from '../base/parallel.ts'
import { facts, isDenied, isNotImplemented } from './s3-errors.ts'
import { lockedUntil, type S3Options, type Sdk, whereOf } from './s3-options.ts'
import { type KeptUntil, StoreError } from './store.ts'

/** @param keys at most 1000 */
export async function deleteObjects(
  sdk: Sdk,
  client: S3Client,
  options: S3Options,
  keys: readonly string[],
): Promise<void> {
  const Bucket = options.bucket
  const Delete = { Objects: keys.map(Key => ({ Key })), Quiet: true }
  const answer = await ifThere(client.send(new sdk.DeleteObjectsCommand({ Bucket, Delete })), takesOneByOne)
  if (!answer) {
    const isGone = (error: unknown) => facts(error).name === 'NoSuchKey'
    await mapParallel(keys, 8, Key => ifThere(client.send(new sdk.DeleteObjectCommand({ Bucket, Key })), isGone))
    return
  }
  const errors = (answer.Errors ?? []).filter(({ Code }) => Code !== 'NoSuchKey')
  const [first] = errors
  if (first === undefined) return
  const trouble = first.Code === 'AccessDenied' ? 'denied' : 'other'
  const saw = `${errors.length} of ${keys.length} are still there, ${first.Key} first: ${first.Code}`
  throw new StoreError(trouble, whereOf(options), `can't remove: ${saw} ${first.Message ?? ''}`)
}

/**
 * Google rejects batch deletes with status 400, under several error names (supabase/storage#898, s3tools/s3cmd#1222).
 */
const takesOneByOne = (error: unknown): boolean => isNotImplemented(error) || facts(error).status === 400

/** Returns until when an object is locked. The date may be in the past. */
export async function lockOfObject(sdk: Sdk, client: S3Client, options: S3Options, Key: string): Promise<KeptUntil> {
  const object = { Bucket: options.bucket, Key }
  const head = await ifThere(client.send(new sdk.HeadObjectCommand(object)), error => facts(error).status === 404)
  if (head?.ObjectLockLegalHoldStatus === 'ON') return 'held'
  // Only versions can be locked.
  if (head?.ObjectLockRetainUntilDate || !head?.VersionId) return head?.ObjectLockRetainUntilDate
  try {
    // Without s3:GetObjectRetention, HeadObject silently omits the lock, whereas this request is denied.
    return (await client.send(new sdk.GetObjectRetentionCommand(object))).Retention?.RetainUntilDate
  } catch (error) {
    const { objectLock } = options
    if (isDenied(error)) return objectLock && head.LastModified ? lockedUntil(objectLock, head.LastModified) : 'unknown'
    const { status } = facts(error)
    if (status === 400 || status === 404 || isNotImplemented(error)) return undefined
    throw error
  }
}
