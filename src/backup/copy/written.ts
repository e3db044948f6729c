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
  /** An earlier backup that the store had already lost when `newest` was written. */
  lost: backupName.optional(),
})

// This record has its own file, because released versions reject a last-backup.json with extra fields.
const record = z.object({
  format: z.literal('dcosctl-written-backups'),
  version: z.literal(1),
  clusterId: z.string(),
  /** Keyed by `Store.where`, because store names can be swapped in the cluster file. */
  stores: z.record(z.string(), ofStore),
  /** Backups that were written to another store and still need to be copied to the main store. */
  awaited: z.array(backupName),
})
type Written = z.output<typeof record>

const fileName = 'written-backups.json'

/**
 * Reads the record of written backups. Returns an empty record if it is damaged or belongs to another cluster.
 * @throws if the disk fails
 */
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

/**
 * Records that the backup still needs to be copied to the main store. Never fails: without the record, the main store
 * still receives all backups newer than its own.
 */
export const recordAwaited = (world: WithStore, backup: string): Promise<void> =>
  updateWritten(world, ({ awaited }) => ({ awaited: [...awaited, backup].slice(-maxAwaited) })).catch(() => {})

const releasedRecord = z.object({ clusterId: z.string(), lastSuccess: z.object({ backup: backupName }) })

/**
 * Returns the last backup of an older dcosctl version that kept no written-backups.json, if its journal shows that it
 * went to this store.
 */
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
