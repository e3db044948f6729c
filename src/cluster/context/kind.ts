// Hides the differences between DC/OS clusters and ZooKeeper ensembles from shared code. The code calls all nodes that
// run ZooKeeper `masters`; in an ensemble they are members.
import { refused } from '../../base/errors.ts'
import type { ZookeeperServer } from '../../plan/facts/zookeeper-server.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterFile, EnsembleMember } from '../config/schema.ts'
import { zookeeperOfMaster } from '../dcos/service-data.ts'
import { logsOf } from '../dcos/units.ts'
import { zookeeperOfMember } from '../ensemble/server.ts'

interface WithFile {
  readonly file: ClusterFile
}

export const isEnsemble = ({ file }: WithFile): boolean => file.kind === 'zookeeper'

/** @throws DcosctlError REFUSED */
export function memberNamed({ file }: WithFile, node: NodeName): EnsembleMember {
  const member = file.members?.find(({ name }) => name === node)
  if (member) return member
  throw refused(`There is no member ${node} in ${file.cluster.name}.`)
}

export const zookeeperOn = (world: WithFile, node: NodeName): ZookeeperServer =>
  isEnsemble(world) ? zookeeperOfMember(memberNamed(world, node)) : zookeeperOfMaster

/** Returns true if the node is a ZooKeeper observer, which has all the data but no vote. */
export const observes = (world: WithFile, node: NodeName): boolean =>
  isEnsemble(world) && memberNamed(world, node).observer === true

export const listVoters = (world: WithFile): readonly NodeName[] =>
  world.file.masters.map(({ name }) => name).filter(name => !observes(world, name))

export const nodeWord = (world: WithFile): 'master' | 'member' => (isEnsemble(world) ? 'member' : 'master')

/** Returns the command that shows ZooKeeper's log on these nodes, or on all. */
export function zookeeperLogsOn(world: WithFile, ...nodes: readonly NodeName[]): string {
  if (!isEnsemble(world)) return logsOf('zookeeper', ...nodes)
  const [first = ''] = [...nodes, ...listVoters(world)]
  return `dcosctl node logs ${nodes.join(' ') || '--members'} --unit ${zookeeperOn(world, first).unit}`
}

/**
 * Returns the id that ZooKeeper's /cluster-id must hold, or undefined for an ensemble: dcosctl writes no id there, and
 * identifies the members at login.
 */
export const idInZookeeper = (world: WithFile): string | undefined =>
  isEnsemble(world) ? undefined : world.file.cluster.id
