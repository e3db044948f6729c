// Records which commands support which kinds of clusters, for the help and to reject unsupported use.
import { wrongUsage } from '../base/errors.ts'

/** The commands and topics that also work on ZooKeeper ensembles. Every command works on DC/OS. */
const forEnsembles = [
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

const servesEnsembles = (id: string): boolean => forEnsembles.some(name => `${id}:`.startsWith(`${name}:`))

export const sayKinds = (id: string): string =>
  servesEnsembles(id) ? 'For DC/OS clusters and ZooKeeper ensembles.' : 'For DC/OS clusters.'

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
    throw wrongUsage(`${what} is for DC/OS clusters, and ${cluster.name} is a ZooKeeper ensemble.`)
}

/** The id of this process's only command, saved because the cluster file is read later, if at all. */
let running: string | undefined

export function commandBegins(id: string | undefined): void {
  running = id
}

/** @throws DcosctlError USAGE */
export function requireKindOfCommand(file: KindOfFile): void {
  if (running !== undefined && !servesEnsembles(running)) requireDcos(file, `dcosctl ${running.replaceAll(':', ' ')}`)
}
