// What nightly backups and `check --record` keep on this machine: numbers that only mean something over time.
import { z } from 'zod'
import { HistoryFile } from '../cluster/context/history-file.ts'

const count = z.number().min(0)
const reading = z.object({
  /** ISO 8601. */
  at: z.iso.datetime(),
  /**
   * Of the Mesos master that leads, since it started: its host, its age in seconds, how tasks ended, agents it gave up, and
   * how often agents came back; and how many agents are disconnected or unreachable now.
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
  /** Of the ZooKeeper server that has most znodes; clients and watches of all servers. */
  zookeeper: z.object({ znodes: count, bytes: count, clients: count, watches: count }).optional(),
  /** Starts of services, by `MASTER UNIT`. */
  starts: z.record(z.string(), z.object({ last: count, restarts: count.optional() })),
})
export type Reading = z.output<typeof reading>

/** With five masters a line has 2 KB: a thousand nights. */
export const checkHistory = new HistoryFile('history.jsonl', reading, 2 * 1024 * 1024)
