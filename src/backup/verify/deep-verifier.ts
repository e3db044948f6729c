// Decodes every object of a backup and compares it with the manifest.

import { isDeepStrictEqual } from 'node:util'
import { OperationError } from '../../base/errors.ts'
import { decodeLogArchive } from '../../formats/replicated-log/archive.ts'
import type { ObjectContentFields } from '../../store/content.ts'
import type { DamagedObject, ObjectDecoder } from '../../store/verify-backup.ts'
import { inexactApiCopyText } from '../objects/api-copy-as-files.ts'
import { summarizeNodeFilesArchive } from '../objects/node-files.ts'
import { decodeAndValidateBackupObject } from '../objects/open-and-decode.ts'
import { parseJsonStream } from '../objects/parse-json.ts'
import { replicatedLogsToManifestFields } from '../objects/replicated-logs.ts'
import {
  compareAgentsInLogAndRegistry,
  describeStaleRegistrySettingsInLog,
  listAgentsInRegistry,
  listAgentsInReplicatedLog,
  type RegistryAgentList,
} from './compare-agents.ts'
import { type ReplayedZookeeperFiles, replayZookeeperApiCopy, replayZookeeperBackup } from './open-zookeeper.ts'

export interface DeepVerificationFindings {
  readonly zookeeper: (ReplayedZookeeperFiles & { readonly object: string }) | undefined
  /** Sentences about what is unusual but not wrong. */
  readonly remarks: readonly string[]
  /** Objects that can be decoded but contradict each other. */
  readonly findings: readonly DamagedObject[]
  /**
   * For each replicated log object, what it lacks compared with the leader's registry. Set only if the manifest is too
   * old to record that.
   */
  readonly staleEntries: ReadonlyMap<string, string[]>
}

export interface BackupContentVerifier {
  readonly decode: ObjectDecoder
  /** Returns the findings. Call this after every object has been decoded. */
  result(): DeepVerificationFindings
}

/**
 * Creates a decoder that checks each object against the manifest.
 * @param folder an empty, private folder for ZooKeeper's files, which the caller removes
 * @param clusterId undefined for an ensemble, whose data holds no cluster id
 */
export function createBackupContentVerifier(folder: string, clusterId: string | undefined): BackupContentVerifier {
  let zookeeper: DeepVerificationFindings['zookeeper']
  const logAgents: RegistryAgentList[] = []
  let registryAgents: RegistryAgentList | undefined
  const comparedNames = new Set<string>()
  const remarks: string[] = []

  const decode: ObjectDecoder = async (object, plaintext) => {
    const { name, content } = object
    switch (content.kind) {
      case 'zookeeper-files': {
        const replay = await replayZookeeperBackup(plaintext, folder, content, clusterId)
        zookeeper = { ...replay, object: name }
        return
      }
      case 'zookeeper-znodes':
        zookeeper = { ...(await replayZookeeperApiCopy(plaintext, folder, content, clusterId)), object: name }
        if (content.claim !== 'exact') remarks.push(`${name} ${inexactApiCopyText}.`)
        return
      case 'replicated-logs': {
        const verdicts = await decodeLogArchive(plaintext)
        assertMatchesManifest('logs', content.logs, replicatedLogsToManifestFields(name, verdicts))
        logAgents.push(...listAgentsInReplicatedLog(name, verdicts))
        if (content.behind !== undefined || content.notCompared !== undefined) comparedNames.add(name)
        return
      }
      case 'node-files': {
        const { files, clusterId: actualId, version } = await summarizeNodeFilesArchive(plaintext)
        assertMatchesManifest('files', content.files, files)
        assertMatchesManifest('cluster-id', clusterId ?? null, actualId)
        if (content.version !== undefined) assertMatchesManifest('version', content.version, version)
        return
      }
      case 'mesos-registry':
        registryAgents = listAgentsInRegistry(name, await parseJsonStream(plaintext))
        assertMatchesManifest('agents', content.agents, registryAgents.agents.size)
        return
      case 'mesos-state':
      case 'mesos-flags':
      case 'marathon-info':
        compareWithManifest(content, await parseJsonStream(plaintext))
        return
      default:
        return decodeAndValidateBackupObject(object, plaintext)
    }
  }

  return {
    decode,
    result() {
      const leader = registryAgents
      const agents = leader ? logAgents.map(log => compareAgentsInLogAndRegistry(log, leader)) : []
      const uncomparedLogs = leader ? logAgents.filter(({ object }) => !comparedNames.has(object)) : []
      return {
        zookeeper,
        remarks: [...remarks, ...agents.flatMap(({ remark }) => remark ?? [])],
        findings: agents.flatMap(({ finding }) => finding ?? []),
        staleEntries: new Map(
          leader ? uncomparedLogs.map(log => [log.object, describeStaleRegistrySettingsInLog(log, leader)]) : [],
        ),
      }
    },
  }
}

function assertMatchesManifest(label: string, claimedValue: unknown, actual: unknown): void {
  // Round-trip the value through JSON, as the manifest's value was.
  const actualJson: unknown = JSON.parse(JSON.stringify(actual ?? null))
  if (isDeepStrictEqual(actualJson, claimedValue)) return
  throw new OperationError(
    `its ${label}: the manifest says ${JSON.stringify(claimedValue)}, in it is ${JSON.stringify(actualJson)}`,
  )
}

/**
 * Checks a stored JSON object against its description in the manifest. For each field in both, compares the value or
 * the number of entries.
 */
function compareWithManifest(content: ObjectContentFields, body: unknown): void {
  if (typeof body !== 'object' || body === null) return
  for (const [field, value] of Object.entries(body)) {
    const claimedValue = content[manifestNames[field] ?? field]
    if (typeof claimedValue === 'string' && typeof value === 'string') assertMatchesManifest(field, claimedValue, value)
    if (typeof claimedValue === 'number' && typeof value === 'object' && value !== null)
      assertMatchesManifest(field, claimedValue, Object.keys(value).length)
  }
}

/** Maps field names in Mesos' JSON to those in the manifest: Mesos calls agents slaves. */
const manifestNames: Readonly<Record<string, string>> = { slaves: 'agents' }
