// Uploads an object of unknown length to S3 in parts, and cleans up failed uploads.

import { randomUUID } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import type { CompletedPart, S3Client } from '@aws-sdk/client-s3'
import { Failed } from '../base/errors.ts'
import { inPieces } from './bytes.ts'
import { facts } from './s3-errors.ts'
import type { Creation, S3Limits, Sdk } from './s3-options.ts'

export interface Upload {
  readonly sdk: Sdk
  readonly client: S3Client
  readonly to: { readonly Bucket: string; readonly Key: string }
  readonly creation: Creation
  readonly limits: S3Limits
}

/** The most parts that an upload may have (S3 User Guide, "multipart upload limits"). */
const mostParts = 10_000

/**
 * Uploads a stream. The object appears only after its last part has arrived, and after an error all parts are removed.
 */
export async function upload(options: Upload, body: AsyncIterable<Uint8Array>): Promise<void> {
  const { sdk, client, to, creation, limits } = options
  const sent: Buffer[] = [] // Reuse the buffers of sent parts: garbage awaiting collection would take several times as much memory.
  const parts = inPieces(body, limits.partBytes, () => sent.pop() ?? Buffer.allocUnsafeSlow(limits.partBytes))
  const first = await parts.next()
  const whole = first.done ? Buffer.alloc(0) : first.value
  if (whole.length < limits.partBytes) {
    await client.send(new sdk.PutObjectCommand({ ...to, ...creation, Body: whole }))
    return
  }

  const token = randomUUID()
  const begun = { ...to, ...creation, Metadata: { [tokenName]: token } }
  const { UploadId } = await client.send(new sdk.CreateMultipartUploadCommand(begun))
  if (UploadId === undefined) throw new Failed('the server began a multipart upload without an UploadId')
  try {
    const Parts = await sendParts(options, UploadId, whole, parts, sent)
    await complete(options, UploadId, Parts, token)
  } catch (error) {
    await parts.return(undefined)
    await abort(sdk, client, to, UploadId)
    throw error
  }
}

/** Metadata that identifies our upload, in case the reply to its last request is lost. */
const tokenName = 'dcosctl-upload'

/**
 * Completes the upload. If a retry finds no upload, the first attempt may have worked, which the object's metadata
 * shows.
 */
async function complete({ sdk, client, to }: Upload, UploadId: string, Parts: CompletedPart[], token: string) {
  try {
    await client.send(new sdk.CompleteMultipartUploadCommand({ ...to, UploadId, MultipartUpload: { Parts } }))
  } catch (error) {
    if (facts(error).name !== 'NoSuchUpload') throw error
    const { Metadata } = await client.send(new sdk.HeadObjectCommand(to)).catch(() => ({ Metadata: undefined }))
    if (Metadata?.[tokenName] !== token) throw error
  }
}

/** Waits for all requests even after a failure, because only then is an abort final. */
async function sendParts(
  { sdk, client, to, creation, limits }: Upload,
  UploadId: string,
  first: Buffer,
  rest: AsyncIterable<Buffer>,
  sent: Buffer[],
): Promise<CompletedPart[]> {
  const done: CompletedPart[] = []
  const underWay = new Set<Promise<void>>()
  const failures: unknown[] = []
  const { ChecksumAlgorithm } = creation
  const send = async (PartNumber: number, Body: Buffer) => {
    const part = { ...to, UploadId, PartNumber, Body, ...(ChecksumAlgorithm ? { ChecksumAlgorithm } : {}) }
    const { ETag, ChecksumCRC32 } = await client.send(new sdk.UploadPartCommand(part))
    done.push({ PartNumber, ETag, ...(ChecksumCRC32 === undefined ? {} : { ChecksumCRC32 }) })
    if (Body.length === limits.partBytes) sent.push(Body)
  }
  const begin = async (number: number, part: Buffer) => {
    const sending = send(number, part)
      .catch(error => void failures.push(error))
      .finally(() => underWay.delete(sending))
    underWay.add(sending)
    if (underWay.size >= limits.partsAtOnce) await Promise.race(underWay)
  }

  try {
    let number = 1
    await begin(number, first)
    for await (const part of rest) {
      if (failures.length > 0) break
      if (++number > mostParts) {
        throw new Failed(`longer than ${mostParts} parts of ${limits.partBytes} bytes; larger parts are needed`)
      }
      await begin(number, part)
    }
  } finally {
    await Promise.all(underWay)
  }
  if (failures.length > 0) throw failures[0]
  return done.sort((a, b) => (a.PartNumber ?? 0) - (b.PartNumber ?? 0))
}

/**
 * Aborts an upload and checks that it is gone: some servers list it for three more seconds.
 * Returns false if it may still exist; then `unfinished` will list it.
 */
export async function abort(sdk: Sdk, client: S3Client, to: Upload['to'], UploadId: string): Promise<boolean> {
  for (const wait of [0, 200, 500, 1000, 2000, 4000]) {
    await pause(wait)
    try {
      await client.send(new sdk.AbortMultipartUploadCommand({ ...to, UploadId }))
    } catch (error) {
      if (facts(error).name !== 'NoSuchUpload') return false
    }
    if (await isGone(sdk, client, to, UploadId)) return true
  }
  return false
}

async function isGone(sdk: Sdk, client: S3Client, { Bucket, Key }: Upload['to'], UploadId: string): Promise<boolean> {
  try {
    const { Uploads } = await client.send(new sdk.ListMultipartUploadsCommand({ Bucket, Prefix: Key }))
    return !(Uploads ?? []).some(upload => upload.UploadId === UploadId)
  } catch {
    return false // We can't confirm that the upload is gone.
  }
}

/** The time of the newest part, so that an upload of several days does not look dead. */
export async function lastWritten(
  sdk: Sdk,
  client: S3Client,
  to: Upload['to'],
  UploadId: string,
  initiated: Date | undefined, // SeaweedFS does not report this time.
): Promise<Date | undefined> {
  let last = initiated
  let after = 0
  try {
    for (;;) {
      const PartNumberMarker = String(after)
      const { Parts = [], IsTruncated } = await client.send(
        new sdk.ListPartsCommand({ ...to, UploadId, PartNumberMarker }),
      )
      for (const { LastModified } of Parts) if (LastModified && (!last || LastModified > last)) last = LastModified
      // At the end, Ceph 16 still reports more, with marker 0. Only a higher marker counts.
      const end = Math.max(after, ...Parts.map(({ PartNumber = 0 }) => PartNumber))
      if (!IsTruncated || end === after) break
      after = end
    }
    return last
  } catch (error) {
    const { name, status } = facts(error)
    if (name === 'NoSuchUpload') return undefined
    if (status === 403 || status === 501) return initiated // Listing parts is denied to us, or not supported by the server.
    throw error
  }
}
