// Tells whether a process on this machine is alive.
import { hasErrorCode } from '../../base/errors.ts'

export function isProcessAlive(pid: number): boolean {
  try {
    process.kill(pid, 0) // signal 0 only tests that the process exists
    return true
  } catch (error) {
    // EPERM: the process exists, but belongs to another user.
    return hasErrorCode(error, 'EPERM')
  }
}
