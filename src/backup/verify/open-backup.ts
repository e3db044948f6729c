// Decodes every object of a backup and compares it with the manifest.

import { isDeepStrictEqual } from 'node:util'
import { Failed } from '../../base/errors.ts'
import { decodeLogArchive } from '../../formats/replicated-log/archive.ts'
import type { ContentFields } from '../../store/content.ts'
import type { DamagedObject, Decode } from '../../store/verify-backup.ts'
import { describeAll } from '../objects/describe-logs.ts'
import { readNodeFiles } from '../objects/node-files.ts'
import { parseJson } from '../objects/parse-json.ts'
import { decodeObject } from '../objects/sources.ts'
import { type AgentList, agentsInLog, agentsInRegistry, compareAgents, settingsBehind } from './compare-agents.ts'
import { openZookeeper, type ZookeeperOpened } from './open-zookeeper.ts'

export interface OpenedBackup {
  readonly zookeeper: (ZookeeperOpened & { readonly object: string }) | undefined
  /** Sentences about what is unusual but not wrong. */
  readonly remarks: readonly string[]
  /** Objects that can be decoded but contradict each other. */
  readonly findings: readonly DamagedObject[]
  /**
   * For each replicated log object, what it lacks compared with the leader's registry. Set only if the manifest is too
   * old to record that.
   */
  readonly behind: ReadonlyMap<string, string[]>
}

export interface BackupOpener {
  readonly decode: Decode
  /** Returns the findings. Call this after every object has been decoded. */
  result(): OpenedBackup
}

/**
 * Creates a decoder that checks each object against the manifest.
 * @param folder an empty, private folder for ZooKeeper's files, which the caller removes
 * @param clusterId undefined for an ensemble, whose data holds no cluster id
 */
export function backupOpener(folder: string, clusterId: string | undefined): BackupOpener {
  let zookeeper: OpenedBackup['zookeeper']
  const inLogs: AgentList[] = []
  let inRegistry: AgentList | undefined
  const compared = new Set<string>()

  const decode: Decode = async (object, plain) => {
    const { name, content } = object
    switch (content.kind) {
      case 'zookeeper-files': {
        const opened = await openZookeeper(plain, folder, content, clusterId)
        zookeeper = { ...opened, object: name }
        return
      }
      case 'replicated-logs': {
        const verdicts = await decodeLogArchive(plain)
        expectSame('logs', content.logs, describeAll(name, verdicts))
        inLogs.push(...agentsInLog(name, verdicts))
        if (content.behind !== undefined || content.notCompared !== undefined) compared.add(name)
        return
      }
      case 'node-files': {
        const { files, clusterId: seen, version } = await readNodeFiles(plain)
        expectSame('files', content.files, files)
        expectSame('cluster-id', clusterId ?? null, seen)
        if (content.version !== undefined) expectSame('version', content.version, version)
        return
      }
      case 'mesos-registry':
        inRegistry = agentsInRegistry(name, await parseJson(plain))
        expectSame('agents', content.agents, inRegistry.agents.size)
        return
      case 'mesos-state':
      case 'mesos-flags':
      case 'marathon-info':
        compareWithManifest(content, await parseJson(plain))
        return
      default:
        return decodeObject(object, plain)
    }
  }

  return {
    decode,
    result() {
      const leader = inRegistry
      const agents = leader ? inLogs.map(log => compareAgents(log, leader)) : []
      const unsaid = leader ? inLogs.filter(({ object }) => !compared.has(object)) : []
      return {
        zookeeper,
        remarks: agents.flatMap(({ remark }) => remark ?? []),
        findings: agents.flatMap(({ finding }) => finding ?? []),
        behind: new Map(leader ? unsaid.map(log => [log.object, settingsBehind(log, leader)]) : []),
      }
    },
  }
}

function expectSame(what: string, claimed: unknown, found: unknown): void {
  // Round-trip the value through JSON, as the manifest's value was.
  const plain: unknown = JSON.parse(JSON.stringify(found ?? null))
  if (isDeepStrictEqual(plain, claimed)) return
  throw new Failed(`its ${what}: the manifest says ${JSON.stringify(claimed)}, in it is ${JSON.stringify(plain)}`)
}

/** Compares the fields that both have: values, or numbers of entries. */
function compareWithManifest(content: ContentFields, body: unknown): void {
  if (typeof body !== 'object' || body === null) return
  for (const [field, value] of Object.entries(body)) {
    const claimed = content[manifestNames[field] ?? field]
    if (typeof claimed === 'string' && typeof value === 'string') expectSame(field, claimed, value)
    if (typeof claimed === 'number' && typeof value === 'object' && value !== null)
      expectSame(field, claimed, Object.keys(value).length)
  }
}

/** Mesos calls agents slaves. */
const manifestNames: Readonly<Record<string, string>> = { slaves: 'agents' }
