// Collects the facts for a backup while a leader or the bootstrap host is unavailable.

import { because, ifThere } from '../../base/errors.ts'
import { UnexpectedAnswer } from '../../clients/http/service.ts'
import type { Holdings, Leads, MasterFacts } from '../../plan/facts/facts.ts'
import type { NodeName } from '../../plan/types.ts'
import { bootstrapName, masterNames, type World } from '../context/world.ts'
import { surveyHoldings } from './holdings.ts'
import { leadsOf } from './leaders.ts'
import { leadingMarathon } from './marathon.ts'
import { healthOf } from './master-health.ts'
import { leadingMetronome } from './metronome.ts'
import { askNode } from './node.ts'
import { isOutage, NoLeader } from './outage.ts'
import { withoutUnavailableMasters } from './unavailable-masters.ts'
import { serverState } from './zookeeper-server.ts'

export const wantsLogin = (error: unknown): boolean =>
  error instanceof NoLeader
    ? error.unasked.some(wantsLogin)
    : error instanceof UnexpectedAnswer && [401, 403].includes(error.status)

/**
 * Uses only the masters with a working ZooKeeper.
 * @throws DcosctlError REFUSED if one of them can't answer
 */
export async function surveyWithoutLeaders(whole: World) {
  const { world, unavailable } = await withoutUnavailableMasters(whole, 'zookeeper')
  const behindLogin: ('marathon' | 'metronome')[] = []
  const isUnavailable = (service: (typeof behindLogin)[number]) => (error: unknown) => {
    if (wantsLogin(error)) behindLogin.push(service)
    return wantsLogin(error) || isOutage(error)
  }
  const marathon = await ifThere(leadingMarathon(world), isUnavailable('marathon'))
  const masters = await Promise.all(
    masterNames(world).map(async (name): Promise<MasterFacts> => {
      const [{ version }, { mode }] = await Promise.all([askNode(world, name), serverState(world, name)])
      const health = await ifThere(healthOf(world, name), isOutage)
      return { name, version, leads: leadsOf(mode, health?.standing, marathon?.node === name) }
    }),
  )
  const leads = (what: Leads) => masters.some(master => master.leads.includes(what))
  const ranks = new Map(masters.map(master => [master.name, master.leads]))
  const { holds, hasMetronome } =
    masterNames(world).length === 0
      ? nothing
      : await holdingsOf(world, ranks, leads('mesos'), isUnavailable('metronome'))
  const leaderless = [
    ...(['mesos', 'marathon'] as const).filter(what => !leads(what)),
    ...(hasMetronome ? [] : ['metronome' as const]),
  ]
  return { facts: { cluster: world.file.cluster, masters, holds, leaderless, behindLogin }, unavailable }
}

const nothing = { holds: { from: {}, absent: [] }, hasMetronome: true }

/**
 * Leaves out components that need a missing leader. `hasMetronome` is true if Metronome has a leader or is not
 * installed.
 */
async function holdingsOf(
  world: World,
  ranks: ReadonlyMap<NodeName, readonly Leads[]>,
  mesosLeads: boolean,
  isUnavailable: (error: unknown) => boolean,
) {
  const whyNoBootstrap = world.file.bootstrap && (await world.hosts.host(bootstrapName).then(() => undefined, because))
  const { from, absent } = await surveyHoldings(world, ranks, whyNoBootstrap)
  const { overlay, metronome, ...others } = from
  const leader = metronome && (await ifThere(leadingMetronome(world), isUnavailable))
  const holds: Holdings = {
    from: {
      ...others,
      ...(overlay !== undefined && mesosLeads ? { overlay } : {}),
      ...(leader && { metronome: leader.node }),
    },
    absent: [
      ...absent,
      ...(overlay !== undefined && !mesosLeads ? [{ what: 'overlay state', why: 'no Mesos master leads' }] : []),
    ],
  }
  return { holds, hasMetronome: metronome === undefined || leader !== undefined }
}
