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
  /** Set if the disk has free space, but no file can be created. */
  readonly lacksInodes?: true
  readonly hasZookeeper: boolean
  /** The space that ZooKeeper's old snapshots and logs take on the disk, if any. */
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
 * @param logFiles the log files of a member's ZooKeeper server
 */
export function parseNodeDiagnostics(
  scriptOutput: string,
  redact: (logText: string) => string,
  logFiles?: LogFilesOrError,
): NodeDiagnostics {
  const parsedOutput = parseKeyValues(scriptOutput)
  const { getValue } = parsedOutput
  return {
    now: parsePositive(getValue('now')),
    ...(getValue('held') !== undefined && { isHeld: true }),
    ...(getValue('empty_log') !== undefined && { hasEmptyReplicatedLog: true }),
    rootFreeBytes: (parsePositive(getValue('room')) ?? 0) * 1024,
    fullDisks: listPathsWithPrefix(parsedOutput, 'full').map(mount => parseFullDisk(mount, parsedOutput)),
    units: diagnosedServices
      .map(service => parseUnitEvidence(service, parsedOutput, redact, logFiles))
      .filter(unit => unit !== undefined),
    ...parseOtherUnits(parsedOutput, redact),
    certificates: parseCertificates(parsedOutput),
  }
}

/** Returns the paths in keys such as `full /var`. */
const listPathsWithPrefix = ({ said }: KeyValues, keyPrefix: string): readonly string[] =>
  said.filter(([key]) => key.startsWith(`${keyPrefix} /`)).map(([key]) => key.slice(keyPrefix.length + 1))

function parseFullDisk(mount: string, { said, getValue }: KeyValues): FullDisk {
  const foreignFiles: FullDisk['foreignFiles'][number][] = []
  for (const [key, text] of said) {
    if (key !== `foreign ${mount}`) continue
    const [, bytes, owner, path] = /^(\d{1,15}) (\S+) (\/.*)$/.exec(text) ?? []
    if (owner && path) foreignFiles.push({ path, owner, bytes: Number(bytes) })
  }

  return {
    mount,
    ...(getValue(`full ${mount}`) === 'inodes' && { lacksInodes: true }),
    hasZookeeper: getValue(`zookeeper ${mount}`) !== undefined,
    ...parseOldFiles(getValue(`old ${mount}`)),
    foreignFiles,
  }
}

function parseCertificates(lines: KeyValues): NodeDiagnostics['certificates'] {
  const expiries: NodeDiagnostics['certificates'][number][] = []
  for (const path of listPathsWithPrefix(lines, 'certificate')) {
    const expiresAt = parseCertificateBundle(lines.getValue(`certificate ${path}`) ?? '')
      .map(certificate => certificate.expiresAt.toISOString())
      .toSorted()
      .at(-1)
    if (expiresAt !== undefined) expiries.push({ path, expiresAt })
  }
  return expiries
}

const parsePositive = (text = ''): number | undefined => (/^\d{1,15}(\.\d+)?$/.test(text) && Number(text)) || undefined

function parseOldFiles(kibText: string | undefined): Pick<FullDisk, 'oldFileBytes'> {
  const kib = parsePositive(kibText)
  return kib === undefined ? {} : { oldFileBytes: kib * 1024 }
}

/** Returns undefined if the script has not reported the service, or systemd has not told the state of its unit. */
function parseUnitEvidence(
  service: DiagnosedServiceName,
  lines: KeyValues,
  redact: (logText: string) => string,
  logFiles: LogFilesOrError | undefined,
): SystemdUnitDiagnostics | undefined {
  const { getValue, getValues } = lines
  const [, portText, unitName] = /^(\d{1,5})(?: ([\w.@-]{1,200}))?$/.exec(getValue(`service ${service}`) ?? '') ?? []
  if (portText === undefined) return undefined
  const isListening = getValue(`listens ${service}`) !== undefined
  const state = findUnitState(service, lines, { hasUnit: unitName !== undefined, isListening })
  if (state === undefined) return undefined

  const hostUptimeSecs = parsePositive(getValue('uptime'))
  const { exit, recentError, hasChildCrashed } = parseUnitJournal(
    getValues(`journal ${service}`),
    hostUptimeSecs ?? 0,
    redact,
    listProcessLines(logFiles),
  )
  // ZooKeeper opens its port before it reads its files, so it also listens between two crashes.
  const hasStarted = isListening && !hasChildCrashed
  // An error in the log explains something only while the service is still trying to start.
  const startError = hasStarted || state === 'stopped' ? undefined : recentError

  const diagnostics: SystemdUnitDiagnostics = {
    service,
    unit: unitName,
    state,
    seconds: getSecondsSince(service, lines, state === 'stopped' ? 'InactiveEnter' : 'ExecMainStart', hostUptimeSecs),
    log: exit ? exit.excerpt : startError,
    exit,
    closedPort: isListening ? undefined : Number(portText),
    portHolder: parsePortHolder(getValue(`taken ${service}`)),
    owners: service === 'zookeeper' ? parseWrongOwners(lines) : undefined,
    emptyLog: service === 'zookeeper' ? parseLogPath(getValue('emptyLog')) : undefined,
    // If the service runs in a container, the container's state replaces that of the unit.
    ...parseContainerDiagnostics(lines, redact),
  }
  return logFiles ? addLogNote(diagnostics, logFiles, redact) : diagnostics
}

const getUnitProperty = (service: DiagnosedServiceName, { getValue }: KeyValues, name: string): string | undefined =>
  new RegExp(`\\b${name}=(\\S*)`).exec(getValue(`unit ${service}`) ?? '')?.[1]

function findUnitState(
  service: DiagnosedServiceName,
  lines: KeyValues,
  { hasUnit, isListening }: { readonly hasUnit: boolean; readonly isListening: boolean },
): SystemdUnitDiagnostics['state'] | undefined {
  // A server that was started by hand has no unit, so only its port shows whether it runs.
  const stateByPort = isListening ? 'active' : 'inactive'
  const activeState = hasUnit ? getUnitProperty(service, lines, 'ActiveState') : stateByPort
  if (activeState === undefined) return undefined

  if (activeState === 'inactive' || activeState === 'failed') return 'stopped'
  if (lines.getValue(`frozen ${service}`)) return 'frozen'
  if (/^(auto-restart|start-pre)/.test(getUnitProperty(service, lines, 'SubState') ?? '')) return 'restarting'
  return 'running'
}

/** The times of systemd's events are in microseconds since the host booted. */
function getSecondsSince(
  service: DiagnosedServiceName,
  lines: KeyValues,
  systemdEventName: string,
  hostUptimeSecs: number | undefined,
): number | undefined {
  const micros = parsePositive(getUnitProperty(service, lines, `${systemdEventName}TimestampMonotonic`))
  if (hostUptimeSecs === undefined || micros === undefined) return undefined
  return Math.max(0, hostUptimeSecs - micros / 1e6)
}

function parsePortHolder(text = ''): SystemdUnitDiagnostics['portHolder'] {
  const [, port, pid, name] = /^(\d{1,5}) ([1-9]\d{1,8}) (.{1,64})$/.exec(text) ?? []
  return name ? { port: Number(port), pid: Number(pid), name } : undefined
}

function parseWrongOwners({ getValue, getValues }: KeyValues): SystemdUnitDiagnostics['owners'] {
  const found = getValue('owner')
  const wanted = getValue('user')
  return found && wanted ? { found, wanted, folders: [...new Set(getValues('folder'))] } : undefined
}

const parseLogPath = (text = ''): string | undefined => /^\/[ -~]*\/log\.[0-9a-f]+$/.exec(text)?.[0]

/** Adds what a member's log files say, if the journal has no line that explains why the server does not serve. */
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
