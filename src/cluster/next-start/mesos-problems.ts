// Finds the reasons for which both an agent and a master of Mesos exit when they start, or never join the cluster.
import { z } from 'zod'
import { findExpectedFlagValue, isMesosFlagOn, parseJsonObject, parseZookeeperUrl } from '../../formats/mesos/flags.ts'
import { type ProbeTarget, parseHostNetwork, toProbeArgument } from '../host/port-probes.ts'
import { isFlagOn, listFlagWords, type MesosStart, predictAddress } from './mesos-start.ts'
import type { HostProbes } from './probes.ts'
import { collectProblems, type FoundProblems, requireWritableFolder, type StartProblem } from './problem.ts'
import { hasPathChanged, hasVariableChanged } from './since-start.ts'

/** Returns what is wrong with the flags as such. While there is something, nothing else can be worked out. */
export function findInvalidFlags(mesosStart: MesosStart): readonly StartProblem[] {
  const { role, flags, blame, isChanged: hasFlagChanged } = mesosStart
  const requiredFlagNames = role === 'agent' ? ['work_dir', 'master'] : ['work_dir', 'zk', 'quorum']
  const exclusiveFlagPairs = [
    ['ip', 'ip_discovery_command'],
    ['ip6', 'ip6_discovery_command'],
    ['modules', 'modules_dir'],
    [role === 'agent' ? 'master' : 'zk', 'master_detector'],
  ] as const
  const flagValueProblems = [...flags].flatMap(([flag, value]) => {
    const expected = hasFlagChanged(flag) ? findExpectedFlagValue(role, flag, value) : undefined
    // Anything longer may be a password, or contain one.
    const valueText = /^[\w .,%#-]{0,40}$/.test(value) ? `is ${JSON.stringify(value)}, and ` : ''
    return expected === undefined || value.startsWith('file://') ? [] : [blame(flag, `${valueText}must be ${expected}`)]
  })
  return [
    ...mesosStart.problems,
    ...flagValueProblems,
    ...requiredFlagNames
      .filter(requiredFlagName => !flags.has(requiredFlagName) && mesosStart.running?.has(requiredFlagName))
      .map(unsetFlagName => blame(unsetFlagName, 'is no longer set')),
    ...exclusiveFlagPairs
      .filter(
        exclusiveFlags => exclusiveFlags.every(flagName => flags.has(flagName)) && exclusiveFlags.some(hasFlagChanged),
      )
      .map(([flag, otherFlag]) => blame(flag, `can't be set together with MESOS_${otherFlag.toUpperCase()}`)),
  ]
}

/** @param knownAddress the one under which the cluster knows this node */
export function findMesosProblems(mesosStart: MesosStart, knownAddress: string): Promise<readonly StartProblem[]> {
  const { flags, probes, unit } = mesosStart
  const workAndLogDirs = ['work_dir', 'log_dir'].flatMap(folderFlagName => flags.get(folderFlagName) ?? [])
  return collectProblems([
    findAddressProblem(mesosStart, knownAddress),
    findZookeeperProblem(mesosStart),
    findModuleProblems(mesosStart),
    findAuthenticationProblems(mesosStart),
    findTlsProblems(mesosStart),
    ...workAndLogDirs.map(folderPath => requireWritableFolder(probes, unit.user, folderPath)),
  ])
}

/** The leader refuses an agent that returns from another address (Master::_reregisterSlave). */
async function findAddressProblem(mesosStart: MesosStart, knownAddress: string): Promise<FoundProblems> {
  const { flags, running: runningFlags, blame, unit } = mesosStart
  const { flag, address } = await predictAddress(mesosStart)
  if (address === '') return blame(flag, 'fails, or prints nothing')
  const mayChange =
    flag === 'ip_discovery_command' ||
    ['ip', 'advertise_ip', 'ip_discovery_command'].some(mesosStart.isChanged) ||
    hasVariableChanged(unit, 'LIBPROCESS_IP', 'LIBPROCESS_ADVERTISE_IP')
  if (mayChange && address !== undefined && address !== knownAddress)
    return blame(flag, `gives the address ${JSON.stringify(address.slice(0, 60))}, not ${knownAddress}`)
  const oldIp = runningFlags?.get('ip')
  const isIpKept = flags.get('ip') === oldIp || flags.get('ip') === knownAddress || flags.has('ip_discovery_command')
  return oldIp !== undefined && !isIpKept && blame('ip', `is no longer ${oldIp}`)
}

/** Returns the outcome of a new connection to each target; undefined where it could not be tried. */
export async function probeConnections(
  prober: HostProbes,
  probeTargets: readonly ProbeTarget[],
): Promise<readonly (string | undefined)[]> {
  const portProbeOutput = await prober.ask('probePorts', ...probeTargets.map(toProbeArgument))
  const hostNetwork = parseHostNetwork('', portProbeOutput ?? '')
  return probeTargets.map(probeTarget => hostNetwork.getOutcome(probeTarget))
}

/** ZooKeeper's C client does not start while one of the names is unknown (zookeeper.c, getaddrs). */
async function findZookeeperProblem({ role, flags, running, probes, blame }: MesosStart): Promise<FoundProblems> {
  const flag = role === 'agent' ? 'master' : 'zk'
  const zkUrl = parseZookeeperUrl(flags.get(flag) ?? '')
  if (!zkUrl) return undefined
  const runningZnodePath = parseZookeeperUrl(running?.get(flag) ?? '')?.path ?? zkUrl.path
  if (zkUrl.path.replace(/\/$/, '') !== runningZnodePath.replace(/\/$/, ''))
    return blame(flag, `names the znode ${zkUrl.path}, and the cluster is at ${runningZnodePath}`)
  const targets = zkUrl.servers.map(hostAndPort => {
    const [host = '', portText] = hostAndPort.split(':')
    return { host, port: Number(portText), greeting: 'srvr' }
  })
  const outcomes = await probeConnections(probes, targets)
  const unknownServer = targets.find(({ host }, i) => outcomes[i] === 'unknown name or no route' && /[a-z]/i.test(host))
  if (unknownServer) return blame(flag, `names ${unknownServer.host}, which it can't resolve`)
  const haveAllFailed = outcomes.every(connectOutcome => connectOutcome !== undefined && connectOutcome !== 'open')
  return haveAllFailed && blame(flag, `names no ZooKeeper that it can connect to (${zkUrl.servers[0]}: ${outcomes[0]})`)
}

const manifestSchema = z.object({
  libraries: z
    .array(z.object({ file: z.string().optional(), modules: z.array(z.object({ name: z.string() })).default([]) }))
    .default([]),
})

/** The flags that name modules, each with the names that are built in. */
const moduleFlags = new Map<string, readonly string[]>([
  ...'hooks container_logger secret_resolver resource_estimator qos_controller disk_profile_adaptor master_detector'
    .split(' ')
    .map(moduleFlagName => [moduleFlagName, []] as const),
  ['allocator', ['hierarchical', 'HierarchicalDRF']],
  ['authenticatee', ['crammd5']],
  ['authenticators', ['crammd5']],
  ['authorizer', ['local']],
  ['authorizers', ['local']],
  ['http_authenticators', ['basic', 'jwt']],
  ['http_framework_authenticators', ['basic']],
])

/** Mesos reads every file in `--modules_dir`, also an editor's backup (src/module/manager.cpp). */
export async function readModules({ flags, probes, blame, unit, isChanged }: MesosStart): Promise<{
  readonly names: readonly string[]
  readonly problems: readonly StartProblem[]
  /** False if the running process has loaded the same lists. */
  readonly haveChanged: boolean
}> {
  const folder = flags.get('modules_dir')
  const listing = folder === undefined ? '' : await probes.ask('listFolder', folder)
  if (listing === undefined)
    return { names: [], problems: [blame('modules_dir', `names ${folder}, which is missing`)], haveChanged: true }
  const paths = listing.split('\n').flatMap(fileName => (fileName === '' ? [] : [`${folder}/${fileName}`]))
  const [texts, haveFilesChanged] = await Promise.all([
    Promise.all(paths.map(async file => [file, (await probes.ask('readFile', file)) ?? ''] as const)),
    folder !== undefined && hasPathChanged(probes, unit, folder, ...paths),
  ])
  const haveChanged = haveFilesChanged || isChanged('modules') || isChanged('modules_dir')
  const manifests = [...texts, ['MESOS_MODULES', flags.get('modules') ?? '{}'] as const].map(
    ([sourceName, manifestText]) => [sourceName, manifestSchema.safeParse(parseJsonObject(manifestText)).data] as const,
  )
  const moduleLibraries = manifests.flatMap(([, moduleManifest]) => moduleManifest?.libraries ?? [])
  const moduleProblems = await collectProblems([
    manifests.flatMap(([source, manifest]) =>
      manifest || !haveChanged ? [] : { message: `${source} is no valid list of modules` },
    ),
    ...moduleLibraries.map(
      async ({ file: libraryPath = '' }) =>
        libraryPath.startsWith('/') &&
        (await probes.ask('exists', libraryPath)) === undefined && { message: `the module ${libraryPath} is missing` },
    ),
  ])
  return {
    names: moduleLibraries.flatMap(({ modules }) => modules.map(({ name }) => name)),
    problems: moduleProblems,
    haveChanged,
  }
}

async function findModuleProblems(mesosStart: MesosStart): Promise<FoundProblems> {
  const { names, problems, haveChanged } = await readModules(mesosStart)
  if (problems.length > 0) return problems
  return [...moduleFlags].flatMap(([selectorFlagName, builtInModuleNames]) =>
    listFlagWords(mesosStart.flags.get(selectorFlagName))
      .filter(() => haveChanged || mesosStart.isChanged(selectorFlagName))
      .filter(moduleName => !builtInModuleNames.includes(moduleName) && !names.includes(moduleName))
      .map(moduleName => mesosStart.blame(selectorFlagName, `names ${moduleName}, and no such module is loaded`)),
  )
}

async function findAuthenticationProblems(start: MesosStart): Promise<FoundProblems> {
  const { role, flags, probes, blame } = start
  const credentialsFlagName = role === 'agent' ? 'http_credentials' : 'credentials'
  const usesBasicAuth = (flags.get('http_authenticators') ?? 'basic') === 'basic'
  const flagAndNeededFlagPairs = [
    ...(usesBasicAuth ? ['readonly', 'readwrite'] : []).map(
      httpAuthRealm => [`authenticate_http_${httpAuthRealm}`, credentialsFlagName] as const,
    ),
    ['authenticate_http_executors', 'jwt_secret_key'],
    ['authenticate_http_frameworks', 'http_framework_authenticators'],
    ...(flags.has('authenticators') ? [] : ['agents', 'frameworks']).map(
      clientKind => [`authenticate_${clientKind}`, 'credentials'] as const,
    ),
  ] as const
  return collectProblems([
    flagAndNeededFlagPairs
      .filter(([flag, neededFlag]) => start.isChanged(flag) && isFlagOn(start, flag) && !flags.has(neededFlag))
      .map(([enabledFlagName, neededFlag]) => blame(enabledFlagName, `needs MESOS_${neededFlag.toUpperCase()}`)),
    ...['credential', credentialsFlagName, 'jwt_secret_key'].map(async secretFileFlagName => {
      const secretPath = flags.get(secretFileFlagName)?.replace('file://', '')
      if (secretPath === undefined || (await probes.ask('fileMatches', secretPath, '.')) !== undefined) return undefined
      return (
        (await start.isChangedWithPath(secretFileFlagName, secretPath)) &&
        blame(secretFileFlagName, `names ${secretPath}, which is missing or empty`)
      )
    }),
  ])
}

/** libprocess reads its key and certificate only when it starts (3rdparty/libprocess/src/openssl.cpp). */
function findTlsProblems({ unit, probes: prober }: MesosStart): Promise<FoundProblems> | undefined {
  const sslEnabledSetting = unit.variables.get('LIBPROCESS_SSL_ENABLED')
  if (!sslEnabledSetting || !isMesosFlagOn(sslEnabledSetting.value)) return undefined
  return collectProblems(
    ['KEY', 'CERT', 'CA'].map(async fileKind => {
      const envVar = `LIBPROCESS_SSL_${fileKind}_FILE`
      const { value: pemPath, file: envFile } = unit.variables.get(envVar) ?? { ...sslEnabledSetting, value: undefined }
      const suggestion = envFile === undefined ? undefined : { fileToEdit: envFile }
      const isNew = hasVariableChanged(unit, 'LIBPROCESS_SSL_ENABLED', envVar)
      if (pemPath === undefined)
        return fileKind !== 'CA' && isNew && { message: `LIBPROCESS_SSL_ENABLED needs ${envVar}`, suggestion }
      const hasPemHeader = (await prober.ask('fileMatches', pemPath, '-----BEGIN ')) !== undefined
      return (
        !hasPemHeader &&
        (isNew || (pemPath !== '' && (await hasPathChanged(prober, unit, pemPath)))) && {
          message: `${envVar} names ${pemPath}, which is missing or no PEM file`,
          suggestion,
        }
      )
    }),
  )
}
