// Plans the restore of Metronome jobs.
import { type ComparedJob, restoreJobs } from '../../../../runbooks/restore-jobs.ts'
import { pinnedNamed } from '../../../backup/read/pinned-object.ts'
import { jobDifferences, jobDigests, schedulesOf } from '../../../clients/metronome/definition.ts'
import { allJobs, type Job } from '../../../clients/metronome/metronome.ts'
import { leadingMetronome } from '../../../cluster/discovery/metronome.ts'
import { type Planner, refuseOptions } from '../options.ts'
import { jobsOf } from './wanted-job.ts'

export const planMetronome: Planner = async (world, backup, options) => {
  refuseOptions(options, ['at', 'into', 'node'])
  const { where: store } = await world.store()
  const source = pinnedNamed(store, backup, 'metronome/jobs.json', options)
  const then = await jobsOf(world, source)
  const { metronome } = await leadingMetronome(world)
  const now = await allJobs(metronome)
  const { how, accepted } = options
  return restoreJobs(compared(then, now), { cluster: world.file.cluster, source, how, accepted })
}

function compared(then: readonly Job[], now: readonly Job[]): readonly ComparedJob[] {
  const current = new Map(now.map(job => [job.id, job]))
  const wanted = new Set(then.map(({ id }) => id))
  const surplus = now.filter(({ id }) => !wanted.has(id))
  return [
    ...then.map(job => compare(job, current.get(job.id))),
    ...surplus.map(job => ({
      id: job.id,
      is: 'surplus' as const,
      fields: [],
      was: jobDigests(job),
      runsBy: [],
      dependsOn: dependenciesOf(job),
    })),
  ].toSorted((a, b) => (a.id < b.id ? -1 : 1))
}

function compare(job: Job, now: Job | undefined): ComparedJob {
  const enabled = [...schedulesOf(job)].filter(([, schedule]) => schedule.enabled !== false).map(([id]) => id)
  const planned = { id: job.id, runsBy: enabled, dependsOn: dependenciesOf(job) }
  if (!now) return { ...planned, is: 'missing', fields: [], was: [] }
  const fields = jobDifferences(job, now)
  return { ...planned, is: fields.length === 0 ? 'same' : 'differs', fields, was: jobDigests(now) }
}

const dependenciesOf = ({ dependencies }: Job): readonly string[] => dependencies?.map(({ id }) => id) ?? []
