// Starts the scratch ZooKeeper of a trial restore on a master.
// It runs as an unprivileged user at a low priority, and never opens the master's data. Its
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
import { listClassPath, type ZookeeperProcess } from '../../cluster/ensemble/processes.ts'
import type { UnpackedFiles } from '../../formats/zookeeper/unpack-files.ts'
import type { TrialRestoreHost } from './drill.ts'
import type { ReplayedZookeeperFiles } from './open-zookeeper.ts'
import {
  buildScratchFiles,
  buildScratchJavaOptions,
  canIsolateScript,
  chooseScratchHeapMb,
  estimateScratchDiskBytes,
  findZookeeperInstallScript,
  parseCanIsolate,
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
const containerUnitScript = readScript(import.meta, 'scripts/drill-container-unit.sh')
const startScript = readScript(import.meta, 'scripts/start-drill-server.sh')

const relayScript = readScript(import.meta, 'scripts/relay-to-drill.sh')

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
  masterName: string,
  { files, treeBytes }: Pick<ReplayedZookeeperFiles, 'files' | 'treeBytes'>,
  zookeeperHome: string | undefined,
  onUpload: (chunkBytes: number) => void,
): Promise<TrialRestoreHostOnMaster> {
  const host = await ctx.hosts.host(masterName)
  const runningServerInstall = zookeeperHome === undefined ? await serverOfMember(ctx, masterName) : undefined
  const zookeeperInstall = runningServerInstall ?? (await findServerOn(host, zookeeperHome))
  const heapMb = await findRoomForServer(host, files, treeBytes)
  const user = runningServerInstall?.user ?? (await unprivilegedUser(host, getZookeeperServerSettings(ctx, masterName)))
  const drillId = randomBytes(4).toString('hex')
  const timerId = { run: `verify-${drillId}`, part: 'drill' }
  const unit = `dcosctl-drill-${drillId}`
  const maxSeconds = 1800 + Math.ceil(files.bytes / 100_000)
  const folder = (await runStep(host, folderScript, { runAs: { user } })).trim()
  if (!/^\/var\/tmp\/dcosctl-drill\.\w+$/.test(folder))
    throw new OperationError(`${host.name} made no folder for the drill`)
  const stopVariables = { unit, folder, user, runtime: runningServerInstall?.image?.runtime ?? '' }
  const stopAndCleanUp = async () => void (await runStep(host, stopScript, { variables: stopVariables }))
  const tearDownDrill = async () => {
    await stopAndCleanUp()
    await disarmRestartTimer(host, timerId)
    await runStep(host, 'rm -rf -- "$folder"', { variables: { folder: `${dcosctlDataDirOnNode}/${timerId.run}` } })
  }
  try {
    const cleanupScript = withVariables(stopScript, stopVariables)
    await armRestartTimer(host, { ...timerId, script: cleanupScript, delaySeconds: maxSeconds + 60 })
    const uploadTarget = { host: async () => host, runAs: { user } }
    for (const file of files.names)
      await uploadInChunks([{ ...uploadTarget, path: `${folder}/${file}` }], fileOf(join(files.folder, file), onUpload))
  } catch (error) {
    await tearDownDrill().catch(() => {}) // The timer on the node cleans up too.
    throw error
  }
  return {
    label: `on ${host.name}`,
    async start(port) {
      const isShared = !parseCanIsolate(
        await runStep(host, canIsolateScript, { variables: { as: '' } }),
        `on ${host.name}`,
      )
      return startOn(host, { ...zookeeperInstall, port, heapMb, isShared, folder, unit, user, maxSeconds })
    },
    close: tearDownDrill,
  }
}

/**
 * Returns the java binary and jars that the member runs. The member's user chose them, so they must never be run by a
 * user with sudo.
 */
async function serverOfMember(
  ctx: ClusterContext,
  memberName: string,
): Promise<(ZookeeperInstall & Pick<ZookeeperProcess, 'user' | 'image'>) | undefined> {
  const zookeeperProcess = await getClusterKindAdapter(ctx).findZookeeperProcess(ctx, memberName)
  if (!zookeeperProcess) return undefined
  const { argv, cwd, user, image } = zookeeperProcess
  const [javaPath = 'java'] = argv
  // Keep only the jars. The class path's folders hold the logger's settings, which would write into the real server's
  // log.
  const classPath = listClassPath(zookeeperProcess)
    .filter(classPathEntry => /(\.jar|\*)$/.test(classPathEntry))
    .map(jarPath => resolve(cwd, jarPath))
    .join(':')
  return classPath
    ? { javaPath, classPath, user: user === 'root' ? 'nobody' : user, ...(image && { image }) }
    : undefined
}

async function findServerOn(host: Host, zookeeperHome: string | undefined): Promise<ZookeeperInstall> {
  const { stdout, ...scriptResult } = await host.run(findZookeeperInstallScript, {
    purpose: 'looking for ZooKeeper',
    runAs: 'root',
    variables: { home: zookeeperHome ?? '' },
    timeoutMs,
  })
  if (scriptResult.exit === 0) return parseZookeeperInstall(stdout)
  throw new DcosctlError('REFUSED', {
    what: `No scratch ZooKeeper can be started on ${host.name}: ${formatScriptFailureReason(scriptResult)}.`,
    state: 'Nothing was written there.',
    next: [suggest`say where it is:  --zookeeper-home DIR`],
  })
}

/** Returns the heap's limit in MiB. @throws DcosctlError REFUSED if disk space or memory is missing */
async function findRoomForServer(host: Host, unpackedFiles: UnpackedFiles, treeBytes: number): Promise<number> {
  const [diskKibText = '', freeMemoryMibText = ''] = (await runStep(host, freeResourcesScript)).split('\n')
  const refusal = (shortageText: string) =>
    new DcosctlError('REFUSED', {
      what: `${host.name} has too little room for a drill: ${shortageText}.`,
      state: 'Nothing was written there.',
      next: [suggest`drill on this host:  dcosctl backup verify --drill`],
    })
  const snapshotBytes = Math.max(unpackedFiles.snapshotBytes, treeBytes)
  const neededDiskBytes = estimateScratchDiskBytes({ ...unpackedFiles, snapshotBytes }) + reservedDiskBytes
  if (!(Number(diskKibText) * 1024 >= neededDiskBytes))
    throw refusal(`${formatBytes(Number(diskKibText) * 1024)} free in /var/tmp, wanted ${formatBytes(neededDiskBytes)}`)
  const scratchHeapMb = chooseScratchHeapMb(unpackedFiles, (Number(freeMemoryMibText) || 0) - reservedMemoryMb)
  if (!(Number(freeMemoryMibText) >= scratchHeapMb + reservedMemoryMb))
    throw refusal(`${freeMemoryMibText} MiB of memory available, wanted ${scratchHeapMb + reservedMemoryMb} MiB`)
  return scratchHeapMb
}

/**
 * Returns the login user, who can read everything with sudo anyway. If that is root, returns the user who runs
 * ZooKeeper.
 */
async function unprivilegedUser(host: Host, zkService: ServiceDataLocation): Promise<string> {
  const { stdout } = await host.run('id -un', { purpose: 'reading the login user', runAs: 'login', timeoutMs })
  if (stdout.trim() !== 'root') return stdout.trim()
  const serviceOwnerOutput =
    zkService.owner ?? (await runStep(host, 'systemctl show -p User "$unit"', { variables: { unit: zkService.unit } }))
  const serviceUser = serviceOwnerOutput.trim().replace(/^User=/, '')
  return serviceUser === '' || serviceUser === 'root' ? 'nobody' : serviceUser
}

async function* fileOf(localFilePath: string, onProgress: (chunkBytes: number) => void): AsyncGenerator<Uint8Array> {
  for await (const chunk of createReadStream(localFilePath, { highWaterMark: uploadChunkBytes })) {
    if (!(chunk instanceof Uint8Array)) throw new TypeError('a file is made of bytes')
    yield chunk
    onProgress(chunk.length)
  }
}

interface ServerUnitOptions extends ZookeeperInstall, ScratchServerOptions, Pick<ZookeeperProcess, 'image'> {
  readonly unit: string
  readonly user: string
  readonly maxSeconds: number
}

async function startOn(host: Host, settings: ServerUnitOptions): Promise<ScratchServer> {
  const { javaPath, classPath, folder, unit, user, maxSeconds, port, image, isShared } = settings
  const configPath = `${folder}/${scratchConfigFileName}`
  for (const [name, text] of buildScratchFiles(settings))
    await host.put(`${folder}/${name}`, Buffer.from(text), { runAs: { user }, mode: 0o600 })
  const javaCommand = [javaPath, ...buildScratchJavaOptions(settings), '-cp', classPath, zookeeperMainClass, configPath]
  const log = `${folder}/${scratchLogFileName}`
  const startScriptArgs = [folder, String(maxSeconds), log, ...javaCommand]
  await runStep(
    host,
    startScript,
    image
      ? {
          variables: { unit, user: 'root', unitScript: containerUnitScript, isolates: '' },
          args: [
            image.runtime,
            image.id,
            unit,
            folder,
            isShared ? 'host' : 'none',
            '-c',
            serverUnitScript,
            'dcosctl-drill',
            ...startScriptArgs,
          ],
        }
      : {
          variables: { unit, user, unitScript: serverUnitScript, isolates: isShared ? '' : 'yes' },
          args: startScriptArgs,
        },
  )
  return {
    isShared,
    dial: () =>
      isShared
        ? host.connect(port, { timeoutMs, loopback: true })
        : host.converse(relayScript, {
            purpose: 'connecting to a drill',
            runAs: 'root',
            variables: { unit, port, runtime: image?.runtime ?? '' },
            idleTimeoutMs: 2 * timeoutMs,
          }),
    async hasEnded() {
      const [unitState, ...logTail] = (await runStep(host, endedScript, { variables: { unit, log, user } })).split('\n')
      return unitState === 'ended' ? logTail.join('\n') : undefined
    },
    // The folder is removed later, when the trial restore's host is closed.
    stop: async () =>
      void (await runStep(host, stopScript, { variables: { unit, folder: '', user, runtime: image?.runtime ?? '' } })),
  }
}

const runStep = (host: Host, script: string, runScriptOptions: Partial<RunScriptOptions> = {}): Promise<string> =>
  runScriptOrThrow(host, 'a step of the drill', script, { runAs: 'root', timeoutMs, ...runScriptOptions })
