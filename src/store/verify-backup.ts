// Verifies that a backup is unchanged, and names every object that is not.

import { mapParallel } from '../base/parallel.ts'
import { createMeasuredStream, limitStreamSize } from './bytes.ts'
import { decompressStream } from './compress.ts'
import {
  type BackupObject,
  checksumsFileName,
  formatChecksumsFile,
  type Manifest,
  manifestFileName,
  signatureFileName,
} from './manifest.ts'
import { type DecryptStream, WrongIdentityError } from './open-object.ts'
import { readManifest } from './read-manifest.ts'
import { isObjectNotFoundError, type Store, StoreError } from './store.ts'

/**
 * The kind of damage to an object. `contradicts` comes from comparing objects with each other, and `differs` from a
 * trial restore.
 */
type Fault = 'missing' | 'truncated' | 'flipped' | 'surplus' | 'not decodable' | 'contradicts' | 'differs'

/** A damaged object. The manifest and SHA256SUMS count as objects. */
export interface DamagedObject {
  readonly object: string
  readonly fault: Fault
  readonly observed: string
  readonly expected: string
}

export interface IntegrityCheckResult {
  readonly backup: string
  /** The damaged objects, sorted by name. Empty if the backup is good. */
  readonly findings: readonly DamagedObject[]
  /** The manifest. Undefined if it could not be read, in which case nothing else was checked. */
  readonly manifest?: Manifest
  readonly objects: number
  readonly bytes: number
}

/** Decodes an object, and throws if that fails. It need not read to the end. */
export type ObjectDecoder = (backupObject: BackupObject, plaintextStream: AsyncIterable<Uint8Array>) => Promise<void>

interface Decoding {
  readonly decode: ObjectDecoder
  /** Decrypts objects whose names end in `.age`. Without it they count as not decodable. */
  readonly decrypt?: DecryptStream
}

export interface VerifyOptions {
  /** `stored`: compare the bytes with the manifest. Otherwise also decompress and decode them. */
  readonly level: 'stored' | Decoding
  /** Called after each object. */
  readonly onProgress?: (position: { readonly object: string; readonly bytes: number; readonly total: number }) => void
}

const maxConcurrentReads = 4

/**
 * Reads every object of a backup, and compares it with the manifest.
 * @throws StoreError if the store fails, WrongIdentityError if an intact object needs another key
 */
export async function verifyBackupAgainstManifest(
  store: Store,
  clusterName: string,
  backupName: string,
  { level, onProgress }: VerifyOptions,
): Promise<IntegrityCheckResult> {
  const backupFolder = `${clusterName}/${backupName}/`
  const manifestReadResult = await readManifest(store, clusterName, backupName)
  if (!('manifest' in manifestReadResult)) {
    const manifestFault = manifestReadResult.missing ? 'missing' : 'flipped'
    const manifestFinding: DamagedObject = {
      object: manifestFileName,
      fault: manifestFault,
      observed: manifestReadResult.problem,
      expected: 'a manifest with its own digest',
    }
    return { backup: backupName, findings: [manifestFinding], objects: 0, bytes: 0 }
  }

  const { manifest } = manifestReadResult
  const damagedObjects: DamagedObject[] = await checkUnlisted(store, backupFolder, manifest)
  const totalBytes = manifest.objects.reduce((sum, { bytes }) => sum + bytes, 0)
  let verifiedByteCount = 0
  const objectQueue = manifest.objects.values()
  let hasWorkerFailed = false
  const worker = async () => {
    for (const backupObject of objectQueue) {
      if (hasWorkerFailed) return
      const decode = level === 'stored' ? undefined : (rawStream: Bytes) => decoded(rawStream, backupObject, level)
      const damagedObject = await checkObject(store, backupFolder, backupObject, decode)
      if (damagedObject !== undefined) damagedObjects.push(damagedObject)
      verifiedByteCount += backupObject.bytes
      onProgress?.({ object: backupObject.name, bytes: verifiedByteCount, total: totalBytes })
    }
  }
  const stopOthers = (error: unknown) => {
    hasWorkerFailed = true
    throw error
  }
  const settled = await Promise.allSettled(Array.from({ length: maxConcurrentReads }, () => worker().catch(stopOthers)))
  for (const workerResult of settled) if (workerResult.status === 'rejected') throw workerResult.reason
  damagedObjects.sort((a, b) => (a.object < b.object ? -1 : 1))
  return { backup: backupName, findings: damagedObjects, manifest, objects: manifest.objects.length, bytes: totalBytes }
}

/** Returns those of the given objects whose bytes have changed. @throws StoreError if the store fails */
export async function findDamagedObjects(
  store: Store,
  clusterName: string,
  { backup: backupName }: Manifest,
  toCheck: readonly BackupObject[],
): Promise<readonly DamagedObject[]> {
  const backupFolder = `${clusterName}/${backupName}/`
  const findings = await mapParallel(toCheck, maxConcurrentReads, object => checkObject(store, backupFolder, object))
  return findings.flatMap(damagedObject => damagedObject ?? [])
}

/** Checks what the manifest does not list: SHA256SUMS, and objects that don't belong here. */
async function checkUnlisted(store: Store, backupFolder: string, manifest: Manifest): Promise<DamagedObject[]> {
  const surplus: DamagedObject[] = []
  const named = new Set([
    manifestFileName,
    signatureFileName,
    checksumsFileName,
    ...manifest.objects.map(({ name }) => name),
  ])
  for (const { key: listedKey, bytes } of await Array.fromAsync(store.list(backupFolder))) {
    const object = listedKey.slice(backupFolder.length)
    if (!named.has(object))
      surplus.push({ object, fault: 'surplus', observed: `${bytes} bytes`, expected: 'nothing there' })
  }
  const checksumsText = formatChecksumsFile(manifest.objects)
  const expectedSumsFile = { name: checksumsFileName, bytes: Buffer.byteLength(checksumsText), sha256: manifest.sums }
  const checksumsFileDamage = await checkObject(store, backupFolder, expectedSumsFile)
  return checksumsFileDamage === undefined ? surplus : [...surplus, checksumsFileDamage]
}

type Bytes = AsyncIterable<Uint8Array>

/** Checks one object's size and digest. `findDecodeProblem` returns the reason if the object can't be decoded. */
async function checkObject(
  store: Store,
  backupFolder: string,
  { name, bytes: expectedBytes, sha256 }: Pick<BackupObject, 'name' | 'bytes' | 'sha256'>,
  findDecodeProblem?: (storedStream: Bytes) => Promise<string | WrongIdentityError | undefined>,
): Promise<DamagedObject | undefined> {
  let storedObjectStream: Bytes
  try {
    storedObjectStream = await store.get(backupFolder + name)
  } catch (error) {
    if (!isObjectNotFoundError(error)) throw error
    return { object: name, fault: 'missing', observed: 'nothing there', expected: `${expectedBytes} bytes` }
  }
  const { stream, getSizeAndDigest } = createMeasuredStream(storedObjectStream)
  const keptOpenStream = keptOpen(stream)
  const decodeProblem = await findDecodeProblem?.(keptOpenStream)
  for await (const _ of keptOpenStream); // Read whatever decoding left, because the digest covers it too.
  const actualSizeAndDigest = getSizeAndDigest()
  if (actualSizeAndDigest.bytes < expectedBytes) return sized('truncated')
  if (actualSizeAndDigest.bytes > expectedBytes) return sized('flipped')
  if (actualSizeAndDigest.sha256 !== sha256) {
    return {
      object: name,
      fault: 'flipped',
      observed: `SHA-256 ${actualSizeAndDigest.sha256}`,
      expected: `SHA-256 ${sha256}`,
    }
  }
  if (decodeProblem === undefined) return undefined
  if (decodeProblem instanceof WrongIdentityError) throw decodeProblem
  return { object: name, fault: 'not decodable', observed: decodeProblem, expected: 'content that can be read' }

  function sized(fault: Fault): DamagedObject {
    return { object: name, fault, observed: `${actualSizeAndDigest.bytes} bytes`, expected: `${expectedBytes} bytes` }
  }
}

/**
 * Returns the reason why the object can't be decoded, if any. Throws if the store fails, since the object may still be
 * good.
 */
async function decoded(
  stored: Bytes,
  object: BackupObject,
  { decode: decodePlaintext, decrypt }: Decoding,
): Promise<string | WrongIdentityError | undefined> {
  const isAgeFile = object.name.endsWith('.age')
  if (isAgeFile && decrypt === undefined) return 'it is encrypted, and no identity was given'
  const { stream: decompressedStream, getSizeAndDigest } = createMeasuredStream(
    limitStreamSize(decompressStream(isAgeFile && decrypt !== undefined ? decrypt(stored) : stored), object.plainBytes),
  )
  try {
    const plaintextStream = keptOpen(decompressedStream)
    await decodePlaintext(object, plaintextStream)
    for await (const _ of plaintextStream);
  } catch (error) {
    if (error instanceof StoreError) throw error
    if (error instanceof WrongIdentityError) return error
    return error instanceof Error ? error.message : String(error)
  }
  const plainSizeAndDigest = getSizeAndDigest()
  if (plainSizeAndDigest.sha256 === object.plainSha256) return undefined
  return `${plainSizeAndDigest.bytes} plain bytes with SHA-256 ${plainSizeAndDigest.sha256}, not ${object.plainBytes} with ${object.plainSha256}`
}

/** Wraps a stream so that it stays open when its reader stops early, and another reader can take the rest. */
function keptOpen(stream: Bytes): Bytes {
  const iterator = stream[Symbol.asyncIterator]()
  return { [Symbol.asyncIterator]: () => ({ next: () => iterator.next() }) }
}
