// Reads the metrics and flags of a Mesos master.
import { z } from 'zod'
import { fetchServiceJson, type HttpService } from '../http/service.ts'

const metricsSchema = z.record(z.string(), z.number())
export type MesosMetrics = z.output<typeof metricsSchema>

/** Fetches a master's metrics. Every master reports its own, at most twice a second. */
export const fetchMasterMetrics = (masterClient: HttpService): Promise<MesosMetrics> =>
  fetchServiceJson(masterClient, '/metrics/snapshot', metricsSchema)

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
