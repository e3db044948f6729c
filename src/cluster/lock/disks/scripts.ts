// Shell scripts that read and change the lock on a master's disk.
import { readScript } from '../../../base/shell/script.ts'

export const readDiskLockScript = readScript(import.meta, 'read-lock.sh')

export const refreshDiskLockScript = readScript(import.meta, 'refresh-lock.sh')

export const changeDiskLockScript = readScript(import.meta, 'change-lock.sh')
