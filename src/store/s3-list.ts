// Lists the objects and the unfinished uploads of a bucket, page by page.
import type { _Object, ListObjectsOutput, MultipartUpload, S3Client } from '@aws-sdk/client-s3'
import { ignoreMissing, OperationError } from '../base/errors.ts'
import { isS3AccessDenied, isS3NotImplemented, NotS3Error } from './s3-errors.ts'
import type { S3Sdk } from './s3-options.ts'

interface Below {
  readonly Bucket: string
  readonly Prefix: string
}

/**
 * Lists the objects under a prefix. Falls back to ListObjects, because older Ceph, Scality and DigitalOcean answer
 * ListObjectsV2 as version 1: truncated, but without a token.
 */
export async function* listS3Objects(sdk: S3Sdk, client: S3Client, bucketAndPrefix: Below): AsyncGenerator<_Object> {
  let ContinuationToken: string | undefined
  let Marker: string | undefined
  do {
    const pagePromise = client.send(new sdk.ListObjectsV2Command({ ...bucketAndPrefix, ContinuationToken }))
    const page = await ignoreMissing(pagePromise, isS3NotImplemented)
    if (!page) break
    requireListing(page)
    yield* page.Contents ?? []
    if (!page.IsTruncated) return
    Marker = page.Contents?.at(-1)?.Key ?? Marker
    if (ContinuationToken && page.NextContinuationToken === ContinuationToken) throw stuckListingError()
    ContinuationToken = page.NextContinuationToken
  } while (ContinuationToken)

  for (;;) {
    const page = await client.send(new sdk.ListObjectsCommand({ ...bucketAndPrefix, Marker }))
    requireListing(page)
    const { Contents = [], IsTruncated, NextMarker } = page
    const nextMarker = NextMarker || Contents.at(-1)?.Key
    if (IsTruncated && (nextMarker === undefined || nextMarker === Marker)) throw stuckListingError()
    yield* Contents
    if (!IsTruncated) return
    Marker = nextMarker
  }
}

/**
 * Throws if the response is not an S3 listing. The SDK reads an empty answer, or a web page, as a listing without any
 * field.
 */
function requireListing({ Name, IsTruncated, Contents }: ListObjectsOutput): void {
  if (Name === undefined && IsTruncated === undefined && Contents === undefined) throw new NotS3Error()
}

const stuckListingError = (): Error => new OperationError('the list is incomplete, and the server does not continue it')

/**
 * Lists unfinished multipart uploads. Yields nothing if the server denies or lacks this listing, so that read-only
 * credentials are enough to list and restore backups.
 */
export async function* listMultipartUploads(
  sdk: S3Sdk,
  client: S3Client,
  bucketAndPrefix: Below,
): AsyncGenerator<MultipartUpload> {
  const seenMarkers = new Set<string>()
  for (let pageMarkers = {}; ; ) {
    const pagePromise = client.send(new sdk.ListMultipartUploadsCommand({ ...bucketAndPrefix, ...pageMarkers }))
    const page = await ignoreMissing(pagePromise, error => isS3AccessDenied(error) || isS3NotImplemented(error))
    yield* page?.Uploads ?? []
    if (!page?.IsTruncated) return
    const lastUpload = page.Uploads?.at(-1)
    const nextMarkers = page.NextKeyMarker
      ? { KeyMarker: page.NextKeyMarker, UploadIdMarker: page.NextUploadIdMarker }
      : { KeyMarker: lastUpload?.Key, UploadIdMarker: lastUpload?.UploadId }
    // Stop instead of failing: a server that does not continue the list must not block access to the backups.
    if (!nextMarkers.KeyMarker || seenMarkers.has(JSON.stringify(nextMarkers))) return
    seenMarkers.add(JSON.stringify(nextMarkers))
    pageMarkers = nextMarkers
  }
}
