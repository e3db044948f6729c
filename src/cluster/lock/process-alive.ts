// Tells whether a process on this machine is alive.
import { readFileSync } from 'node:fs'
import { hasErrorCode } from '../../base/errors.ts'
import { whoami } from './whoami.ts'

export function isProcessAlive(pid: number): boolean {
  const status = readProcessStatus(pid)
  if (isThreadOfOtherProcess(pid, status) || isZombie(status)) return false
  try {
    process.kill(pid, 0) // signal 0 only tests that the process exists
    return true
  } catch (error) {
    // EPERM: the process exists, but belongs to another user.
    return hasErrorCode(error, 'EPERM')
  }
}

/** True if the process ran on this host and is dead. The cluster treats a killed process as alive for up to a minute. */
export const hasDiedHere = ({ host, pid }: { readonly host: string; readonly pid: number }): boolean =>
  host === whoami().host && !isProcessAlive(pid)

/** Returns what tells a process from later ones with its id: the boot, and its start in that boot. Only Linux has it. */
export function readProcessStart(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    // The fields before the 22nd begin with a name, which may have spaces.
    const startTicks = stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19]
    return `${readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()} ${startTicks}`
  } catch {
    return undefined
  }
}

/** True if this very process is alive, and not just one with its id. */
export const isSameProcessAlive = ({ pid, start }: { readonly pid: number; readonly start?: string }): boolean =>
  isProcessAlive(pid) && (start === undefined || (readProcessStart(pid) ?? start) === start)

/** Linux gives the id of a dead process to threads too, and a signal to that id reaches their process. */
const isThreadOfOtherProcess = (pid: number, status: string): boolean =>
  Number(/^Tgid:\s*(\d+)$/m.exec(status)?.[1] ?? pid) !== pid

/**
 * A killed process keeps its id until it is reaped, which never happens in a container without an init.
 * The state is only that of the first thread: another may still be in the middle of a write.
 */
const isZombie = (status: string): boolean => /^State:\s*Z/m.test(status) && /^Threads:\s*1$/m.test(status)

/** Empty if the process is gone or hidden, or if the host has no /proc. */
export function readProcessStatus(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/status`, 'utf8')
  } catch {
    return ''
  }
}
