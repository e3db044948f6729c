// The metrics history that nightly backups and `check --record` save on this host.
import { z } from 'zod'
import { MeasurementHistoryFile } from '../../cluster/context/history-file.ts'

const countSchema = z.number().min(0)
const readingSchema = z.object({
  /** The time of the reading, in ISO 8601. */
  at: z.iso.datetime(),
  /**
   * Metrics of the leading Mesos master: its host and uptime; counters since its start for ended tasks, removed agents
   * and re-registered agents; and how many agents are now disconnected or unreachable.
   */
  leader: z
    .object({
      master: z.string(),
      seconds: countSchema,
      failed: countSchema,
      lost: countSchema,
      removed: countSchema,
      returned: countSchema,
      // The counts of killed tasks and of disconnected or unreachable agents. Older readings lack them.
      killed: countSchema.optional(),
      away: countSchema.optional(),
    })
    .optional(),
  /** Sizes from the ZooKeeper server with the most znodes; clients and watches summed over all servers. */
  zookeeper: z
    .object({ znodes: countSchema, bytes: countSchema, clients: countSchema, watches: countSchema })
    .optional(),
  /** The last start and the restart count of each systemd service on the masters, keyed by `MASTER UNIT`. */
  starts: z.record(z.string(), z.object({ last: countSchema, restarts: countSchema.optional() })),
})
export type MetricsReading = z.output<typeof readingSchema>

/**
 * The file on this host that holds the metrics readings, one per line. With five masters a line is 2 KB, so the size
 * limit allows a thousand daily readings.
 */
export const metricsHistoryFile = new MeasurementHistoryFile('history.jsonl', readingSchema, 2 * 1024 * 1024)
