// Finds and checks the replicated logs in a folder or an archive.
import { basename, resolve } from 'node:path'
import { DcosctlError } from '../../base/errors.ts'
import { mesosMasterData } from '../../cluster/dcos/service-data.ts'
import { checkLog, type LogName, type LogVerdict } from '../../formats/replicated-log/archive.ts'
import { LogDamage } from '../../formats/replicated-log/damage.ts'
import { overlayVariable } from '../../formats/replicated-log/overlay.ts'
import { readReplica } from '../../formats/replicated-log/replica.ts'
import type { DataFiles } from '../../formats/zookeeper/data-files.ts'
import { openForInspection } from './open.ts'

const logNames = ['replicated_log', 'overlay_replicated_log'] as const satisfies readonly LogName[]

/** Logs have tens of megabytes. Anything larger than this is something else. */
const mostBytes = 512 * 1024 * 1024

type Files = ReadonlyMap<string, Uint8Array>

/**
 * Checks the replicated logs at `path`. Returns at least one result, starting with the registry's log.
 * @throws DcosctlError USAGE if `path` can't be inspected; CHECK_FAILED if it has no such log
 * @throws BrokenArchive
 */
export async function checkLogs(path: string, chosen: LogName | undefined): Promise<readonly LogVerdict[]> {
  const files = await openForInspection(path)
  const folders = [...new Set(files.names.filter(isOfLevelDb).map(folderOf))]
  const logs = new Map<LogName, Files>()
  for (const folder of folders) {
    const content = await filesIn(files, folder, path)
    const log = nameOf(basename(folder === '' ? resolve(path) : folder), content)
    if (chosen !== undefined && log !== chosen) continue
    if (logs.has(log))
      throw checkFailed(`There are several logs of the kind ${log} in ${path}.`, 'name the folder of one master')
    logs.set(log, content)
  }
  const verdicts = logNames.flatMap(log => {
    const content = logs.get(log)
    return content ? [checkLog(log, content)] : []
  })
  if (verdicts.length > 0) return verdicts
  throw checkFailed(
    `There is no ${chosen ?? 'replicated log'} in ${path}: ${folders.length === 0 ? 'no folder with a CURRENT or a MANIFEST' : 'only the other one'}.`,
    `on a master they are ${mesosMasterData.root}/replicated_log and overlay_replicated_log`,
  )
}

const checkFailed = (what: string, next: string) =>
  new DcosctlError('CHECK_FAILED', { what, state: 'Nothing was changed.', next: [next] })

/** Either file marks a LevelDB folder. A folder that lacks the other one is a damaged log. */
const isOfLevelDb = (name: string): boolean => /(^|\/)(CURRENT|MANIFEST-\d+)$/.test(name)

const folderOf = (name: string): string => name.slice(0, Math.max(name.lastIndexOf('/'), 0))

async function filesIn(files: DataFiles, folder: string, path: string): Promise<Files> {
  const content = new Map<string, Uint8Array>()
  let total = 0
  for (const name of files.names.filter(each => folderOf(each) === folder)) {
    const pieces: Uint8Array[] = []
    for await (const piece of files.open(name)) {
      total += piece.length
      if (total > mostBytes)
        throw checkFailed(`${path} has more than ${mostBytes} bytes in one log.`, 'name the folder of one log')
      pieces.push(Buffer.from(piece)) // Copy the chunk: the next one may reuse its buffer.
    }
    content.set(name.slice(name.lastIndexOf('/') + 1), Buffer.concat(pieces))
  }
  return content
}

/** A renamed folder is recognized by its content. */
function nameOf(folder: string, content: Files): LogName {
  const named = logNames.find(name => name === folder)
  if (named) return named
  try {
    return readReplica(content).variables.has(overlayVariable) ? 'overlay_replicated_log' : 'replicated_log'
  } catch (error) {
    if (error instanceof LogDamage) return 'replicated_log' // `checkLog` reports the damage.
    throw error
  }
}
