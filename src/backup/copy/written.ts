// Remembers on this host which backup it last wrote to each store.
import { mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { ifThere } from '../../base/errors.ts'
import { writeWhole } from '../../base/files/whole-file.ts'
import type { WithStore } from '../../cluster/context/world.ts'
import { isBackupId } from '../../store/manifest.ts'

const backupName = z.string().refine(isBackupId)

const ofStore = z.object({
  newest: backupName,
  /** An earlier one that the store had lost when `newest` was written. */
  lost: backupName.optional(),
})

// A file of its own: released versions refuse a last-backup.json that has more fields.
const record = z.object({
  format: z.literal('dcosctl-written-backups'),
  version: z.literal(1),
  clusterId: z.string(),
  /** By `Store.where`, since names can be swapped in the cluster file. */
  stores: z.record(z.string(), ofStore),
  /** Backups that went to another store, and that the main store is still to get. */
  awaited: z.array(backupName),
})
type Written = z.output<typeof record>

const fileName = 'written-backups.json'

/** A record that is damaged, or of another cluster, is an empty one. @throws if the disk fails */
export async function readWritten(world: WithStore): Promise<Written> {
  const clusterId = world.file.cluster.id
  const seen = record.safeParse(await readStateFile(world, fileName)).data
  if (seen?.clusterId === clusterId) return seen
  return { format: 'dcosctl-written-backups', version: 1, clusterId, stores: {}, awaited: [] }
}

export async function updateWritten(world: WithStore, change: (before: Written) => Partial<Written>): Promise<void> {
  if (world.stateFolder === undefined) return
  const before = await readWritten(world)
  await mkdir(world.stateFolder, { recursive: true, mode: 0o700 })
  const text = `${JSON.stringify({ ...before, ...change(before) }, undefined, 2)}\n`
  await writeWhole(join(world.stateFolder, fileName), text, 0o600)
}

const maxAwaited = 1000

/** Never fails: without the record, the main store still gets what is newer than its own backups. */
export const recordAwaited = (world: WithStore, backup: string): Promise<void> =>
  updateWritten(world, ({ awaited }) => ({ awaited: [...awaited, backup].slice(-maxAwaited) })).catch(() => {})

const releasedRecord = z.object({ clusterId: z.string(), lastSuccess: z.object({ backup: backupName }) })

/** The last backup of a version that kept no such record, if its journal says that it went to this store. */
export async function findWrittenByRelease(world: WithStore, where: string): Promise<string | undefined> {
  const last = releasedRecord.safeParse(await readStateFile(world, 'last-backup.json')).data
  if (last?.clusterId !== world.file.cluster.id || world.stateFolder === undefined) return undefined
  const { readRun } = await import('../../engine/runs.ts')
  const { backup } = last.lastSuccess
  const listed = await readRun(join(world.stateFolder, 'runs'), backup)
  const parts = 'state' in listed ? listed.state.plan.stages.flatMap(stage => stage.parts) : []
  const wentThere = parts.some(part => part.kind === 'step' && 'store' in part.action && part.action.store === where)
  return wentThere ? backup : undefined
}

async function readStateFile({ stateFolder }: WithStore, name: string): Promise<unknown> {
  const text = stateFolder === undefined ? undefined : await ifThere(readFile(join(stateFolder, name), 'utf8'))
  try {
    return JSON.parse(text ?? 'null')
  } catch {
    return undefined
  }
}
