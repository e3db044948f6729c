// Reads an agent's static list of masters, and gives it the new one.
import { z } from 'zod'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { masterListFile } from '../../cluster/dcos/master-files.ts'
import { runAsRootOnNode } from '../../cluster/discovery/nodes/node.ts'
import type { NodeName } from '../../plan/types.ts'
import { buildRestoreFileScript } from './restore-master-files.ts'

/** Returns undefined if the file can't be read, or can't be a list of this cluster's masters. */
export async function fetchMasterList(ctx: ClusterContext, agent: NodeName): Promise<readonly string[] | undefined> {
  const runOptions = { purpose: 'reading the list of masters', args: [masterListFile], timeoutMs: 30_000 }
  try {
    const masterListJson = await runAsRootOnNode(ctx, agent, 'head -c 4096 "$1"', runOptions)
    return z.array(z.ipv4()).max(ctx.file.masters.length).parse(JSON.parse(masterListJson))
  } catch {
    return undefined
  }
}

/**
 * Nothing is restarted: dcos-net reads the file every two minutes (dcos/dcos-net dcos_dns_config_loader_server.erl), and
 * it would not start again while ZooKeeper is held.
 */
export const writeMasterListHandler: ActionHandler<'write-master-list'> = {
  // Repeating the step is safe, since it leaves an equal file alone.
  probe: async () => 'absent',

  async perform({ node }, ctx) {
    const masterAddresses = ctx.file.masters.map(({ address }) => address)
    const bytes = Buffer.from(`${JSON.stringify(masterAddresses)}\n`)
    const options = { purpose: 'writing the list of masters', timeoutMs: 60_000 }
    // The file is a link into a package. Writing there makes the list survive an activation of the same packages.
    const path = await runAsRootOnNode(ctx, node, 'readlink -ve "$1"', { ...options, args: [masterListFile] })
    await runAsRootOnNode(ctx, node, buildRestoreFileScript(path.trim(), 0o644, bytes), { ...options, stdin: bytes })
    return `it lists ${masterAddresses.join(', ')}`
  },
}
