// The script that measures a node's disk usage and deletable items, and the parser for its output.

import { OperationError } from '../../base/errors.ts'
import { readScript, type ScriptVariables } from '../../base/shell/script.ts'
import { diskUsagePaths } from '../../cluster/dcos/disk-paths.ts'
import { zookeeperDataLocation } from '../../cluster/dcos/service-data.ts'
import { listObsoleteFilesScript } from '../../formats/zookeeper/hot-copy.ts'
import {
  type DeletableDiskItem,
  type DeletableDiskItemKind,
  type DiskPruneLimits,
  deletableDiskItemKinds,
  deletableDiskItemSchema as deletableSchema,
} from '../../plan/actions/node.ts'
import type { ActionOf } from '../../plan/actions.ts'

/** What a plan deletes on one node. */
export type NodeItems = ActionOf<'free-disk'>['nodes'][number]

/** Returns the variables of scripts/deletable.sh. */
export const getDeletableVariables = ({
  packages: packageAgeSeconds,
  containers: containerAgeSeconds,
  journal: journalAgeSeconds,
  snapshots: keptSnapshotCount,
}: DiskPruneLimits): ScriptVariables => ({
  ...diskUsagePaths,
  defaultAgent: diskUsagePaths.agent,
  zookeeperUnit: zookeeperDataLocation.unit,
  packagesAfter: packageAgeSeconds,
  containersAfter: containerAgeSeconds,
  journalAfter: journalAgeSeconds,
  snapshots: keptSnapshotCount,
  obsoleteFilesScript: listObsoleteFilesScript,
})

/** The most deletable items of one kind that are listed per node. The next run finds the rest. */
export const maxDeletableItemsPerKind = 1000

/** The total time for measuring, even on a disk with millions of files. Anything not measured by then has no size. */
export const measureTimeoutSeconds = 480

/** The timeout for measuring one node's disks. A large disk takes minutes. */
export const measureScriptTimeoutMs = 15 * 60_000

export const measureDisksScript = readScript(import.meta, 'scripts/measure.sh')

/** Returns the variables of `measureDisksScript`. */
export const getMeasureVariables = (pruneLimits: DiskPruneLimits): ScriptVariables => ({
  ...getDeletableVariables(pruneLimits),
  seconds: measureTimeoutSeconds,
  kinds: deletableDiskItemKinds.join(' '),
  maxItems: maxDeletableItemsPerKind,
})

interface MeasuredDisk {
  /** The disk's mount point. */
  readonly mount: string
  readonly bytes: number
  readonly free: number
  /** Disk usage by category, biggest first. `bytes` is null if measuring took too long. */
  readonly uses: readonly { readonly what: string; readonly bytes: number | null }[]
}

export interface NodeDisksAndDeletableItems {
  readonly disks: readonly MeasuredDisk[]
  readonly itemsByKind: ReadonlyMap<DeletableDiskItemKind, readonly DeletableDiskItem[]>
  /** Of a member: why none of its files may be deleted. */
  readonly refusal?: string
  /** Of a member: true if one of its disks has no room left. */
  readonly hasFullDisk?: boolean
}

/** A limit on the disks parsed per node, higher than the script can report. */
const maxDisks = 16

const isCount = (text: string): boolean => /^\d{1,15}$/.test(text)

/**
 * Parses the script's output, ignoring invalid lines.
 * @throws Error if the output is incomplete
 */
export function parseNodeDisks(scriptOutput: string): NodeDisksAndDeletableItems {
  const tabSeparatedRows = scriptOutput.split('\n').map(line => line.split('\t'))
  if (!tabSeparatedRows.some(([rowKind]) => rowKind === 'end'))
    throw new OperationError('the script that looks at its disks did not finish')
  const diskByMount = new Map<string, MeasuredDisk & { readonly uses: { what: string; bytes: number | null }[] }>()
  const itemsByKind = new Map<DeletableDiskItemKind, DeletableDiskItem[]>()
  for (const [rowKind, ...rowFields] of tabSeparatedRows) {
    if (rowKind === 'item') addItem(itemsByKind, rowFields)
    if (rowKind !== 'disk' && rowKind !== 'use' && rowKind !== 'docker') continue
    const [kib = '', freeKib = '', mount = '', category = '', usedSizeText = ''] = rowFields
    if (mount === '' || !isCount(kib) || !isCount(freeKib)) continue
    if (!diskByMount.has(mount) && diskByMount.size === maxDisks) continue
    const disk = diskByMount.get(mount) ?? { mount, bytes: Number(kib) * 1024, free: Number(freeKib) * 1024, uses: [] }
    diskByMount.set(mount, disk)
    if (rowKind === 'use') addUse(disk.uses, category, isCount(usedSizeText) ? Number(usedSizeText) : null)
    if (rowKind === 'docker')
      disk.uses.push({ what: dockerNames.get(category) ?? `Docker ${category}`, bytes: parseDockerSize(usedSizeText) })
  }
  for (const { uses } of diskByMount.values()) uses.sort((a, b) => sortSize(b) - sortSize(a))
  return { disks: [...diskByMount.values()], itemsByKind }
}

function addUse(diskUses: { what: string; bytes: number | null }[], usageCategory: string, bytes: number | null): void {
  const lastUsageEntry = diskUses.at(-1)
  if (lastUsageEntry?.what !== usageCategory) diskUses.push({ what: usageCategory, bytes })
  else lastUsageEntry.bytes = lastUsageEntry.bytes === null || bytes === null ? null : lastUsageEntry.bytes + bytes
}

/** The script's labels for the folders that contain each kind of item. */
const labelsByKind: Readonly<Record<DeletableDiskItemKind, readonly string[]>> = {
  containers: ['container logs', 'Docker containers'],
  images: ['container logs', 'Docker images'],
  sandboxes: ['sandboxes'],
  packages: ['DC/OS packages'],
  journal: ['logs'],
  zookeeper: ['ZooKeeper'],
}

export const isDeletableKindOnMount = (
  { disks }: NodeDisksAndDeletableItems,
  itemKind: DeletableDiskItemKind,
  mountPoint: string,
): boolean =>
  disks.some(disk => disk.mount === mountPoint && disk.uses.some(({ what }) => labelsByKind[itemKind].includes(what)))

/** Returns the size to sort by. A folder that couldn't be measured in time is probably the biggest. */
const sortSize = ({ bytes }: MeasuredDisk['uses'][number]): number => bytes ?? Number.MAX_VALUE

/**
 * Adds a deletable item from one line of the script's output. An item that the plan's schema rejects is skipped, and so
 * never deleted.
 */
function addItem(itemsByKind: Map<DeletableDiskItemKind, DeletableDiskItem[]>, rowFields: readonly string[]): void {
  const [itemKindText, identity = '', name = '', bytesText = '', description = ''] = rowFields
  const itemKind = deletableDiskItemKinds.find(candidate => candidate === itemKindText)
  if (!itemKind || name === '') return
  const itemsOfKind = itemsByKind.get(itemKind) ?? []
  const optionalSays = description.trim() === '' ? {} : { message: description.trim() }
  const { data: item } = deletableSchema.safeParse({ name, identity, bytes: Number(bytesText), ...optionalSays })
  if (!item) return
  itemsOfKind.push(item)
  itemsByKind.set(itemKind, itemsOfKind)
}

const dockerNames: ReadonlyMap<string, string> = new Map([
  ['Images', 'Docker images'],
  ['Containers', 'Docker containers'],
  ['Local Volumes', 'Docker volumes'],
  ['Build Cache', 'Docker build cache'],
])

const sizeUnits = ['B', 'kB', 'MB', 'GB', 'TB', 'PB']

/** Converts a size such as `1.092GB` (docker/go-units HumanSize) to bytes; null for anything else. */
function parseDockerSize(dockerSizeText: string): number | null {
  const [, amountText, sizeUnit = ''] = /^([\d.]+)([kMGTP]?B)$/.exec(dockerSizeText) ?? []
  return amountText === undefined ? null : Math.round(Number(amountText) * 1000 ** sizeUnits.indexOf(sizeUnit))
}
