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
  const current = await fetchAllJobs(metronome)
  const { how, accepted } = options
  return buildRestoreJobsPlan(compareJobs(backedUp, current), { cluster: ctx.file.cluster, source, how, accepted })
}

function compareJobs(backedUp: readonly MetronomeJob[], live: readonly MetronomeJob[]): readonly ComparedJob[] {
  const current = new Map(live.map(job => [job.id, job]))
  const wanted = new Set(backedUp.map(({ id }) => id))
  const surplus = live.filter(({ id }) => !wanted.has(id))
  return [
    ...backedUp.map(job => compareJob(job, current.get(job.id))),
    ...surplus.map(job => ({
      id: job.id,
      is: 'surplus' as const,
      fields: [],
      was: hashJobAndSchedules(job),
      runsBy: [],
      dependsOn: getDependencyIds(job),
    })),
  ].toSorted((a, b) => (a.id < b.id ? -1 : 1))
}

function compareJob(job: MetronomeJob, current: MetronomeJob | undefined): ComparedJob {
  const enabled = [...getJobSchedules(job)].filter(([, schedule]) => schedule.enabled !== false).map(([id]) => id)
  const planned = { id: job.id, runsBy: enabled, dependsOn: getDependencyIds(job) }
  if (!current) return { ...planned, is: 'missing', fields: [], was: [] }
  const fields = diffJobs(job, current)
  return { ...planned, is: fields.length === 0 ? 'same' : 'differs', fields, was: hashJobAndSchedules(current) }
}

const getDependencyIds = ({ dependencies }: MetronomeJob): readonly string[] => dependencies?.map(({ id }) => id) ?? []
