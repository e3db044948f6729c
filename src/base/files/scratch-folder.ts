// A private temporary folder that is removed even if dcosctl is killed.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, statfs } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DcosctlError } from '../errors.ts'
import { formatBytes } from '../text/bytes.ts'

/**
 * A script that removes the scratch folder when its stdin ends, which also happens if dcosctl is killed. It retries,
 * because a server that is killed at the same moment may still write for a while.
 */
const cleanupScript = `trap '' INT TERM HUP
cat >/dev/null
for try in 1 2 3 4 5; do rm -rf -- "$1" && exit 0; sleep 1; done`

/** Runs `work` in a temporary folder. Refuses if the disk has less than `requiredBytes` free. */
export async function withScratchFolder<T>(requiredBytes: number, work: (folder: string) => Promise<T>): Promise<T> {
  const { bavail, bsize } = await statfs(tmpdir())
  if (bavail * bsize < requiredBytes) {
    throw new DcosctlError('REFUSED', {
      what: `${tmpdir()} has ${formatBytes(bavail * bsize)} free, and ZooKeeper's files need ${formatBytes(requiredBytes)} for a moment.`,
      state: 'Nothing was written.',
      next: ['use a larger disk: put this before the command:  TMPDIR=/var/tmp'],
    })
  }
  return removeFolderAfter(await mkdtemp(join(tmpdir(), 'dcosctl-scratch-')), work)
}

/** Runs `work`, and then removes `folder` with everything in it. */
export async function removeFolderAfter<T>(folder: string, work: (folder: string) => Promise<T>): Promise<T> {
  const watching = spawn('/bin/sh', ['-c', cleanupScript, 'dcosctl-janitor', folder], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  })
  const gone = once(watching, 'exit')
  try {
    return await work(folder)
  } finally {
    watching.stdin.end()
    await gone
  }
}
