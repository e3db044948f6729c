// A private temporary folder that is removed even if dcosctl is killed.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, statfs } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DcosctlError } from '../errors.ts'
import { readScript, withVariables } from '../shell/script.ts'
import { formatBytes } from '../text/format.ts'
import { suggest } from '../text/suggestion.ts'

const cleanupScript = readScript(import.meta, 'remove-folder.sh')

/** Runs `work` in a temporary folder. Refuses if the disk has less than `requiredBytes` free. */
export async function withScratchFolder<T>(requiredBytes: number, work: (folder: string) => Promise<T>): Promise<T> {
  const { bavail, bsize } = await statfs(tmpdir())
  if (bavail * bsize < requiredBytes) {
    throw new DcosctlError('REFUSED', {
      what: `${tmpdir()} has ${formatBytes(bavail * bsize)} free, and ZooKeeper's files need ${formatBytes(requiredBytes)} for a moment.`,
      state: 'Nothing was written.',
      next: [suggest`use a larger disk: put this before the command:  TMPDIR=/var/tmp`],
    })
  }
  return removeFolderAfter(await mkdtemp(join(tmpdir(), 'dcosctl-scratch-')), work)
}

/** Runs `work`, and then removes `folder` with everything in it. */
export async function removeFolderAfter<T>(folder: string, work: (folder: string) => Promise<T>): Promise<T> {
  const cleanupProcess = spawn('/bin/sh', ['-c', withVariables(cleanupScript, { folder }), 'dcosctl-janitor'], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  })
  const cleanupExitPromise = once(cleanupProcess, 'exit')
  try {
    return await work(folder)
  } finally {
    cleanupProcess.stdin.end()
    await cleanupExitPromise
  }
}
