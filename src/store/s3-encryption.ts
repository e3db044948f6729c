// Finds out by trying whether a bucket's policy demands encryption by the server.
import type { PutObjectCommandInput, S3Client } from '@aws-sdk/client-s3'
import { type ShellCommand, shell } from '../base/text/suggestion.ts'
import { isS3AccessDenied } from './s3-errors.ts'
import type { S3Sdk } from './s3-options.ts'

/**
 * Returns the setting with which the bucket takes a test object that it refuses as configured. If it takes the object
 * as configured, an earlier refusal had another cause.
 */
export async function findDemandedEncryption(
  sdk: S3Sdk,
  client: S3Client,
  probe: PutObjectCommandInput,
  deleteProbe: () => Promise<unknown>,
): Promise<ShellCommand | undefined> {
  const kinds = (['AES256', 'aws:kms'] as const).map(kind => ({ ServerSideEncryption: kind, SSEKMSKeyId: undefined }))
  for (const change of [undefined, ...kinds]) {
    try {
      const { SSEKMSKeyId = 'KEY' } = await client.send(new sdk.PutObjectCommand({ ...probe, ...change }))
      await deleteProbe().catch(() => {})
      if (!change) return undefined
      return change.ServerSideEncryption === 'AES256'
        ? shell`serverSide: AES256`
        : shell`serverSide: { kmsKey: ${SSEKMSKeyId} }`
    } catch (error) {
      if (!isS3AccessDenied(error)) return undefined
    }
  }
  return undefined
}
