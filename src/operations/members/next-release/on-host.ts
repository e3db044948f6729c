// Reads the release of the next start of a server that is in no container. Changes nothing.

import { readScript } from '../../../base/shell/script.ts'
import type { ScriptHost } from '../../../clients/ssh/host.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import type { EnsembleMember } from '../../../cluster/config/schema.ts'
import { type KeyValues, parseKeyValues } from '../../../cluster/dcos/key-values.ts'
import type { ZookeeperProcess } from '../../../cluster/ensemble/processes.ts'
import { parseEnvironmentFile } from '../../../formats/systemd/environment-file.ts'
import { parseShownUnits } from '../../../formats/systemd/show.ts'
import { parseReleaseInName, parseReleaseNumber, type ReleaseAtStart, type ReleaseReading } from './reading.ts'
import {
  type JarSearch,
  type NextCommand,
  planJarSearch,
  readCommandInFiles,
  readLoadedCommand,
} from './start-command.ts'

export const showStartingUnitScript = readScript(import.meta, 'scripts/show-unit.sh')
export const findServerJarScript = readScript(import.meta, 'scripts/find-server-jar.sh')

const purpose = 'reading the release of its next start'
const timeoutMs = 60_000

/** Returns the command that systemd has loaded, and then the one in the unit's files, if those have changed. */
export async function fetchUnitCommands(host: ScriptHost, unit: string): Promise<readonly NextCommand[]> {
  const options = { runAs: 'root-if-allowed', variables: { unit }, timeoutMs } as const
  const { getValues } = parseKeyValues(await runScriptOrThrow(host, purpose, showStartingUnitScript, options))
  const decode = (name: string): readonly string[] => getValues(name).map(text => String(Buffer.from(text, 'base64')))

  const systemdVersion = Number(/\d+/.exec(decode('systemd').join())?.[0])
  const fileVariables = decode('variables').flatMap(text => parseEnvironmentFile(text, systemdVersion))
  const loaded = parseShownUnits(decode('shown').join()).map(shown => readLoadedCommand(shown, fileVariables))
  const changed = decode('changed').map(text => readCommandInFiles(text, fileVariables))
  return [...loaded, ...changed].filter(({ text }) => text !== '')
}

export async function readReleaseOnHost(
  host: ScriptHost,
  member: EnsembleMember,
  process: ZookeeperProcess | undefined,
): Promise<ReleaseReading> {
  // Without a unit and a `start`, the command of the running server is repeated.
  const commands =
    member.unit === undefined
      ? [{ text: member.start ?? '', variables: new Map<string, string>(), workingFolder: '/' }]
      : await fetchUnitCommands(host, member.unit)
  if (commands.length === 0) return { nextStarts: [{ kind: 'unknown', reason: `${member.unit} has no command` }] }

  const nextStarts: ReleaseAtStart[] = []
  let openRelease: string | undefined
  for (const command of commands) {
    const search = planJarSearch(command, process)
    const runSearch = async (entries: readonly string[]): Promise<KeyValues> =>
      parseKeyValues(
        await runScriptOrThrow(host, purpose, findServerJarScript, {
          runAs: { user: member.runAs },
          variables: { pid: process?.pid ?? '', starter: search.starter ?? '' },
          args: entries,
          timeoutMs,
        }),
      )

    const named = await runSearch(search.namedEntries)
    const nextStart = named.getValue('jar')
      ? readFoundJar(named)
      : judgeInheritedJar(search, await runSearch(search.inheritedEntries))
    const awaitsReload = nextStart.kind === 'release' && command !== commands[0]
    nextStarts.push(awaitsReload ? { ...nextStart, awaitsReload } : nextStart)
    openRelease = findRelease(named.getValues('open'))
  }
  return { openRelease, nextStarts }
}

const findRelease = (paths: readonly string[]): string | undefined =>
  paths.map(parseReleaseInName).find(release => release !== undefined)

function readFoundJar({ getValue, getValues }: KeyValues): ReleaseAtStart {
  if (getValue('inUse')) return { kind: 'unchanged' }
  const release = findRelease(getValues('name')) ?? parseReleaseNumber(getValue('version'))
  return release ? { kind: 'release', release } : { kind: 'unknown', reason: `${getValue('jar')} names none` }
}

/** The running server's class path says what a script makes only as long as that script is the same. */
function judgeInheritedJar({ starter }: JarSearch, found: KeyValues): ReleaseAtStart {
  const scriptState = found.getValue('script')
  if (scriptState === 'missing') return { kind: 'unknown', reason: `${starter} does not exist` }
  if (!found.getValue('jar')) return { kind: 'unknown', reason: 'dcosctl finds no jar of ZooKeeper for it' }

  const nextStart = readFoundJar(found)
  if (nextStart.kind !== 'unchanged' || scriptState !== 'edited') return nextStart
  return { kind: 'unknown', reason: `${starter} was edited after the server started` }
}
