// What an object is created with: storage class, the server's encryption, Object Lock. Asked for by headers, and told by headers.
import { StorageClass } from '@aws-sdk/client-s3'
import type { Bucket, Retention } from './buckets.ts'
import { invalid, Refusal } from './refusal.ts'
import type { Request, State } from './request.ts'

export interface Created {
  readonly headers: Readonly<Record<string, string>>
  readonly retention: Retention | undefined
}

/** Amazon uses its own key if a request names none, whatever the bucket's default is. */
export const managedKey = 'aws-managed-key'

const remembered = [
  'content-type',
  'x-amz-storage-class',
  'x-amz-server-side-encryption',
  'x-amz-server-side-encryption-aws-kms-key-id',
]

/** @throws Refusal for what S3 does not take */
export function creationOf({ headers, payload, operation }: Request, bucket: Bucket, { habits, now }: State): Created {
  const classes: readonly string[] = habits.has('own storage classes')
    ? ['STANDARD', 'NEARLINE']
    : Object.values(StorageClass)
  if (!classes.includes(headers.get('x-amz-storage-class') ?? 'STANDARD'))
    throw new Refusal(400, 'InvalidStorageClass', 'The storage class you specified is not valid')
  const byDefault = habits.has('default retention')
    ? { mode: 'GOVERNANCE', until: new Date(now().getTime() + 86_400_000) }
    : undefined
  const encryption = headers.get('x-amz-server-side-encryption')
  if (encryption !== undefined && encryption !== 'AES256' && encryption !== 'aws:kms')
    throw new Refusal(400, 'InvalidEncryptionAlgorithmError', 'The encryption request that you specified is not valid.')
  const mode = headers.get('x-amz-object-lock-mode')
  const until = headers.get('x-amz-object-lock-retain-until-date')
  if ((mode === undefined) !== (until === undefined))
    throw invalid('x-amz-object-lock-mode and -retain-until-date go together')
  if (mode !== undefined) {
    if (!bucket.hasLock) throw invalid('Bucket is missing Object Lock Configuration')
    // Of an upload in parts each part carries its own.
    const isSummed = payload.crc32 !== undefined || headers.has('content-md5') || operation === 'CreateMultipartUpload'
    if (!isSummed)
      throw invalid(
        'Content-MD5 OR x-amz-checksum- HTTP header is required for Put Object requests with Object Lock parameters',
      )
  }
  return {
    headers: {
      ...(encryption === 'aws:kms' && { 'x-amz-server-side-encryption-aws-kms-key-id': managedKey }),
      ...Object.fromEntries(
        [...headers].filter(([name]) => remembered.includes(name) || name.startsWith('x-amz-meta-')),
      ),
    },
    retention: mode === undefined || until === undefined ? byDefault : { mode, until: new Date(until) },
  }
}

export const retentionHeaders = (retention: Retention | undefined): Readonly<Record<string, string>> =>
  retention === undefined
    ? {}
    : {
        'x-amz-object-lock-mode': retention.mode,
        'x-amz-object-lock-retain-until-date': retention.until.toISOString(),
      }
