// Checks that a cron daemon is running on this host.
import { readdir, readFile } from 'node:fs/promises'

/** The process names of the cron daemon: cron on Debian, crond on Red Hat. */
const names = ['cron', 'crond']

export async function isCronDaemonRunning(): Promise<boolean> {
  const pids = (await readdir('/proc')).filter(name => /^\d+$/.test(name))
  // Processes may end while we look.
  const seen = await Promise.all(pids.map(pid => readFile(`/proc/${pid}/comm`, 'utf8').catch(() => '')))
  return seen.some(name => names.includes(name.trim()))
}
