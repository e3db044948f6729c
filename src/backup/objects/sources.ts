// Maps each kind of object to the code that reads it from the cluster, and that decodes it from the store.

import { Failed } from '../../base/errors.ts'
import { parseKnownHosts } from '../../clients/ssh/known-hosts.ts'
import { readZnodes } from '../../clients/zookeeper/walk/read-znodes.ts'
import { parseClusterFile } from '../../cluster/config/load.ts'
import { isEnsemble } from '../../cluster/context/kind.ts'
import { decodeLogArchive } from '../../formats/replicated-log/archive.ts'
import { hex } from '../../formats/zookeeper/damage.ts'
import { hasTreeDigest } from '../../formats/zookeeper/tree-digest.ts'
import type { PlannedObject } from '../../plan/actions.ts'
import { collected } from '../../store/bytes.ts'
import type { Decode } from '../../store/verify-backup.ts'
import { bootstrapGenconf, readGenconfArchive } from './bootstrap-genconf.ts'
import { clusterFileSource, knownHostsSource } from './control-files.ts'
import { describeAll } from './describe-logs.ts'
import { etcd, readEtcdBackup } from './etcd.ts'
import { iamDatabase, readSqlDump } from './iam-database.ts'
import { jsonSources } from './json-source.ts'
import { memberFiles } from './member-files.ts'
import { nodeFiles, readNodeFiles } from './node-files.ts'
import { parseJson } from './parse-json.ts'
import { replicatedLogs, replicatedLogsStopped } from './replicated-logs.ts'
import type { OpenSource } from './source.ts'
import { decodeAndCheckDigest, sayNote } from './zookeeper-digest.ts'
import { zookeeperFiles, zookeeperFilesAtRest, zookeeperFilesStopped } from './zookeeper-files.ts'
import { zookeeperZnodes } from './zookeeper-znodes.ts'

const sources: { readonly [W in PlannedObject['what']]: OpenSource } = {
  'zookeeper-files': zookeeperFiles,
  'zookeeper-files-at-rest': zookeeperFilesAtRest,
  'zookeeper-files-stopped': zookeeperFilesStopped,
  'zookeeper-znodes': zookeeperZnodes,
  'replicated-logs': replicatedLogs,
  'replicated-logs-stopped': replicatedLogsStopped,
  ...jsonSources,
  'iam-database': iamDatabase,
  etcd,
  'node-files': (world, ...rest) => (isEnsemble(world) ? memberFiles : nodeFiles)(world, ...rest),
  'bootstrap-genconf': bootstrapGenconf,
  'cluster-file': clusterFileSource,
  'known-hosts': knownHostsSource,
}

export const sourceOf: OpenSource = (world, object, signal, run) => sources[object.what](world, object, signal, run)

/** The size limit for text objects. The known hosts of ten thousand agents take 2 MB. */
const largestText = 32 * 1024 * 1024

/** The largest archive whose tree is rebuilt when its digest is in doubt. */
const maxTreeBytes = 64 * 1024 * 1024

/** @throws Error if the content differs from what the manifest says */
export const decodeObject: Decode = async ({ name, content }, plain) => {
  switch (content.kind) {
    case 'zookeeper-files': {
      const maxKeptBytes = hasTreeDigest(content.serverVersion) ? maxTreeBytes : 0
      const { exactAt, notes } = await decodeAndCheckDigest(plain, { fuzzEnd: BigInt(content.fuzzEnd), maxKeptBytes })
      const said = exactAt === undefined ? 'none' : hex(exactAt)
      if (said === content.exactAt) return
      throw new Failed(`it is exact at ${said}, the manifest says ${content.exactAt}: ${notes.map(sayNote).join('; ')}`)
    }
    case 'zookeeper-znodes': {
      const { znodes, claim } = await readZnodes(plain, () => {})
      if (znodes === content.znodes && claim === content.claim) return
      throw new Failed(`it has ${znodes} znodes (${claim}), the manifest says ${content.znodes} (${content.claim})`)
    }
    case 'replicated-logs':
      describeAll(name, await decodeLogArchive(plain))
      return
    case 'node-files':
      await readNodeFiles(plain)
      return
    case 'iam-database':
      await readSqlDump(plain)
      return
    case 'etcd':
      await readEtcdBackup(plain)
      return
    case 'bootstrap-genconf':
      await readGenconfArchive(plain)
      return
    case 'cluster-file': {
      const parsed = parseClusterFile(String(await collected(plain, largestText)))
      if ('file' in parsed) return
      throw new Failed(
        `it is no cluster file: ${parsed.findings.map(({ path, says }) => `${path} ${says}`).join('; ')}`,
      )
    }
    case 'known-hosts':
      parseKnownHosts(String(await collected(plain, largestText)), name)
      return
    // The object was written by a newer version, so only its digest can be checked.
    case 'unknown':
      return
    default:
      content.kind satisfies keyof typeof jsonSources
      await parseJson(plain)
  }
}
