// Finds shares that should be mounted on this host but are not.
import { readFile } from 'node:fs/promises'
import { ignoreMissing } from '../base/errors.ts'

export interface FstabAndActualMountPoints {
  /** Mount points of `/etc/fstab`. */
  readonly wanted: readonly string[]
  /** Mount points of `/proc/self/mountinfo`, those of automounters included. */
  readonly present: readonly string[]
}

/**
 * Reads this host's configured and actual mount points. Hosts that don't run Linux lack these files, so nothing has to
 * be mounted there.
 */
export async function readLocalMounts(): Promise<FstabAndActualMountPoints> {
  const [fstab, mountinfo] = await Promise.all(
    ['/etc/fstab', '/proc/self/mountinfo'].map(file => ignoreMissing(readFile(file, 'utf8'))),
  )
  if (fstab === undefined || mountinfo === undefined) return { wanted: [], present: [] }
  return parseMounts(fstab, mountinfo)
}

/** Extracts the mount points from fstab(5) and from proc_pid_mountinfo(5), where they are the fifth field. */
export function parseMounts(fstab: string, mountinfo: string): FstabAndActualMountPoints {
  const field = (text: string, at: number) =>
    text
      .split('\n')
      .filter(line => !/^\s*(#|$)/.test(line))
      .flatMap(line => line.trim().split(/\s+/)[at] ?? [])
      .map(unescaped)
      .filter(place => place.startsWith('/'))
  return { wanted: field(fstab, 1), present: field(mountinfo, 4) }
}

/** The mount point at or above this path that should be mounted but is not; undefined if none. */
export function findMissingMount(path: string, { wanted, present }: FstabAndActualMountPoints): string | undefined {
  const isAbove = (place: string) => place === '/' || path === place || path.startsWith(`${place}/`)
  const longest = (places: readonly string[]) =>
    places.filter(isAbove).reduce((one, other) => (other.length > one.length ? other : one), '/')
  const missing = longest(wanted.map(place => place.replace(/(?<=.)\/+$/, '')))
  return missing.length > longest(present).length ? missing : undefined
}

const unescaped = (field: string): string =>
  field.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)))
