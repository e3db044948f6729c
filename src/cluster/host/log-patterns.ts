// Words in the logs of ZooKeeper, Mesos and Marathon that name a cause.

const corruption =
  'Unable to load database|CRC check failed|Unreasonable length|Not able to find valid snapshots|Corruption:'
const noAccess = 'Permission denied|Cannot write to (data|snap) directory'
const portInUse = 'Address already in use|EADDRINUSE'
const unsyncedClock = 'Time is not synchronized'
const hostFault = `No space left on device|Read-only file system|Input/output error|Too many open files|${noAccess}|OutOfMemoryError: |${unsyncedClock}`

/** Patterns for JavaScript and awk, the most informative first. */
export const knownFaultPatterns: readonly string[] = [
  hostFault,
  corruption,
  `${portInUse}|Cannot assign requested address|Unresolved address|Unrecognized VM option|Incompatible agent info|Configuration change not permitted|Migration is already in progress|EXIT with status|Check failed|Failed at step`,
]

/** What ZooKeeper logs when its start fails (QuorumPeerMain.java). */
export const abnormalExitText = 'exiting abnormally'

/** What a server or its JVM prints before it ends, unlike the exceptions of warnings. For JavaScript and grep. */
export const fatalErrorPattern = 'ERROR|FATAL|Error|^Exception'

/** Matches any error. Healthy services log such lines too. */
const anyErrorPattern = /FATAL|ERROR|Error|Exception|[Ff]ailed to|^[EF]\d{4} /

/** The level of log4j, logback and glog, where it stands in the line's prefix. */
const informationPattern = /^I\d{4,8} |^[^a-z]{0,40}(\[[^\]]{0,80}\][ -]{0,3})?\[?(INFO|DEBUG|TRACE)\b/

/** False for a line that only has such a word: in an option of Java, or below the level of a warning. */
export const isErrorLine = (line: string): boolean =>
  anyErrorPattern.test(line.replaceAll(/(?<!\w)-(XX:|D)\S+/g, '')) && !informationPattern.test(line)

/**
 * What ZooKeeper logs when a connection to its election or quorum port ends without a word, as those of `port-probes.ts`
 * do (QuorumCnxManager.java, LearnerHandler.java). The second is followed by the line of an exception. For JavaScript and awk.
 */
export const probedPortPattern =
  'Exception reading or writing challenge|Unexpected exception causing shutdown while sock still open|[*] GOODBYE /'

export const logShowsPermissionDenied = (logText = ''): boolean => new RegExp(noAccess).test(logText)

/** Other kinds of OutOfMemoryError, as for threads, get worse with a larger heap. */
export const logShowsFullHeap = (logText = ''): boolean =>
  /OutOfMemoryError: (Java heap space|GC overhead limit)/.test(logText)

export const logShowsPortInUse = (logText = ''): boolean => new RegExp(portInUse).test(logText)

/** Returns true for errors that, unlike other startup errors, won't go away by waiting. */
export const logShowsPermanentFault = (logText = ''): boolean => new RegExp(`${hostFault}|${portInUse}`).test(logText)

export const logShowsCorruption = (logText = ''): boolean => new RegExp(corruption).test(logText)

/**
 * Returns true if the log says that the clock is not in sync, which keeps ZooKeeper's unit from starting
 * (dcos/dcos#3594).
 */
export const logShowsUnsyncedClock = (logText = ''): boolean => logText.includes(unsyncedClock)
