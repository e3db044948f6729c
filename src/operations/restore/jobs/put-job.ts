// Restores one Metronome job with its schedules, or deletes one that is not in the backup.

import { readBackupJson } from '../../../backup/read/read-backup-json.ts'
import { OperationError } from '../../../base/errors.ts'
import {
  diffJobs,
  getJobSchedules,
  isEachJobPartOldOrRestored,
  isSameJobSchedule,
  isSameJobSpec,
  toSubmittableJob,
} from '../../../clients/metronome/definition.ts'
import {
  fetchJob,
  type MetronomeJob,
  metronomeJobsSchema,
  sendJobChange,
} from '../../../clients/metronome/metronome.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMetronomeLeader } from '../../../cluster/discovery/marathon/metronome.ts'
import type { PinnedBackupObject } from '../../../plan/actions/backup.ts'

export const putJobHandler: ActionHandler<'put-job'> = {
  async probe({ id, source, was: oldHashes }, ctx) {
    const { metronome } = await findMetronomeLeader(ctx)
    const backedUpJob = await readBackedUpJob(ctx, source, id)
    const liveJob = await fetchJob(metronome, id)
    if (!liveJob)
      return oldHashes.length === 0 ? 'absent' : { unclear: `${id} was there when the plan was made, and is gone` }
    if (diffJobs(backedUpJob, liveJob).length === 0) return 'in-place'
    return isEachJobPartOldOrRestored(liveJob, backedUpJob, oldHashes) ? 'absent' : { unclear: formatJobChanged(id) }
  },

  async perform({ id, source }, ctx, { signal }) {
    const { metronome } = await findMetronomeLeader(ctx)
    const backedUpJob = await readBackedUpJob(ctx, source, id)
    const liveJob = await fetchJob(metronome, id)
    signal.throwIfAborted()
    if (!liveJob) await sendJobChange(metronome, 'POST', '/v1/jobs', toSubmittableJob(backedUpJob))
    else if (!isSameJobSpec(backedUpJob, liveJob))
      await sendJobChange(metronome, 'PUT', jobPath(id), toSubmittableJob(backedUpJob))
    await putSchedules(backedUpJob, liveJob, (httpMethod, schedulePath, scheduleBody) => {
      signal.throwIfAborted()
      return sendJobChange(metronome, httpMethod, `${jobPath(id)}/schedules${schedulePath}`, scheduleBody)
    })
    const updatedJob = await fetchJob(metronome, id)
    const differences = updatedJob ? diffJobs(backedUpJob, updatedJob) : ['it is not there']
    if (differences.length > 0)
      throw new OperationError(`${id} in Metronome differs from the backup: ${differences.join(', ')}`)
    return `${id} matches the backup, schedules: ${backedUpJob.schedules.length}`
  },
}

export const removeJobHandler: ActionHandler<'remove-job'> = {
  async probe({ id, was: oldHashes }, ctx) {
    const { metronome } = await findMetronomeLeader(ctx)
    const liveJob = await fetchJob(metronome, id)
    if (!liveJob) return 'in-place'
    return isEachJobPartOldOrRestored(liveJob, undefined, oldHashes) ? 'absent' : { unclear: formatJobChanged(id) }
  },

  async perform({ id }, ctx) {
    const { metronome } = await findMetronomeLeader(ctx)
    await sendJobChange(metronome, 'DELETE', jobPath(id))
    if (await fetchJob(metronome, id)) throw new OperationError(`${id} is still there after it was removed`)
    return `${id} is deleted`
  },
}

const formatJobChanged = (jobId: string): string =>
  `${jobId} was changed after the plan was made. Make a new plan to see the difference`

const jobPath = (jobId: string): string => `/v1/jobs/${encodeURIComponent(jobId)}`

type Send = (httpMethod: 'POST' | 'PUT' | 'DELETE', schedulePath: string, scheduleBody?: object) => Promise<void>

/**
 * Makes a job's schedules match the backup. Deletes extra schedules first, because Metronome allows only one per job
 * (dcos/metronome JobScheduleController).
 */
async function putSchedules(backedUpJob: MetronomeJob, liveJob: MetronomeJob | undefined, send: Send): Promise<void> {
  const liveScheduleById: ReturnType<typeof getJobSchedules> = liveJob ? getJobSchedules(liveJob) : new Map()
  const backedUpScheduleById = getJobSchedules(backedUpJob)
  const toSchedulePath = (scheduleId: string) => `/${encodeURIComponent(scheduleId)}`
  for (const id of liveScheduleById.keys()) if (!backedUpScheduleById.has(id)) await send('DELETE', toSchedulePath(id))
  for (const [id, schedule] of backedUpScheduleById) {
    if (!liveScheduleById.has(id)) await send('POST', '', schedule)
    else if (!isSameJobSchedule(schedule, liveScheduleById.get(id))) await send('PUT', toSchedulePath(id), schedule)
  }
}

/**
 * Returns one job from the backup.
 * @throws Error if it is not the planned backup, or has no such job
 */
async function readBackedUpJob(ctx: ClusterContext, source: PinnedBackupObject, jobId: string): Promise<MetronomeJob> {
  const backedUpJob = (await readBackedUpJobs(ctx, source)).find(candidate => candidate.id === jobId)
  if (backedUpJob) return backedUpJob
  throw new OperationError(`${source.object} of ${source.backup} has no job ${jobId}`)
}

export const readBackedUpJobs = async (ctx: ClusterContext, source: PinnedBackupObject) =>
  metronomeJobsSchema.parse(await readBackupJson(ctx, source))
