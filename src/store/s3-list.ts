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
    const listObjectsV2Page = await ignoreMissing(pagePromise, isS3NotImplemented)
    if (!listObjectsV2Page) break
    requireListing(listObjectsV2Page)
    yield* listObjectsV2Page.Contents ?? []
    if (!listObjectsV2Page.IsTruncated) return
    Marker = listObjectsV2Page.Contents?.at(-1)?.Key ?? Marker
    if (ContinuationToken && listObjectsV2Page.NextContinuationToken === ContinuationToken) throw stuckListingError()
    ContinuationToken = listObjectsV2Page.NextContinuationToken
  } while (ContinuationToken)

  for (;;) {
    const v1Response = await client.send(new sdk.ListObjectsCommand({ ...bucketAndPrefix, Marker }))
    requireListing(v1Response)
    const { Contents = [], IsTruncated, NextMarker } = v1Response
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
  const seenPageMarkersJson = new Set<string>()
  for (let pageMarkers = {}; ;) {
    const pagePromise = client.send(new sdk.ListMultipartUploadsCommand({ ...bucketAndPrefix, ...pageMarkers }))
    const uploadsPage = await ignoreMissing(pagePromise, error => isS3AccessDenied(error) || isS3NotImplemented(error))
    yield* uploadsPage?.Uploads ?? []
    if (!uploadsPage?.IsTruncated) return
    const lastUploadOnPage = uploadsPage.Uploads?.at(-1)
    const nextPageMarkers = uploadsPage.NextKeyMarker
      ? { KeyMarker: uploadsPage.NextKeyMarker, UploadIdMarker: uploadsPage.NextUploadIdMarker }
      : { KeyMarker: lastUploadOnPage?.Key, UploadIdMarker: lastUploadOnPage?.UploadId }
    // Stop instead of failing: a server that does not continue the list must not block access to the backups.
    if (!nextPageMarkers.KeyMarker || seenPageMarkersJson.has(JSON.stringify(nextPageMarkers))) return
    seenPageMarkersJson.add(JSON.stringify(nextPageMarkers))
    pageMarkers = nextPageMarkers
  }
}
