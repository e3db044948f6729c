// The ZooKeeper that every DC/OS runs.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { cache } from './debian-tree.ts'
import type { Say } from './say.ts'
import { ensureRelease, releaseFolder } from './zookeeper-releases.ts'

/** dcos/dcos packages/exhibitor/buildinfo.json, from 1.13 to 2.2. */
const version = '3.4.14'
const folder = releaseFolder(version)

/** Says which ZooKeeper the masters of a new lab will run: this one, or Debian's where this one can't be had. */
export function ensureZookeeper(log: Say): void {
  try {
    ensureRelease(version)
    log(`masters run ZooKeeper ${version}, as DC/OS does`)
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error)
    log(`masters run Debian's ZooKeeper 3.8; DC/OS has ${version}, which can't be had here: ${why}`)
  }
}

/** Why labs of this machine do without it; undefined where they have it. */
export const zookeeperUnavailable = (): string | undefined =>
  existsSync(folder) ? undefined : `there is no ZooKeeper ${version} in ${cache}`

/** As DC/OS has them below the server's home. Empty where this machine has none. */
export const zookeeperFiles = (): readonly { readonly path: string; readonly content: Buffer }[] =>
  existsSync(folder)
    ? readdirSync(folder).map(file => ({
        path: file.startsWith('zookeeper') ? file : `lib/${file}`,
        content: readFileSync(join(folder, file)),
      }))
    : []
