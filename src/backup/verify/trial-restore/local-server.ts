// Starts a scratch ZooKeeper on this machine, which always ends with this process.

import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { errorMessage, OperationError, refusedError } from '../../../base/errors.ts'
import { readScript, withVariables } from '../../../base/shell/script.ts'
import { formatBytes } from '../../../base/text/bytes.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { UnpackedFiles } from '../../../formats/zookeeper/unpack-files.ts'
import type { TrialRestoreHost } from '../drill.ts'
import { findZookeeperInstallScript, parseZookeeperInstall, type ZookeeperInstall } from './find-server.ts'
import {
  buildScratchConfig,
  buildScratchJavaOptions,
  estimateScratchHeapMb,
  type ScratchServer,
  type ScratchServerOptions,
  scratchConfigFileName,
  scratchLogFileName,
  zookeeperMainClass,
} from './scratch-server.ts'

/** Finds java and ZooKeeper's jars on this machine. @throws Error that says what is missing */
export async function findLocalZookeeperInstall(home: string | undefined): Promise<ZookeeperInstall> {
  const ran = promisify(execFile)('/bin/sh', ['-c', withVariables(findZookeeperInstallScript, { home: home ?? '' })])
  const { stdout } = await ran.catch((error: Error & { readonly stderr?: string }) => {
    throw new OperationError(error.stderr?.trim() || error.message)
  })
  return parseZookeeperInstall(stdout)
}

const supervisorScript = readScript(import.meta, 'supervise.sh')

async function startLocalScratchServer(
  { java, classPath }: ZookeeperInstall,
  order: ScratchServerOptions,
): Promise<ScratchServer> {
  const { folder, port } = order
  const config = join(folder, scratchConfigFileName)
  await writeFile(config, buildScratchConfig(order), { mode: 0o600 })
  await rm(join(folder, 'ended'), { force: true })
  const command = [
    'nice',
    '-n',
    '10',
    java,
    ...buildScratchJavaOptions(order),
    '-cp',
    classPath,
    zookeeperMainClass,
    config,
  ]
  const script = withVariables(supervisorScript, { folder, log: join(folder, scratchLogFileName) })
  const guarded = spawn('/bin/sh', ['-c', script, 'dcosctl-drill', ...command], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true, // Ctrl-C goes to dcosctl, which stops the server.
  })
  const gone = once(guarded, 'exit')
  gone.catch(() => {}) // If the process fails to start, `hasEnded` reports it.
  return {
    async dial() {
      const socket = connect(port, '127.0.0.1')
      await once(socket, 'connect')
      return socket
    },
    async hasEnded() {
      if (guarded.exitCode === null && !(await textOf(join(folder, 'ended')))) return undefined
      return (await textOf(join(folder, scratchLogFileName))) ?? ''
    },
    async stop() {
      guarded.stdin.end()
      await gone
    },
  }
}

const textOf = async (path: string): Promise<string | undefined> => {
  try {
    return await readFile(path, 'utf8')
  } catch {
    return undefined // The file does not exist yet.
  }
}

const mebibyte = 1024 * 1024

/**
 * Checks that this machine can run the scratch ZooKeeper of a trial restore, and returns a way to start it.
 * @throws DcosctlError REFUSED if java, ZooKeeper or memory is missing
 */
export async function prepareLocalTrialRestore(
  files: UnpackedFiles,
  home: string | undefined,
): Promise<TrialRestoreHost> {
  const refuse = (what: string) =>
    refusedError(
      `No scratch ZooKeeper can be started on this host: ${what}.`,
      suggest`say where it is:  --zookeeper-home DIR`,
      suggest`use a master's own:  dcosctl backup verify --drill-on MASTER`,
    )
  const install = await findLocalZookeeperInstall(home).catch(error => {
    throw refuse(errorMessage(error))
  })
  const wanted = estimateScratchHeapMb(files.snapshotBytes) * mebibyte
  if (process.availableMemory() < wanted)
    throw refuse(`${formatBytes(process.availableMemory())} of memory available, wanted ${formatBytes(wanted)}`)
  return { says: 'on this host', start: order => startLocalScratchServer(install, { ...order, folder: files.folder }) }
}
