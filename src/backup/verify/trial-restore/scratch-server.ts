// The program and settings of a scratch ZooKeeper, which serves a backup and changes nothing.
import { createHash, randomBytes, randomInt } from 'node:crypto'
import type { Duplex } from 'node:stream'
import { errorMessage, OperationError, refusedError } from '../../../base/errors.ts'
import { pollUntil } from '../../../base/poll.ts'
import { Secret } from '../../../base/secret.ts'
import { readScript, withVariables } from '../../../base/shell/script.ts'
import { sendSrvrCommand, type ZookeeperServerState } from '../../../clients/zookeeper/session/four-letter.ts'
import { dcosJavaPath, dcosZookeeperHome } from '../../../cluster/dcos/programs.ts'
import type { UnpackedFiles } from '../../../formats/zookeeper/unpack-files.ts'

/** A scratch ZooKeeper that has been started, but may still be loading its files. */
export interface ScratchServer {
  /** Opens a connection to the server. @throws Error while the server is not listening yet */
  dial(): Promise<Duplex>
  /** Set if it has no network of its own. From ZooKeeper 3.6 on, it then takes only sessions with `scratchLogin`. */
  readonly isShared: boolean
  /** Returns the tail of the server's log if it has exited by itself, otherwise undefined. */
  hasEnded(): Promise<string | undefined>
  /** Stops the server and waits for it to exit. Leaves its files in place. */
  stop(): Promise<void>
}

export interface RunningScratchServer {
  readonly server: ScratchServer
  readonly serverVersion: string
  readonly zxid: bigint
}

/**
 * Options for starting the server. `folder` contains `snapshot` and `transactions`, and `zoo.cfg` is written next to
 * them.
 */
export interface ScratchServerOptions {
  readonly folder: string
  readonly port: number
  readonly heapMb: number
  /** True if other accounts can connect to it. */
  readonly isShared: boolean
}

/** Picks a random port above Linux's ports for outgoing connections (up to 60999) and DC/OS's own (up to 63053). */
export const pickScratchPort = (): number => randomInt(63_500, 65_500)

export const scratchConfigFileName = 'zoo.cfg'
export const scratchLogFileName = 'server.log'

/**
 * The scratch server's tickTime, 23 days. The backup's sessions must not expire while their ephemeral znodes are
 * compared, and a server looks for expired sessions once per tick (SessionTrackerImpl.roundToInterval).
 */
const tickMs = 2_000_000_000

function buildScratchConfig({ folder, port }: ScratchServerOptions): string {
  return [
    `dataDir=${folder}/snapshot`,
    `dataLogDir=${folder}/transactions`,
    `clientPort=${port}`,
    'clientPortAddress=127.0.0.1',
    `tickTime=${tickMs}`,
    'minSessionTimeout=1000',
    'maxSessionTimeout=60000',
    'admin.enableServer=false',
    '4lw.commands.whitelist=srvr',
    '',
  ].join('\n')
}

/**
 * A random superuser password that lets dcosctl read everything in the scratch ZooKeeper.
 * `ps` shows the digest, which doesn't reveal the password (apache/zookeeper
 * DigestAuthenticationProvider).
 */
export const scratchSuperUserAuth = new Secret(`super:${randomBytes(24).toString('base64url')}`)
const superDigest = `super:${createHash('sha1').update(scratchSuperUserAuth.reveal()).digest('base64')}`

export const scratchLogin = { user: 'dcosctl', password: new Secret(randomBytes(24).toString('hex')) }

/** Returns the files that the server needs in its folder, by name. Only its user may read them. */
export const buildScratchFiles = (options: ScratchServerOptions): readonly (readonly [string, string])[] => [
  [scratchConfigFileName, buildScratchConfig(options)],
  [
    'jaas.conf',
    `Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_${scratchLogin.user}="${scratchLogin.password.reveal()}"; };\n`,
  ],
]

const buildLoginOptions = (folder: string): readonly string[] => [
  `-Djava.security.auth.login.config=${folder}/jaas.conf`,
  '-Dzookeeper.authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
  '-Dzookeeper.sessionRequireClientSASLAuth=true',
  '-Dzookeeper.fips-mode=false',
]

export const canIsolateScript = readScript(import.meta, 'can-isolate.sh')

/**
 * Parses the output of `canIsolateScript`.
 * @throws DcosctlError REFUSED if the server could have a network of its own, but nothing could reach it there
 */
export function parseCanIsolate(scriptOutput: string, hostLabel: string): boolean {
  const answer = scriptOutput.trim()
  if (answer === '' || answer === 'yes') return answer === 'yes'

  throw refusedError(
    `A scratch ZooKeeper ${hostLabel} could not be reached: ${answer}.`,
    'install socat there, or drill on another host: --drill uses this one, and --drill-on the one that you name',
  )
}

/** Returns all JVM arguments except the class path and the configuration file. */
export function buildScratchJavaOptions({ heapMb, folder, isShared }: ScratchServerOptions): readonly string[] {
  return [
    ...(isShared ? buildLoginOptions(folder) : []),
    ...[`-Xmx${heapMb}m`, '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData'],
    // Out of heap, a server would neither serve nor end. Java before 8u92 lacks the second option.
    ...['-XX:+IgnoreUnrecognizedVMOptions', '-XX:+ExitOnOutOfMemoryError'],
    '-Dzookeeper.forceSync=no', // No data needs to outlive the drill.
    '-Dzookeeper.preAllocSize=64',
    `-Dzookeeper.DigestAuthenticationProvider.superDigest=${superDigest}`,
    '-Dzookeeper.extendedTypesEnabled=true',
    `-Dznode.container.checkIntervalMs=${tickMs}`, // Keeps empty containers and TTL znodes from being deleted.
    '-Djute.maxbuffer=67108864',
    '-Dzookeeper.admin.enableServer=false',
    '-Dzookeeper.jmx.log4j.disable=true',
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
  ]
}

export const zookeeperMainClass = 'org.apache.zookeeper.server.quorum.QuorumPeerMain'

type FileSizes = Pick<UnpackedFiles, 'bytes' | 'snapshotBytes'>

/** Returns the heap size in megabytes. Znodes take about three times their size in a snapshot. */
export const estimateScratchHeapMb = (snapshotBytes: number): number =>
  96 + Math.ceil((3 * snapshotBytes) / (1024 * 1024))

/**
 * Returns the limit for the heap. The logs can hold the whole tree, or only changes that replace each other. So they
 * are no reason to refuse a host, but may take half of its spare memory.
 */
export const chooseScratchHeapMb = (files: FileSizes, spareMb: number): number =>
  Math.max(
    estimateScratchHeapMb(files.snapshotBytes),
    Math.min(estimateScratchHeapMb(files.bytes), Math.floor(spareMb / 2)),
  )

/** Returns the disk space needed for the files, and for the snapshot that a server writes when it starts. */
export const estimateScratchDiskBytes = (sizes: FileSizes): number =>
  sizes.bytes + 2 * sizes.snapshotBytes + 64 * 1024 * 1024

/** Returns the time allowed to start a server that must read this many bytes. */
const startupTimeoutMs = (bytesToLoad: number): number => 60_000 + bytesToLoad / 2000

/** Waits until the server answers `srvr`. @throws Error if it exits or is not ready in time */
export async function waitUntilScratchServerServes(
  server: ScratchServer,
  bytesToLoad: number,
): Promise<RunningScratchServer> {
  const seconds = Math.round(startupTimeoutMs(bytesToLoad) / 1000)
  let lastFailure = ''
  const ask = async (): Promise<ZookeeperServerState | string | undefined> => {
    try {
      return await sendSrvrCommand(await server.dial(), 5_000)
    } catch (error) {
      lastFailure = errorMessage(error)
      return server.hasEnded()
    }
  }

  const stateOrLogTail = await pollUntil(seconds, ask, answer => answer !== undefined, { intervalMs: 100 })
  if (stateOrLogTail === undefined)
    throw new OperationError(`the scratch ZooKeeper did not serve within ${seconds} s: ${lastFailure}`)
  if (typeof stateOrLogTail !== 'string')
    return { server, serverVersion: stateOrLogTail.version ?? 'unknown', zxid: stateOrLogTail.zxid }
  // That says nothing against the backup.
  if (stateOrLogTail.includes('OutOfMemoryError'))
    throw refusedError(
      'The scratch ZooKeeper ran out of memory before it had loaded the backup.',
      'drill on another host, with more free memory: --drill uses this one, and --drill-on the one that you name',
    )
  throw new ScratchServerExitedError(stateOrLogTail)
}

export class ScratchServerExitedError extends OperationError {
  override readonly name = 'ScratchServerExitedError'
  readonly serverLog: string
  constructor(serverLog: string) {
    super(`the scratch ZooKeeper ended by itself: ${lastError(serverLog)}`)
    this.serverLog = serverLog
  }
  /** False if it was killed, or if this host is at fault. */
  get blamesData(): boolean {
    return (
      /IOException|EOFException|KeeperException|Unable to load database/.test(this.serverLog) &&
      !/No space left|quota exceeded|Permission denied|Too many open files|Address already in use/.test(this.serverLog)
    )
  }
  /** True if another process was using the port. */
  get portWasTaken(): boolean {
    return this.serverLog.includes('Address already in use')
  }
}

/** Returns the log line that explains why the server exited. */
function lastError(serverLog: string): string {
  const nonStackLines = serverLog.split('\n').filter(line => line.trim() !== '' && !/^\s+at /.test(line))
  return nonStackLines.findLast(line => /exception|error/i.test(line)) ?? nonStackLines.at(-1) ?? 'it said nothing'
}

export const findZookeeperInstallScript = withVariables(readScript(import.meta, 'find-server.sh'), {
  dcosJava: dcosJavaPath,
  dcosHome: dcosZookeeperHome,
})

export interface ZookeeperInstall {
  readonly javaPath: string
  readonly classPath: string
}

/** Parses the output of `findZookeeperInstallScript`. @throws Error if it is malformed */
export function parseZookeeperInstall(findScriptStdout: string): ZookeeperInstall {
  const [javaPath, classPath] = findScriptStdout.split('\n')
  if (!javaPath?.startsWith('/') || !classPath)
    throw new OperationError(`no java and no class path: ${JSON.stringify(findScriptStdout)}`)
  return { javaPath, classPath }
}
