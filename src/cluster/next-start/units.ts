// A script and its parser that read how systemd will start a node's services next, and how they run now.
import { posix } from 'node:path'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { parseEnvironmentFile } from '../../formats/systemd/environment-file.ts'
import { parseShownUnits, type ShownUnit } from '../../formats/systemd/show.ts'
import { dcosUnits } from '../dcos/units.ts'

/** A public agent has the last of these. */
export const mesosUnitNames: readonly string[] = [dcosUnits.mesosMaster, dcosUnits.agent, dcosUnits.publicAgent]

export const unitStartsScript = withVariables(readScript(import.meta, 'units.sh'), { agentUnit: dcosUnits.agent })

export interface Setting {
  readonly value: string
  /** The environment file that sets it. Undefined if the unit itself does. */
  readonly file?: string | undefined
}

export interface RunningProcess {
  /** The kernel's name of the program, of at most 15 characters. */
  readonly name: string
  readonly argv: readonly string[]
  readonly environment: ReadonlyMap<string, string>
  readonly openFileCount: number
  readonly userId: string
  /** By the node's clock. */
  readonly startEpochSeconds: number | undefined
  /** Where its program was, if that file has been deleted or replaced. */
  readonly deletedProgram: string | undefined
}

export interface UnitStart extends ShownUnit {
  readonly user: string
  /** The variables of the next start. */
  readonly variables: ReadonlyMap<string, Setting>
  /** The files and folders that decide its settings. Undefined if they don't show every change. */
  readonly settingsPaths: readonly string[] | undefined
  /** Environment files without which systemd does not start the unit. */
  readonly missingFiles: readonly string[]
  /** Paths that must exist for the unit to start, or must not. */
  readonly conditions: readonly { readonly path: string; readonly mustExist: boolean }[]
  readonly mainProcess: RunningProcess | undefined
  readonly processes: readonly RunningProcess[]
  /** The ids of all processes in its control group. */
  readonly pids: ReadonlySet<number>
}

export interface NodeUnits {
  /** The permanent services that run now. */
  readonly units: readonly UnitStart[]
  readonly bootId: string
  hasEnvironmentFile(environmentFilePath: string): boolean
}

/** The version that has added `UnsetEnvironment=`. */
const firstSystemdThatUnsets = 235

/** Returns undefined if systemd has left one of the script's questions unanswered. */
export function parseUnitStarts(
  output: string,
  isVariableKept: (variableName: string, variableSetting: Setting) => boolean,
): NodeUnits | undefined {
  const sectionsByName = Map.groupBy([...output.matchAll(/^(\w+) (\S*) (.*)$/gm)], ([, sectionKind, , sectionKey]) =>
    `${sectionKind} ${sectionKey}`.trimEnd(),
  )
  const getSections = (sectionName: string): readonly string[] =>
    (sectionsByName.get(sectionName) ?? []).map(([, , base64Text = '']) => Buffer.from(base64Text, 'base64').toString())
  const getSection = (sectionName: string): string => getSections(sectionName)[0] ?? ''
  const shownUnits = parseShownUnits(getSection('units'))
  const systemdVersion = Number(/\d+/.exec(getSection('systemd'))?.[0])
  const unsetByUnit = new Map(
    parseShownUnits(getSection('unset')).map(({ name, get }) => [name, new Set(get('UnsetEnvironment').split(' '))]),
  )
  const lacksUnset = systemdVersion >= firstSystemdThatUnsets && shownUnits.some(({ name }) => !unsetByUnit.has(name))
  if (shownUnits.length === 0 || Number.isNaN(systemdVersion) || lacksUnset) return undefined
  const pidUnitMatches = [...getSection('members').matchAll(/^\/proc\/(\d+)\/.*?\/(dcos-[^/\n]*)\.service/gm)]
  const conditionLines = getSection('conditions').split('\n')
  const [uptimeSeconds, nowEpochSeconds] = getSection('clock').split('\n').map(Number.parseFloat)
  const parseProcessByPid = (processId: number): RunningProcess | undefined => {
    const [filesOpenNow, programName, ...processArgv] = getSection(`process ${processId}`).split('\0')
    if (!programName || !processArgv[0]) return undefined
    const envAssignmentMatches = [...getSection(`environment ${processId}`).matchAll(/([^=\0]+)=([^\0]*)\0/g)]
    const environment = new Map(envAssignmentMatches.map(([, variableName = '', value = '']) => [variableName, value]))
    const [userId = '', startTicks = '', programFile = ''] = getSection(`program ${processId}`).split('\n')
    const startEpochSeconds = Number(nowEpochSeconds) - Number(uptimeSeconds) + Number.parseInt(startTicks, 10) / 100
    return {
      name: programName,
      argv: processArgv,
      environment,
      openFileCount: Number(filesOpenNow),
      userId,
      startEpochSeconds: Number.isFinite(startEpochSeconds) ? startEpochSeconds : undefined,
      deletedProgram: /^(\/.*) \(deleted\)$/.exec(programFile)?.[1],
    }
  }
  const runsPermanently = ({ get }: ShownUnit): boolean => get('Restart') === 'always' || get('LoadState') !== 'loaded'
  const runningUnitStarts = shownUnits
    .filter(unit => Number(unit.get('MainPID')) > 0 && (runsPermanently(unit) || mesosUnitNames.includes(unit.name)))
    .map((unit): UnitStart => {
      const variableSettings = [
        ...unit.environment.map(([variableName, variableValue]) => [variableName, { value: variableValue }] as const),
        ...unit.environmentFiles.flatMap(({ path: envFilePath }) =>
          getSections(`file ${envFilePath}`)
            .flatMap(envFileContent => parseEnvironmentFile(envFileContent, systemdVersion))
            .map(([variableName, envValue]) => [variableName, { value: envValue, file: envFilePath }] as const),
        ),
      ]
      const unitFilePaths = `${unit.get('FragmentPath')} ${unit.get('DropInPaths')}`.split(' ').filter(Boolean)
      const keptSettings = variableSettings.filter(([variableName, envVar]) => isVariableKept(variableName, envVar))
      const unset = unsetByUnit.get(unit.name)
      const isStillSet = ([name, { value }]: [string, Setting]): boolean =>
        !unset?.has(name) && !unset?.has(`${name}=${value}`)
      const settingsPaths = [
        ...unitFilePaths,
        ...unitFilePaths.slice(1).map(dropIn => posix.dirname(dropIn)),
        // Other services write to /run all the time, so a folder there says nothing about a file that it lacks.
        ...unit.environmentFiles
          .map(({ path }) => path)
          .filter(path => !path.startsWith('/run/') || getSections(`file ${path}`).length > 0),
      ]
      const showsEveryChange = keptSettings.length === variableSettings.length && !/[*?[]/.test(settingsPaths.join())
      const pids = new Set(pidUnitMatches.flatMap(([, pid, unitName]) => (unitName === unit.name ? [Number(pid)] : [])))
      return {
        ...unit,
        user: unit.get('User') || 'root',
        variables: new Map([...new Map(keptSettings)].filter(isStillSet)),
        settingsPaths: showsEveryChange ? settingsPaths : undefined,
        missingFiles: unit.environmentFiles
          .filter(({ path, isOptional }) => !isOptional && getSections(`file ${path}`).length === 0)
          .map(({ path }) => path),
        conditions: parseConditions(conditionLines.filter(line => unitFilePaths.includes(line.split(':')[0] ?? ''))),
        mainProcess: parseProcessByPid(Number(unit.get('MainPID'))),
        processes: [...pids].flatMap(cgroupPid => parseProcessByPid(cgroupPid) ?? []),
        pids,
      }
    })
  return {
    units: runningUnitStarts,
    bootId: getSection('boot').trim(),
    hasEnvironmentFile: environmentFilePath => getSections(`file ${environmentFilePath}`).length > 0,
  }
}

/** An empty value takes back the earlier conditions. A path with a specifier, such as `%t`, is left out. */
function parseConditions(grepLines: readonly string[]): UnitStart['conditions'] {
  const settings = grepLines.flatMap(line => {
    const [, kind, test, value = ''] = /^[^:]+:(Condition|Assert)Path(\w+)=(.*)$/.exec(line) ?? []
    return kind === undefined ? [] : [{ kind, test, value: value.trim() }]
  })
  return settings.flatMap(({ kind, test, value }, index) => {
    const [, negation, path] = /^(!?)(\/[^%]*)$/.exec(value) ?? []
    const isTakenBack = settings.slice(index).some(later => later.kind === kind && later.value === '')
    // A path that is no mount point, or no link, may well exist.
    const isAboutExistence = test === 'Exists' || (test !== 'ExistsGlob' && negation === '')
    return path === undefined || isTakenBack || !isAboutExistence ? [] : [{ path, mustExist: negation === '' }]
  })
}
