// The value of --kafka-brokers, which saved plans record: `HOST,HOST:/DIR,/DIR,…`.

export interface KafkaBrokerHost {
  readonly host: string
  /** Its log.dirs. Empty if the operator has not named them. */
  readonly logDirs: readonly string[]
}

/** Returns undefined if the value is malformed. A host that is repeated gets the folders of all its entries. */
export function parseKafkaBrokers(flagValue: string): readonly KafkaBrokerHost[] | undefined {
  const hostEntryMatches = flagValue.split(/,(?! *\/)/).map(entry => /^ *(\w[\w.-]*)(?::(\/\P{Cc}*))?$/u.exec(entry))
  const logDirsByHost = new Map<string, readonly string[]>()
  for (const hostEntryMatch of hostEntryMatches) {
    if (!hostEntryMatch) return undefined
    const [, brokerHost = '', logDirsText = ''] = hostEntryMatch
    const earlierLogDirs = logDirsByHost.get(brokerHost)
    const logDirs = splitKafkaLogDirs(logDirsText)
    if (earlierLogDirs && (earlierLogDirs.length === 0 || logDirs.length === 0)) return undefined
    logDirsByHost.set(brokerHost, [...(earlierLogDirs ?? []), ...logDirs])
  }
  return [...logDirsByHost].map(([host, logDirs]) => ({ host, logDirs }))
}

/** Splits a value of log.dirs as Kafka does. */
export const splitKafkaLogDirs = (logDirsText: string): readonly string[] =>
  logDirsText.split(',').flatMap(logDir => logDir.trim() || [])
