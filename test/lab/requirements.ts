// Whether this machine can run the full lab, found out in a moment. Nothing is installed here: bin/setup does that.
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { notInstalled } from '../utils/needs.ts'
import { radosgwUnavailable } from './radosgw.ts'
import type { Say } from './say.ts'

const programs = ['systemd-nspawn', 'mmdebstrap', 'nft', 'ip', 'xz', 'ssh']

const instancesFile = '/proc/sys/fs/inotify/max_user_instances'
/** Each node's systemd uses five to nine inotify instances; at the kernel's 128 units begin to fail with about 20 nodes. */
const instancesWanted = 8192

/** Why this machine can't run the lab; undefined where it can. */
export function labUnavailable({ s3 = true }: { readonly s3?: boolean } = {}): string | undefined {
  const { status, stdout, error } = spawnSync(join(import.meta.dirname, 'can-run.sh'), { encoding: 'utf8' })
  if (error) throw error
  if (status !== 0) return stdout.trim()
  const missing = notInstalled(programs) ?? (s3 ? radosgwUnavailable() : undefined)
  return missing && `${missing} (bin/setup installs it)`
}

/** Raises the kernel's limit of inotify instances per user where it is too low for a lab. */
export function raiseInotifyLimit(log: Say): void {
  const now = Number(readFileSync(instancesFile, 'utf8'))
  if (now >= instancesWanted) return
  try {
    writeFileSync(instancesFile, String(instancesWanted))
    log(`raised fs.inotify.max_user_instances from ${now} to ${instancesWanted} (until this machine reboots)`)
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error)
    log(
      `fs.inotify.max_user_instances stays at ${now} (${why}): above about ${Math.floor(now / 9)} nodes units may fail`,
    )
  }
}
