// Finds the apps that would start without their data if they left their agents.

import { posix } from 'node:path'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { readScript } from '../../base/shell/script.ts'
import { formatShortList } from '../../base/text/format.ts'
import { DefinitionValueWithPath } from '../../clients/marathon/definition-node.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { parseKeyValues } from '../../cluster/dcos/key-values.ts'
import type { Service } from '../../plan/facts/services.ts'
import { getLeaveDataRisk, type Risk } from '../../plan/risks.ts'
import type { NodeName } from '../../plan/types.ts'
import { toSingleLine } from '../../plan/values.ts'
import { fetchLiveMarathonAndAgents } from './app-sources.ts'
import { isTiedToAgents, listHostFolders } from './lint/rules/host-folders.ts'
import { type NormalizedAppOrPod, normalizeAppOrPod } from './lint/workload.ts'

export const readFileSystemsScript = readScript(import.meta, 'scripts/read-file-systems.sh')

export interface MovingApp {
  readonly service: Pick<Service, 'name' | 'kind' | 'definition'>
  /** The agents that its instances would leave. */
  readonly nodes: readonly NodeName[]
}

export interface LeftData {
  /** The app's first folder that stays behind. */
  readonly folder: string
  /** The agents that have it on a local disk, or that could not be asked. */
  readonly nodes: readonly NodeName[]
}

interface AppWithFolders {
  readonly app: NormalizedAppOrPod
  readonly folders: readonly string[]
  readonly nodes: readonly NodeName[]
}

/** File systems that several hosts share, as `findmnt` names them. */
const networkFileSystemPattern =
  /^(nfs4?|cifs|smb3|smbfs|ceph|lustre|gpfs|beegfs|afs|gfs2|ocfs2|(fuse\.)?(glusterfs|quobyte)|fuse\.(ceph|ceph-fuse|sshfs|s3fs|gcsfuse|juicefs|mfs))$/

/**
 * Returns, by the id of an app or pod, the host folder with data that it would leave behind. A folder on a network file
 * system or in `apps.ignoredHostFolders` does not count, nor does an app that is tied to its agents.
 */
export async function findDataLeftBehind(
  ctx: ClusterContext,
  apps: readonly MovingApp[],
): Promise<ReadonlyMap<string, LeftData>> {
  const appsWithFolders = listAppsWithFolders(apps, ctx.file.apps?.ignoredHostFolders ?? [])
  if (appsWithFolders.length === 0) return new Map()

  const liveCluster = await fetchLiveMarathonAndAgents(ctx)
  const movableApps = appsWithFolders.filter(({ app }) => !isTiedToAgents(app, liveCluster))
  const sharedFoldersByNode = await findSharedFolders(ctx, movableApps)

  const leftDataById = new Map<string, LeftData>()
  for (const { app, folders, nodes } of movableApps) {
    const listLocalNodes = (folder: string) => nodes.filter(node => !sharedFoldersByNode.get(node)?.includes(folder))
    const folder = folders.find(candidate => listLocalNodes(candidate).length > 0)
    if (folder !== undefined) leftDataById.set(app.id, { folder: toSingleLine(folder), nodes: listLocalNodes(folder) })
  }
  return leftDataById
}

/** Returns the risk for a plan that lets the app start on other agents. */
export const toLeaveDataRisk = (appId: string, { folder, nodes }: LeftData): Risk => ({
  name: getLeaveDataRisk(appId),
  description: `${appId} keeps data in ${folder} on ${formatShortList(nodes)}. On another agent, it starts without that data.`,
  extent: [folder],
  ways: ['if the folder is shared or its data is not needed, add it to apps.ignoredHostFolders in the cluster file'],
})

function listAppsWithFolders(apps: readonly MovingApp[], ignoredFolders: readonly string[]): readonly AppWithFolders[] {
  const appsWithFolders: AppWithFolders[] = []
  for (const { service, nodes } of apps) {
    const { name: id, kind, definition } = service
    if (kind === 'framework' || nodes.length === 0) continue

    const app = normalizeAppOrPod({ kind, id, top: new DefinitionValueWithPath(definition) })
    const folders = listHostFolders(app)
      .map(({ text = '' }) => text)
      .filter(folder => !ignoredFolders.some(ignored => isWithinFolder(folder, ignored)))
    if (folders.length > 0) appsWithFolders.push({ app, folders, nodes: [...new Set(nodes)] })
  }
  return appsWithFolders
}

const isWithinFolder = (path: string, folder: string): boolean =>
  posix.join(path, '/').startsWith(posix.join(folder, '/'))

/** Returns, for each agent, those folders of its apps that are on a network file system. */
async function findSharedFolders(
  ctx: ClusterContext,
  apps: readonly AppWithFolders[],
): Promise<ReadonlyMap<NodeName, readonly string[]>> {
  const allNodes = [...new Set(apps.flatMap(({ nodes }) => nodes))]
  const entries = await mapParallel(allNodes, maxParallelNodes, async node => {
    const folders = apps.filter(({ nodes }) => nodes.includes(node)).flatMap(({ folders }) => folders)
    return [node, await askForSharedFolders(ctx, node, [...new Set(folders)])] as const
  })
  return new Map(entries)
}

async function askForSharedFolders(
  ctx: ClusterContext,
  node: NodeName,
  folders: readonly string[],
): Promise<readonly string[]> {
  try {
    const host = await ctx.hosts.host(node)
    const options = { purpose: 'reading file systems', runAs: 'root', args: folders, timeoutMs: 30_000 } as const
    const { getValue } = parseKeyValues((await host.run(readFileSystemsScript, options)).stdout)
    return folders.filter((_folder, index) => networkFileSystemPattern.test(getValue(String(index)) ?? ''))
  } catch {
    // Without an answer, each folder may be on a local disk.
    return []
  }
}
