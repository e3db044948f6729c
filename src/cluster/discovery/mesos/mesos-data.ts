// Finds where the Mesos master of a node keeps its data.

import { OperationError } from '../../../base/errors.ts'
import { readScript } from '../../../base/shell/script.ts'
import type { ServiceDataLocation } from '../../../clients/ssh/other-user.ts'
import { buildLogCopyScript } from '../../../formats/replicated-log/hot-copy.ts'
import type { NodeName } from '../../../plan/types.ts'
import { getOrFetch, oncePerContext } from '../../context/cache.ts'
import type { NodeQueryContext } from '../../context/cluster-context.ts'
import { defaultMesosMasterDataLocation } from '../../dcos/service-data.ts'
import { runAsRootOnNode } from '../nodes/node.ts'

export const masterWorkDirScript = readScript(import.meta, '../../dcos/scripts/master-work-dir.sh')

export interface MesosDataLocation extends ServiceDataLocation {
  /** The folder that contains the overlay's log. `root` is the work directory, which contains the registry's. */
  readonly logDataFolder: string
}

/** Caches each master's data location, since a restore needs it at every step. */
const getLocations = oncePerContext(() => new Map<NodeName, Promise<MesosDataLocation>>())

/**
 * Returns the unit and the folders of the Mesos master on a node.
 * @throws OperationError if a path has unusual characters, because it is used in scripts and units
 */
export function findMesosMasterDataLocation(ctx: NodeQueryContext, masterName: NodeName): Promise<MesosDataLocation> {
  return getOrFetch(getLocations(ctx), masterName, () => fetchLocation(ctx, masterName))
}

async function fetchLocation(ctx: NodeQueryContext, masterName: NodeName): Promise<MesosDataLocation> {
  const options = { purpose: "finding Mesos' data", timeoutMs: 15_000 }
  const output = await runAsRootOnNode(ctx, masterName, masterWorkDirScript, options)
  const [workDir = '', overlayDir = defaultMesosMasterDataLocation.root] = output.trim().split('\n')
  const toPath = (folder: string, label: string): string => {
    if (/^(\/[\w.+@-]+)+\/?$/.test(folder) && !folder.split('/').includes('..')) return folder.replace(/\/$/, '')
    throw new OperationError(`${label} on ${masterName} has a name that dcosctl can't use: ${folder}`)
  }
  return {
    ...defaultMesosMasterDataLocation,
    root: toPath(workDir, 'the work directory of Mesos'),
    logDataFolder: toPath(overlayDir, "the folder of the overlay's log"),
  }
}

/** Streams a tar of the replicated logs on a master's disk, which need no running master. */
export async function streamReplicatedLogs(
  ctx: NodeQueryContext,
  masterName: NodeName,
): Promise<AsyncIterable<Uint8Array>> {
  const location = await findMesosMasterDataLocation(ctx, masterName)
  const script = buildLogCopyScript(location, { timeoutSeconds: 60 })
  const host = await ctx.hosts.host(masterName)
  return host.stream(script, { isLarge: true, purpose: 'reading its registry', runAs: location, idleTimeoutMs: 60_000 })
}
