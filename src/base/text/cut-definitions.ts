// Cuts the definitions of apps, pods and jobs from what Marathon and Metronome write. Any part of one may be a secret.

/** Matches a definition as Scala prints it, to the end of the line. Group 1 is its class and its id. */
export const definitionPattern =
  /(\b(?:Job(?:Run)?Spec|(?:App|Pod)Definition|MesosContainer|MesosCommandHealthCheck|ArgvList|(?:App|Pod)(?=\((?:id="|[\w./-]{1,500},)))\((?:(?:id=")?[\w./-]{1,500}"?,)?)[^\n]*/g

/** What `journalctl -o short-iso` puts before each line. Group 1 is the process. */
const journalPrefix = /^\d{4}-\d\d-\d\dT\S{1,30} \S{1,255} (\S{1,255}): /

/** How a record begins in the logs of Marathon, Metronome, Mesos and Java itself. */
const recordStart =
  /^(?:\[?\d{4}-\d\d-\d\d[ T][\d:,.]{8,20}\]? \[?[A-Z]{4,5}\b|\[(?:info|warn|error|debug)\] |[IWEF]\d{4} \d\d:|Exception in thread ")/

/**
 * Keeps the start and the id of each record with a definition. Brackets can't tell where it ends, since values are not
 * quoted, so all is dropped that its process writes before the next record.
 * @param beginsInRecord true if the beginning of the log is missing
 */
export function cutDefinitions(log: string, beginsInRecord = false): string {
  let isCutting = beginsInRecord
  let cutWriter: string | undefined
  const keptLines = log.split('\n').flatMap(line => {
    const [prefix = '', writer] = journalPrefix.exec(line) ?? []
    if (isCutting) cutWriter ??= writer
    if (isCutting && (writer ?? cutWriter) === cutWriter) {
      if (!recordStart.test(line.slice(prefix.length))) return []
      isCutting = false
    }
    if (line.search(definitionPattern) < 0) return line
    isCutting = true
    cutWriter = writer
    return line.replace(definitionPattern, '$1***')
  })
  return keptLines.join('\n')
}
