// Reads the Metronome jobs of a backup.

import { readBackupJson } from '../../../backup/read/read-backup-json.ts'
import { Failed } from '../../../base/errors.ts'
import { type Job, jobs } from '../../../clients/metronome/metronome.ts'
import type { World } from '../../../cluster/context/world.ts'
import type { BackupSource } from '../../../plan/actions.ts'

/**
 * Returns one job from the backup.
 * @throws Error if it is not the planned backup, or has no such job
 */
export async function wantedJob(world: World, source: BackupSource, id: string): Promise<Job> {
  const found = (await jobsOf(world, source)).find(job => job.id === id)
  if (found) return found
  throw new Failed(`${source.object} of ${source.backup} has no job ${id}`)
}

export const jobsOf = async (world: World, source: BackupSource) => jobs.parse(await readBackupJson(world, source))
