// The value of --kafka-brokers, which saved plans record: `HOST,HOST:/DIR,/DIR,…`.

export interface KafkaBrokerHost {
  readonly host: string
  /** Its log.dirs. Empty if the operator has not named them. */
  readonly folders: readonly string[]
}

/** Returns undefined if the value is malformed. A host that is repeated gets the folders of all its entries. */
export function parseKafkaBrokers(value: string): readonly KafkaBrokerHost[] | undefined {
  const entries = value.split(/,(?! *\/)/).map(entry => /^ *(\w[\w.-]*)(?::(\/\P{Cc}*))?$/u.exec(entry))
  const hosts = new Map<string, readonly string[]>()
  for (const entry of entries) {
    if (!entry) return undefined
    const [, host = '', list = ''] = entry
    const knownFolders = hosts.get(host)
    const folders = splitKafkaLogDirs(list)
    if (knownFolders && (knownFolders.length === 0 || folders.length === 0)) return undefined
    hosts.set(host, [...(knownFolders ?? []), ...folders])
  }
  return [...hosts].map(([host, folders]) => ({ host, folders }))
}

/** Splits a value of log.dirs as Kafka does. */
export const splitKafkaLogDirs = (list: string): readonly string[] =>
  list.split(',').flatMap(folder => folder.trim() || [])
