// Reads what clients and operators rely on in a running server, to see whether it is still the same after a restart.

import { createHash } from 'node:crypto'
import { z } from 'zod'
import { readScript } from '../../base/shell/script.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import { isDigestMd5Offered } from '../../clients/zookeeper/session/sasl.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { getZookeeperServerSettings } from '../../cluster/context/kind.ts'
import { inspectMemberHost } from '../../cluster/discovery/zookeeper/ensemble.ts'
import { openZookeeperSocket } from '../../cluster/discovery/zookeeper/zookeeper-socket.ts'
import { listPortsByRole, type ZookeeperSetup } from '../../cluster/ensemble/installation.ts'
import type { ZookeeperProcess } from '../../cluster/ensemble/processes.ts'
import type { NodeName } from '../../plan/types.ts'
import { parseListeningSockets } from './listening-sockets.ts'
import type { LogbackOptions } from './server-scripts.ts'

const texts = z.array(z.string())

export const serverTraitsSchema = z.object({
  options: texts,
  ports: z.array(z.number()),
  logins: texts,
  logFiles: texts,
  /** The running units that depend on the server's, each with the time of its start. */
  dependents: z.record(z.string(), z.string()),
})
export type ServerTraits = z.infer<typeof serverTraitsSchema>

const traitsScript = readScript(import.meta, 'scripts/server-traits.sh')

const runTraitsScript = async (ctx: ClusterContext, node: NodeName, { pid }: ZookeeperProcess): Promise<string> =>
  runScriptOrThrow(await ctx.hosts.host(node), 'looking at its server', traitsScript, {
    runAs: 'root',
    variables: { pid, unit: getZookeeperServerSettings(ctx, node).unit },
    timeoutMs: 30_000,
  })

/** Leaves out the ports that the kernel may have chosen, and those that depend on who leads. */
function parseLastingPorts(ctx: ClusterContext, node: NodeName, setup: ZookeeperSetup, scriptOutput: string): number[] {
  const byRole = listPortsByRole(setup)
  const clientPorts = [getEnsembleMember(ctx, node).clientPort, setup.clientPort, setup.secureClientPort]
  const ports = parseListeningSockets(scriptOutput)
    .filter(({ isOwn, port }) => isOwn && !byRole.includes(port))
    .filter(({ mayBeRandom, port }) => !mayBeRandom || clientPorts.includes(port))
    .map(({ port }) => port)
  return [...new Set(ports)]
}

/** Returns undefined if the server does not run. */
export async function readListeningPorts(ctx: ClusterContext, node: NodeName): Promise<readonly number[] | undefined> {
  const setup = await inspectMemberHost(ctx, node)
  if (!setup.process) return undefined
  const scriptOutput = await runTraitsScript(ctx, node, setup.process)
  return parseLastingPorts(ctx, node, setup, scriptOutput).toSorted((a, b) => a - b)
}

/** Returns undefined if the server does not run. */
export async function readServerTraits(ctx: ClusterContext, node: NodeName): Promise<ServerTraits | undefined> {
  const zookeeperSetup = await inspectMemberHost(ctx, node)
  const { process } = zookeeperSetup
  if (!process) return undefined
  const scriptOutput = await runTraitsScript(ctx, node, process)
  const openForWritePaths = [...scriptOutput.matchAll(/^writes (.*)$/gm)].map(([, openPath = '']) => openPath)
  return {
    options: listJvmOptions(process),
    ports: parseLastingPorts(ctx, node, zookeeperSetup, scriptOutput),
    logins: (await offersDigestMd5(ctx, node, zookeeperSetup)) ? ['DIGEST-MD5'] : [],
    logFiles: openForWritePaths.filter(path => !/\/version-2\/|\/hsperfdata_|^\/tmp\/| \(deleted\)$/.test(path)),
    dependents: Object.fromEntries(
      [...scriptOutput.matchAll(/^dependent (\S+) (.*)$/gm)].map(([, unit, unitStartTime]) => [unit, unitStartTime]),
    ),
  }
}

/** Returns the file to which log4j writes, for the logback.xml that replaces its settings. */
export async function findLogbackOptions(ctx: ClusterContext, node: NodeName): Promise<LogbackOptions> {
  const { logFiles = [], options = [] } = (await readServerTraits(ctx, node)) ?? {}
  const isJvmLog = (file: string) => /gc[^/]*$|audit[^/]*$/.test(file) || options.some(option => option.includes(file))
  return { file: logFiles.find(logFile => /^[\w/.@+-]+\.log$/.test(logFile) && !isJvmLog(logFile)) }
}

/** A server without a JAAS file is not asked, since it would log an error. */
export const offersDigestMd5 = async (
  ctx: ClusterContext,
  node: NodeName,
  { properties }: ZookeeperSetup,
): Promise<boolean> =>
  properties?.has('java.security.auth.login.config') !== false &&
  isDigestMd5Offered(await openZookeeperSocket(ctx, node, 60_000), 60_000)

/** Apache's scripts set these by themselves, and not in each version. */
const optionsOfScripts =
  /^-(Dzookeeper\.(log\.(dir|file|threshold)|root\.logger)=|XX:\+HeapDumpOnOutOfMemoryError$|XX:OnOutOfMemoryError=kill|Xmx1000m$|cp$|classpath$|-class-path$)/

/** Returns the options with a fingerprint in place of a value that may be secret. */
export const listJvmOptions = ({ argv, environment }: Pick<ZookeeperProcess, 'argv' | 'environment'>): string[] =>
  [...argv.slice(1), ...Object.values(environment).flatMap(envVariableValue => envVariableValue?.split(/\s+/) ?? [])]
    .filter(jvmArgument => /^[-@]/.test(jvmArgument) && !optionsOfScripts.test(jvmArgument))
    .map(word =>
      /pass|pwd|secret|digest|token|key=|credential|:\/\/.*@/i.test(word) ? word.replace(/=(.*)/s, hideValue) : word,
    )

const hideValue = (secret: string): string => `=***${createHash('sha256').update(secret).digest('hex').slice(0, 3)}`

/** A path may name the installation's version. The name of a log may also hold a pid or a date. */
export const withoutVersions = (optionOrPath: string): string =>
  optionOrPath.replaceAll(/(apache-)?zookeeper-\d+\.\d+\.\d+(-bin)?/g, 'zookeeper')
const withoutNumbers = (logPath: string): string =>
  withoutVersions(logPath)
    .replaceAll(/[.-]?\d+/g, '')
    .replace(/\.current$/, '')

/** A start script may put the time into the name of a file that Java writes. */
const withoutStartTime = (option: string): string =>
  /^-(Xlog|XX:(HeapDumpPath|ErrorFile|LogFile)=)/.test(option)
    ? withoutVersions(option).replaceAll(/\/[^\s,/]*?(?=:[a-z]|:?$)/g, withoutNumbers)
    : withoutVersions(option)

export function listTraitDifferences(before: ServerTraits, current: ServerTraits): readonly string[] {
  const onlyIn = <T>(values: readonly T[], excludedValues: readonly T[], getKey = (item: T): unknown => item) =>
    [...new Set(values)].filter(value => !excludedValues.map(getKey).includes(getKey(value)))
  return [
    ...onlyIn(before.options, current.options, withoutStartTime).map(option => `it has lost the JVM option ${option}`),
    ...onlyIn(current.options, before.options, withoutStartTime).map(option => `it has the new JVM option ${option}`),
    ...onlyIn(before.ports, current.ports).map(closedPort => `it no longer listens on port ${closedPort}`),
    ...onlyIn(current.ports, before.ports).map(newPort => `it now listens on port ${newPort}`),
    ...onlyIn(before.logins, current.logins).map(saslMethod => `it no longer lets clients log in with ${saslMethod}`),
    ...onlyIn(before.logFiles, current.logFiles, withoutNumbers).map(logFile => `it no longer writes to ${logFile}`),
    ...Object.entries(before.dependents).flatMap(([dependentUnit, oldStartTime]) =>
      current.dependents[dependentUnit] === oldStartTime
        ? []
        : [`${dependentUnit} ${dependentUnit in current.dependents ? 'was restarted' : 'has stopped'}`],
    ),
  ]
}
