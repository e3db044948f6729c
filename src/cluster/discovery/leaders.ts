// Asks every master which services it leads.

import { Failed } from '../../base/errors.ts'
import { addressOf, marathonInfo } from '../../clients/marathon/marathon.ts'
import type { MasterHealth } from '../../clients/mesos/master.ts'
import { leads as leadsEnsemble, type ServerState } from '../../clients/zookeeper/session/four-letter.ts'
import type { Leads } from '../../plan/facts/facts.ts'
import type { NodeName } from '../../plan/types.ts'
import { masterNames, serviceOn, type World } from '../context/world.ts'
import { firstThatAnswers } from './first-that-answers.ts'
import { healthOf } from './master-health.ts'
import { serverState } from './zookeeper-server.ts'

/** @throws if a master can't be asked: the order of masters depends on all of them */
export async function whoLeads(world: World): Promise<ReadonlyMap<NodeName, readonly Leads[]>> {
  const names = masterNames(world)
  const marathonLeader = marathonLeaderAddress(world)
  const rows = await Promise.all(
    names.map(async (name): Promise<readonly [NodeName, readonly Leads[]]> => {
      const [zookeeper, mesos, marathonAt] = await Promise.all([
        serverState(world, name),
        healthOf(world, name),
        marathonLeader,
      ])
      const marathonIsHere = marathonAt === world.nodes.get(name)?.address
      return [name, leadsOf(zookeeper.mode, mesos.standing, marathonIsHere)]
    }),
  )
  return new Map(rows)
}

/**
 * Returns the services that a master leads. An undefined argument means that the master could not be asked, and counts
 * as not leading.
 */
export function leadsOf(
  zookeeper: ServerState['mode'] | undefined,
  mesos: MasterHealth['standing'] | undefined,
  marathonIsHere: boolean,
): readonly Leads[] {
  const leads: Leads[] = []
  if (leadsEnsemble(zookeeper)) leads.push('zookeeper')
  if (marathonIsHere) leads.push('marathon')
  if (mesos === 'leading') leads.push('mesos')
  return leads
}

/**
 * Returns the leader's address from the first Marathon instance that knows it, or undefined if none does, as during a
 * restart.
 */
export const marathonLeaderAddress = (world: World): Promise<string | undefined> =>
  askMarathonLeader(world).catch(() => undefined)

/** @throws Error if no Marathon instance knows the leader */
export const askMarathonLeader = (world: World): Promise<string> =>
  firstThatAnswers(masterNames(world), async node => {
    const { leader } = await marathonInfo(serviceOn(world, node, 'marathon'))
    const address = addressOf(leader)
    if (address === undefined) throw new Failed(`Marathon on ${node} knows no leader`)
    return address
  })
