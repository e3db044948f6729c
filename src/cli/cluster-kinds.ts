// Records which commands support which kinds of clusters, for the help and to reject unsupported use.
import { usageError } from '../base/errors.ts'

/** The commands and topics that also work on ZooKeeper ensembles. Every command works on DC/OS. */
const ensembleCommands = [
  'init',
  'check',
  'status',
  'backup',
  'restore',
  'run',
  'completion',
  'inspect:zookeeper',
  'node:exec',
  'node:logs',
  'node:trust',
]

const supportsEnsembles = (id: string): boolean => ensembleCommands.some(name => `${id}:`.startsWith(`${name}:`))

export const describeSupportedKinds = (id: string): string =>
  supportsEnsembles(id) ? 'For DC/OS clusters and ZooKeeper ensembles.' : 'For DC/OS clusters.'

interface KindOfFile {
  readonly kind?: 'dcos' | 'zookeeper' | undefined
  readonly cluster: { readonly name: string }
}

/**
 * @param what the command or flag that needs DC/OS
 * @throws DcosctlError USAGE
 */
export function requireDcos({ kind, cluster }: KindOfFile, what: string): void {
  if (kind === 'zookeeper')
    throw usageError(`${what} is for DC/OS clusters, and ${cluster.name} is a ZooKeeper ensemble.`)
}

/** The id of this process's only command, saved because the cluster file is read later, if at all. */
let runningCommandId: string | undefined

export function setRunningCommand(id: string | undefined): void {
  runningCommandId = id
}

/** @throws DcosctlError USAGE */
export function assertCommandSupportsKind(file: KindOfFile): void {
  if (runningCommandId !== undefined && !supportsEnsembles(runningCommandId))
    requireDcos(file, `dcosctl ${runningCommandId.replaceAll(':', ' ')}`)
}
