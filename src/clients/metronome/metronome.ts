// Reads, changes and removes Metronome's jobs, and finds its leader.
import { z } from 'zod'
import { refusal } from '../http/refusal.ts'
import { askBigJson, readJson, type Service } from '../http/service.ts'

/** The ports that Metronome may use on a master. Later releases of DC/OS use the second (dcos/dcos). */
export const metronomePorts = [9000, 9090] as const

/** Without `embed`, schedules are left out (dcos/metronome, JobInfo.Embed). */
export const jobsPath = '/v1/jobs?embed=schedules'

const schedule = z.looseObject({ id: z.string() })

/** The schema of a job. Unknown fields are kept. */
const job = z.looseObject({
  id: z.string(),
  run: z.looseObject({}),
  /** The jobs that must succeed first. Metronome also requires that they exist. */
  dependencies: z.array(z.looseObject({ id: z.string() })).optional(),
  schedules: z.array(schedule).default([]),
})
export const jobs = z.array(job)
export type Job = z.output<typeof job>

/**
 * True if this instance is the leader. Other instances forward requests and name the leader in a header (dcos/metronome
 * LeaderProxyFilter), or answer 503 if there is none.
 */
export async function leadsMetronome(metronome: Service): Promise<boolean> {
  const { status, headers } = await metronome.ask({ path: '/info' })
  return status === 200 && headers['x-leader'] === undefined
}

export const allJobs = (metronome: Service): Promise<readonly Job[]> => askBigJson(metronome, jobsPath, jobs)

/** Returns a job with its schedules, or undefined if it does not exist. @throws UnexpectedAnswer */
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
