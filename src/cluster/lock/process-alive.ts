// Tells whether a process on this machine is alive.
import { readFileSync } from 'node:fs'
import { hasErrorCode } from '../../base/errors.ts'

export function isProcessAlive(pid: number): boolean {
  if (isThreadOfOtherProcess(pid)) return false
  try {
    process.kill(pid, 0) // signal 0 only tests that the process exists
    return true
  } catch (error) {
    // EPERM: the process exists, but belongs to another user.
    return hasErrorCode(error, 'EPERM')
  }
}

/** Linux gives the id of a dead process to threads too, and a signal to that id reaches their process. */
function isThreadOfOtherProcess(pid: number): boolean {
  try {
    return Number(/^Tgid:\s*(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? pid) !== pid
  } catch {
    return false
  }
}
