// Finds out what has changed since a service started. What has not changed has been proved by that start.
import type { HostProbes } from './probes.ts'
import type { RunningProcess, UnitStart } from './units.ts'

/** Returns true also if that is not known. */
export async function hasPathChanged(
  probes: HostProbes,
  { mainProcess }: UnitStart,
  ...paths: readonly string[]
): Promise<boolean> {
  const start = mainProcess?.startEpochSeconds?.toFixed(3)
  if (start === undefined || paths.some(path => !path.startsWith('/'))) return true
  return (await Promise.all(paths.map(path => probes.ask('isUnchangedSince', start, path)))).includes(undefined)
}

/** Looks at the unit's files and its environment files. Returns true also if that is not known. */
export const hasUnitChanged = async (probes: HostProbes, unit: UnitStart): Promise<boolean> =>
  !unit.settingsPaths || hasPathChanged(probes, unit, ...unit.settingsPaths)

export const hasVariableChanged = ({ variables, mainProcess }: UnitStart, ...names: readonly string[]): boolean =>
  !mainProcess || names.some(name => variables.get(name)?.value !== mainProcess.environment.get(name))

/** The variables that the rules read, or that decide which programs and libraries are found. */
const decisiveVariables = /^(MESOS_\w+|LIBPROCESS_\w+|PATH|LD_LIBRARY_PATH)$/

/**
 * Returns the unit with the variables that a process has got from it. They differ by what a start script sets, and the
 * script will do that again. Undefined if the unit has changed since, so that the difference may have another cause.
 */
export async function adoptRunningVariables(
  probes: HostProbes,
  unit: UnitStart,
  { environment }: Pick<RunningProcess, 'environment'>,
): Promise<UnitStart | undefined> {
  if (environment.size === 0 || (await hasUnitChanged(probes, unit))) return undefined
  const others = [...unit.variables].filter(([name]) => !decisiveVariables.test(name))
  const running = [...environment]
    .filter(([name]) => decisiveVariables.test(name))
    .map(([name, value]) => [name, { value, file: unit.variables.get(name)?.file }] as const)
  return { ...unit, variables: new Map([...others, ...running]) }
}
