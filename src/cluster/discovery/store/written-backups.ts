// Remembers on this host which backup it last wrote to each store.

import { mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { ignoreMissing } from '../../../base/errors.ts'
import { writeFileAtomically } from '../../../base/files/atomic-write.ts'
import { listTopLevelParts } from '../../../plan/types.ts'
import { isBackupId } from '../../../store/manifest.ts'
import type { BackupStoreContext } from '../../context/cluster-context.ts'

const backupNameSchema = z.string().refine(isBackupId)

const storeEntrySchema = z.object({
  newest: backupNameSchema,
  /** An earlier backup that the store had already lost when `newest` was written. */
  lost: backupNameSchema.optional(),
  /** The backups that were `lost` before, and have files left. */
  lostBefore: z.array(backupNameSchema).optional(),
})

// The contents of written-backups.json.
const writtenBackupsSchema = z.object({
  format: z.literal('dcosctl-written-backups'),
  version: z.literal(1),
  clusterId: z.string(),
  /**
   * The newest backup written to each store. The key is the store's location (`Store.where`), because store names can
   * be swapped in the cluster file.
   */
  stores: z.record(z.string(), storeEntrySchema),
  /** Backups that were written to another store and still need to be copied to the main store. */
  awaited: z.array(backupNameSchema),
  /** The members whose files lacked data when a backup last looked. */
  incompleteMembers: z.array(z.string()).optional(),
})
type WrittenBackups = z.output<typeof writtenBackupsSchema>

const fileName = 'written-backups.json'

/**
 * Reads the record of written backups. Returns an empty record if it is damaged or belongs to another cluster.
 * @throws if the disk fails
 */
export async function readWrittenBackupsStateFile(ctx: BackupStoreContext): Promise<WrittenBackups> {
  const clusterId = ctx.file.cluster.id
  const parsedStateFile = writtenBackupsSchema.safeParse(await readStateFile(ctx, fileName)).data
  if (parsedStateFile?.clusterId === clusterId) return parsedStateFile
  return { format: 'dcosctl-written-backups', version: 1, clusterId, stores: {}, awaited: [] }
}

export async function updateWrittenBackupsStateFile(
  ctx: BackupStoreContext,
  getChangedFields: (oldState: WrittenBackups) => Partial<WrittenBackups>,
): Promise<void> {
  if (ctx.stateFolder === undefined) return
  const previousState = await readWrittenBackupsStateFile(ctx)
  await mkdir(ctx.stateFolder, { recursive: true, mode: 0o700 })
  const stateJson = `${JSON.stringify({ ...previousState, ...getChangedFields(previousState) }, undefined, 2)}\n`
  await writeFileAtomically(join(ctx.stateFolder, fileName), stateJson, 0o600)
}

const maxAwaited = 1000

/**
 * Records that the backup still needs to be copied to the main store. Never fails: without the record, the main store
 * still receives all backups newer than its own.
 */
export const recordPendingCopyToMainStore = (ctx: BackupStoreContext, backupName: string): Promise<void> =>
  updateWrittenBackupsStateFile(ctx, ({ awaited }) => ({ awaited: [...awaited, backupName].slice(-maxAwaited) })).catch(
    () => {},
  )

export const lastBackupFileName = 'last-backup.json'

const legacyRecordSchema = z.object({ clusterId: z.string(), lastSuccess: z.object({ backup: backupNameSchema }) })

/**
 * Returns the last backup of an older dcosctl version that kept no written-backups.json, if its journal shows that it
 * went to this store.
 */
export async function findBackupWrittenByOlderDcosctl(
  ctx: BackupStoreContext,
  location: string,
): Promise<string | undefined> {
  const legacyRecord = legacyRecordSchema.safeParse(await readStateFile(ctx, lastBackupFileName)).data
  if (legacyRecord?.clusterId !== ctx.file.cluster.id || ctx.stateFolder === undefined) return undefined
  const { readRun } = await import('../../../engine/runs.ts')
  const { backup: backupName } = legacyRecord.lastSuccess
  const lastBackupRun = await readRun(join(ctx.stateFolder, 'runs'), backupName)
  const parts = 'state' in lastBackupRun ? listTopLevelParts(lastBackupRun.state.plan) : []
  const isInStore = parts.some(part => part.kind === 'step' && 'store' in part.action && part.action.store === location)
  return isInStore ? backupName : undefined
}

async function readStateFile({ stateFolder }: BackupStoreContext, name: string): Promise<unknown> {
  const text = stateFolder === undefined ? undefined : await ignoreMissing(readFile(join(stateFolder, name), 'utf8'))
  try {
    return JSON.parse(text ?? 'null')
  } catch {
    return undefined
  }
}
