// Plans the restore of Metronome jobs.
import { buildRestoreJobsPlan, type ComparedJob } from '../../../../runbooks/restore-jobs.ts'
import { pinBackupObjectByName } from '../../../backup/read/pinned-object.ts'
import { diffJobs, getJobSchedules, hashJobAndSchedules } from '../../../clients/metronome/definition.ts'
import { fetchAllJobs, type MetronomeJob } from '../../../clients/metronome/metronome.ts'
import { findMetronomeLeader } from '../../../cluster/discovery/metronome.ts'
import { type RestorePlanner, rejectInapplicableRestoreOptions } from '../options.ts'
import { readBackedUpJobs } from './put-job.ts'

export const planMetronomeRestore: RestorePlanner = async (ctx, backup, options) => {
  rejectInapplicableRestoreOptions(options, ['at', 'into', 'node'])
  const { where: store } = await ctx.store()
  const source = pinBackupObjectByName(store, backup, 'metronome/jobs.json', options)
  const backedUp = await readBackedUpJobs(ctx, source)
  const { metronome } = await findMetronomeLeader(ctx)
  const liveJobs = await fetchAllJobs(metronome)
  const { how, accepted } = options
  return buildRestoreJobsPlan(compareJobs(backedUp, liveJobs), { cluster: ctx.file.cluster, source, how, accepted })
}

function compareJobs(backedUp: readonly MetronomeJob[], liveJobs: readonly MetronomeJob[]): readonly ComparedJob[] {
  const liveById = new Map(liveJobs.map(job => [job.id, job]))
  const backedUpIds = new Set(backedUp.map(({ id }) => id))
  const extraJobs = liveJobs.filter(({ id }) => !backedUpIds.has(id))
  return [
    ...backedUp.map(job => compareJob(job, liveById.get(job.id))),
    ...extraJobs.map(job => ({
      id: job.id,
      is: 'surplus' as const,
      fields: [],
      was: hashJobAndSchedules(job),
      runsBy: [],
      dependsOn: getDependencyIds(job),
    })),
  ].toSorted((a, b) => (a.id < b.id ? -1 : 1))
}

function compareJob(job: MetronomeJob, liveJob: MetronomeJob | undefined): ComparedJob {
  const enabledIds = [...getJobSchedules(job)].filter(([, schedule]) => schedule.enabled !== false).map(([id]) => id)
  const baseFields = { id: job.id, runsBy: enabledIds, dependsOn: getDependencyIds(job) }
  if (!liveJob) return { ...baseFields, is: 'missing', fields: [], was: [] }
  const fields = diffJobs(job, liveJob)
  return { ...baseFields, is: fields.length === 0 ? 'same' : 'differs', fields, was: hashJobAndSchedules(liveJob) }
}

const getDependencyIds = ({ dependencies }: MetronomeJob): readonly string[] => dependencies?.map(({ id }) => id) ?? []
