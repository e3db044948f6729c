// Finds a server in a container, and reads its settings as its host and the other members see them.
import { resolve } from 'node:path/posix'
import { errorMessage } from '../../../base/errors.ts'
import { readScript } from '../../../base/shell/script.ts'
import { formatOutputTail } from '../../../clients/ssh/errors.ts'
import type { RunAs, ScriptHost } from '../../../clients/ssh/host.ts'
import { type ContainerReference, containerRuntimes, type EnsembleMember } from '../../config/schema.ts'
import {
  type InspectedMemberHost,
  type InspectionUser,
  listZookeeperProcesses,
  readInstallation,
  UnreadableZookeeperSettingsError,
  type ZookeeperSetup,
} from '../installation.ts'
import type { ZookeeperProcess } from '../processes.ts'
import { type Container, findMount, parseContainer, toHostPath } from './facts.ts'

/** The server runs in a container that dcosctl can't work with over SSH. */
export class ContainerSetupError extends UnreadableZookeeperSettingsError {}

const inspectScript = readScript(import.meta, 'scripts/inspect.sh')
const readFileScript = readScript(import.meta, 'scripts/read-file.sh')

const timeoutMs = 45_000
const toRunAs = (inspectionUser: InspectionUser): RunAs => (inspectionUser === 'root' ? 'root-if-allowed' : 'login')

export interface MissingContainer {
  readonly reason: string
  /** False if the runtime can't be asked. */
  readonly isGone: boolean
}

export async function fetchContainer(
  host: ScriptHost,
  inspectionUser: InspectionUser,
  { runtime, name, compose }: ContainerReference,
): Promise<Container | MissingContainer> {
  const { exit, stdout, stderr } = await host.run(inspectScript, {
    purpose: 'asking about its container',
    runAs: toRunAs(inspectionUser),
    variables: { runtime, container: name, project: '', service: '', ...compose },
    timeoutMs,
  })
  if (exit === 0) return parseContainer(runtime, stdout)
  if (exit === 3) return { reason: `there is no container ${name}`, isGone: true }
  return { reason: formatOutputTail(stderr) || `${runtime} does not answer`, isGone: false }
}

/** @throws UnreadableZookeeperSettingsError */
async function readOwnSetup(
  host: ScriptHost,
  inspectionUser: InspectionUser,
  container: Container,
  config: string,
  process: ZookeeperProcess | undefined,
  expected?: EnsembleMember,
): Promise<ZookeeperSetup> {
  const { runtime, id, name, workingFolder } = container
  const readFile = async (path: string) => {
    const { exit, stdout } = await host.run(readFileScript, {
      purpose: "reading ZooKeeper's settings",
      runAs: toRunAs(inspectionUser),
      variables: { runtime, container: id },
      args: [path],
      timeoutMs,
    })
    if (exit === 0) return stdout
    throw new ContainerSetupError(`${path} can't be read in the container ${name}`)
  }
  const resolvePath = (_: string, path: string) => resolve('/', process?.cwd ?? workingFolder, path)
  return readInstallation(host, inspectionUser, { user: '', config, process, resolvePath, readFile, expected })
}

/** @throws UnreadableZookeeperSettingsError if the host can't reach the data */
export function toHostView(container: Container, ownSetup: ZookeeperSetup): ZookeeperSetup {
  const { name, mounts, hasHostNetwork, publishedPorts, addressByName } = container
  const toHostFolder = (folder: string) => {
    if (mounts.some(({ target }) => target === `${folder}/version-2`))
      throw new ContainerSetupError(`the container ${name} has a mount at ${folder}/version-2; mount ${folder} instead`)
    const hostFolder = toHostPath(container, folder)
    if (hostFolder !== undefined) return hostFolder
    throw new ContainerSetupError(`${folder} of the container ${name} is on no volume`)
  }
  const toHostPort = (port: number | undefined, address: string | undefined) =>
    hasHostNetwork ? { port, address } : publishedPorts.get(port ?? 0)
  const client = toHostPort(ownSetup.clientPort, ownSetup.clientHost)
  const secureClient = toHostPort(ownSetup.secureClientPort, ownSetup.secureClientHost)
  const servers = ownSetup.servers.map(server => {
    if (hasHostNetwork || server.id !== ownSetup.myid)
      return { ...server, host: addressByName.get(server.host) ?? server.host }
    // Whatever it calls itself, that is an address within the container.
    const toPort = (port: number) => publishedPorts.get(port)?.port ?? port
    return {
      ...server,
      host: '0.0.0.0',
      quorumPort: toPort(server.quorumPort),
      electionPort: toPort(server.electionPort),
    }
  })
  return {
    ...ownSetup,
    servers,
    dataDir: toHostFolder(ownSetup.dataDir),
    dataLogDir: toHostFolder(ownSetup.dataLogDir),
    ...{ clientPort: client?.port, clientHost: client?.address },
    ...{ secureClientPort: secureClient?.port, secureClientHost: secureClient?.address },
    container: { ...container, ownSetup },
  }
}

/** For a server that is reached at its container's own address. */
export function withUnpublishedPorts<T extends ZookeeperSetup>(setup: T): T {
  const { clientPort, secureClientPort } = setup.container?.ownSetup ?? setup
  return { ...setup, clientPort, secureClientPort, clientHost: undefined, secureClientHost: undefined }
}

/** Returns the data folders that are on no volume, or on one without a name, by their paths in the container. */
export function listLooseFolders(
  { container }: ZookeeperSetup,
  kind: 'anonymous' | 'on-demand' | 'none',
): readonly string[] {
  if (!container) return []
  const { dataDir, dataLogDir } = container.ownSetup
  return [...new Set([dataDir, dataLogDir])].filter(folder => (findMount(container, folder)?.kind ?? 'none') === kind)
}

/** The user may lack the right to ask the runtime. */
export class HiddenContainerError extends ContainerSetupError {}

/** They replace a container by one with another name. */
const orchestrators = { 'com.docker.swarm.task.id': 'Swarm', 'io.kubernetes.pod.name': 'Kubernetes' }

/** @throws UnreadableZookeeperSettingsError */
export async function readSetupOfContainedProcess(
  host: ScriptHost,
  inspectionUser: InspectionUser,
  process: ZookeeperProcess,
): Promise<ZookeeperSetup> {
  // Podman comes first, because `docker` may be a script that calls it.
  for (const runtime of containerRuntimes.toReversed()) {
    const container = await fetchContainer(host, inspectionUser, { runtime, name: process.containerId ?? '' })
    if ('reason' in container) continue
    const [, orchestrator] = Object.entries(orchestrators).find(([label]) => label in container.labels) ?? []
    if (orchestrator) throw new ContainerSetupError(`${orchestrator} manages its container`)
    const ownSetup = await readOwnSetup(host, inspectionUser, container, process.config, process)
    try {
      return toHostView(container, ownSetup)
    } catch (error) {
      return { ...ownSetup, container: { ...container, ownSetup }, whyDataIsOutOfReach: errorMessage(error) }
    }
  }
  throw inspectionUser === 'root'
    ? new ContainerSetupError("it is in a container that neither root's Docker nor Podman shows")
    : new HiddenContainerError('it is in a container that neither Docker nor Podman shows to this user')
}

/** @throws UnreadableZookeeperSettingsError */
export async function inspectServerInContainer(
  host: ScriptHost,
  member: EnsembleMember,
  reference: NonNullable<EnsembleMember['container']>,
  inspectionUser: InspectionUser,
  serverUser: RunAs,
): Promise<InspectedMemberHost> {
  const [{ processes: _, containedProcesses, ...hostFacts }, container] = await Promise.all([
    listZookeeperProcesses(host, inspectionUser),
    fetchContainer(host, inspectionUser, reference),
  ])
  const withoutSettings = async (reason: string) => ({
    ...(await assumeSetup(host, member, inspectionUser === 'root' ? serverUser : 'login', reason)),
    ...{ ...hostFacts, process: undefined },
  })
  if ('reason' in container) return { ...(await withoutSettings(container.reason)), isContainerGone: container.isGone }
  const listedProcess = containedProcesses.find(({ containerId }) => containerId === container.id)
  const process = listedProcess && { ...listedProcess, image: { runtime: reference.runtime, id: container.imageId } }
  try {
    const ownSetup = await readOwnSetup(
      host,
      inspectionUser,
      container,
      process?.config ?? member.config,
      process,
      member,
    )
    const setup = { ...toHostView(container, ownSetup), ...hostFacts, process }
    return reference.published === false ? withUnpublishedPorts(setup) : setup
  } catch (error) {
    if (process || !(error instanceof UnreadableZookeeperSettingsError)) throw error
    // A container writes its settings at its first start.
    return { ...(await withoutSettings(error.message)), isContainerThere: true }
  }
}

/** A container that its unit removes at each stop leaves only its data. */
async function assumeSetup(
  host: ScriptHost,
  member: EnsembleMember,
  runAs: RunAs,
  reason: string,
): Promise<ZookeeperSetup> {
  const { id, config, dataDir, dataLogDir = dataDir, clientPort } = member
  const options = { purpose: 'reading its id', runAs, args: [`${dataDir}/myid`], timeoutMs }
  const myid =
    id === undefined ? undefined : Number.parseInt((await host.run('exec head -c 20 <"$1"', options)).stdout, 10)
  if (Number.isNaN(myid)) throw new ContainerSetupError(`${dataDir}/myid can't be read, nor its container (${reason})`)
  return {
    ...{ config, dataDir, dataLogDir, clientPort, myid, settings: new Map(), servers: [] },
    ...{ dynamicConfig: undefined, clientHost: undefined, properties: undefined, privatePath: undefined },
    whySettingsAreUnknown: reason,
  }
}
