// A reason why a service would not start again, and the means that all rules use to find one.

import type { Problem } from '../../base/findings.ts'
import { withVariables } from '../../base/shell/script.ts'
import { readLevelDb } from '../../formats/leveldb/directory.ts'
import { ReplicatedLogDamageError } from '../../formats/replicated-log/damage.ts'
import { parseKeyValues } from '../dcos/key-values.ts'
import { findFolderProblem, type RootCommand } from '../host/writable-folders.ts'
import type { HostProbes } from './probes.ts'
import type { UnitStart } from './units.ts'

export interface StartProblem extends Omit<Problem, 'suggestion'> {
  /** What helps. Without it, the operator is shown the unit. */
  readonly suggestion?: { readonly fileToEdit: string } | RootCommand | 'free-space' | 'rebuild-log' | undefined
}

export type FoundProblems = StartProblem | readonly StartProblem[] | false | undefined

/** Runs rules side by side, so that their probes share a script. */
export const collectProblems = async (
  problemsPerRule: readonly (FoundProblems | Promise<FoundProblems>)[],
): Promise<readonly StartProblem[]> => (await Promise.all(problemsPerRule)).flatMap(ruleProblems => ruleProblems || [])

/** What systemd sets unless the unit does (systemd.exec(5)). */
export const defaultSearchPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'

export const getSearchPath = ({ variables }: UnitStart): string => variables.get('PATH')?.value ?? defaultSearchPath

const runCommandScript = 'cd "$dcosctlFolder" || cd /; exec /bin/sh -c "$dcosctlCommand" </dev/null'

/** Runs a command as the next start would: as the unit's user, in its folder, with its variables. Returns what it prints. */
export async function runLikeUnit(
  probes: HostProbes,
  unit: UnitStart,
  command: string,
): Promise<{ readonly hasSucceeded: boolean; readonly output: string }> {
  const environment = Object.fromEntries([...unit.variables].map(([name, { value }]) => [name, value]))
  const script = withVariables(runCommandScript, {
    PATH: defaultSearchPath,
    ...environment,
    dcosctlFolder: /\/.*/.exec(unit.get('WorkingDirectory'))?.[0] ?? '/',
    dcosctlCommand: command,
  })
  const { exit, output } = await probes.askForExit('runAs', unit.user, script)
  return { hasSucceeded: exit === 0, output: output.toString().trim() }
}

export async function requireProgram(
  prober: HostProbes,
  unitUser: string,
  program: string,
  pathEnvValue: string,
): Promise<StartProblem | undefined> {
  const programFaultText = (await prober.ask('findProgramFault', unitUser, program, pathEnvValue))?.trim()
  return programFaultText ? { message: `${program} ${programFaultText}` } : undefined
}

export async function requireWritableFolder(probes: HostProbes, user: string, folder: string): Promise<FoundProblems> {
  const problem = findFolderProblem(parseKeyValues((await probes.ask('inspectFolder', user, folder)) ?? ''), 'folder')
  if (problem === undefined || problem === 'unknown') return undefined
  return { message: `it ${problem.message}`, suggestion: problem.suggestion ?? 'free-space' }
}

/** Returns what is wrong with a LevelDB, which a running process does not read again. One without files is recreated. */
export function findLevelDbDamage(levelDbFolder: string, files: ReadonlyMap<string, Uint8Array>): string | undefined {
  try {
    if (files.size > 0) readLevelDb(files)
    return undefined
  } catch (error) {
    if (!(error instanceof ReplicatedLogDamageError)) throw error
    return `${levelDbFolder} is damaged: ${error.message}`
  }
}
