// Finds the ZooKeeper servers that run on a host, and what has started each.

import { resolve } from 'node:path/posix'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { type JvmStart, jvmOptionVariables } from '../../formats/java/jvm-options.ts'
import type { EnsembleMember } from '../config/schema.ts'

/** Tells the servers of a host apart. Several containers may have the same unpublished port. */
export const getServerKey = ({ clientPort, container }: EnsembleMember): string =>
  container?.published === false ? `${clientPort}-${container.name}` : `${clientPort}`

/** Returns the name of the systemd unit that dcosctl creates for a server that has none. */
export const getStandInUnitName = (member: EnsembleMember): string =>
  `dcosctl-zookeeper-${getServerKey(member)}.service`

export const zookeeperProcessesScript = withVariables(readScript(import.meta, 'scripts/list-processes.sh'), {
  optionVariables: jvmOptionVariables.join('|'),
})

export interface ZookeeperProcess extends JvmStart {
  readonly pid: number
  /** In a container it is `UID:GID`, or root. */
  readonly user: string
  readonly containerId?: string
  /** That of its container, once the runtime was asked. */
  readonly image?: { readonly runtime: string; readonly id: string }
  /** True if it may see other files than we do, as with systemd's PrivateTmp. */
  readonly hasOwnMounts: boolean
  /** Set if it is seen to have no log open, as before its first write. */
  readonly hasNoLog?: true
  /** The process's working directory, which is the base for relative paths in its settings. */
  readonly cwd: string
  readonly config: string
  readonly classPathVariable?: string | undefined
  /** The server's systemd unit, if that unit runs nothing else. */
  readonly unit: string | undefined
  /** A parent program such as supervisord that would restart the server. */
  readonly supervisor: string | undefined
}

export interface ZookeeperProcessesOnHost {
  readonly addresses: readonly string[]
  readonly hasMesosMaster?: true
  /** Those that are in no container. */
  readonly processes: readonly ZookeeperProcess[]
  readonly containedProcesses: readonly ZookeeperProcess[]
}

export const hasServers = ({ processes, containedProcesses }: ZookeeperProcessesOnHost): boolean =>
  processes.length + containedProcesses.length > 0

export function parseZookeeperProcesses(processListing: string): ZookeeperProcessesOnHost {
  const [hostAddressesLine = '', ...processLines] = processListing.split('\n')
  const allProcesses = processLines.flatMap(parseProcess)
  return {
    addresses: hostAddressesLine.split(' ').filter(Boolean),
    ...(processLines.includes('mesos-master') && { hasMesosMaster: true }),
    processes: allProcesses.filter(({ containerId }) => !containerId),
    containedProcesses: allProcesses.filter(({ containerId }) => containerId),
  }
}

/** Returns those of the script's arguments that it could read. */
export function parseListedFiles(processListing: string, paths: readonly string[]): ReadonlyMap<string, string> {
  const texts = [...processListing.matchAll(/^file (.*)$/gm)].map(([, text = '']) =>
    String(Buffer.from(text, 'base64')),
  )
  return new Map(
    paths.flatMap((path, index) => (texts[index]?.endsWith('.') ? [[path, texts[index].slice(0, -1)]] : [])),
  )
}

/** From 3.10 on, zkServer.sh passes the class path in the environment. */
export function listClassPath({
  argv,
  classPathVariable,
}: Pick<ZookeeperProcess, 'argv' | 'classPathVariable'>): readonly string[] {
  const cpArgument = argv.findLast((_, index) => ['-cp', '-classpath', '--class-path'].includes(argv[index - 1] ?? ''))
  return (cpArgument ?? classPathVariable)?.split(':') ?? []
}

const launchers = /^(systemd|init|tini|(ba|da|z|k)?sh|su|sudo|runuser|.*\.sh|)$/
/** Units that run arbitrary programs, and so don't count as the server's own. */
const sharedUnits = /^(rc-local\.|cloud-|user@|dcosctl-)/

function parseProcess(processLine: string): readonly ZookeeperProcess[] {
  const [pid = '', parentPid, ...fields] = processLine.split(' ')
  const [user, commandLine, cwd, parentExe = '', unit = '', shown = '', environ = '', traits = '', containerId] =
    fields.map(field => Buffer.from(field, 'base64').toString().trim())
  if (!/^\d+$/.test(pid) || !user || !commandLine || unit.startsWith('dcosctl-drill-')) return []
  const argv = commandLine.replace(/\0$/, '').split('\0')
  const mainPid = /^MainPID=(\d+)/m.exec(shown)?.[1]
  const hasLauncherParent = parentPid === '1' || launchers.test(parentExe)
  // Match the unit's name too, since systemd knows no main pid for an init script. A transient unit doesn't count: it
  // is gone once stopped.
  const unitRunsServer = mainPid === pid || (mainPid === parentPid && hasLauncherParent) || /zookeeper|zk/i.test(unit)
  const hasOwnUnit = unitRunsServer && !sharedUnits.test(unit) && !shown.includes('Transient=yes')
  const workingDir = cwd || '/'
  const { CLASSPATH: classPathVariable, ...environment } = Object.fromEntries(
    environ.split('\0').map(envAssignment => envAssignment.split(/=(.*)/s, 2)),
  )
  return [
    {
      pid: Number(pid),
      user,
      ...(containerId && { containerId }),
      argv,
      environment,
      classPathVariable,
      isJava8: traits.includes('java8'),
      hasOwnMounts: traits.includes('mounts'),
      ...(traits.includes('idle') && { hasNoLog: true }),
      cwd: workingDir,
      config: resolve(workingDir, argv.at(-1) ?? ''),
      unit: hasOwnUnit ? unit : undefined,
      supervisor: hasOwnUnit || hasLauncherParent ? undefined : parentExe,
    },
  ]
}
