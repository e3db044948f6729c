// Implements `backup extract`: objects are verified in a hidden folder, and get their names only when all have passed.

import { mkdtemp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { basename, dirname } from 'node:path/posix'
import { pipeline } from 'node:stream/promises'
import { createGunzip } from 'node:zlib'
import { DcosctlError, errorMessage, hasErrorCode, OperationError, usageError } from '../../base/errors.ts'
import { removeFolderAfter } from '../../base/files/scratch-folder.ts'
import { formatBytes, formatCount, formatShortList } from '../../base/text/format.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { formatTable } from '../../base/text/table.ts'
import { wrapReportLine } from '../../base/text/wrap.ts'
import { loadAgeDecrypter } from '../../cluster/config/identity-file.ts'
import { type BackupObject, getPlainObjectName, type Manifest } from '../../store/manifest.ts'
import { type DecryptStream, readBackupObject, WrongIdentityError } from '../../store/open-object.ts'
import { type Store, StoreError } from '../../store/store.ts'
import { missingAgeKeyError } from '../read/pinned-object.ts'
import { assertNameIsFree, moveIntoPlace, openTargetFolder } from './target-folder.ts'
import { privateFileMode, type UnpackedTar, unpackTar } from './unpack-tar.ts'

export interface ExtractOptions {
  /** Names, kinds or folders of objects. Empty means all. */
  readonly names: readonly string[]
  readonly to: string
  readonly identity: string | undefined
  readonly unpack: boolean
}

interface Extraction {
  readonly object: BackupObject
  readonly isUnpacked: boolean
  /** Its path below the target folder. */
  readonly name: string
}

/**
 * Writes objects of a backup into a folder. The caller has decided that the manifest can be trusted.
 * @throws DcosctlError USAGE, REFUSED, or CHECK_FAILED for a bad object; WrongIdentityError; StoreError
 */
export async function extractBackup(store: Store, clusterName: string, manifest: Manifest, options: ExtractOptions) {
  const { backup } = manifest
  const extractions = selectObjects(manifest, options.names).map((object): Extraction => {
    const isUnpacked = options.unpack && isArchive(object)
    return { object, isUnpacked, name: isUnpacked ? getUnpackedName(object) : getPlainObjectName(object) }
  })
  const decryptStream = await loadDecrypter(backup, extractions, options.identity)
  const requiredBytes = extractions.reduce((sum, extraction) => sum + getMaxBytes(extraction), 0)
  const folder = await openTargetFolder(options.to, requiredBytes)
  const assertNamesAreFree = () => Promise.all(extractions.map(({ name }) => assertNameIsFree(folder, name)))
  await assertNamesAreFree()

  const extracted = await removeFolderAfter(await mkdtemp(join(folder, '.dcosctl-extract-')), async stagingDir => {
    const written = []
    for (const [objIndex, each] of extractions.entries()) {
      const plaintext = readBackupObject({ store, cluster: clusterName, backup }, each.object, decryptStream)
      const counts = await writeObject(plaintext, each, join(stagingDir, String(objIndex))).catch((error: unknown) => {
        throw explainFailure(error, backup, each)
      })
      written.push({ name: each.object.name, kind: each.object.content.kind, path: join(folder, each.name), ...counts })
    }
    await assertNamesAreFree()
    for (const [i, { name }] of extractions.entries()) await moveIntoPlace(join(stagingDir, String(i)), folder, name)
    return written
  })

  const tableRows = extracted.map(({ bytes: byteCount, files: fileCount }, objectIndex) => {
    const { name: relativePath, isUnpacked } = extractions[objectIndex] ?? {}
    return [formatBytes(byteCount), String(fileCount), `${relativePath}${isUnpacked ? '/' : ''}`]
  })
  const skipped = extracted.flatMap(({ path, skipped: names }) => names.map(name => toPrintableLine(join(path, name))))
  const reportText = [
    ...wrapReportLine(`Extracted ${formatCount(extracted.length, 'object')} of ${backup} into ${folder}`),
    '',
    formatTable(['size', 'files', 'path'], tableRows, [11, 6], false),
    ...(skipped.length === 0
      ? []
      : wrapReportLine(`Links and special files were left out: ${formatShortList(skipped)}. --no-unpack keeps them.`)),
  ].join('\n')
  return { text: reportText, json: { backup, folder, objects: extracted }, error: undefined }
}

async function loadDecrypter(
  backupName: string,
  extractions: readonly Extraction[],
  ageKeyPath: string | undefined,
): Promise<DecryptStream | undefined> {
  if (ageKeyPath !== undefined) return loadAgeDecrypter(ageKeyPath)
  if (!extractions.some(({ object }) => object.name.endsWith('.age'))) return undefined
  throw missingAgeKeyError(backupName)
}

const isGzipped = ({ object, isUnpacked }: Extraction): boolean =>
  isUnpacked && getPlainObjectName(object).endsWith('.gz')

/** Room for tar's headers and padding around a snapshot of etcd. */
const tarOverheadBytes = 1024 * 1024

/** Returns how many bytes an object may write. Only etcd's is gzipped, and the manifest has the size of its snapshot. */
function getMaxBytes(extraction: Extraction): number {
  const { plainBytes, content: metadata } = extraction.object
  if (!isGzipped(extraction)) return plainBytes
  const etcdSnapshotBytes = metadata.kind === 'etcd' ? metadata.snapshotBytes : undefined
  return (typeof etcdSnapshotBytes === 'number' ? etcdSnapshotBytes : plainBytes) + tarOverheadBytes
}

async function writeObject(
  plainStream: AsyncIterable<Uint8Array>,
  extraction: Extraction,
  targetPath: string,
): Promise<UnpackedTar> {
  if (extraction.isUnpacked)
    return unpackTar(isGzipped(extraction) ? gunzip(plainStream, getMaxBytes(extraction)) : plainStream, targetPath)
  await writeFile(targetPath, plainStream, { flag: 'wx', mode: privateFileMode })
  return { files: 1, bytes: extraction.object.plainBytes, skipped: [] }
}

/** Ends only after all of `gzipStream` was read, because its digests are compared at its end. */
async function* gunzip(gzipStream: AsyncIterable<Uint8Array>, maxUnzipBytes: number): AsyncGenerator<Uint8Array> {
  const decompressor = createGunzip()
  const pipelinePromise = pipeline(gzipStream, decompressor)
  pipelinePromise.catch(() => {}) // The loop gets the error, and the promise is awaited below.
  let unpackedBytes = 0
  for await (const unpackedChunk of decompressor) {
    unpackedBytes += unpackedChunk.length
    if (unpackedBytes > maxUnzipBytes) throw new OperationError(`it unpacks to more than ${formatBytes(maxUnzipBytes)}`)
    yield unpackedChunk
  }
  await pipelinePromise
}

function explainFailure(error: unknown, backupName: string, { object }: Extraction): unknown {
  const isDamaged = error instanceof StoreError && (error.kind === 'damaged' || error.kind === 'not-found')
  const isDiskError = hasErrorCode(error, 'ENOSPC', 'EDQUOT', 'EACCES', 'EPERM', 'EROFS', 'EIO')
  if (!isDamaged && (error instanceof StoreError || error instanceof WrongIdentityError || isDiskError)) return error
  return new DcosctlError('CHECK_FAILED', {
    what: `${getPlainObjectName(object)} of ${backupName} can't be extracted: ${errorMessage(error)}.`,
    state: 'Nothing was extracted.',
    next: [
      suggest`see which objects are intact, and name only those:  dcosctl backup verify ${backupName} --level stored`,
      ...(isDamaged ? [] : [suggest`if this one is intact, get it as an archive:  --no-unpack`]),
    ],
    cause: error,
  })
}

const archiveSuffix = /\.tar(\.gz)?$/

const isArchive = (backupObject: BackupObject): boolean => archiveSuffix.test(getPlainObjectName(backupObject))

/** Returns the name without any suffix, such as `nodes/m1`. A node's name may contain dots. */
const getShortName = (backupObject: BackupObject): string =>
  getPlainObjectName(backupObject).replace(/\.(tar\.gz|tar|jsonl?|sql|yaml)$/, '')

/** Returns the folder that an archive is unpacked into. The installer of DC/OS wants `genconf` in its own folder. */
function getUnpackedName(backupObject: BackupObject): string {
  const archiveStem = getPlainObjectName(backupObject).replace(archiveSuffix, '')
  return archiveStem === 'bootstrap/genconf' || archiveStem === 'etcd/etcd' ? basename(archiveStem) : archiveStem
}

function listNamesOf(object: BackupObject): readonly string[] {
  const plainName = getPlainObjectName(object)
  const short = getShortName(object)
  return [object.name, plainName, short, basename(plainName), basename(short), dirname(plainName), object.content.kind]
}

/**
 * Returns the objects that have one of these names, kinds or folders, or all if no name is given.
 * @throws DcosctlError USAGE for a name that matches none
 */
export function selectObjects({ backup, objects }: Manifest, wantedNames: readonly string[]): readonly BackupObject[] {
  const matchesName = (object: BackupObject, name: string) => listNamesOf(object).includes(name.replace(/\/$/, ''))
  const unknownNames = wantedNames.filter(wantedName => !objects.some(object => matchesName(object, wantedName)))
  if (unknownNames.length > 0)
    throw usageError(
      [
        `${backup} contains no ${unknownNames.join(' and no ')}.`,
        ...wrapReportLine(`It contains ${objects.map(getShortName).join(', ')}.`),
      ],
      suggest`see what it lacks, and why:  dcosctl backup show ${backup}`,
    )
  return objects.filter(object => wantedNames.length === 0 || wantedNames.some(name => matchesName(object, name)))
}
