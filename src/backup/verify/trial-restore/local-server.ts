// Starts a scratch ZooKeeper on this machine, which always ends with this process.

import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Duplex, Readable, Writable } from 'node:stream'
import { promisify } from 'node:util'
import { errorMessage, OperationError, refusedError } from '../../../base/errors.ts'
import { readScript, withVariables } from '../../../base/shell/script.ts'
import { formatBytes } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { UnpackedFiles } from '../../../formats/zookeeper/unpack-files.ts'
import type { TrialRestoreHost } from '../drill.ts'
import {
  buildScratchFiles,
  buildScratchJavaOptions,
  canIsolateScript,
  chooseScratchHeapMb,
  findZookeeperInstallScript,
  parseCanIsolate,
  parseZookeeperInstall,
  type ScratchServer,
  type ScratchServerOptions,
  scratchConfigFileName,
  scratchLogFileName,
  type ZookeeperInstall,
  zookeeperMainClass,
} from './scratch-server.ts'

/** Finds java and ZooKeeper's jars on this machine. @throws Error that says what is missing */
export async function findLocalZookeeperInstall(home: string | undefined): Promise<ZookeeperInstall> {
  const search = promisify(execFile)('/bin/sh', ['-c', withVariables(findZookeeperInstallScript, { home: home ?? '' })])
  const { stdout } = await search.catch((error: Error & { readonly stderr?: string }) => {
    throw new OperationError(error.stderr?.trim() || error.message)
  })
  return parseZookeeperInstall(stdout)
}

const supervisorScript = readScript(import.meta, 'supervise.sh')

const relayScript = readScript(import.meta, 'relay-here.sh')
const enterNetwork = 'PATH=$PATH:/usr/sbin:/sbin ip link set lo up && exec "$@"'

/** Other accounts than root get a network only in a namespace of users. */
const getUserFlag = (): string => (process.getuid?.() === 0 ? '' : '-r')

async function canIsolate(): Promise<boolean> {
  const script = withVariables(canIsolateScript, { as: getUserFlag() })
  const { stdout } = await promisify(execFile)('/bin/sh', ['-c', script])
  return parseCanIsolate(stdout, 'on this host')
}

/** @throws OperationError with the relay's reason, if it can't connect */
async function relayTo(folder: string, port: number): Promise<Duplex> {
  const script = withVariables(relayScript, { folder, port, as: getUserFlag() })
  const { stdin, stdout, stderr } = spawn('/bin/sh', ['-c', script])
  const { value: outcome = 'it said nothing' } = await createInterface(stderr)[Symbol.asyncIterator]().next()
  if (!outcome.endsWith(': open')) {
    stdin.destroy()
    stdout.destroy()
    throw new OperationError(`the relay to it failed: ${outcome}`)
  }

  // Its users see a relay that has ended as a closed connection.
  return Duplex.from({ readable: Readable.toWeb(stdout), writable: Writable.toWeb(stdin) }).on('error', () => {})
}

async function startLocalScratchServer(
  { javaPath, classPath }: ZookeeperInstall,
  options: ScratchServerOptions,
): Promise<ScratchServer> {
  const { folder, port, isShared } = options
  const configPath = join(folder, scratchConfigFileName)
  for (const [name, text] of buildScratchFiles(options)) await writeFile(join(folder, name), text, { mode: 0o600 })
  for (const name of ['ended', 'pid']) await rm(join(folder, name), { force: true })
  const isolation = isShared
    ? []
    : ['unshare', ...(getUserFlag() ? [getUserFlag()] : []), '-n', '/bin/sh', '-c', enterNetwork, 'sh']
  const javaArgv = [javaPath, ...buildScratchJavaOptions(options), '-cp', classPath, zookeeperMainClass, configPath]
  const supervisorCommand = withVariables(supervisorScript, { folder, log: join(folder, scratchLogFileName) })
  const supervisor = spawn('/bin/sh', ['-c', supervisorCommand, 'dcosctl-drill', ...isolation, ...javaArgv], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true, // Ctrl-C goes to dcosctl, which stops the server.
  })
  const exitPromise = once(supervisor, 'exit')
  exitPromise.catch(() => {}) // If the process fails to start, `hasEnded` reports it.
  return {
    isShared,
    async dial() {
      if (!isShared) return relayTo(folder, port)
      const socket = connect(port, '127.0.0.1')
      await once(socket, 'connect')
      return socket
    },
    async hasEnded() {
      if (supervisor.exitCode === null && !(await textOf(join(folder, 'ended')))) return undefined
      return (await textOf(join(folder, scratchLogFileName))) ?? ''
    },
    async stop() {
      supervisor.stdin.end()
      await exitPromise
    },
  }
}

/** Returns undefined while the file does not exist yet. */
const textOf = (path: string): Promise<string | undefined> => readFile(path, 'utf8').catch(() => undefined)

const mebibyte = 1024 * 1024

/**
 * Checks that this machine can run the scratch ZooKeeper of a trial restore, and returns a way to start it.
 * @throws DcosctlError REFUSED if java, ZooKeeper or memory is missing
 */
export async function prepareLocalTrialRestore(
  unpackedFiles: UnpackedFiles,
  zookeeperHome: string | undefined,
): Promise<TrialRestoreHost> {
  const toRefusal = (reason: string) =>
    refusedError(
      `No scratch ZooKeeper can be started on this host: ${reason}.`,
      suggest`say where it is:  --zookeeper-home DIR`,
      suggest`use a master's own:  dcosctl backup verify --drill-on MASTER`,
    )
  const zookeeperInstall = await findLocalZookeeperInstall(zookeeperHome).catch(error => {
    throw toRefusal(errorMessage(error))
  })
  const heapMb = chooseScratchHeapMb(unpackedFiles, process.availableMemory() / mebibyte)
  const heapBytes = heapMb * mebibyte
  if (process.availableMemory() < heapBytes)
    throw toRefusal(`${formatBytes(process.availableMemory())} of memory available, wanted ${formatBytes(heapBytes)}`)
  const isShared = !(await canIsolate())
  return {
    label: 'on this host',
    start: port => startLocalScratchServer(zookeeperInstall, { port, heapMb, isShared, folder: unpackedFiles.folder }),
  }
}
