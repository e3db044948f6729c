// Backs up etcd (Calico's network state) with DC/OS' own program.

import { createHash } from 'node:crypto'
import { pipeline, Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { OperationError } from '../../base/errors.ts'
import { dcosctlDataDirOnNode } from '../../base/node-data-dir.ts'
import { readScript } from '../../base/shell/script.ts'
import { calicoEnabledFile } from '../../cluster/dcos/calico.ts'
import { dcosShell, etcdBackupCommand, etcdHostName } from '../../cluster/dcos/programs.ts'
import { buildNodeLogsCommand } from '../../cluster/dcos/units.ts'
import { type EtcdV2Key, parseEtcdV2Keys } from '../../formats/etcd/v2-keys.ts'
import { readTarEntries } from '../../formats/tar.ts'
import { readStreamToBuffer } from '../../store/bytes.ts'
import type { ObjectContentOfKind } from '../../store/content.ts'
import {
  decodeWhileCopying,
  exportIdleTimeoutMs,
  exportTimeoutSeconds,
  type ObjectSourceOpener,
} from './object-source.ts'

/** The keys of etcd's v2 API, which a snapshot lacks. They are added to DC/OS' archive if there are any. */
const v2KeysName = 'etcd_v2_keys.json'
const maxV2KeysBytes = 64 * 1024 * 1024
/** Added in their place, with curl's error, if Calico is on and they can't be exported. */
const noV2KeysName = 'etcd_v2_keys.error'

const script = readScript(import.meta, 'scripts/export-etcd.sh')

export const openEtcdSource: ObjectSourceOpener = async (ctx, { from }, abortSignal) => {
  const masterHost = await ctx.hosts.host(from)
  const etcdArchiveStream = await masterHost.stream(script, {
    purpose: 'backing up etcd',
    runAs: 'root',
    variables: {
      v2KeysName,
      maxV2KeysBytes,
      noV2KeysName,
      calicoEnabledFile,
      address: masterHost.address,
      base: dcosctlDataDirOnNode,
      dcosShell,
      exportCommand: etcdBackupCommand,
      etcdHost: etcdHostName,
      timeoutSeconds: exportTimeoutSeconds,
      etcdLogsCommand: String(buildNodeLogsCommand('etcd')),
      dnsLogsCommand: String(buildNodeLogsCommand('dns')),
    },
    idleTimeoutMs: exportIdleTimeoutMs,
    signal: abortSignal,
  })
  const entryNames = new Set<string>()
  const { stream, result: getSummary } = decodeWhileCopying(etcdArchiveStream, archive =>
    withSnapshotEntry(archive, readSnapshot, entryNames),
  )
  const warning = `the keys of etcd's v2 API could not be exported on ${from}. After a restore of this backup, Docker's network calico gets a new id, which running containers don't have`
  return {
    plain: stream,
    content: () => ({
      kind: 'etcd',
      from,
      ...getSummary(),
      ...(entryNames.has(noV2KeysName) && { warnings: [warning] }),
    }),
  }
}

const snapshotName = 'etcd_snapshot.db'
const digestBytes = 32
/** The smallest sector size that a snapshot's pages consist of (etcd-io/etcd clientv3/snapshot/v3_snapshot.go). */
const sectorBytes = 512

type EtcdBackup = Pick<ObjectContentOfKind<'etcd'>, 'snapshotBytes'>

/**
 * Validates an etcd backup archive.
 * @throws Error if it is truncated, has no snapshot, or the snapshot's digest is wrong
 */
export const validateEtcdBackupArchive = (gzippedTarStream: AsyncIterable<Uint8Array>): Promise<EtcdBackup> =>
  withSnapshotEntry(gzippedTarStream, readSnapshot)

/** etcd stops taking writes at 2 GiB, and DC/OS does not raise that quota. */
export const maxEtcdSnapshotBytes = 3 * 1024 ** 3

/**
 * Returns the snapshot in an etcd backup archive, in memory.
 * @throws Error if the archive is truncated, or has no snapshot of at most 3 GiB
 */
export const readSnapshotFromEtcdArchive = (gzippedTarStream: AsyncIterable<Uint8Array>): Promise<Buffer> =>
  withSnapshotEntry(gzippedTarStream, async (tarEntry, sizeBytes) => {
    if (sizeBytes > maxEtcdSnapshotBytes)
      throw new OperationError(
        `the snapshot of etcd has ${sizeBytes} bytes; at most ${maxEtcdSnapshotBytes} can be read`,
      )
    const snapshot = Buffer.alloc(sizeBytes)
    let writeOffset = 0
    for await (const chunk of tarEntry) if (Buffer.isBuffer(chunk)) writeOffset += chunk.copy(snapshot, writeOffset)
    return snapshot
  })

/** @throws OperationError if the archive has such keys, but they can't be read */
export async function readV2KeysFromEtcdArchive(tgzStream: AsyncIterable<Uint8Array>): Promise<readonly EtcdV2Key[]> {
  const file = await withEntry(tgzStream, v2KeysName, entry => readStreamToBuffer(Readable.from(entry), maxV2KeysBytes))
  const v2Keys = file ? parseEtcdV2Keys(file.toString()) : []
  if (!v2Keys) throw new OperationError(`${v2KeysName} in the archive of etcd is no list of keys`)
  return v2Keys
}

type EntryReader<T> = (entryStream: AsyncIterable<unknown>, sizeBytes: number) => Promise<T>

async function withSnapshotEntry<T>(
  archiveStream: AsyncIterable<Uint8Array>,
  readEntry: EntryReader<T>,
  seenNames?: Set<string>,
): Promise<T> {
  const readEntryResult = await withEntry(archiveStream, snapshotName, readEntry, seenNames)
  if (!readEntryResult) throw new OperationError(`the archive of etcd has no ${snapshotName}`)
  return readEntryResult
}

async function withEntry<T>(
  gzippedTarStream: AsyncIterable<Uint8Array>,
  wantedTarEntryName: string,
  readEntry: EntryReader<T>,
  seenNames?: Set<string>,
): Promise<T | undefined> {
  let readEntryResult: T | undefined
  const gunzippedTar = pipeline(gzippedTarStream, createGunzip(), () => {}) // Errors are ignored in this callback, because the code that reads `gunzippedTar` receives them.
  for await (const tarEntry of readTarEntries(gunzippedTar)) {
    seenNames?.add(tarEntry.header.name)
    if (tarEntry.header.name !== wantedTarEntryName) tarEntry.resume()
    else readEntryResult = await readEntry(tarEntry, tarEntry.header.size ?? 0)
  }
  return readEntryResult
}

/** Checks the SHA-256 digest that etcd appends to a snapshot. */
async function readSnapshot(snapshotStream: AsyncIterable<unknown>): Promise<EtcdBackup> {
  const sha256Hasher = createHash('sha256')
  let heldBackDigestBytes = Buffer.alloc(0)
  let byteCount = 0
  for await (const chunk of snapshotStream) {
    if (!Buffer.isBuffer(chunk)) continue
    heldBackDigestBytes = Buffer.concat([heldBackDigestBytes, chunk])
    byteCount += chunk.length
    const bytesToHash = heldBackDigestBytes.subarray(0, Math.max(0, heldBackDigestBytes.length - digestBytes))
    sha256Hasher.update(bytesToHash)
    heldBackDigestBytes = heldBackDigestBytes.subarray(bytesToHash.length)
  }
  if (byteCount === digestBytes || byteCount % sectorBytes !== digestBytes)
    throw new OperationError(`the snapshot of etcd has ${byteCount} bytes, which is not whole pages and a digest`)
  if (!sha256Hasher.digest().equals(heldBackDigestBytes))
    throw new OperationError('the snapshot of etcd does not have the digest that it carries')
  return { snapshotBytes: byteCount - digestBytes }
}
