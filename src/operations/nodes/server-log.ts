// Chooses which log `node logs` reads on a node, and reads that of a member's server.

import { errorMessage, usageError } from '../../base/errors.ts'
import { readScript } from '../../base/shell/script.ts'
import { formatBytes, formatUtcMinute } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import type { EnsembleMember } from '../../cluster/config/schema.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findLoggingServer } from '../../cluster/context/ensemble-kind.ts'
import { getServerManager } from '../../cluster/ensemble/server.ts'
import {
  type LogFile,
  type LoggingServer,
  maxWaitForErrorSeconds,
  mergeLogFiles,
  readServerLogFiles,
} from '../../cluster/host/log-files.ts'
import { isRestartMessage } from '../../cluster/host/unit-journal.ts'
import {
  maxJournalEntriesPerRead,
  parseJournalctlSinceFlag,
  readNodeJournal,
  type SystemdJournalBatch,
} from './systemd-journal.ts'

const readContainerLogScript = readScript(import.meta, 'scripts/read-container-log.sh')

/** `from` is an argument of `journalctl`. */
export type LogReader = (host: Host, from: string) => Promise<SystemdJournalBatch>

/**
 * Without a unit, it is the log of the member's server. Keep the reader to follow a log: it remembers where files ended.
 * @throws DcosctlError USAGE
 */
export function chooseLogReader(
  member: EnsembleMember | undefined,
  unit: string | undefined,
  ctx: Pick<ClusterContext, 'setupAtLogin'> = {},
): LogReader {
  const container = member?.container
  if (container && (unit === undefined || (!member.unit && [container.name, 'zookeeper'].includes(unit))))
    return (host, from) => readContainerLog(host, container, member.unit ?? '', from)

  const ownUnit = member && getServerManager(member).settings.unit
  const server = findLoggingServer(ctx, member)
  if (server && ownUnit && (unit === undefined || [ownUnit, 'zookeeper.service'].includes(toServiceName(unit))))
    return createServerLogReader(server, ownUnit)

  if (unit === undefined) throw usageError('Say which service is meant.', suggest`for example:  --unit mesos-master`)
  return (host, from) => readNodeJournal(host, unit, from)
}

const toServiceName = (unit: string): string => (unit.endsWith('.service') ? unit : `${unit}.service`)

/** About as much as the most entries that are read from a journal. */
const maxLogFileBytes = 4 * 1024 * 1024

const recentMicroseconds = 30e6

const wasJustRestarted = ({ entries, upTo }: SystemdJournalBatch): boolean =>
  entries.some(({ time, text }) => time > upTo - recentMicroseconds && isRestartMessage(text))

/** Reads both the journal of the server's unit and its files. */
function createServerLogReader(server: LoggingServer, unit: string): LogReader {
  let cursor: string | undefined
  let firstFrom: string | undefined
  let hasFailed = false

  return async (host, from) => {
    firstFrom ??= from
    const journal = await readNodeJournal(host, unit, from)
    const isFirstRead = cursor === undefined
    // Each start empties a .out file, so a server that fails again and again may not have written its error yet.
    const waitSeconds = isFirstRead && wasJustRestarted(journal) ? maxWaitForErrorSeconds : 0
    const limits = { maxBytes: maxLogFileBytes, cursor: cursor ?? '', waitSeconds }
    const logFiles = await readServerLogFiles(host, server, limits).catch(errorMessage)
    if (typeof logFiles === 'string') {
      const notes = hasFailed ? [] : [`ZooKeeper's log files on ${host.name} can't be read: ${logFiles}`]
      hasFailed = true
      return { ...journal, notes }
    }
    hasFailed = false
    cursor = logFiles.cursor

    const sinceMs = isFirstRead ? logFiles.nowMs - 1000 * parseJournalctlSinceFlag(firstFrom) : 0
    // A server that logs to both says everything twice.
    const journalTexts = new Set(journal.entries.map(({ text }) => text))
    const fileEntries = mergeLogFiles(logFiles.files)
      .filter(({ timeMs, text }) => timeMs >= sinceMs && !journalTexts.has(text))
      .map(({ timeMs, text }) => ({ time: timeMs * 1000, text }))

    const notes = logFiles.files.flatMap(file => describeLogFile(host.name, file, sinceMs, isFirstRead) ?? [])
    if (isFirstRead && logFiles.files.length === 0 && !logFiles.isServerRunning)
      notes.push(`dcosctl finds no log file of ZooKeeper on ${host.name}, so this is only the journal.`)
    return { ...journal, entries: [...journal.entries, ...fileEntries], notes }
  }
}

function describeLogFile(node: string, file: LogFile, sinceMs: number, isFirstRead: boolean): string | undefined {
  const { path, lines, isCut, isUnreadable, hasStamps } = file
  if (isCut && (lines[0]?.timeMs ?? sinceMs) >= sinceMs)
    return `${path} on ${node} has more lines; only its last ${formatBytes(maxLogFileBytes)} are shown.`
  if (!isFirstRead) return undefined
  if (isUnreadable) return `${path} on ${node} is left out, since ZooKeeper's user can't read it.`

  const endMs = lines.at(-1)?.timeMs
  if (endMs !== undefined && endMs < sinceMs) return `${path} on ${node} ends at ${formatUtcMinute(endMs)}.`
  if (!hasStamps && lines.length > 0)
    return `${path} on ${node} has no dates, so all of it is shown, with the time of its last line.`
  return `${node} logs to ${path}${path.endsWith('.out') ? ', which each start empties' : ''}.`
}

/** A unit may remove its container when that ends. Its journal is read then, and followed from there on. */
async function readContainerLog(
  host: Host,
  { runtime, name }: NonNullable<EnsembleMember['container']>,
  unit: string,
  from: string,
): Promise<SystemdJournalBatch> {
  if (!from.startsWith('--since=')) return readNodeJournal(host, unit, from)
  const since = from.replace(/^--since=[-@]/, '')
  const output = await runScriptOrThrow(host, 'reading the log of its container', readContainerLogScript, {
    runAs: 'root',
    variables: { runtime, container: name, unit, since, limit: maxJournalEntriesPerRead },
    timeoutMs: 60_000,
    maxOutputBytes: 128 * 1024 * 1024,
  })
  // systemd 219 takes no fraction of a second.
  return output === '' ? readNodeJournal(host, unit, from.replace(/\.\d+$/, '')) : parseContainerLog(output)
}

export function parseContainerLog(output: string): SystemdJournalBatch {
  const [clockText = '', ...lines] = output.trimEnd().split('\n')
  const upTo = Number(clockText)
  const entries = lines.flatMap(line => {
    const [, seconds, fraction = '', zone, text = ''] =
      /^([\d:T-]{19})(?:\.(\d+))?(Z|[+-][\d:]{5}) ?(.*)$/s.exec(line) ?? []
    const time = Date.parse(`${seconds}${zone}`) * 1000 + Number(fraction.padEnd(6, '0').slice(0, 6))
    // Later lines come with the next read.
    return time <= upTo ? [{ time, text }] : []
  })
  return {
    entries,
    upTo,
    next: `--since=@${((upTo + 1) / 1e6).toFixed(6)}`,
    cut: lines.length >= maxJournalEntriesPerRead,
  }
}
