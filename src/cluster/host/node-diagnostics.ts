// A quick script and its parser that find out why a node's services don't run.

import { readScript, type ScriptVariables, withVariables } from '../../base/shell/script.ts'
import { parseCertificateBundle } from '../dcos/host-facts.ts'
import { type KeyValues, parseKeyValues } from '../dcos/key-values.ts'
import { dcosDataDir, zookeeperDataLocation } from '../dcos/service-data.ts'
import { parseContainerDiagnostics, type ServiceProcessDiagnostics } from './container-diagnostics.ts'
import {
  describeEndOfLog,
  explainMissingLastWords,
  type LogFilesOrError,
  listProcessLines,
} from './log-file-diagnostics.ts'
import { type OtherUnits, parseOtherUnits } from './other-units.ts'
import { type DiagnosedServiceName, diagnosedServices } from './service-layout.ts'
import { exitWindowSeconds, journalVariables, parseUnitJournal } from './unit-journal.ts'

const certificates = ['root', 'client'].map(certKind => `${dcosDataDir}/exhibitor-tls-artifacts/${certKind}-cert.pem`)

export interface FullDisk {
  readonly mount: string
  /** Set if it has free space, but no file can be created. */
  readonly lacksInodes?: true
  readonly hasZookeeper: boolean
  /** What old snapshots and logs take on it, if anything. */
  readonly oldFileBytes?: number
  /** The largest files on ZooKeeper's disk that no service needs. */
  readonly foreignFiles: readonly { readonly path: string; readonly bytes: number; readonly owner: string }[]
}

export interface SystemdUnitDiagnostics extends ServiceProcessDiagnostics {
  readonly service: DiagnosedServiceName
  /** The unit's name without `.service`. Undefined for a server that was started by hand. */
  readonly unit: string | undefined
  /** The service's port, if it does not listen there. */
  readonly closedPort?: number | undefined
  /** Another process that is listening on the service's port. */
  readonly portHolder?: { readonly port: number; readonly pid: number; readonly name: string } | undefined
  /** Set if some files in the service's `folders` don't belong to the user that it runs as. */
  readonly owners?: { readonly found: string; readonly wanted: string; readonly folders: readonly string[] } | undefined
  /** The path of ZooKeeper's newest log, if it lacks even the header. */
  readonly emptyLog?: string | undefined
  /** A sentence about a member's log files: how they end, or why they don't show the cause. */
  readonly logNote?: string
}

export interface NodeDiagnostics extends Partial<OtherUnits> {
  /** The node's clock, in seconds since the epoch. */
  readonly now: number | undefined
  /** Set if a recovery keeps services of this master stopped. */
  readonly isHeld?: true
  /** Set if this master's replicated log is missing or holds nothing, as after an installation. */
  readonly hasEmptyReplicatedLog?: true
  readonly fullDisks: readonly FullDisk[]
  /** Free bytes in /root, if ZooKeeper's disk is full. */
  readonly rootFreeBytes: number
  readonly units: readonly SystemdUnitDiagnostics[]
  /** The expiry time of the longest-lived certificate in each file, in ISO 8601. */
  readonly certificates: readonly { readonly path: string; readonly expiresAt: string }[]
}

/**
 * Parses the script's output, and leaves out whatever the node could not report.
 * @param redact removes secrets from the lines of a log
 * @param logFiles those of a member's server
 */
export function parseNodeDiagnostics(
  scriptOutput: string,
  redact: (logText: string) => string,
  logFiles?: LogFilesOrError,
): NodeDiagnostics {
  const parsedOutput = parseKeyValues(scriptOutput)
  const { said: outputEntries, getValue } = parsedOutput
  const listPathsWithPrefix = (keyPrefix: string) =>
    outputEntries.flatMap(([key]) => (key.startsWith(`${keyPrefix} /`) ? [key.slice(keyPrefix.length + 1)] : []))
  return {
    now: parsePositive(getValue('now')),
    ...(getValue('held') !== undefined && { isHeld: true }),
    ...(getValue('empty_log') !== undefined && { hasEmptyReplicatedLog: true }),
    rootFreeBytes: (parsePositive(getValue('room')) ?? 0) * 1024,
    fullDisks: listPathsWithPrefix('full').map(mount => ({
      mount,
      ...(getValue(`full ${mount}`) === 'inodes' && { lacksInodes: true }),
      hasZookeeper: getValue(`zookeeper ${mount}`) !== undefined,
      ...parseOldFiles(getValue(`old ${mount}`)),
      foreignFiles: outputEntries.flatMap(([entryKey, text]) => {
        const [, bytes, owner, path] = (entryKey === `foreign ${mount}` && /^(\d{1,15}) (\S+) (\/.*)$/.exec(text)) || []
        return owner && path ? [{ path, owner, bytes: Number(bytes) }] : []
      }),
    })),
    units: diagnosedServices.flatMap(service => parseUnitEvidence(service, parsedOutput, redact, logFiles) ?? []),
    ...parseOtherUnits(parsedOutput, redact),
    certificates: listPathsWithPrefix('certificate').flatMap(certificatePath => {
      const latestExpiryIso = parseCertificateBundle(getValue(`certificate ${certificatePath}`) ?? '')
        .map(certificate => certificate.expiresAt.toISOString())
        .toSorted()
        .at(-1)
      return latestExpiryIso === undefined ? [] : [{ path: certificatePath, expiresAt: latestExpiryIso }]
    }),
  }
}

const parsePositive = (text = ''): number | undefined => (/^\d{1,15}(\.\d+)?$/.test(text) && Number(text)) || undefined

function parseOldFiles(kibText: string | undefined): Pick<FullDisk, 'oldFileBytes'> {
  const kib = parsePositive(kibText)
  return kib === undefined ? {} : { oldFileBytes: kib * 1024 }
}

function parseUnitEvidence(
  service: DiagnosedServiceName,
  lines: KeyValues,
  redact: (logText: string) => string,
  logFiles: LogFilesOrError | undefined,
): SystemdUnitDiagnostics | undefined {
  const { getValue, getValues } = lines
  const [, portText, unitName] = /^(\d{1,5})(?: ([\w.@-]{1,200}))?$/.exec(getValue(`service ${service}`) ?? '') ?? []
  const getUnitProperty = (name: string) => new RegExp(`\\b${name}=(\\S*)`).exec(getValue(`unit ${service}`) ?? '')?.[1]
  const hostUptimeSecs = parsePositive(getValue('uptime'))
  const getSecondsSince = (systemdEventName: string): number | undefined => {
    const micros = parsePositive(getUnitProperty(`${systemdEventName}TimestampMonotonic`))
    return hostUptimeSecs === undefined || micros === undefined ? undefined : Math.max(0, hostUptimeSecs - micros / 1e6)
  }
  const isListening = getValue(`listens ${service}`) !== undefined
  const activeState = unitName === undefined ? (isListening ? 'active' : 'inactive') : getUnitProperty('ActiveState')
  if (portText === undefined || activeState === undefined) return undefined

  const journalLines = getValues(`journal ${service}`)
  const { exit, recentError, hasChildCrashed } = parseUnitJournal(
    journalLines,
    hostUptimeSecs ?? 0,
    redact,
    listProcessLines(logFiles),
  )
  // ZooKeeper opens its port before it reads its files, so it also listens between two crashes.
  const hasStarted = isListening && !hasChildCrashed
  const [, takenPort, pid, program] =
    /^(\d{1,5}) ([1-9]\d{1,8}) (.{1,64})$/.exec(getValue(`taken ${service}`) ?? '') ?? []
  const [oddOwner, wanted] = service === 'zookeeper' ? [getValue('owner'), getValue('user')] : []
  const isStopped = activeState === 'inactive' || activeState === 'failed'
  const isRestarting = /^(auto-restart|start-pre)/.test(getUnitProperty('SubState') ?? '')
  const diagnostics: SystemdUnitDiagnostics = {
    service,
    unit: unitName,
    state: isStopped ? 'stopped' : getValue(`frozen ${service}`) ? 'frozen' : isRestarting ? 'restarting' : 'running',
    seconds: getSecondsSince(isStopped ? 'InactiveEnter' : 'ExecMainStart'),
    log: exit ? exit.excerpt : hasStarted || isStopped ? undefined : recentError,
    exit,
    closedPort: isListening ? undefined : Number(portText),
    portHolder: program ? { port: Number(takenPort), pid: Number(pid), name: program } : undefined,
    owners: oddOwner && wanted ? { found: oddOwner, wanted, folders: [...new Set(getValues('folder'))] } : undefined,
    emptyLog: service === 'zookeeper' ? /^\/[ -~]*\/log\.[0-9a-f]+$/.exec(getValue('emptyLog') ?? '')?.[0] : undefined,
    ...parseContainerDiagnostics(lines, redact),
  }
  return logFiles ? addLogNote(diagnostics, logFiles, redact) : diagnostics
}

function addLogNote(
  diagnostics: SystemdUnitDiagnostics,
  logFiles: LogFilesOrError,
  redact: (logText: string) => string,
): SystemdUnitDiagnostics {
  const { log, exit, state, unit, seconds, closedPort } = diagnostics
  if (log !== undefined) return diagnostics
  if (exit) return { ...diagnostics, logNote: explainMissingLastWords(logFiles, state !== 'stopped') }

  const wasStoppedOnPurpose = state === 'stopped' && unit !== undefined
  if (wasStoppedOnPurpose || closedPort === undefined) return diagnostics
  return { ...diagnostics, ...describeEndOfLog(logFiles, seconds, redact) }
}

/** @param skipsServices leaves out ZooKeeper, Mesos and Marathon, which take most of the script's time */
export const buildNodeDiagnosticsScript = (serviceLayout: ScriptVariables, skipsServices = false): string =>
  withVariables(readScript(import.meta, 'scripts/diagnostics.sh'), {
    ...serviceLayout,
    ...journalVariables,
    skipsServices: skipsServices ? 'yes' : '',
    youngSeconds: exitWindowSeconds,
    certificates: certificates.join(' '),
    dcosDataDir,
    zookeeperRoot: zookeeperDataLocation.root,
  })
