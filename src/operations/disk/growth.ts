// How soon a disk is full, from the free space that scheduled backups and `check --record` keep on this machine.
import { z } from 'zod'
import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import { type Environment, HistoryFile } from '../../cluster/context/history-file.ts'
import type { World } from '../../cluster/context/world.ts'
import type { NodeName } from '../../plan/types.ts'

const reading = z.object({
  at: z.iso.datetime(),
  /** Free bytes, by `NODE MOUNT`. */
  free: z.record(z.string(), z.number().min(0)),
})
export type DiskReading = z.output<typeof reading>

/** A node takes about 60 bytes for each of its disks. */
export const diskHistory = new HistoryFile('disks.jsonl', reading, 32 * 1024 * 1024)

const nameOf = (node: string, mount: string): string => `${node} ${mount}`

/** `KIB MOUNT` of each local file system; those of containers come and go. */
const freeSpaceScript = `df -Pkl 2>/dev/null | awk '
  $1 ~ /^(tmpfs|devtmpfs|shm|overlay)$/ && $6 != "/" { next }
  NR > 1 { free = $4; for (field = 1; field <= 5; field++) sub(/^[^ ]+ +/, ""); print free, $0 }'`

/** Bytes. With more, one node would soon push what all others say out of the file. */
const longestAnswer = 64 * 1024

/** Keeps on this machine how much space is free. Nodes that don't answer are left out. */
export async function recordFreeSpace(
  world: Pick<World, 'file' | 'hosts'>,
  nodes: readonly NodeName[],
  environment: Environment,
  now = new Date(),
): Promise<void> {
  const free = await mapParallel(nodes, nodesAtOnce, node => freeOn(world, node).catch(() => []))
  const reading = { at: now.toISOString(), free: Object.fromEntries(free.flat()) }
  await diskHistory.record(environment, world.file.cluster.name, reading)
}

async function freeOn({ hosts }: Pick<World, 'hosts'>, node: NodeName): Promise<(readonly [string, number])[]> {
  const host = await hosts.host(node)
  const { stdout } = await host.run(freeSpaceScript, {
    purpose: 'measuring free space',
    as: 'login',
    timeoutMs: 10_000,
    maxBytes: longestAnswer,
  })
  return stdout.split('\n').flatMap(line => {
    const [, kib, mount] = /^(\d{1,15}) (\/.*)$/.exec(line) ?? []
    return mount === undefined ? [] : [[nameOf(node, mount), Number(kib) * 1024] as const]
  })
}

const hour = 3600
const windows = [24 * hour, 7 * 24 * hour] as const

/**
 * Seconds until the disk is full at the pace of the last day or the last week, whichever is faster.
 * Null if it doesn't fill up, undefined if nothing older than an hour is known.
 */
export function fullIn(
  past: readonly DiskReading[],
  { node, mount, free }: { readonly node: string; readonly mount: string; readonly free: number },
  now: Date,
): number | null | undefined {
  const seen = past.flatMap(({ at, free: all }) => {
    const then = all[nameOf(node, mount)]
    const age = (now.getTime() - Date.parse(at)) / 1000
    return then === undefined || age < hour || age > windows[1] ? [] : [{ age, free: then }]
  })
  if (seen.length === 0) return undefined
  const paces = windows.flatMap(window => {
    const recent = seen.filter(({ age }) => age <= window)
    // Since the disk was emptiest: what was deleted in between says nothing about its growth.
    const emptiest = recent.reduce((a, b) => (b.free >= a.free ? b : a), recent[0] ?? { age: 1, free: 0 })
    return emptiest.free > free ? [(emptiest.free - free) / emptiest.age] : []
  })
  return paces.length === 0 ? null : free / Math.max(...paces)
}
