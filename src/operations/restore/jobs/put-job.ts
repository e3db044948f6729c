// Restores one Metronome job with its schedules, or deletes one that is not in the backup.

import { Failed } from '../../../base/errors.ts'
import {
  isPartlyRestored,
  jobDifferences,
  sameSchedule,
  sameSpec,
  schedulesOf,
  specOf,
} from '../../../clients/metronome/definition.ts'
import { changeJob, type Job, oneJob } from '../../../clients/metronome/metronome.ts'
import type { Does } from '../../../cluster/context/does.ts'
import { leadingMetronome } from '../../../cluster/discovery/metronome.ts'
import { wantedJob } from './wanted-job.ts'

export const putJob: Does<'put-job'> = {
  async look({ id, source, was }, world) {
    const { metronome } = await leadingMetronome(world)
    const [wanted, current] = [await wantedJob(world, source, id), await oneJob(metronome, id)]
    if (!current)
      return was.length === 0 ? 'absent' : { unclear: `${id} was there when the plan was made, and is gone` }
    if (jobDifferences(wanted, current).length === 0) return 'in-place'
    return isPartlyRestored(current, wanted, was) ? 'absent' : { unclear: jobChanged(id) }
  },

  async perform({ id, source }, world, { signal }) {
    const { metronome } = await leadingMetronome(world)
    const wanted = await wantedJob(world, source, id)
    const current = await oneJob(metronome, id)
    signal.throwIfAborted()
    if (!current) await changeJob(metronome, 'POST', '/v1/jobs', specOf(wanted))
    else if (!sameSpec(wanted, current)) await changeJob(metronome, 'PUT', jobPath(id), specOf(wanted))
    await putSchedules(wanted, current, (method, schedule, body) => {
      signal.throwIfAborted()
      return changeJob(metronome, method, `${jobPath(id)}/schedules${schedule}`, body)
    })
    const now = await oneJob(metronome, id)
    const differs = now ? jobDifferences(wanted, now) : ['it is not there']
    if (differs.length > 0) throw new Failed(`${id} in Metronome differs from the backup: ${differs.join(', ')}`)
    return `${id} matches the backup, schedules: ${wanted.schedules.length}`
  },
}

export const removeJob: Does<'remove-job'> = {
  async look({ id, was }, world) {
    const { metronome } = await leadingMetronome(world)
    const current = await oneJob(metronome, id)
    if (!current) return 'in-place'
    return isPartlyRestored(current, undefined, was) ? 'absent' : { unclear: jobChanged(id) }
  },

  async perform({ id }, world) {
    const { metronome } = await leadingMetronome(world)
    await changeJob(metronome, 'DELETE', jobPath(id))
    if (await oneJob(metronome, id)) throw new Failed(`${id} is still there after it was removed`)
    return `${id} is deleted`
  },
}

const jobChanged = (id: string): string =>
  `${id} was changed after the plan was made. Make a new plan to see the difference`

const jobPath = (id: string): string => `/v1/jobs/${encodeURIComponent(id)}`

type Send = (method: 'POST' | 'PUT' | 'DELETE', schedule: string, body?: object) => Promise<void>

/** Delete extra schedules first: Metronome allows only one per job (dcos/metronome JobScheduleController). */
async function putSchedules(wanted: Job, current: Job | undefined, send: Send): Promise<void> {
  const before: ReturnType<typeof schedulesOf> = current ? schedulesOf(current) : new Map()
  const after = schedulesOf(wanted)
  const named = (id: string) => `/${encodeURIComponent(id)}`
  for (const id of before.keys()) if (!after.has(id)) await send('DELETE', named(id))
  for (const [id, schedule] of after) {
    if (!before.has(id)) await send('POST', '', schedule)
    else if (!sameSchedule(schedule, before.get(id))) await send('PUT', named(id), schedule)
  }
}
