// Starts the scratch ZooKeeper of a trial restore on a master.
// It runs as an unprivileged user at the lowest priority, and never opens the master's data. Its
// folder is removed at the end, by a timer if we die.

import { randomBytes } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { join, resolve } from 'node:path'
import { DcosctlError, OperationError } from '../../base/errors.ts'
import { dcosctlDataDirOnNode } from '../../base/node-data-dir.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { formatBytes } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { formatScriptFailureReason } from '../../clients/ssh/errors.ts'
import type { Host, RunScriptOptions } from '../../clients/ssh/host.ts'
import type { ServiceDataLocation } from '../../clients/ssh/other-user.ts'
import { armRestartTimer, disarmRestartTimer } from '../../clients/ssh/restart-timer.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getClusterKindAdapter, getZookeeperServerSettings } from '../../cluster/context/kind.ts'
import { uploadChunkBytes, uploadInChunks } from '../../cluster/context/upload-chunks.ts'
import { listClassPath } from '../../cluster/ensemble/processes.ts'
import type { UnpackedFiles } from '../../formats/zookeeper/unpack-files.ts'
import type { TrialRestoreHost } from './drill.ts'
import {
  buildScratchConfig,
  buildScratchJavaOptions,
  estimateScratchDiskBytes,
  estimateScratchHeapMb,
  findZookeeperInstallScript,
  parseZookeeperInstall,
  type ScratchServer,
  type ScratchServerOptions,
  scratchConfigFileName,
  scratchLogFileName,
  type ZookeeperInstall,
  zookeeperMainClass,
} from './trial-restore/scratch-server.ts'

const timeoutMs = 60_000
/** The disk space, and the memory beyond the scratch server's heap, that must stay free for the master. */
const reservedDiskBytes = 1024 * 1024 * 1024
const reservedMemoryMb = 512

const freeResourcesScript = readScript(import.meta, 'scripts/free-resources.sh')

const folderScript = readScript(import.meta, 'scripts/make-drill-folder.sh')

const serverUnitScript = readScript(import.meta, 'scripts/drill-server-unit.sh')
const startScript = readScript(import.meta, 'scripts/start-drill-server.sh')

const endedScript = readScript(import.meta, 'scripts/drill-server-ended.sh')

const stopScript = readScript(import.meta, 'scripts/stop-drill-server.sh')

export interface TrialRestoreHostOnMaster extends TrialRestoreHost {
  /** Stops the server and removes its files. */
  close(): Promise<void>
}

/**
 * Uploads the files to the master for a trial restore.
 * @throws DcosctlError REFUSED if memory, disk space or ZooKeeper is missing
 */
export async function prepareTrialRestoreOnMaster(
  ctx: ClusterContext,
  node: string,
  files: UnpackedFiles,
  home: string | undefined,
  progress: (bytes: number) => void,
): Promise<TrialRestoreHostOnMaster> {
  const host = await ctx.hosts.host(node)
  const memberInstall = home === undefined ? await serverOfMember(ctx, node) : undefined
  const install = memberInstall ?? (await findServerOn(host, home))
  await assertEnoughDiskAndMemory(host, files)
  const user = memberInstall?.user ?? (await unprivilegedUser(host, getZookeeperServerSettings(ctx, node)))
  const id = randomBytes(4).toString('hex')
  const name = { run: `verify-${id}`, part: 'drill' }
  const unit = `dcosctl-drill-${id}`
  const seconds = 1800 + Math.ceil(files.bytes / 100_000)
  const folder = (await runStep(host, folderScript, { runAs: { user } })).trim()
  if (!/^\/var\/tmp\/dcosctl-drill\.\w+$/.test(folder))
    throw new OperationError(`${host.name} made no folder for the drill`)
  const stop = async () => void (await runStep(host, stopScript, { variables: { unit, folder, user } }))
  const close = async () => {
    await stop()
    await disarmRestartTimer(host, name)
    await runStep(host, 'rm -rf -- "$folder"', { variables: { folder: `${dcosctlDataDirOnNode}/${name.run}` } })
  }
  try {
    const script = withVariables(stopScript, { unit, folder, user })
    await armRestartTimer(host, { ...name, script, seconds: seconds + 60 })
    const target = { host: async () => host, runAs: { user } }
    for (const file of files.names)
      await uploadInChunks([{ ...target, path: `${folder}/${file}` }], fileOf(join(files.folder, file), progress))
  } catch (error) {
    await close()
    throw error
  }
  return {
    label: `on ${host.name}`,
    start: settings => startOn(host, { ...install, ...settings, folder, unit, user, seconds }),
    close,
  }
}

/**
 * Returns the java binary and jars that the member runs. The member's user chose them, so they must never be run by a
 * user with sudo.
 */
async function serverOfMember(
  ctx: ClusterContext,
  node: string,
): Promise<(ZookeeperInstall & { readonly user: string }) | undefined> {
  const process = await getClusterKindAdapter(ctx).findZookeeperProcess(ctx, node)
  if (!process) return undefined
  const { command, folder, user } = process
  const [java = 'java'] = command
  // Keep only the jars. The class path's folders hold the logger's settings, which would write into the real server's
  // log.
  const classPath = listClassPath(process)
    .filter(part => /(\.jar|\*)$/.test(part))
    .map(part => resolve(folder, part))
    .join(':')
  return classPath ? { java, classPath, user: user === 'root' ? 'nobody' : user } : undefined
}

async function findServerOn(host: Host, home: string | undefined): Promise<ZookeeperInstall> {
  const { stdout, ...result } = await host.run(findZookeeperInstallScript, {
    purpose: 'looking for ZooKeeper',
    runAs: 'root',
    variables: { home: home ?? '' },
    timeoutMs,
  })
  if (result.exit === 0) return parseZookeeperInstall(stdout)
  throw new DcosctlError('REFUSED', {
    what: `No scratch ZooKeeper can be started on ${host.name}: ${formatScriptFailureReason(result)}.`,
    state: 'Nothing was written there.',
    next: [suggest`say where it is:  --zookeeper-home DIR`],
  })
}

async function assertEnoughDiskAndMemory(host: Host, files: UnpackedFiles): Promise<void> {
  const [disk = '', memory = ''] = (await runStep(host, freeResourcesScript)).split('\n')
  const refuse = (reason: string) =>
    new DcosctlError('REFUSED', {
      what: `${host.name} has too little room for a drill: ${reason}.`,
      state: 'Nothing was written there.',
      next: [suggest`drill on this host:  dcosctl backup verify --drill`],
    })
  const neededBytes = estimateScratchDiskBytes(files) + reservedDiskBytes
  if (!(Number(disk) * 1024 >= neededBytes))
    throw refuse(`${formatBytes(Number(disk) * 1024)} free in /var/tmp, wanted ${formatBytes(neededBytes)}`)
  const heap = estimateScratchHeapMb(files.snapshotBytes)
  if (!(Number(memory) >= heap + reservedMemoryMb))
    throw refuse(`${memory} MiB of memory available, wanted ${heap + reservedMemoryMb} MiB`)
}

/**
 * Returns the login user, who can read everything with sudo anyway. If that is root, returns the user who runs
 * ZooKeeper.
 */
async function unprivilegedUser(host: Host, server: ServiceDataLocation): Promise<string> {
  const { stdout } = await host.run('id -un', { purpose: 'reading the login user', runAs: 'login', timeoutMs })
  if (stdout.trim() !== 'root') return stdout.trim()
  const ownerText =
    server.owner ?? (await runStep(host, 'systemctl show -p User "$unit"', { variables: { unit: server.unit } }))
  const owner = ownerText.trim().replace(/^User=/, '')
  return owner === '' || owner === 'root' ? 'nobody' : owner
}

async function* fileOf(path: string, progress: (bytes: number) => void): AsyncGenerator<Uint8Array> {
  for await (const piece of createReadStream(path, { highWaterMark: uploadChunkBytes })) {
    if (!(piece instanceof Uint8Array)) throw new TypeError('a file is made of bytes')
    yield piece
    progress(piece.length)
  }
}

interface ServerUnitOptions extends ZookeeperInstall, ScratchServerOptions {
  readonly unit: string
  readonly user: string
  readonly seconds: number
}

async function startOn(host: Host, settings: ServerUnitOptions): Promise<ScratchServer> {
  const { java, classPath, folder, unit, user, seconds, port } = settings
  const config = `${folder}/${scratchConfigFileName}`
  await host.put(config, Buffer.from(buildScratchConfig(settings)), { runAs: { user }, mode: 0o600 })
  const command = [java, ...buildScratchJavaOptions(settings), '-cp', classPath, zookeeperMainClass, config]
  const log = `${folder}/${scratchLogFileName}`
  const args = [folder, String(seconds), log, ...command]
  await runStep(host, startScript, { variables: { unit, user, unitScript: serverUnitScript }, args })
  return {
    dial: () => host.connect(port, { timeoutMs, loopback: true }),
    async hasEnded() {
      const [state, ...lines] = (await runStep(host, endedScript, { variables: { unit, log, user } })).split('\n')
      return state === 'ended' ? lines.join('\n') : undefined
    },
    // Stop only the unit. The folder is removed later, when the trial restore's host is closed.
    stop: async () =>
      void (await runStep(host, 'systemctl stop "$unit.service" 2>/dev/null; true', { variables: { unit } })),
  }
}

const runStep = (host: Host, script: string, options: Partial<RunScriptOptions> = {}): Promise<string> =>
  runScriptOrThrow(host, 'a step of the drill', script, { runAs: 'root', timeoutMs, ...options })
