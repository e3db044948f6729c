// The metrics history that nightly backups and `check --record` save on this host.
import { z } from 'zod'
import { HistoryFile } from '../cluster/context/history-file.ts'

const count = z.number().min(0)
const reading = z.object({
  /** The time of the reading, in ISO 8601. */
  at: z.iso.datetime(),
  /**
   * Metrics of the leading Mesos master: its host and uptime; counters since its start for ended tasks, removed agents
   * and re-registered agents; and how many agents are now disconnected or unreachable.
   */
  leader: z
    .object({
      master: z.string(),
      seconds: count,
      failed: count,
      lost: count,
      removed: count,
      returned: count,
      // Older readings lack these.
      killed: count.optional(),
      away: count.optional(),
    })
    .optional(),
  /** Sizes from the ZooKeeper server with the most znodes; clients and watches summed over all servers. */
  zookeeper: z.object({ znodes: count, bytes: count, clients: count, watches: count }).optional(),
  /** Service starts, keyed by `MASTER UNIT`. */
  starts: z.record(z.string(), z.object({ last: count, restarts: count.optional() })),
})
export type Reading = z.output<typeof reading>

/** The history file. With five masters a line is 2 KB, so the size limit allows a thousand nights. */
export const checkHistory = new HistoryFile('history.jsonl', reading, 2 * 1024 * 1024)
