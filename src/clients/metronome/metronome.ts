// Reads, changes and removes Metronome's jobs, and finds its leader.
import { z } from 'zod'
import { refusal } from '../http/refusal.ts'
import { askBigJson, readJson, type Service } from '../http/service.ts'

/** On a master. Later releases of DC/OS use the second one (dcos/dcos). */
export const metronomePorts = [9000, 9090] as const

/** Without `embed`, schedules are left out (dcos/metronome, JobInfo.Embed). */
export const jobsPath = '/v1/jobs?embed=schedules'

const schedule = z.looseObject({ id: z.string() })

/** Keeps unknown fields. */
const job = z.looseObject({
  id: z.string(),
  run: z.looseObject({}),
  /** Jobs that have to succeed first. They must exist, too. */
  dependencies: z.array(z.looseObject({ id: z.string() })).optional(),
  schedules: z.array(schedule).default([]),
})
export const jobs = z.array(job)
export type Job = z.output<typeof job>

/**
 * Other instances forward requests and name the leader in a header (dcos/metronome
 * LeaderProxyFilter).
 * Without a leader they answer 503.
 */
export async function leadsMetronome(metronome: Service): Promise<boolean> {
  const { status, headers } = await metronome.ask({ path: '/info' })
  return status === 200 && headers['x-leader'] === undefined
}

export const allJobs = (metronome: Service): Promise<readonly Job[]> => askBigJson(metronome, jobsPath, jobs)

/** With its schedules; undefined if there is none. @throws UnexpectedAnswer */
export async function oneJob(metronome: Service, id: string): Promise<Job | undefined> {
  const path = `/v1/jobs/${encodeURIComponent(id)}?embed=schedules`
  const answer = await metronome.ask({ path })
  return answer.status === 404 ? undefined : readJson(metronome, path, answer, job)
}

/** @throws UnexpectedAnswer with Metronome's reason */
export async function changeJob(
  metronome: Service,
  method: 'POST' | 'PUT' | 'DELETE',
  path: string,
  body?: object,
): Promise<void> {
  const answer = await metronome.ask({ path, method, ...(body === undefined ? {} : { body: JSON.stringify(body) }) })
  if (answer.status < 200 || answer.status > 204) throw refusal(metronome, path, answer)
}
