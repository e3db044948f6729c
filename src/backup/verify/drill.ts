// Starts a scratch ZooKeeper from a backup and compares every znode.

import { Failed } from '../../base/errors.ts'
import { hex } from '../../formats/zookeeper/damage.ts'
import { inspect } from '../../formats/zookeeper/inspect.ts'
import type { ZookeeperOpened } from './open-zookeeper.ts'
import { compareServer, type ServerComparison } from './trial-restore/compare-server.ts'
import {
  heapFor,
  type RunningServer,
  type ScratchServer,
  ServerEnded,
  type StartOrder,
  someFreePort,
  untilServing,
} from './trial-restore/scratch-server.ts'

/** The host where a trial restore runs: this machine or a master. */
export interface DrillPlace {
  /** A phrase for messages, such as `on this host` or `on m3`. */
  readonly says: string
  start(order: Omit<StartOrder, 'folder'>): Promise<ScratchServer>
}

export interface Drilled extends ServerComparison {
  readonly place: string
  readonly version: string
  readonly zxid: bigint
  /** The reason why the server does not serve the backup's state at all. If set, nothing was compared. */
  readonly problem?: string
}

const portTries = 3

/**
 * Runs a trial restore and compares every znode. `progress` receives the number compared so far.
 * @throws Error if no server can be started
 */
export async function drill(
  opened: ZookeeperOpened,
  place: DrillPlace,
  progress: (done: number) => void,
): Promise<Drilled> {
  const nothing = {
    place: place.says,
    version: 'unknown',
    zxid: 0n,
    znodes: 0,
    differences: [],
    differing: 0,
    excluded: [],
  }
  let up: RunningServer
  try {
    up = await servingOn(place, opened)
  } catch (error) {
    if (!(error instanceof ServerEnded)) throw error
    return { ...nothing, problem: error.message }
  }
  const { server, version, zxid } = up
  try {
    if (zxid !== opened.zxid)
      return { ...nothing, version, zxid, problem: `it serves the state at ${hex(zxid)}, not at ${hex(opened.zxid)}` }
    // Replay with the rules of the running version: the pzxid of parents after a fuzzy snapshot depends on it.
    const rules = version.startsWith('3.4.') ? '3.4' : '3.6'
    const { files, fuzzEnd } = opened
    const inspection = await inspect(files, { rules, fuzzEnd, upTo: opened.zxid })
    if (inspection.claim !== 'exact') throw new Failed(`the files of the backup changed while they were looked at`)
    const compared = await compareServer(await server.dial(), { state: inspection.state, zxid, progress })
    return { ...compared, place: place.says, version, zxid }
  } finally {
    await server.stop()
  }
}

async function servingOn(place: DrillPlace, { files }: ZookeeperOpened): Promise<RunningServer> {
  for (let tries = portTries; ; tries--) {
    const server = await place.start({ port: someFreePort(), heapMb: heapFor(files.snapshotBytes) })
    try {
      return await untilServing(server, files.bytes)
    } catch (error) {
      await server.stop()
      if (!(error instanceof ServerEnded && error.portWasTaken && tries > 1)) throw error
    }
  }
}
