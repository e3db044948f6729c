// Cuts the definitions of apps, pods and jobs from what Marathon and Metronome write. Any part of one may be a secret.

/** Matches a definition as Scala, protobuf or a parser prints it, to the end of the line. Group 1 is its start and its id. */
export const definitionPattern =
  /(\b(?:Job(?:Run)?Spec|(?:App|Pod)Definition|(?:Mesos|Pod)Container|(?:Mesos|Marathon)[A-Za-z]{3,7}HealthCheck|ArgvList|(?:App|Pod)(?=\((?:id="|[\w./-]{1,500},)))\((?:(?:id=")?[\w./-]{1,500}"?,)?|Operations on | with value "|\[Source: )[^\n]*/g

/** What `journalctl -o short-iso` puts before each line. Group 1 is the process. */
const journalPrefix = /^\d{4}-\d\d-\d\dT\S{1,30} \S{1,255} (\S{1,255}): /

/** How a record begins in the logs of Marathon, Metronome, Mesos and Java itself. */
const recordStart =
  /^(?:\[?\d{4}-\d\d-\d\d[ T][\d:,.]{8,20}\]? \[?[A-Z]{4,5}\b|\[(?:info|warn|error|debug)\] |[IWEF]\d{4} \d\d:|Exception in thread ")/

/** A line of a Java stack trace, or a step of a deployment, which `definitionPattern` cuts. */
const knownFurtherLine = /^(?:\s+\* \w+\((?:App|Pod)\(|\s+at [\w$./<>]+\(|(?:Caused by: )?[\w$.]+(?:Exception|Error)\b)/

/**
 * Keeps the start and the id of each record with a definition. Brackets can't tell where it ends, since values are not
 * quoted, so all is dropped that its process writes before the next record.
 * @param scheduler given for a whole log of Marathon or Metronome. They print definitions in many forms, so any record
 * there keeps only its first line and the known further ones. `beginsInRecord` is true if the log's beginning is missing
 */
export function cutDefinitions(log: string, scheduler?: { readonly beginsInRecord: boolean }): string {
  let isCutting = scheduler?.beginsInRecord ?? false
  let cutWriter: string | undefined
  let recordWriter: string | undefined
  const keptLines = log.split('\n').flatMap(line => {
    const [prefix = '', writer] = journalPrefix.exec(line) ?? []
    const text = line.slice(prefix.length)
    const beginsRecord = recordStart.test(text)
    if (beginsRecord && scheduler) recordWriter = writer
    else if (
      !isCutting &&
      recordWriter !== undefined &&
      (writer ?? recordWriter) === recordWriter &&
      !knownFurtherLine.test(text)
    )
      return []
    if (isCutting) cutWriter ??= writer
    if (isCutting && (writer ?? cutWriter) === cutWriter) {
      if (!beginsRecord) return []
      isCutting = false
    }
    if (line.search(definitionPattern) < 0) return line
    isCutting = true
    cutWriter = writer
    return line.replace(definitionPattern, '$1***')
  })
  return keptLines.join('\n')
}
