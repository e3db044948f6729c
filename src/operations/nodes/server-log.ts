// Chooses which log `node logs` reads on a node, and reads that of a container.

import { usageError } from '../../base/errors.ts'
import { readScript } from '../../base/shell/script.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import type { EnsembleMember } from '../../cluster/config/schema.ts'
import { getServerManager } from '../../cluster/ensemble/server.ts'
import { maxJournalEntriesPerRead, readNodeJournal, type SystemdJournalBatch } from './systemd-journal.ts'

const readContainerLogScript = readScript(import.meta, 'scripts/read-container-log.sh')

/** `from` is an argument of `journalctl`. */
export type LogReader = (host: Host, from: string) => Promise<SystemdJournalBatch>

/**
 * Without a unit, it is the log of the member's server.
 * @throws DcosctlError USAGE
 */
export function chooseLogReader(member: EnsembleMember | undefined, unit: string | undefined): LogReader {
  const container = member?.container
  if (container && (unit === undefined || (!member.unit && [container.name, 'zookeeper'].includes(unit))))
    return (host, from) => readContainerLog(host, container, member.unit ?? '', from)
  const chosenUnit = unit ?? (member && getServerManager(member).settings.unit)
  if (chosenUnit === undefined)
    throw usageError('Say which service is meant.', suggest`for example:  --unit mesos-master`)
  return (host, from) => readNodeJournal(host, chosenUnit, from)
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
