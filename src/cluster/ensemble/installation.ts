// Reads how a ZooKeeper server is set up on its host: its settings, members, id and folders.

import { resolve } from 'node:path/posix'
import { OperationError } from '../../base/errors.ts'
import { formatOutputTail } from '../../clients/ssh/errors.ts'
import type { RunScriptOptions, ScriptHost } from '../../clients/ssh/host.ts'
import { wrapScriptAsUser } from '../../clients/ssh/other-user.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import { decodeJavaInteger, readJvmSystemProperties } from '../../formats/java/jvm-options.ts'
import {
  isWildcardAddress,
  normalizeHost,
  parseZooCfg,
  parseZooCfgServers,
  type ZooCfgServer,
  type ZooSettings,
} from '../../formats/zookeeper/zoo-cfg.ts'
import { omitFalse } from '../../plan/builders.ts'
import { defaultMaxBufferBytes } from '../../plan/facts/zookeeper-server.ts'
import type { EnsembleMember } from '../config/schema.ts'
import type { Container } from './container/facts.ts'
import { describePrivatePath, findPrivatePath } from './private-mounts.ts'
import {
  parseListedFiles,
  parseZookeeperProcesses,
  type ZookeeperProcess,
  type ZookeeperProcessesOnHost,
  zookeeperProcessesScript,
} from './processes.ts'
import { runsAsBeforeEdit } from './running-server.ts'

/** The user to run the probes as. It is `login` while the sudo password must not be sent yet. */
export type InspectionUser = 'root' | 'login'

export interface ZookeeperSetup {
  /** Set if the server's host also runs a Mesos master. */
  readonly hasMesosMaster?: true
  readonly config: string
  readonly dynamicConfig: string | undefined
  readonly settings: ZooSettings
  /** The `server.N` lines of the configuration. Empty for a standalone server. */
  readonly servers: readonly ZooCfgServer[]
  readonly myid: number | undefined
  /** What the file `myid` holds although the server is standalone. Read only for a member with an id. */
  readonly unusedMyid?: number | undefined
  /** Set if the file `myid` is missing, or does not hold the member's id. */
  readonly myidProblem?: string | undefined
  readonly dataDir: string
  readonly dataLogDir: string
  /** The plain client port, or undefined if the server has only a TLS port. */
  readonly clientPort: number | undefined
  /** Set if the server listens on one address only. */
  readonly clientHost: string | undefined
  /** The same two for TLS. */
  readonly secureClientPort?: number | undefined
  readonly secureClientHost?: string | undefined
  /** The system properties of the running server. Undefined if it is stopped, or a file with its options can't be read. */
  readonly properties: ReadonlyMap<string, string> | undefined
  /** Set if the server has private mounts, and so other files in one of its data folders than we see there. */
  readonly privatePath: string | undefined
  /**
   * Set if the server runs with the folders and port of the cluster file, but would not after a restart; says why not.
   * `myid` and the folders are then those of the running server, and the rest is what can be read on the disk.
   */
  readonly pendingEdit?: string | undefined
  /** True if the server has no log open and can't create one, so that the next write ends it. */
  readonly endsAtNextWrite?: boolean
  /** Set for a server in a container. Folders, ports and members are then as its host sees them, and `config` is not. */
  readonly container?: Container & { readonly ownSetup: ZookeeperSetup }
  /** Set if its container can't be asked. All but `myid` is then taken from the cluster file, or is empty. */
  readonly whySettingsAreUnknown?: string
  /** True if that is because there is no container, and false if its runtime does not answer. */
  readonly isContainerGone?: boolean
  /** Set by `init` if the host has no path to a container's data. Nothing is then as the host sees it. */
  readonly whyDataIsOutOfReach?: string
  /** True if a step has restarted the server since this was read. */
  readonly isOutdated?: boolean
}

/** Returns a setting that zoo.cfg hands on as a system property, where it replaces a `-Dzookeeper.NAME`. */
export const getZookeeperProperty = ({ settings, properties }: ZookeeperSetup, shortName: string): string | undefined =>
  settings.get(shortName) ?? properties?.get(`zookeeper.${shortName}`)

/** Returns the largest request that the server takes, or undefined if that is not known. zoo.cfg can't set it. */
export const getMaxBufferBytes = ({ properties }: ZookeeperSetup): number | undefined =>
  properties && (decodeJavaInteger(properties.get('jute.maxbuffer')) ?? defaultMaxBufferBytes)

/** Returns the ports that are open only while a server leads, or follows. */
export const listPortsByRole = (setup: ZookeeperSetup): readonly number[] => [
  ...(setup.container?.ownSetup ?? setup).servers.map(({ quorumPort }) => quorumPort),
  Number(getZookeeperProperty(setup, 'observerMasterPort')),
]

/** True if the server takes clients on this port, with or without TLS. */
export const hasClientPort = ({ clientPort, secureClientPort }: ZookeeperSetup, port: number): boolean =>
  port === clientPort || port === secureClientPort

export class UnreadableZookeeperSettingsError extends OperationError {
  /** The file that could not be opened, if that is the reason. */
  readonly path: string | undefined

  constructor(message: string, unreadableFilePath?: string) {
    super(message)
    this.path = unreadableFilePath
  }
}

export class UnreadableDynamicConfigError extends UnreadableZookeeperSettingsError {}

const timeoutMs = 30_000

const readFileScript = 'exec timeout 10 head -c 1048576 <"$1"'

const lookForServers = (host: ScriptHost, as: InspectionUser, files?: Pick<RunScriptOptions, 'args' | 'variables'>) =>
  runScriptOrThrow(host, 'looking for ZooKeeper', zookeeperProcessesScript, {
    runAs: as === 'root' ? 'root-if-allowed' : as,
    timeoutMs,
    ...files,
  })

export const listZookeeperProcesses = (host: ScriptHost, as: InspectionUser): Promise<ZookeeperProcessesOnHost> =>
  lookForServers(host, as).then(parseZookeeperProcesses)

interface Source extends Pick<ZookeeperProcess, 'user' | 'config'> {
  readonly process?: ZookeeperProcess | undefined
  readonly unit?: string | undefined
  /** For files that are not those of the host. */
  readonly readFile?: (path: string) => Promise<string>
  /** The files that `user` has just read, by their paths. */
  readonly knownFiles?: ReadonlyMap<string, string> | undefined
  /** Makes a path from the settings absolute. */
  resolvePath(settingName: 'dataDir' | 'dataLogDir' | 'dynamicConfigFile', pathInZooCfg: string): string
  /** Set if the process is known to run as this member, whatever its settings say now. */
  readonly knownMember?: EnsembleMember | undefined
  /** The member that it should be, if there is a cluster file. */
  readonly expected?: Pick<EnsembleMember, 'id' | 'dataDir'> | undefined
}

/**
 * Reads a ZooKeeper server's configuration and myid. Runs as the server's user, because that user chose the paths.
 * @throws UnreadableZookeeperSettingsError
 */
export async function readInstallation(
  host: ScriptHost,
  inspectAs: InspectionUser,
  { user, config: zooCfgPath, process, unit, resolvePath, knownMember, expected, readFile, knownFiles }: Source,
): Promise<ZookeeperSetup> {
  const options = {
    purpose: "reading ZooKeeper's settings",
    runAs: inspectAs === 'root' ? { user } : inspectAs,
    timeoutMs,
  }
  const readOnHost = async (filePath: string): Promise<string> => {
    if (readFile) return readFile(filePath)
    const knownText = knownFiles?.get(filePath)
    if (knownText !== undefined) return knownText
    const { exit, stdout, stderr } = await host.run(readFileScript, { ...options, args: [filePath] })
    if (exit === 0) return stdout
    throw new UnreadableZookeeperSettingsError(
      `${filePath} can't be read (${formatOutputTail(stderr).replace(/^.*: /s, '')})`,
      filePath,
    )
  }
  const readSettings = async (configPath: string) =>
    parseZooCfg((await (knownMember ? readOnHost(configPath).catch(ignoreUnreadable) : readOnHost(configPath))) ?? '')
  const zooCfg = await readSettings(zooCfgPath)
  const getPath = (settingName: Parameters<typeof resolvePath>[0]) => {
    const pathInZooCfg = zooCfg.get(settingName)
    return pathInZooCfg ? resolvePath(settingName, pathInZooCfg) : undefined
  }
  const { dataDir, dataLogDir } = knownMember ?? { dataDir: getPath('dataDir'), dataLogDir: getPath('dataLogDir') }
  const dynamicCfgPath = getPath('dynamicConfigFile')
  if (dataDir === undefined) throw new UnreadableZookeeperSettingsError(`${zooCfgPath} names no dataDir`)
  const dataFolders = [dataDir, dataLogDir ?? dataDir]
  const dataAndVersion2Paths = [...dataFolders, ...dataFolders.map(dataFolder => `${dataFolder}/version-2`)]
  const privatePath = readFile
    ? undefined
    : await findPrivatePath(host, { process, unit }, dataAndVersion2Paths, options)
  const readMyid = () =>
    readOnHost(`${dataDir}/myid`).catch((error: unknown) => {
      throw privatePath === undefined ? error : new UnreadableZookeeperSettingsError(describePrivatePath(privatePath))
    })
  const readDynamicCfg = (dynamicConfigPath: string) =>
    readSettings(dynamicConfigPath).catch((error: unknown) => {
      throw error instanceof UnreadableZookeeperSettingsError
        ? new UnreadableDynamicConfigError(error.message, dynamicConfigPath)
        : error
    })
  const zooCfgServers = parseZooCfgServers(dynamicCfgPath === undefined ? zooCfg : await readDynamicCfg(dynamicCfgPath))
  const isStandalone = knownMember
    ? knownMember.id === undefined
    : zooCfgServers.length <= 1 && zooCfg.get('standaloneEnabled')?.toLowerCase() !== 'false'
  const { myid, ...myidFacts } = await readServerId(readMyid, { dataDir, isStandalone }, expected)
  const checkLogUnwritable = async () => {
    const args = [`${dataLogDir ?? dataDir}/version-2`]
    return (await host.run('[ -d "$1" ] && [ ! -w "$1" ] && printf closed', { ...options, args })).stdout === 'closed'
  }
  const endsAtNextWrite =
    !readFile &&
    process?.hasNoLog === true &&
    inspectAs === 'root' &&
    privatePath === undefined &&
    (await checkLogUnwritable())
  const ownServerLine =
    zooCfgServers.find(({ id }) => isStandalone || id === myid) ?? zooCfgServers.find(({ id }) => id === expected?.id)
  const clientHost = ownServerLine?.clientHost ?? normalizeHost(zooCfg.get('clientPortAddress') ?? '')
  const secureClientHost = ownServerLine?.secureClientHost ?? normalizeHost(zooCfg.get('secureClientPortAddress') ?? '')
  return {
    config: zooCfgPath,
    dynamicConfig: dynamicCfgPath,
    settings: zooCfg,
    servers: isStandalone ? [] : zooCfgServers,
    myid,
    ...myidFacts,
    dataDir,
    dataLogDir: dataLogDir ?? dataDir,
    clientPort: ownServerLine?.clientPort ?? (Number(zooCfg.get('clientPort')) || undefined),
    clientHost: clientHost && !isWildcardAddress(clientHost) ? clientHost : undefined,
    secureClientPort: ownServerLine?.secureClientPort ?? (Number(zooCfg.get('secureClientPort')) || undefined),
    secureClientHost: secureClientHost && !isWildcardAddress(secureClientHost) ? secureClientHost : undefined,
    properties:
      process &&
      (await readJvmSystemProperties(process, path => readOnHost(resolve(process.cwd, path))).catch(ignoreUnreadable)),
    privatePath,
    endsAtNextWrite,
  }
}

/** @throws UnreadableZookeeperSettingsError, unless the id is only missing in the folder where a member should have it */
async function readServerId(
  readMyidFile: () => Promise<string>,
  { dataDir, isStandalone }: { readonly dataDir: string; readonly isStandalone: boolean },
  expected: Source['expected'],
): Promise<Pick<ZookeeperSetup, 'myid' | 'unusedMyid' | 'myidProblem'>> {
  if (isStandalone && expected?.id === undefined) return { myid: undefined }
  const text = await readMyidFile().catch(keepUnreadable)
  const id = typeof text === 'string' ? Number.parseInt(text, 10) : Number.NaN
  if (isStandalone) return { myid: undefined, unusedMyid: id }
  if (!Number.isNaN(id)) {
    const isOther = expected?.id !== undefined && id !== expected.id
    return { myid: id, ...(isOther && { myidProblem: `its myid is ${id}, not ${expected.id}` }) }
  }
  const error = text instanceof Error ? text : new UnreadableZookeeperSettingsError(`${dataDir}/myid holds no number`)
  const isMissing = typeof text === 'string' || /\(No such file[^)]*\)$/.test(text.message)
  if (!isMissing || expected?.id === undefined || expected.dataDir !== dataDir) throw error
  return { myid: undefined, myidProblem: error.message }
}

/**
 * Reads the configuration of a running ZooKeeper process.
 * @throws UnreadableZookeeperSettingsError
 */
export const readSetupOfProcess = (
  host: ScriptHost,
  inspectionUser: InspectionUser,
  process: ZookeeperProcess,
  known?: Pick<Source, 'knownMember' | 'expected' | 'knownFiles'>,
): Promise<ZookeeperSetup> =>
  readInstallation(host, inspectionUser, {
    ...process,
    process,
    ...known,
    resolvePath: (_, pathInZooCfg) => resolve(process.cwd, pathInZooCfg),
  })

export interface InspectedMemberHost extends ZookeeperSetup {
  readonly addresses: readonly string[]
  /** The running ZooKeeper process, or undefined while the server is stopped. */
  readonly process: ZookeeperProcess | undefined
  /** Set if a different user runs the server, as after `sudo zkServer.sh start`. */
  readonly otherUser?: string | undefined
  /** Set if `whySettingsAreUnknown` is, although there is a container. */
  readonly isContainerThere?: true
}

/**
 * Finds the member's settings through its running process, since an upgrade may have moved them. If it is stopped, uses
 * the paths in the cluster file.
 * @throws UnreadableZookeeperSettingsError
 */
export async function inspectServerOnHost(
  host: ScriptHost,
  member: EnsembleMember,
  inspectionUser: InspectionUser,
): Promise<InspectedMemberHost> {
  const { runAs: user, config, dataDir, dataLogDir = dataDir } = member
  // The same script reads the files that the server most likely has, which saves a round trip for each.
  const args = [config, `${dataDir}/myid`]
  const readScript = inspectionUser === 'root' ? wrapScriptAsUser({ user }, readFileScript) : readFileScript
  const listing = await lookForServers(host, inspectionUser, { args, variables: { readScript } })
  const { processes, containedProcesses: _, ...hostFacts } = parseZookeeperProcesses(listing)
  const knownFiles = parseListedFiles(listing, args)
  const clusterFilePaths = { dataDir, dataLogDir, dynamicConfigFile: undefined }
  const resolvePath: Source['resolvePath'] = (settingName, pathInZooCfg) =>
    (!pathInZooCfg.startsWith('/') && clusterFilePaths[settingName]) || resolve(config, '..', pathInZooCfg)
  const otherProcesses: { process: ZookeeperProcess; setup: ZookeeperSetup | UnreadableZookeeperSettingsError }[] = []
  for (const process of processes.filter(candidate => candidate.user === user)) {
    const setup = await readSetupOfProcess(host, inspectionUser, process, { knownFiles, expected: member }).catch(
      keepUnreadable,
    )
    if (setup instanceof Error || !hasClientPort(setup, member.clientPort)) otherProcesses.push({ process, setup })
    else
      return { ...((await followEdit(host, inspectionUser, member, process, setup)) ?? setup), ...hostFacts, process }
  }
  for (const { process, setup } of otherProcesses) {
    const runningSetup = await followEdit(host, inspectionUser, member, process, setup)
    if (runningSetup) return { ...runningSetup, ...hostFacts, process }
  }
  const unexpectedUser = processes.find(candidate => candidate.user !== user && candidate.config === config)?.user
  const diskSource = { user, config, unit: member.unit, resolvePath, knownFiles, expected: member }
  const diskSetup = await readInstallation(host, inspectionUser, diskSource)
  return { ...diskSetup, ...hostFacts, process: undefined, otherUser: unexpectedUser }
}

/** Returns the setup of a process that runs as this member, although its settings on the disk say otherwise. */
async function followEdit(
  host: ScriptHost,
  inspectAs: InspectionUser,
  member: EnsembleMember,
  process: ZookeeperProcess,
  setup: ZookeeperSetup | UnreadableZookeeperSettingsError,
): Promise<ZookeeperSetup | undefined> {
  const mismatchText =
    setup instanceof Error ? setup.message : (await compareWithMember(host, inspectAs, member, setup)).join('; ')
  const diskSetup = setup instanceof Error ? { dynamicConfig: setup.path } : setup
  if (mismatchText === '' || !(await runsAsBeforeEdit(host, inspectAs, process, member, diskSetup))) return undefined
  return {
    ...(await readSetupOfProcess(host, inspectAs, process, { knownMember: member, expected: member })),
    pendingEdit: mismatchText,
  }
}

/** Returns how the id, folders and port differ from the cluster file. A link may lead to a folder, as after an upgrade. */
export async function compareWithMember(
  host: ScriptHost,
  inspectionUser: InspectionUser,
  member: EnsembleMember,
  actual: ZookeeperSetup,
): Promise<readonly string[]> {
  const { id: expectedId, runAs: serverUser, clientPort: expectedPort } = member
  // A container's volumes may change, but not the folders within it.
  const ownSetup = member.container?.dataDir === undefined ? undefined : actual.container?.ownSetup
  const { dataDir, dataLogDir = dataDir } = ownSetup ? { ...member.container } : member
  const folders = ownSetup ?? actual
  const options = {
    purpose: "following the links to ZooKeeper's files",
    runAs: inspectionUser === 'root' ? { user: serverUser } : inspectionUser,
    timeoutMs,
  }
  const findFolderMismatch = async (key: 'dataDir' | 'dataLogDir', ours = '') =>
    folders[key] !== ours &&
    (ownSetup ||
      (await host.run('[ "$1" -ef "$2" ] && printf same', { ...options, args: [actual[key], ours] })).stdout !==
        'same') &&
    `its ${key} is ${folders[key]}, not ${ours}`
  return omitFalse(
    actual.myid !== expectedId && `its myid is ${actual.myid ?? 'missing'}, not ${expectedId ?? 'none'}`,
    (await findFolderMismatch('dataDir', dataDir)) || (await findFolderMismatch('dataLogDir', dataLogDir)),
    !hasClientPort(actual, expectedPort) && `its clientPort is ${actual.clientPort ?? 'missing'}, not ${expectedPort}`,
  )
}

function keepUnreadable(error: unknown): UnreadableZookeeperSettingsError {
  if (error instanceof UnreadableZookeeperSettingsError) return error
  throw error
}

export const ignoreUnreadable = (error: unknown): undefined => void keepUnreadable(error)
