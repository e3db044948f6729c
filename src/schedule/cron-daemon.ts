// Finds out whether a cron daemon runs on this host.

import { readdir } from 'node:fs/promises'
import type { ActionableProblem } from '../base/findings.ts'
import { suggest } from '../base/text/suggestion.ts'
import { isProcessAlive, readProcessStatus } from '../cluster/lock/process-alive.ts'

export const noCronDaemon: ActionableProblem = {
  message: 'no cron daemon is running on this host',
  suggestion: suggest`start it:  sudo systemctl enable --now cron || sudo systemctl enable --now crond`,
}

/** The process names of the cron daemon: cron on Debian, crond on Red Hat. */
const cronProcessNames = ['cron', 'crond']

const isCron = (status: string): boolean => cronProcessNames.includes(/^Name:\t(.*)/.exec(status)?.[1] ?? '')

/** A process in a container has a second id there, which Linux lists since 4.1. */
const isInContainer = (status: string): boolean => /^NSpid:\t\d+\t\d/m.test(status)

/** One in a container does not count: it reads other crontabs. */
export async function isCronDaemonRunning(): Promise<boolean> {
  const pids = (await readdir('/proc')).filter(procEntryName => /^\d+$/.test(procEntryName))
  return pids.map(Number).some(pid => {
    const status = readProcessStatus(pid)
    return isCron(status) && !isInContainer(status) && isProcessAlive(pid)
  })
}
