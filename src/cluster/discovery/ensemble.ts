// Collects the facts that a plan needs from the members of an ensemble. Read-only.
import { because } from '../../base/errors.ts'
import type { EnsembleFacts } from '../../plan/facts/facts.ts'
import type { NodeName } from '../../plan/types.ts'
import { memberNamed } from '../context/kind.ts'
import { masterNames, type World } from '../context/world.ts'
import { lookAtMember, type MemberHost } from '../ensemble/installation.ts'
import { NoLeader, provesDown } from './outage.ts'
import { serverState } from './zookeeper-server.ts'

export const memberHost = async (world: World, node: NodeName): Promise<MemberHost> =>
  lookAtMember(await world.hosts.host(node), memberNamed(world, node))

/** Backup sources, best first. The leader is the busiest, and an observer with syncEnabled=false writes no files. */
const bestSources = ['follower', 'leader', 'standalone', 'observer']

/** @throws NoLeader if no member serves */
export async function surveyEnsemble(world: World): Promise<EnsembleFacts> {
  const answers = await Promise.all(
    masterNames(world).map(name =>
      serverState(world, name).then(
        ({ mode }) => ({ name, mode, why: `ZooKeeper on ${name} has no quorum`, isReached: true }),
        (error: unknown) => ({ name, mode: undefined, why: because(error), isReached: provesDown(error) }),
      ),
    ),
  )
  const sources = bestSources.flatMap(best => answers.filter(({ mode }) => mode === best))
  const unavailable = answers
    .filter(one => !sources.includes(one))
    .map(({ name, why, isReached }) => ({ name, why, isReached, serves: false }))
  const [from, ...orElse] = sources.map(({ name }) => name)
  if (from === undefined)
    throw new NoLeader(
      `No member serves: ${unavailable.map(({ why }) => why).join('; ')}.`,
      'find out more:  dcosctl check',
    )
  return { cluster: world.file.cluster, from, orElse, unavailable }
}
