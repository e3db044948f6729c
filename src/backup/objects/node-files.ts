// Backs up the files and settings that are needed to rebuild a master, a member of an ensemble or the bootstrap host.

import { dirname } from 'node:path/posix'
import { OperationError, truncateMessage } from '../../base/errors.ts'
import { dcosctlDataDirOnNode } from '../../base/node-data-dir.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { formatShortList } from '../../base/text/format.ts'
import { wrapScriptAsWriter } from '../../clients/ssh/other-user.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { clusterIdFile, dcosVersionFile, masterConfigFiles } from '../../cluster/dcos/master-files.ts'
import { parseDcosVersionFile } from '../../cluster/dcos/node.ts'
import { recordNodeFacts } from '../../cluster/discovery/nodes/node-records.ts'
import { inspectMemberHost } from '../../cluster/discovery/zookeeper/ensemble.ts'
import { readTarEntries } from '../../formats/tar.ts'
import { bytesToStream, readStreamToBuffer } from '../../store/bytes.ts'
import type { ObjectContent } from '../../store/content.ts'
import { decodeWhileCopying, type ObjectSourceOpener, streamIdleTimeoutMs } from './object-source.ts'

const packMasterFilesScript = readScript(import.meta, 'scripts/pack-master-files.sh')

export const openMasterConfigFilesSource: ObjectSourceOpener = async (ctx, { from }, signal) => {
  const masterHost = await ctx.hosts.host(from)
  const tarStream = await masterHost.stream(packMasterFilesScript, {
    purpose: 'copying its settings',
    runAs: 'root',
    variables: { base: dcosctlDataDirOnNode, paths: masterConfigFiles.join(' ') },
    idleTimeoutMs: streamIdleTimeoutMs,
    signal,
  })
  const { stream, result: getSummary } = decodeWhileCopying(tarStream, async tarStreamCopy => {
    const { files, clusterId, version } = await summarizeNodeFilesArchive(tarStreamCopy)
    if (clusterId === ctx.file.cluster.id) return version === undefined ? { files } : { files, version }
    throw new OperationError(
      `the files of ${from} are of cluster ${clusterId ?? 'unknown'}, not of ${ctx.file.cluster.id}`,
    )
  })
  return { plain: stream, content: () => ({ kind: 'node-files', from, ...getSummary() }) }
}

interface NodeFilesSummary {
  readonly files: number
  readonly clusterId: string | undefined
  /** DC/OS version. */
  readonly version: string | undefined
  /** The paths that the script could not read. */
  readonly unreadable: readonly string[]
}

/** The entry in which the scripts list those, one on each line. */
const unreadableListName = './dcosctl-unreadable'

/** The size limit for the cluster id file (a UUID) and the version file (a version and three other fields). */
const maxFactFileBytes = 65_536

/**
 * Reads a tar of a node's files, and returns the number of files, the cluster id and the DC/OS version.
 * @throws Error if the archive is damaged or cut off
 */
export async function summarizeNodeFilesArchive(tarStream: AsyncIterable<unknown>): Promise<NodeFilesSummary> {
  let fileCount = 0
  const idAndVersionByPath = new Map<string, string>()
  for await (const tarEntry of readTarEntries(tarStream)) {
    const { name } = tarEntry.header
    // Hold only these in memory: other files in the archive may have any size.
    if ([`./${clusterIdFile}`, `./${dcosVersionFile}`, unreadableListName].includes(name))
      idAndVersionByPath.set(name, (await readStreamToBuffer(tarEntry, maxFactFileBytes)).toString('utf8').trim())
    else for await (const _ of tarEntry);
    if (tarEntry.header.type === 'file' && name !== unreadableListName) fileCount++
    if (tarEntry.header.type === 'symlink') throw new OperationError(`${name} is a link, not what it leads to`)
  }
  return {
    files: fileCount,
    unreadable: idAndVersionByPath.get(unreadableListName)?.split('\n') ?? [],
    clusterId: idAndVersionByPath.get(`./${clusterIdFile}`),
    version: parseDcosVersionFile(idAndVersionByPath.get(`./${dcosVersionFile}`)),
  }
}

/** The files next to zoo.cfg that zkEnv.sh, Debian's init script and the loggers read. */
const extraConfigFiles = ['java.env', 'zookeeper-env.sh', 'environment', 'log4j.properties', 'logback.xml']

const packMemberFilesScript = readScript(import.meta, 'scripts/pack-member-files.sh')
const packContainerFilesScript = readScript(import.meta, 'scripts/pack-container-files.sh')

export const openMemberConfigFilesSource: ObjectSourceOpener = async (ctx, { from }, signal) => {
  const setup = ctx.setupAtLogin?.get(from) ?? (await inspectMemberHost(ctx, from))
  const { unit = '', runAs: serviceUser, container } = getEnsembleMember(ctx, from)
  const { config: zooCfg, dynamicConfig, dataDir } = setup.container?.ownSetup ?? setup
  // A container has these settings in its variables.
  const extraConfigPaths = container
    ? []
    : extraConfigFiles.map(configFileName => `${dirname(zooCfg)}/${configFileName}`)
  const args = [zooCfg, ...(dynamicConfig === undefined ? [] : [dynamicConfig]), `${dataDir}/myid`, ...extraConfigPaths]
  const memberHost = await ctx.hosts.host(from)
  const tarStream = await memberHost.stream(container ? packContainerFilesScript : packMemberFilesScript, {
    purpose: 'copying its settings',
    runAs: container ? 'root' : { user: serviceUser },
    variables: container ? { runtime: container.runtime, container: container.name } : { unit },
    args,
    idleTimeoutMs: streamIdleTimeoutMs,
    signal,
  })
  const { stream, result: getSummary } = decodeWhileCopying(tarStream, summarizeNodeFilesArchive)
  const content = (): ObjectContent => {
    const { files, unreadable } = getSummary()
    const warning = `The settings of ${from} lack what could not be read there: ${formatShortList(unreadable)}.`
    return { kind: 'node-files', from, files, ...(unreadable.length > 0 && { warnings: [truncateMessage(warning)] }) }
  }
  return { plain: stream, content }
}

/** Also keeps the facts of `from` and `orElse` as their last healthy records. Leaves out a node that can't be asked. */
export const openNodeFactsSource: ObjectSourceOpener = async (ctx, { from, orElse = [] }) => {
  const nodeNameFactsPairs = await Promise.all(
    [from, ...orElse].map(async nodeName => [nodeName, await recordNodeFacts(ctx, nodeName)] as const),
  )
  const pairsWithFacts = nodeNameFactsPairs.filter(([, nodeFacts]) => nodeFacts !== undefined)
  return {
    plain: bytesToStream(Buffer.from(`${JSON.stringify(Object.fromEntries(pairsWithFacts), undefined, 1)}\n`)),
    content: () => ({ kind: 'node-facts', nodes: pairsWithFacts.map(([nodeName]) => nodeName) }),
  }
}

const packGenconfScript = readScript(import.meta, 'scripts/pack-genconf.sh')

/** An installer needs the bootstrap host's genconf folder to rebuild the cluster. */
export const openGenconfSource: ObjectSourceOpener = async (ctx, { from }, signal) => {
  const { bootstrap: bootstrapSettings } = ctx.file
  if (!bootstrapSettings) throw new OperationError('the cluster file names no bootstrap host any more')
  const { genconf, serve } = bootstrapSettings
  const bootstrapHost = await ctx.hosts.host(from)
  const packScript = wrapScriptAsWriter(
    genconf,
    withVariables(packGenconfScript, { folder: genconf, withServe: serve ? 'yes' : '' }),
  )
  const tarStream = await bootstrapHost.stream(packScript, {
    purpose: 'copying genconf',
    runAs: 'root',
    idleTimeoutMs: streamIdleTimeoutMs,
    signal,
  })
  const { stream, result } = decodeWhileCopying(tarStream, validateGenconfArchive)
  return { plain: stream, content: () => ({ kind: 'bootstrap-genconf', from, path: genconf, serve, files: result() }) }
}

/**
 * Validates a tar archive of genconf, and returns its number of files.
 * @throws Error if it is damaged, cut off, or has no config.yaml
 */
export async function validateGenconfArchive(tarStream: AsyncIterable<unknown>): Promise<number> {
  let fileCount = 0
  let hasConfigYaml = false
  for await (const tarEntry of readTarEntries(tarStream)) {
    if (tarEntry.header.type === 'file') fileCount++
    if (tarEntry.header.name === './config.yaml') hasConfigYaml = true
    tarEntry.resume()
  }
  if (!hasConfigYaml) throw new OperationError('there is no config.yaml in it')
  return fileCount
}
