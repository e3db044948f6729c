// Reads what the znodes of Marathon and of SDK services say about tasks and volumes (mesosphere/marathon
// ZkStoreSerialization and marathon.proto; mesosphere/dcos-commons StateStore and FrameworkStore). Pure.

import { ReplicatedLogDamageError } from '../../formats/replicated-log/damage.ts'
import { ProtobufMessage } from '../../formats/replicated-log/protobuf.ts'
import type { DataTree } from '../../formats/zookeeper/data-tree.ts'
import { znodeKeyToPath } from '../../formats/zookeeper/print-tree.ts'
import { toSingleLine } from '../../plan/values.ts'
import type { SchedulerZnode } from '../../plan/volumes.ts'
import { toAppId } from './volumes.ts'

type Content = Omit<SchedulerZnode, 'path' | 'root'>

const decode = (data: Uint8Array): ProtobufMessage =>
  new ProtobufMessage(data, 'znode', { file: 'ZooKeeper', offset: 0 })
const getText = (message: ProtobufMessage | undefined, field: number): string =>
  toSingleLine(message?.text(field) ?? '')

const readFrameworkId = (data: Buffer): Content => ({ frameworkId: getText(decode(data), 1) })

function readRootGroup(data: Buffer): Content {
  const groups = [decode(data)]
  for (const group of groups) groups.push(...group.messages(4, 'groups'))
  const list = (category: string, field: number) =>
    groups
      .flatMap(group => group.messages(field, category))
      .map(app => `${category}/${getText(app, 1)}/${getText(app, 2)}`)
  return { definitions: [...list('apps', 6), ...list('pods', 7)] }
}

/** Finds a field at any depth, since older Marathons have the reservation in each task. */
export const listJsonTexts = (json: string, field: string): readonly string[] =>
  [...json.matchAll(new RegExp(`"${field}"\\s*:\\s*"([^"]*)"`, 'g'))].map(([, text = '']) => toSingleLine(text))

export const storageVersionZnode = 'state/internal:storage:version'

/** A `StorageVersion` in a `ZKStoreEntry`. Since Marathon 1.10, its first number is 110. */
function readStorageVersion(data: Buffer): Content {
  const version = decode(data).message(3, 'value')
  return version ? { storageVersion: [1, 2, 3].map(field => version.varint(field) ?? 0).join('.') } : {}
}

export const hasInstanceEnded = (json: string): boolean =>
  /^(Killed|Failed|Finished|Error|Gone|Dropped|Unknown|Scheduled|Reserved)$/.test(
    listJsonTexts(json, 'condition').at(-1) ?? '',
  )

function readInstance(data: Buffer): Content {
  const json = data.toString()
  const volumes = [...new Set(listJsonTexts(json, 'persistenceId'))]
  const taskIds = [...new Set(listJsonTexts(json, 'taskId'))]
  const [task] = taskIds
  const running = task !== undefined && !hasInstanceEnded(json) && { taskIds }
  if (volumes[0] === undefined) return { ...running }
  return {
    ...running,
    owner: getAppOfVolume(volumes[0]),
    volumes,
    agentId: listJsonTexts(json, 'agentId')[0] ?? '',
    ...(listJsonTexts(json, 'goal').includes('Decommissioned') && { isReleased: true }),
    ...(task !== undefined && { task }),
  }
}

/** The id of Marathon's volume is `APP#NAME#UUID`. */
export const getAppOfVolume = (volumeId: string): string => toAppId(volumeId.split('#')[0] ?? '')

function getLabel(message: ProtobufMessage | undefined, field: number, key: string): string {
  const labels = message?.message(field, 'labels')?.messages(1, 'labels')
  return getText(
    labels?.find(label => label.text(1) === key),
    2,
  )
}

function listReserved(task: ProtobufMessage) {
  const resources = [...task.messages(4, 'resources'), ...(task.message(5, 'executor')?.messages(5, 'resources') ?? [])]
  return resources.map(resource => {
    const reservation = resource.messages(13, 'reservations').at(-1) ?? resource.message(8, 'reservation')
    return {
      role: getText(reservation, 3) || getText(resource, 6),
      resourceId: getLabel(reservation, 2, 'resource_id'),
      isVolume: resource.message(7, 'disk')?.bytes(1) !== undefined,
    }
  })
}

function readTaskInfo(data: Buffer): Content {
  const task = decode(data)
  const reserved = listReserved(task)
  return {
    owner: getText(task, 1),
    taskIds: [getText(task.message(2, 'task_id'), 1)],
    volumes: [...new Set(reserved.flatMap(({ isVolume, resourceId }) => (isVolume && resourceId) || []))],
    agentId: getText(task.message(3, 'slave_id'), 1),
    roles: [...new Set(reserved.map(({ role }) => role))],
    ...(getLabel(task, 10, 'permanently-failed').toLowerCase() === 'true' && { isReleased: true }),
  }
}

const marathonState = '^(/.+)/state'
const sdkRoot = '^(/dcos-service-[^/]+)'
const sdkTask = `${sdkRoot}(?:/Services/[^/]+)?/Tasks/[^/]+`

const sdkFrameworkIdPattern = new RegExp(`${sdkRoot}/FrameworkID$`)
const sdkTaskInfoPattern = new RegExp(`${sdkTask}/TaskInfo$`)

const readers: readonly (readonly [RegExp, (data: Buffer) => Content])[] = [
  [new RegExp(`${marathonState}/framework-id/[0-9a-f]+/id$`), readFrameworkId],
  [new RegExp(`${marathonState}/group/[0-9a-f]+/root$`), readRootGroup],
  [new RegExp(`${marathonState}/instance/[0-9a-f]+/[^/]+$`), readInstance],
  [new RegExp(`^(/.+)/${storageVersionZnode}$`), readStorageVersion],
  [sdkFrameworkIdPattern, readFrameworkId],
  [sdkTaskInfoPattern, readTaskInfo],
  [
    new RegExp(`${sdkTask}/Metadata/goal-state-override$`),
    data => (data.toString() === 'DECOMMISSIONED' ? { isReleased: true } : {}),
  ],
]

const mayBeOfScheduler = (path: string): boolean => path.includes('/state/') || path.startsWith('/dcos-service-')

/** Returns nothing for other znodes. A damaged one says nothing, as it does to its scheduler. */
export function readSchedulerZnode(path: string, getData: () => Uint8Array | null): SchedulerZnode | undefined {
  for (const [pattern, read] of mayBeOfScheduler(path) ? readers : []) {
    const root = pattern.exec(path)?.[1]
    if (root === undefined) continue
    const location = { path: toSingleLine(path), root: toSingleLine(root) }
    try {
      return { ...location, ...read(Buffer.from(getData() ?? [])) }
    } catch (error) {
      if (error instanceof ReplicatedLogDamageError) return location
      throw error
    }
  }
  return undefined
}

/** What tells an SDK service's reservations from those of others. */
export interface SdkServiceIds {
  readonly frameworkId?: string
  readonly resourceId?: string
  readonly role?: string
}

export function readSdkServiceIds(path: string, data: Uint8Array | null): readonly SdkServiceIds[] {
  try {
    if (sdkFrameworkIdPattern.test(path)) return [readFrameworkId(Buffer.from(data ?? []))]
    return sdkTaskInfoPattern.test(path) ? listReserved(decode(Buffer.from(data ?? []))) : []
  } catch (error) {
    if (error instanceof ReplicatedLogDamageError) return []
    throw error
  }
}

export async function readSchedulerZnodesOfTree(
  tree: Pick<DataTree, 'parentsFirst'>,
): Promise<readonly SchedulerZnode[]> {
  const znodes: SchedulerZnode[] = []
  for await (const batch of tree.parentsFirst(mayBeOfScheduler))
    for (const [key, { data }] of batch) {
      const znode = mayBeOfScheduler(key) && readSchedulerZnode(znodeKeyToPath(key), () => data)
      if (znode) znodes.push(znode)
    }
  return znodes
}

/** False for the large subtrees of a scheduler that say nothing about volumes. */
export const mayLeadToSchedulerZnode = (path: string): boolean =>
  !/\/state\/((?!(framework-id|group|instance|internal:storage:version)(\/|$))|([^/]+\/){3})/.test(path) &&
  !/^\/dcos-service-[^/]+(\/Services\/[^/]+)?\/(Configurations|Properties|Tasks\/[^/]+\/TaskStatus)$/.test(path)
