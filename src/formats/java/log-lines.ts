// Gives each line of a log4j or logback file its time. Their stamps are in local time, and name no zone.

export interface TimedLine {
  readonly timeMs: number
  readonly text: string
}

export interface LogFileTimes {
  /** When the file was last written. */
  readonly changedMs: number
  /** By how much the host's local time is ahead of UTC. */
  readonly hostZoneMs: number
}

/** The date of ZooKeeper's patterns, and of Kafka's in brackets. */
const stampPattern = /^\[?(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)(?:[,.](\d{3}))?/

/** What Java prints for an exception, after the line that it belongs to. */
const tracePattern = /^(\s|Caused by: |(\w{1,40}\.){1,12}[\w$]{1,80}(Exception|Error)\b)/

const zoneStepMs = 15 * 60_000
const maxZoneMs = 14 * 3_600_000
const maxWriteDelayMs = 2000

/** A line without a stamp has the time of the one before. Those at the end, such as the JVM's own, have the file's. */
export function addTimesToLines(lines: readonly string[], times: LogFileTimes): readonly TimedLine[] {
  const stamps = lines.map(parseStampAsUtc)
  const lastStampIndex = stamps.findLastIndex(stamp => stamp !== undefined)
  const lastStamp = stamps[lastStampIndex]
  if (lastStamp === undefined) return lines.map(text => ({ timeMs: times.changedMs, text }))

  const zoneMs = findZoneMs(lastStamp, times)
  const firstLaterIndex = lines.findIndex((line, index) => index > lastStampIndex && !tracePattern.test(line))

  let stamp = stamps.find(each => each !== undefined) ?? lastStamp
  return lines.map((text, index) => {
    stamp = stamps[index] ?? stamp
    const isLater = firstLaterIndex >= 0 && index >= firstLaterIndex
    return { timeMs: isLater ? times.changedMs : stamp - zoneMs, text }
  })
}

export const hasStamp = (line: string): boolean => parseStampAsUtc(line) !== undefined

function parseStampAsUtc(line: string): number | undefined {
  const [, day, time, milliseconds = '000'] = stampPattern.exec(line) ?? []
  if (day === undefined) return undefined

  const stamp = Date.parse(`${day}T${time}.${milliseconds}Z`)
  return Number.isNaN(stamp) ? undefined : stamp
}

/** The JVM may have another zone than its host. If the last stamp was written when the file was, that shows which. */
function findZoneMs(lastStamp: number, { changedMs, hostZoneMs }: LogFileTimes): number {
  const differenceMs = lastStamp - changedMs
  const zoneMs = Math.round(differenceMs / zoneStepMs) * zoneStepMs
  return Math.abs(differenceMs - zoneMs) <= maxWriteDelayMs && Math.abs(zoneMs) <= maxZoneMs ? zoneMs : hostZoneMs
}
