// Maps each kind of object to the code that reads it from the cluster, and that decodes it from the store.

import { OperationError } from '../../base/errors.ts'
import { parseKnownHosts } from '../../clients/ssh/known-hosts.ts'
import { parseZnodeApiDump } from '../../clients/zookeeper/walk/read-znodes.ts'
import { parseClusterFile } from '../../cluster/config/load.ts'
import { decodeLogArchive } from '../../formats/replicated-log/archive.ts'
import { formatDamageNotes, formatHex } from '../../formats/zookeeper/damage.ts'
import { findDigestMismatch, withKeptCopy } from '../../formats/zookeeper/kept-copy.ts'
import { serverVersionHasTreeDigest } from '../../formats/zookeeper/tree-digest.ts'
import type { PlannedBackupObject } from '../../plan/actions/backup.ts'
import { type RecordByClusterKind, selectByClusterKind } from '../../plan/facts/cluster-kind.ts'
import { readStreamToBuffer } from '../../store/bytes.ts'
import type { ObjectDecoder } from '../../store/verify-backup.ts'
import {
  openClusterFileSource,
  openConnectionStringClusterFileSource,
  openEnsembleClusterFileSource,
  openKnownHostsSource,
} from './cluster-file-and-known-hosts.ts'
import { openEtcdSource, validateEtcdBackupArchive } from './etcd.ts'
import { openIamDatabaseSource, validateSqlDump } from './iam-database.ts'
import { jsonApiSources } from './json-source.ts'
import {
  openGenconfSource,
  openMasterConfigFilesSource,
  openMemberConfigFilesSource,
  openNodeFactsSource,
  summarizeNodeFilesArchive,
  validateGenconfArchive,
} from './node-files.ts'
import type { ObjectSourceOpener } from './object-source.ts'
import { parseJsonStream } from './parse-json.ts'
import {
  openReplicatedLogsSource,
  openStoppedReplicatedLogsSource,
  replicatedLogsToManifestFields,
} from './replicated-logs.ts'
import { openOfflineZookeeperSource, openStoppedZookeeperSource, openZookeeperFilesSource } from './zookeeper-files.ts'
import { openZookeeperApiSource } from './zookeeper-znodes.ts'

const sharedSources = {
  'zookeeper-files': openZookeeperFilesSource,
  'zookeeper-files-at-rest': openOfflineZookeeperSource,
  'zookeeper-files-stopped': openStoppedZookeeperSource,
  'zookeeper-znodes': openZookeeperApiSource,
  'replicated-logs': openReplicatedLogsSource,
  'replicated-logs-stopped': openStoppedReplicatedLogsSource,
  ...jsonApiSources,
  'iam-database': openIamDatabaseSource,
  etcd: openEtcdSource,
  'bootstrap-genconf': openGenconfSource,
  'known-hosts': openKnownHostsSource,
  'node-facts': openNodeFactsSource,
}

const ensembleSources = { ...sharedSources, 'node-files': openMemberConfigFilesSource }

const sources: RecordByClusterKind<{ readonly [W in PlannedBackupObject['what']]: ObjectSourceOpener }> = {
  dcos: { ...sharedSources, 'node-files': openMasterConfigFilesSource, 'cluster-file': openClusterFileSource },
  zookeeper: { ...ensembleSources, 'cluster-file': openEnsembleClusterFileSource },
  'connection-string': { ...ensembleSources, 'cluster-file': openConnectionStringClusterFileSource },
}

export const openObjectSource: ObjectSourceOpener = (ctx, plannedObject, signal, runId) =>
  selectByClusterKind(ctx.file, sources)[plannedObject.what](ctx, plannedObject, signal, runId)

/** The size limit for text objects. The known hosts of ten thousand agents take 2 MB. */
const maxTextBytes = 32 * 1024 * 1024

/** The size limit for a ZooKeeper archive whose data tree is rebuilt in memory to check a doubtful digest. */
const maxTreeBytes = 64 * 1024 * 1024

/**
 * Decodes a stored backup object to prove that it is valid.
 * @throws Error if the content differs from what the manifest says
 */
export const decodeAndValidateBackupObject: ObjectDecoder = async ({ name, content: metadata }, plainStream) => {
  switch (metadata.kind) {
    case 'zookeeper-files': {
      const maxInMemoryBytes = serverVersionHasTreeDigest(metadata.serverVersion) ? maxTreeBytes : 0
      const keepOptions = { fuzzEnd: BigInt(metadata.fuzzEnd), maxKeptBytes: maxInMemoryBytes }
      const { exactAt, notes } = await withKeptCopy(plainStream, keepOptions, async copy => {
        const digestMismatch = await findDigestMismatch(copy)
        if (digestMismatch) throw new OperationError(digestMismatch)
        return copy.summary
      })
      const exactZxidHex = exactAt === undefined ? 'none' : formatHex(exactAt)
      if (exactZxidHex === metadata.exactAt) return
      throw new OperationError(
        `it is exact at ${exactZxidHex}, the manifest says ${metadata.exactAt}: ${formatDamageNotes(notes)}`,
      )
    }
    case 'zookeeper-znodes': {
      const { znodes, claim } = await parseZnodeApiDump(plainStream, () => {})
      if (znodes === metadata.znodes && claim === metadata.claim) return
      throw new OperationError(
        `it has ${znodes} znodes (${claim}), the manifest says ${metadata.znodes} (${metadata.claim})`,
      )
    }
    case 'replicated-logs':
      replicatedLogsToManifestFields(name, await decodeLogArchive(plainStream))
      return
    case 'node-files':
      await summarizeNodeFilesArchive(plainStream)
      return
    case 'iam-database':
      await validateSqlDump(plainStream)
      return
    case 'etcd':
      await validateEtcdBackupArchive(plainStream)
      return
    case 'bootstrap-genconf':
      await validateGenconfArchive(plainStream)
      return
    case 'cluster-file': {
      const clusterFileParseResult = parseClusterFile(String(await readStreamToBuffer(plainStream, maxTextBytes)))
      if ('file' in clusterFileParseResult) return
      throw new OperationError(
        `it is no cluster file: ${clusterFileParseResult.findings.map(({ path, message }) => `${path} ${message}`).join('; ')}`,
      )
    }
    case 'known-hosts':
      parseKnownHosts(String(await readStreamToBuffer(plainStream, maxTextBytes)), name)
      return
    // The object was written by a newer version, so only its digest can be checked.
    case 'unknown':
      return
    default:
      metadata.kind satisfies keyof typeof jsonApiSources | 'node-facts'
      await parseJsonStream(plainStream)
  }
}
