// Reads the metrics and flags of a Mesos master.
import { z } from 'zod'
import { askJson, type Service } from '../http/service.ts'

const metrics = z.record(z.string(), z.number())
export type Metrics = z.output<typeof metrics>

/** Fetches a master's metrics. Every master reports its own, at most twice a second. */
export const masterMetrics = (master: Service): Promise<Metrics> => askJson(master, '/metrics/snapshot', metrics)

const flags = z.object({ flags: z.record(z.string(), z.string()) })

/** Returns 1 if the overlay network's log has been recovered, or undefined if there is no overlay network. */
export const overlayLogRecovered = (seen: Metrics): number | undefined => seen['overlay/master/log/recovered']

/** Fetches the flags of a master or an agent. */
export const mesosFlags = async (mesos: Service): Promise<Readonly<Record<string, string>>> =>
  (await askJson(mesos, '/flags', flags)).flags
