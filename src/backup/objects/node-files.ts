// Backs up a master's own files: identity, roles, certificates, configuration.

import { OperationError } from '../../base/errors.ts'
import { dcosctlDataDirOnNode } from '../../base/node-data-dir.ts'
import { readScript } from '../../base/shell/script.ts'
import { clusterIdFile, dcosVersionFile, masterConfigFiles } from '../../cluster/dcos/master-files.ts'
import { parseDcosVersionFile } from '../../cluster/dcos/node.ts'
import { readTarEntries } from '../../formats/tar.ts'
import { readStreamToBuffer } from '../../store/bytes.ts'
import { decodeWhileCopying } from './decode-while-copying.ts'
import { type ObjectSourceOpener, streamIdleTimeoutMs } from './object-source.ts'

const script = readScript(import.meta, 'scripts/pack-master-files.sh')

export const openMasterConfigFilesSource: ObjectSourceOpener = async (ctx, { from }, signal) => {
  const host = await ctx.hosts.host(from)
  const stdout = await host.stream(script, {
    purpose: 'copying its settings',
    as: 'root',
    variables: { base: dcosctlDataDirOnNode, paths: masterConfigFiles.join(' ') },
    idleTimeoutMs: streamIdleTimeoutMs,
    signal,
  })
  const { plain, result } = decodeWhileCopying(stdout, async copy => {
    const { files, clusterId, version } = await summarizeNodeFilesArchive(copy)
    if (clusterId === ctx.file.cluster.id) return version === undefined ? { files } : { files, version }
    throw new OperationError(
      `the files of ${from} are of cluster ${clusterId ?? 'unknown'}, not of ${ctx.file.cluster.id}`,
    )
  })
  return { plain, content: () => ({ kind: 'node-files', from, ...result() }) }
}

interface NodeFilesSummary {
  readonly files: number
  readonly clusterId: string | undefined
  /** DC/OS version. */
  readonly version: string | undefined
}

/** The size limit for the cluster id file (a UUID) and the version file (a version and three other fields). */
const maxFactFileBytes = 65_536

/**
 * Reads a tar of a node's files, and returns the number of files, the cluster id and the DC/OS version.
 * @throws Error if the archive is damaged or cut off
 */
export async function summarizeNodeFilesArchive(tar: AsyncIterable<unknown>): Promise<NodeFilesSummary> {
  let files = 0
  const facts = new Map<string, string>()
  for await (const entry of readTarEntries(tar)) {
    const { name } = entry.header
    // Hold only the cluster id file and the version file in memory: other files in the archive may have any size.
    if (name === `./${clusterIdFile}` || name === `./${dcosVersionFile}`)
      facts.set(name, (await readStreamToBuffer(entry, maxFactFileBytes)).toString('utf8').trim())
    else for await (const _ of entry);
    if (entry.header.type === 'file') files++
    if (entry.header.type === 'symlink') throw new OperationError(`${name} is a link, not what it leads to`)
  }
  return {
    files,
    clusterId: facts.get(`./${clusterIdFile}`),
    version: parseDcosVersionFile(facts.get(`./${dcosVersionFile}`)),
  }
}
