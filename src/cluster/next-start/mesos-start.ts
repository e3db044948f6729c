// Works out the flags with which Mesos will start next (stout flags.hpp in apache/mesos).
import { posix } from 'node:path'
import { getCanonicalFlagName, isJsonFlag, isMesosFlagOn, type MesosRole } from '../../formats/mesos/flags.ts'
import { dcosInstallDir } from '../dcos/install-script.ts'
import type { HostProbes } from './probes.ts'
import { collectProblems, runLikeUnit, type StartProblem } from './problem.ts'
import { adoptRunningVariables, hasPathChanged } from './since-start.ts'
import type { Setting, UnitStart } from './units.ts'

interface Flag extends Setting {
  /** As the operator wrote it: `MESOS_GC_DELAY` or `--gc_delay`. */
  readonly label: string
}

export interface MesosStart {
  readonly role: MesosRole
  readonly unit: UnitStart
  readonly probes: HostProbes
  /** The flags of the next start, with the contents of the files that they name. */
  readonly flags: ReadonlyMap<string, string>
  /** The flags of the running process, as they were written. Undefined if they can't be read. */
  readonly running: ReadonlyMap<string, string> | undefined
  /** What keeps Mesos from reading its flags. */
  readonly problems: readonly StartProblem[]
  /** False if the running process was started with the same value, which is therefore valid in this version. */
  isChanged(flag: string): boolean
  /** The same for a flag that names `path`, which must not have changed either. */
  isChangedWithPath(flag: string, path: string): Promise<boolean>
  /** Returns the problem `LABEL MESSAGE`, to be corrected where that flag is set. */
  blame(flag: string, message: string): StartProblem
  getFile(flag: string): string | undefined
}

function listFlags(
  environmentVariables: Iterable<readonly [string, Setting]>,
  commandLineArgs: readonly string[],
): readonly [string, Flag][] {
  const flagsFromEnvironment = [...environmentVariables].flatMap(([label, variableSetting]): [string, Flag][] =>
    label.startsWith('MESOS_') ? [[label.slice('MESOS_'.length).toLowerCase(), { ...variableSetting, label }]] : [],
  )
  const flagsFromArgs = commandLineArgs.flatMap((arg): [string, Flag][] => {
    const [, negation, flagName, value = negation ? 'false' : 'true'] = /^--(no-)?(\w+)(?:=(.*))?$/s.exec(arg) ?? []
    return flagName === undefined || value.includes('$') ? [] : [[flagName, { value, label: `--${flagName}` }]]
  })
  return [...new Map([...flagsFromEnvironment, ...flagsFromArgs])]
}

/** Mesos reads these files later, if at all. */
const pathFlags: ReadonlySet<string> = new Set(
  'credential credentials http_credentials jwt_secret_key whitelist'.split(' '),
)

/** DC/OS' start script sets the domain to what this prints (dcos/dcos packages/mesos/extra/start_mesos.sh). */
const detectFaultDomain = `${dcosInstallDir}/bin/detect_fault_domain`

const detectsDomain = ({ commands }: UnitStart): boolean =>
  posix.basename(commands.at(-1)?.program ?? '') === 'start_mesos.sh'

/** Returns the unit with what its start script has made of it, if that script will do the same again. */
async function followStartScript(
  probes: HostProbes,
  unit: UnitStart,
  reinstalls: boolean,
): Promise<{ readonly unit: UnitStart; readonly args: readonly string[] }> {
  const { mainProcess } = unit
  const { program = '', args = [] } = unit.commands.at(-1) ?? {}
  // An installation replaces the unit file and DC/OS' script. Beside those, a drop-in is the likelier cause of a
  // difference: systemd may have read it only after the start.
  const mayHaveLastingScript = unit.get('DropInPaths') === '' ? !reinstalls : !program.startsWith(`${dcosInstallDir}/`)
  if (!mainProcess || !mayHaveLastingScript) return { unit, args }
  const environment = new Map(mainProcess.environment)
  if (detectsDomain(unit) && !unit.variables.has('MESOS_DOMAIN')) environment.delete('MESOS_DOMAIN')
  const adopted = await adoptRunningVariables(probes, unit, { environment })
  return adopted ? { unit: adopted, args: mainProcess.argv } : { unit, args }
}

/** @param reinstalls true if /opt/mesosphere is replaced before that start */
export async function resolveMesosStart(
  role: MesosRole,
  shownUnit: UnitStart,
  probes: HostProbes,
  reinstalls: boolean,
): Promise<MesosStart> {
  const { unit, args } = await followStartScript(probes, shownUnit, reinstalls)
  const flagsAsWritten = listFlags(unit.variables, args)
  const nextFlags = new Map(flagsAsWritten.map(([flagName, setting]) => [getCanonicalFlagName(flagName), setting]))
  const runningProcess = unit.mainProcess
  const runningEnv = [...(runningProcess?.environment ?? [])].map(([envName, value]) => [envName, { value }] as const)
  const running =
    runningProcess &&
    new Map(listFlags(runningEnv, runningProcess.argv).map(([name, { value }]) => [getCanonicalFlagName(name), value]))
  const blame = (flagName: string, problemMessage: string): StartProblem => {
    const { label: flagLabel = `MESOS_${flagName.toUpperCase()}`, file = undefined } = nextFlags.get(flagName) ?? {}
    return {
      message: `${flagLabel} ${problemMessage}`,
      suggestion: file === undefined ? undefined : { fileToEdit: file },
    }
  }
  const flags = new Map([...nextFlags].map(([flagName, { value }]) => [flagName, value]))
  const unchangedFileFlags = new Set<string>()
  const isChangedWithPath = async (flag: string, path: string): Promise<boolean> =>
    running === undefined || running.get(flag) !== nextFlags.get(flag)?.value || hasPathChanged(probes, unit, path)
  const isChanged = (flag: string): boolean =>
    running === undefined || (running.get(flag) !== flags.get(flag) && !unchangedFileFlags.has(flag))
  const readFlagFile = async (flagName: string, flagValue: string): Promise<StartProblem | undefined> => {
    const isFileReference = flagValue.startsWith('file://') || (flagValue.startsWith('/') && isJsonFlag(role, flagName))
    if (!isFileReference || pathFlags.has(flagName)) return undefined
    const referencedFilePath = flagValue.replace('file://', '')
    const [flagFileContent, hasChanged] = await Promise.all([
      probes.ask('readFile', referencedFilePath),
      isChangedWithPath(flagName, referencedFilePath),
    ])
    if (!hasChanged) unchangedFileFlags.add(flagName)
    // Mesos ignores a variable that is no flag in its version.
    if (flagFileContent === undefined)
      return hasChanged ? blame(flagName, `names ${referencedFilePath}, which is missing`) : undefined
    flags.set(flagName, flagFileContent)
    return undefined
  }
  const runDomainDetection = async (): Promise<undefined> => {
    const { output: domainJson } = await runLikeUnit(
      probes,
      unit,
      `[ -x ${detectFaultDomain} ] || exec echo none; ${detectFaultDomain}`,
    )
    if (domainJson === 'none') return
    flags.set('domain', domainJson)
    nextFlags.set('domain', { value: domainJson, label: `the output of ${detectFaultDomain}`, file: detectFaultDomain })
  }
  const problems = await collectProblems([
    flagsAsWritten
      .map(([flagName, { label }]) => ({ flag: getCanonicalFlagName(flagName), label }))
      .filter(({ flag, label }) => nextFlags.get(flag)?.label !== label)
      .map(({ flag, label }) => blame(flag, `and ${label} are the same flag`)),
    ...[...flags].map(([flagName, flagValue]) => readFlagFile(flagName, flagValue)),
    detectsDomain(unit) && runDomainDetection(),
  ])
  return {
    role,
    unit,
    probes,
    flags,
    running,
    problems,
    isChanged,
    isChangedWithPath,
    blame,
    getFile: flag => nextFlags.get(flag)?.file,
  }
}

export const isFlagOn = ({ flags }: MesosStart, flagName: string, defaultValue = false): boolean =>
  isMesosFlagOn(flags.get(flagName) ?? String(defaultValue))

/** Returns the words of a flag such as `--isolation`. */
export const listFlagWords = (commaSeparatedValue: string | undefined): readonly string[] =>
  (commaSeparatedValue ?? '').split(',').filter(listEntry => listEntry !== '')

/**
 * Returns the address under which others will reach the process, with the flag that decides it. It is undefined if no
 * flag does, and empty if the discovery command fails.
 */
export async function predictAddress({
  flags,
  unit,
  probes: prober,
}: MesosStart): Promise<{ readonly flag: string; readonly address: string | undefined }> {
  const advertisedIp = flags.get('advertise_ip') ?? unit.variables.get('LIBPROCESS_ADVERTISE_IP')?.value
  if (advertisedIp !== undefined) return { flag: 'advertise_ip', address: advertisedIp }
  const ipDiscoveryCommand = flags.get('ip_discovery_command')
  const ip = flags.get('ip') ?? unit.variables.get('LIBPROCESS_IP')?.value
  // A process that listens on all addresses takes that of its host name.
  if (ipDiscoveryCommand === undefined) return { flag: 'ip', address: ip === '0.0.0.0' ? undefined : ip }
  const { hasSucceeded, output } = await runLikeUnit(prober, unit, ipDiscoveryCommand)
  return { flag: 'ip_discovery_command', address: hasSucceeded ? output : '' }
}
