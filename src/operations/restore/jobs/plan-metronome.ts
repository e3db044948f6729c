// Plans the restore of Metronome jobs.
import { buildRestoreJobsPlan, type ComparedJob } from '../../../../runbooks/restore-jobs.ts'
import { pinBackupObjectByName } from '../../../backup/read/pinned-object.ts'
import { diffJobs, getJobSchedules, hashJobAndSchedules } from '../../../clients/metronome/definition.ts'
import { fetchAllJobs, type MetronomeJob } from '../../../clients/metronome/metronome.ts'
import { findMetronomeLeader } from '../../../cluster/discovery/marathon/metronome.ts'
import { type RestorePlanner, rejectInapplicableRestoreOptions } from '../options.ts'
import { readBackedUpJobs } from './put-job.ts'

export const planMetronomeRestore: RestorePlanner = async (ctx, manifest, restoreOptions) => {
  rejectInapplicableRestoreOptions(restoreOptions, ['at', 'into', 'node'])
  const { where: storeLocation } = await ctx.store()
  const source = pinBackupObjectByName(storeLocation, manifest, 'metronome/jobs.json', restoreOptions)
  const backedUpJobs = await readBackedUpJobs(ctx, source)
  const { metronome } = await findMetronomeLeader(ctx)
  const liveJobs = await fetchAllJobs(metronome)
  const { how, accepted } = restoreOptions
  return buildRestoreJobsPlan(compareJobs(backedUpJobs, liveJobs), { cluster: ctx.file.cluster, source, how, accepted })
}

function compareJobs(backedUpJobs: readonly MetronomeJob[], liveJobs: readonly MetronomeJob[]): readonly ComparedJob[] {
  const liveJobById = new Map(liveJobs.map(liveJob => [liveJob.id, liveJob]))
  const backedUpJobIds = new Set(backedUpJobs.map(({ id }) => id))
  const liveOnlyJobs = liveJobs.filter(({ id }) => !backedUpJobIds.has(id))
  return [
    ...backedUpJobs.map(backedUpJob => compareJob(backedUpJob, liveJobById.get(backedUpJob.id))),
    ...liveOnlyJobs.map(liveOnlyJob => ({
      id: liveOnlyJob.id,
      is: 'surplus' as const,
      fields: [],
      was: hashJobAndSchedules(liveOnlyJob),
      enabledScheduleIds: [],
      dependsOn: getDependencyIds(liveOnlyJob),
    })),
  ].toSorted((a, b) => (a.id < b.id ? -1 : 1))
}

function compareJob(job: MetronomeJob, liveJob: MetronomeJob | undefined): ComparedJob {
  const enabledIds = [...getJobSchedules(job)].filter(([, schedule]) => schedule.enabled !== false).map(([id]) => id)
  const baseFields = { id: job.id, enabledScheduleIds: enabledIds, dependsOn: getDependencyIds(job) }
  if (!liveJob) return { ...baseFields, is: 'missing', fields: [], was: [] }
  const fields = diffJobs(job, liveJob)
  return { ...baseFields, is: fields.length === 0 ? 'same' : 'differs', fields, was: hashJobAndSchedules(liveJob) }
}

const getDependencyIds = ({ dependencies }: MetronomeJob): readonly string[] => dependencies?.map(({ id }) => id) ?? []
