// Finds out by trying whether a bucket's policy demands encryption by the server.
import type { PutObjectCommandInput, S3Client } from '@aws-sdk/client-s3'
import { type ShellCommand, shell } from '../base/text/suggestion.ts'
import { getS3ErrorInfo, isS3AccessDenied } from './s3-errors.ts'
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
  /** Returns the key that the server has used, if it takes the object. */
  const tryPut = async (change: Partial<PutObjectCommandInput>) => {
    try {
      const { SSEKMSKeyId } = await client.send(new sdk.PutObjectCommand({ ...probe, ...change }))
      await deleteProbe().catch(() => {})
      return { key: SSEKMSKeyId }
    } catch (error) {
      if (isS3AccessDenied(error)) return undefined
      throw error
    }
  }
  const tryKms = (key: string | undefined) => tryPut({ ServerSideEncryption: 'aws:kms', SSEKMSKeyId: key })
  const toKmsSetting = (key = 'KEY') => shell`serverSide: { kmsKey: ${key} }`
  try {
    if (await tryPut({})) return undefined
    // Any other setting would take the backups past the bucket's own key.
    const own = await fetchBucketKey(sdk, client, probe.Bucket)
    if (own?.key && (await tryKms(own.key))) return toKmsSetting(own.key)
    if (await tryPut({ ServerSideEncryption: 'AES256', SSEKMSKeyId: undefined })) return shell`serverSide: AES256`
    // Without a key, Amazon uses its `aws/s3`, even if the bucket has one (the SDK's text on SSEKMSKeyId).
    const keyless = await tryKms(undefined)
    return keyless && toKmsSetting(own && !own.key ? keyless.key : undefined)
  } catch {
    return undefined
  }
}

/** Returns the KMS key with which a bucket encrypts by default, if it has one; undefined if it does not say. */
async function fetchBucketKey(sdk: S3Sdk, client: S3Client, Bucket: string | undefined) {
  try {
    const { ServerSideEncryptionConfiguration: config } = await client.send(
      new sdk.GetBucketEncryptionCommand({ Bucket }),
    )
    return { key: config?.Rules?.[0]?.ApplyServerSideEncryptionByDefault?.KMSMasterKeyID }
  } catch (error) {
    return getS3ErrorInfo(error).status === 404 ? { key: undefined } : undefined
  }
}
