// Reads the metrics and flags of a Mesos master.
import { z } from 'zod'
import { fetchServiceJson, type HttpService, parseJsonResponse } from '../http/service.ts'

const metricsSchema = z.record(z.string(), z.number())
export type MesosMetrics = z.output<typeof metricsSchema>

/** Fetches a master's metrics. Every master reports its own, at most twice a second. */
export const fetchMasterMetrics = (masterClient: HttpService): Promise<MesosMetrics> =>
  fetchServiceJson(masterClient, '/metrics/snapshot', metricsSchema)

const metricsCallSchema = z.object({
  get_metrics: z.object({ metrics: z.array(z.object({ name: z.string(), value: z.number() })) }),
})

/** Fetches the leader's metrics through the operator API, which has no rate limit. Asks as usual if that is refused. */
export async function fetchLeaderMetrics(leader: HttpService): Promise<MesosMetrics> {
  const path = '/api/v1'
  const response = await leader.request({ method: 'POST', path, body: '{"type":"GET_METRICS","get_metrics":{}}' })
  // A master that no longer leads answers 307 or 503.
  if (response.status !== 200) return fetchMasterMetrics(leader)
  const { metrics } = parseJsonResponse(leader, path, response, metricsCallSchema).get_metrics
  return Object.fromEntries(metrics.map(({ name, value }) => [name, value]))
}

const flagsSchema = z.object({ flags: z.record(z.string(), z.string()) })

/**
 * Returns 1 if the overlay network's log has been recovered, or undefined if there is no overlay network.
 * The second name is that of DC/OS before 2.0.
 */
export const getOverlayLogRecoveredMetric = (metrics: MesosMetrics): number | undefined =>
  metrics['overlay/master/log/recovered'] ?? metrics['overlay/log/recovered']

/** Fetches the flags of a master or an agent. */
export const fetchMesosFlags = async (masterOrAgent: HttpService): Promise<Readonly<Record<string, string>>> =>
  (await fetchServiceJson(masterOrAgent, '/flags', flagsSchema)).flags
