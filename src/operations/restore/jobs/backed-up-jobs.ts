// Reads the Metronome jobs of a backup.

import { readBackupJson } from '../../../backup/read/read-backup-json.ts'
import { OperationError } from '../../../base/errors.ts'
import { type MetronomeJob, metronomeJobsSchema } from '../../../clients/metronome/metronome.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import type { PinnedBackupObject } from '../../../plan/actions.ts'

/**
 * Returns one job from the backup.
 * @throws Error if it is not the planned backup, or has no such job
 */
export async function readBackedUpJob(
  ctx: ClusterContext,
  source: PinnedBackupObject,
  id: string,
): Promise<MetronomeJob> {
  const found = (await readBackedUpJobs(ctx, source)).find(job => job.id === id)
  if (found) return found
  throw new OperationError(`${source.object} of ${source.backup} has no job ${id}`)
}

export const readBackedUpJobs = async (ctx: ClusterContext, source: PinnedBackupObject) =>
  metronomeJobsSchema.parse(await readBackupJson(ctx, source))
