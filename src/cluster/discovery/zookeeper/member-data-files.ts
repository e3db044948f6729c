// Opens all snapshots and logs of a running server, older ones too. Changes nothing on its host.

import { setImmediate } from 'node:timers/promises'
import { readScript } from '../../../base/shell/script.ts'
import type { Host } from '../../../clients/ssh/host.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import { SpillBuffer } from '../../../formats/spill-buffer.ts'
import { NoRoomError } from '../../../formats/spill-file.ts'
import type { ZookeeperDataFiles } from '../../../formats/zookeeper/data-files.ts'
import type { ZookeeperServerSettings } from '../../../plan/facts/zookeeper-server.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { getZookeeperServerSettings } from '../../context/kind.ts'
import { getDataFolderVariables } from './zookeeper-server.ts'

const listScript = readScript(import.meta, 'scripts/list-data-files.sh')
const printScript = readScript(import.meta, 'scripts/print-data-file.sh')

const mib = 1024 * 1024
/** More than this stays in memory only if the temporary folder has no room. */
const heldBytes = 8 * mib
const maxHeldBytes = 512 * mib

export interface MemberDataFiles extends ZookeeperDataFiles {
  /** The size of the files that were opened so far. */
  countFetchedBytes(): number
  close(): void
}

/** Streams a snapshot, or a log without most of its padding, as the file's owner. */
export async function* streamMemberDataFile(
  host: Host,
  server: ZookeeperServerSettings,
  name: string,
): AsyncGenerator<Uint8Array> {
  yield* await host.stream(printScript, {
    purpose: "reading a file of ZooKeeper's",
    runAs: server,
    variables: getDataFolderVariables(server),
    args: [name],
    idleTimeoutMs: 60_000,
    isLarge: true,
  })
}

/** Fetches each file when it is first opened, and keeps it in an encrypted temporary file. Read one file at a time. */
export async function openMemberDataFiles(ctx: ClusterContext, node: NodeName): Promise<MemberDataFiles> {
  const host = await ctx.hosts.host(node)
  const serverSettings = getZookeeperServerSettings(ctx, node)
  const listing = await runScriptOrThrow(host, "listing ZooKeeper's files", listScript, {
    runAs: serverSettings,
    variables: getDataFolderVariables(serverSettings),
    timeoutMs: 60_000,
  })

  const buffer = new SpillBuffer(mib / 4, heldBytes)
  const rangeByName = new Map<string, { readonly start: number; readonly end: number }>()

  async function fetchFile(name: string) {
    const start = buffer.length
    for await (const chunk of streamMemberDataFile(host, serverSettings, name)) {
      buffer.append(chunk)
      if (buffer.heldBytes > maxHeldBytes) throw new NoRoomError('its files fit neither into memory, nor into TMPDIR')
    }
    const range = { start, end: buffer.length }
    rangeByName.set(name, range)
    return range
  }

  return {
    names: listing.split('\n').filter(name => name !== ''),
    async *open(name) {
      const { start, end } = rangeByName.get(name) ?? (await fetchFile(name))
      for (const piece of buffer.stream(start, end)) {
        // Sessions and SSH connections must get their turn.
        await setImmediate()
        yield piece
      }
    },
    countFetchedBytes: () => buffer.length,
    close: () => buffer.close(),
  }
}
