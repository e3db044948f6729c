// Reads, changes and removes Metronome's jobs, and finds its leader.
import { z } from 'zod'
import { rejectedRequestError } from '../http/refusal.ts'
import { fetchLargeServiceJson, type HttpService, parseJsonResponse } from '../http/service.ts'

/** The ports that Metronome may use on a master. Later releases of DC/OS use the second (dcos/dcos). */
export const metronomePorts = [9000, 9090] as const

/** The URL path that lists all jobs. Without `embed`, schedules are left out (dcos/metronome, JobInfo.Embed). */
export const metronomeJobsPath = '/v1/jobs?embed=schedules'

const scheduleSchema = z.looseObject({ id: z.string() })

/** The schema of a job. Unknown fields are kept. */
const jobSchema = z.looseObject({
  id: z.string(),
  run: z.looseObject({}),
  /** The jobs that must succeed first. Metronome also requires that they exist. */
  dependencies: z.array(z.looseObject({ id: z.string() })).optional(),
  schedules: z.array(scheduleSchema).default([]),
})
export const metronomeJobsSchema = z.array(jobSchema)
export type MetronomeJob = z.output<typeof jobSchema>

/**
 * True if this instance is the leader. Other instances forward requests and name the leader in a header (dcos/metronome
 * LeaderProxyFilter), or answer 503 if there is none.
 */
export async function isMetronomeLeader(metronome: HttpService): Promise<boolean> {
  const infoResponse = await metronome.request({ path: '/info' })
  // Metronome 0.2, in DC/OS 1.10.0 to 1.10.3, has no /info. Any other program on this port answers 404 too.
  const { status, headers } = infoResponse.status === 404 ? await metronome.request({ path: '/v1/jobs' }) : infoResponse
  return status === 200 && headers['x-leader'] === undefined
}

/** Returns an empty string for Metronome 0.2, which does not say. @throws UnexpectedResponseError */
export async function fetchMetronomeVersion(metronome: HttpService): Promise<string> {
  const response = await metronome.request({ path: '/info' })
  if (response.status === 404) return ''
  return parseJsonResponse(metronome, '/info', response, z.object({ version: z.string() })).version
}

export const fetchAllJobs = (metronome: HttpService): Promise<readonly MetronomeJob[]> =>
  fetchLargeServiceJson(metronome, metronomeJobsPath, metronomeJobsSchema)

/** Returns a job with its schedules, or undefined if it does not exist. @throws UnexpectedResponseError */
export async function fetchJob(metronome: HttpService, jobId: string): Promise<MetronomeJob | undefined> {
  const requestPath = `/v1/jobs/${encodeURIComponent(jobId)}?embed=schedules`
  const response = await metronome.request({ path: requestPath })
  return response.status === 404 ? undefined : parseJsonResponse(metronome, requestPath, response, jobSchema)
}

/**
 * Sends a request that changes a job or a schedule to Metronome.
 * @throws UnexpectedResponseError with Metronome's reason
 */
export async function sendJobChange(
  metronome: HttpService,
  method: 'POST' | 'PUT' | 'DELETE',
  endpointPath: string,
  jobOrScheduleBody?: object,
): Promise<void> {
  const response = await metronome.request({
    path: endpointPath,
    method,
    ...(jobOrScheduleBody === undefined ? {} : { body: JSON.stringify(jobOrScheduleBody) }),
  })
  if (response.status < 200 || response.status > 204) throw rejectedRequestError(metronome, endpointPath, response)
}
