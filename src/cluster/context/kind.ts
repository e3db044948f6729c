// Hides the differences between DC/OS clusters and ZooKeeper ensembles from shared code. The code calls all nodes that
// run ZooKeeper `masters`; in an ensemble they are members.
import { refusedError } from '../../base/errors.ts'
import type { ZookeeperServer } from '../../plan/facts/zookeeper-server.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterFile, EnsembleMember } from '../config/schema.ts'
import { masterZookeeperServer } from '../dcos/service-data.ts'
import { buildNodeLogsCommand } from '../dcos/units.ts'
import { getMemberZookeeperServer } from '../ensemble/server.ts'

interface WithFile {
  readonly file: ClusterFile
}

export const isEnsemble = ({ file }: WithFile): boolean => file.kind === 'zookeeper'

/** @throws DcosctlError REFUSED */
export function getEnsembleMember({ file }: WithFile, node: NodeName): EnsembleMember {
  const member = file.members?.find(({ name }) => name === node)
  if (member) return member
  throw refusedError(`There is no member ${node} in ${file.cluster.name}.`)
}

export const getZookeeperServer = (ctx: WithFile, node: NodeName): ZookeeperServer =>
  isEnsemble(ctx) ? getMemberZookeeperServer(getEnsembleMember(ctx, node)) : masterZookeeperServer

/** Returns true if the node is a ZooKeeper observer, which has all the data but no vote. */
export const isObserver = (ctx: WithFile, node: NodeName): boolean =>
  isEnsemble(ctx) && getEnsembleMember(ctx, node).observer === true

export const listVoters = (ctx: WithFile): readonly NodeName[] =>
  ctx.file.masters.map(({ name }) => name).filter(name => !isObserver(ctx, name))

export const getNodeNoun = (ctx: WithFile): 'master' | 'member' => (isEnsemble(ctx) ? 'member' : 'master')

/** Returns the command that shows ZooKeeper's log on these nodes, or on all. */
export function buildZookeeperLogsCommand(ctx: WithFile, ...nodes: readonly NodeName[]): string {
  if (!isEnsemble(ctx)) return buildNodeLogsCommand('zookeeper', ...nodes)
  const [first = ''] = [...nodes, ...listVoters(ctx)]
  return `dcosctl node logs ${nodes.join(' ') || '--members'} --unit ${getZookeeperServer(ctx, first).unit}`
}

/**
 * Returns the id that ZooKeeper's /cluster-id must hold, or undefined for an ensemble: dcosctl writes no id there, and
 * identifies the members at login.
 */
export const getExpectedClusterId = (ctx: WithFile): string | undefined =>
  isEnsemble(ctx) ? undefined : ctx.file.cluster.id
