// Reads the files to which a member's server logs: the .out file of zkServer.sh, and log4j's or logback's.

import { OperationError } from '../../base/errors.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import { addTimesToLines, hasStamp, type TimedLine } from '../../formats/java/log-lines.ts'
import { fatalErrorPattern } from './log-patterns.ts'

/** A server that runs on its host, and not in a container. */
export interface LoggingServer {
  readonly user: string
  readonly unit: string | undefined
  readonly config: string
}

export interface LogFile {
  readonly path: string
  readonly isUnreadable: boolean
  /** True if it has more before these lines than was read. */
  readonly isCut: boolean
  /** False if no line has a date. All then have the time of the last write. */
  readonly hasStamps: boolean
  readonly lines: readonly TimedLine[]
}

export interface ServerLogFiles {
  /** The one that was written last comes first. */
  readonly files: readonly LogFile[]
  /** The host's clock, and the seconds since its boot at that moment. */
  readonly nowMs: number
  readonly uptimeSeconds: number
  readonly isServerRunning: boolean
  /** For a read that continues this one. */
  readonly cursor: string
}

export interface LogFileLimits {
  /** The most to read of each file, from its end. */
  readonly maxBytes: number
  readonly cursor?: string
  /** How long to wait for an error, if the server is being started again and again. */
  readonly waitSeconds?: number
}

/** Longer than most starts take to fail. */
export const maxWaitForErrorSeconds = 8

const readLogFilesScript = readScript(import.meta, 'scripts/read-log-files.sh')

/** The script prints up to four files, in base64. */
const maxOutputFactor = 6

/** Returns the script for the server's user. Its first lines describe its arguments. */
export const buildReadLogFilesScript = ({ unit = '', config }: LoggingServer): string =>
  withVariables(readLogFilesScript, { unit, config, errorPattern: fatalErrorPattern })

/** @throws NodeError, OperationError */
export async function readServerLogFiles(
  host: Host,
  server: LoggingServer,
  { maxBytes, cursor = '', waitSeconds = 0 }: LogFileLimits,
): Promise<ServerLogFiles> {
  const output = await runScriptOrThrow(host, "reading ZooKeeper's log files", buildReadLogFilesScript(server), {
    runAs: { user: server.user },
    args: [String(maxBytes), cursor, String(waitSeconds)],
    timeoutMs: 20_000 + waitSeconds * 1000,
    maxOutputBytes: maxOutputFactor * maxBytes + 65_536,
  })
  return parseLogFiles(output)
}

const clockPattern = /^now (\d{1,11}\.\d{1,9}) ([+-])(\d\d)(\d\d) (\d{1,12}\.\d{1,9})$/m
const filePattern =
  /^(file \d{1,15} \d{1,10} (\d{1,11}\.\d{1,10}) (\d{1,15}) (\/.{1,4096}))\n(?:data (.*)|unreadable)$/gm

function parseLogFiles(output: string): ServerLogFiles {
  const [, now, sign, hours, minutes, uptime] = clockPattern.exec(output) ?? []
  if (now === undefined) throw new OperationError("the script that reads ZooKeeper's log files did not finish")
  const hostZoneMs = (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000

  const matches = [...output.matchAll(filePattern)]
  const files = matches.map(([, , changed, skippedBytes, path = '', base64]): LogFile => {
    const isCut = Number(skippedBytes) > 0
    const text = Buffer.from(base64 ?? '', 'base64').toString('utf8')
    // The first line of a file that was cut is not whole, and may be the rest of a secret.
    const lines = text.split(/\r?\n/).slice(isCut ? 1 : 0)
    const times = { changedMs: Number(changed) * 1000, hostZoneMs }
    return {
      path,
      isUnreadable: base64 === undefined,
      isCut,
      hasStamps: lines.some(hasStamp),
      lines: addTimesToLines(lines.filter(Boolean), times),
    }
  })

  return {
    files,
    nowMs: Number(now) * 1000,
    uptimeSeconds: Number(uptime),
    isServerRunning: /^running$/m.test(output),
    cursor: matches.map(([, header]) => header).join('\n'),
  }
}

/** Returns the lines of all files by time. What a server writes to two of them comes once. */
export function mergeLogFiles(files: readonly LogFile[]): readonly TimedLine[] {
  const toKey = ({ timeMs, text }: TimedLine): string => `${timeMs} ${text}`

  let merged: readonly TimedLine[] = []
  for (const { lines } of files) {
    const known = new Set(merged.map(toKey))
    merged = merged.concat(lines.filter(line => !known.has(toKey(line))))
  }
  return merged.toSorted((a, b) => a.timeMs - b.timeMs)
}
