// Gives an agent the new static list of masters.
import type { ActionHandler } from '../../cluster/context/action-handler.ts'
import { masterListFile } from '../../cluster/dcos/master-files.ts'
import { runAsRootOnNode } from '../../cluster/discovery/node.ts'
import { sha256Hex } from '../../store/bytes.ts'
import { restoreFileScript } from './restore-master-files.ts'

/** The file is a link into a package. Writing there makes the list survive an activation of the same packages. */
const writeThroughLinkScript = `target=$(readlink -e "$1") || { echo "$1 is missing" >&2; exit 1; }
set -- "$target" "$2" "$3"
${restoreFileScript}`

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
    await runAsRootOnNode(ctx, node, writeThroughLinkScript, {
      purpose: 'writing the list of masters',
      args: [masterListFile, '644', sha256Hex(bytes)],
      stdin: bytes,
      timeoutMs: 60_000,
    })
    return `it lists ${addresses.join(', ')}`
  },
}
