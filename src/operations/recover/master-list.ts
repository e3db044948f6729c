// Gives an agent the new static list of masters.
import type { ActionHandler } from '../../cluster/context/action-handler.ts'
import { masterListFile } from '../../cluster/dcos/master-files.ts'
import { runAsRootOnNode } from '../../cluster/discovery/node.ts'
import { buildRestoreFileScript } from './restore-master-files.ts'

/**
 * Nothing is restarted: dcos-net reads the file every two minutes (dcos/dcos-net dcos_dns_config_loader_server.erl), and
 * it would not start again while ZooKeeper is held.
 */
export const writeMasterListHandler: ActionHandler<'write-master-list'> = {
  // Repeating the step is safe, since it leaves an equal file alone.
  probe: async () => 'absent',

  async perform({ node }, ctx) {
    const addresses = ctx.file.masters.map(({ address }) => address)
    const bytes = Buffer.from(`${JSON.stringify(addresses)}\n`)
    const options = { purpose: 'writing the list of masters', timeoutMs: 60_000 }
    // The file is a link into a package. Writing there makes the list survive an activation of the same packages.
    const target = await runAsRootOnNode(ctx, node, 'readlink -ve "$1"', { ...options, args: [masterListFile] })
    await runAsRootOnNode(ctx, node, buildRestoreFileScript(target.trim(), 0o644, bytes), { ...options, stdin: bytes })
    return `it lists ${addresses.join(', ')}`
  },
}
