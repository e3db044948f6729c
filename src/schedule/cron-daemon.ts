// Finds out whether a cron daemon runs on this host.
import { readdir, readFile } from 'node:fs/promises'
import { suggest } from '../base/text/suggestion.ts'
import type { ScheduleProblem } from './schedule-health.ts'

export const noCronDaemon: ScheduleProblem = {
  what: 'no cron daemon is running on this host',
  next: suggest`start it:  sudo systemctl enable --now cron || sudo systemctl enable --now crond`,
}

/** The process names of the cron daemon: cron on Debian, crond on Red Hat. */
const cronProcessNames = ['cron', 'crond']

/** Empty if the process has ended while we look. */
const readProcessStatus = (pid: string): Promise<string> => readFile(`/proc/${pid}/status`, 'utf8').catch(() => '')

const isCron = (status: string): boolean => cronProcessNames.includes(/^Name:\t(.*)/.exec(status)?.[1] ?? '')

/** A process in a container has a second id there, which Linux lists since 4.1. */
const isInContainer = (status: string): boolean => /^NSpid:\t\d+\t\d/m.test(status)

/** One in a container does not count: it reads other crontabs. */
export async function isCronDaemonRunning(): Promise<boolean> {
  const pids = (await readdir('/proc')).filter(procEntryName => /^\d+$/.test(procEntryName))
  const statuses = await Promise.all(pids.map(readProcessStatus))
  return statuses.some(status => isCron(status) && !isInContainer(status))
}
