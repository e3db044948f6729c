// Collects the facts for a backup while a leader or the bootstrap host is unavailable.

import { errorMessage, ignoreMissing } from '../../base/errors.ts'
import { UnexpectedResponseError } from '../../clients/http/service.ts'
import type { MasterFacts, OptionalComponentSources, ServiceWithLeader } from '../../plan/facts/facts.ts'
import type { NodeName } from '../../plan/types.ts'
import { bootstrapHostName, type ClusterContext, listMasterNames } from '../context/cluster-context.ts'
import { discoverComponentsToBackUp } from './components.ts'
import { listServicesLedByMaster } from './leaders.ts'
import { findMarathonLeader } from './marathon.ts'
import { getMasterHealth } from './master-health.ts'
import { findMetronomeLeader } from './metronome.ts'
import { fetchNodeStatus } from './node.ts'
import { isTransientOutage, NoLeaderError } from './outage.ts'
import { excludeUnavailableMasters } from './unavailable-masters.ts'
import { fetchZookeeperState } from './zookeeper-server.ts'

export const isLoginRequiredError = (error: unknown): boolean =>
  error instanceof NoLeaderError
    ? error.unasked.some(isLoginRequiredError)
    : error instanceof UnexpectedResponseError && [401, 403].includes(error.status)

/**
 * Collects the facts for a backup even if Mesos, Marathon or Metronome has no leader. Uses only the masters with a
 * working ZooKeeper.
 * @throws DcosctlError REFUSED if one of them can't answer
 */
export async function discoverDespiteMissingLeaders(whole: ClusterContext) {
  const { ctx, unavailable } = await excludeUnavailableMasters(whole, 'zookeeper')
  const behindLogin: ('marathon' | 'metronome')[] = []
  const isUnavailable = (service: (typeof behindLogin)[number]) => (error: unknown) => {
    if (isLoginRequiredError(error)) behindLogin.push(service)
    return isLoginRequiredError(error) || isTransientOutage(error)
  }
  const marathon = await ignoreMissing(findMarathonLeader(ctx), isUnavailable('marathon'))
  const masters = await Promise.all(
    listMasterNames(ctx).map(async (name): Promise<MasterFacts> => {
      const [{ version }, { mode }] = await Promise.all([fetchNodeStatus(ctx, name), fetchZookeeperState(ctx, name)])
      const health = await ignoreMissing(getMasterHealth(ctx, name), isTransientOutage)
      return { name, version, leads: listServicesLedByMaster(mode, health?.standing, marathon?.node === name) }
    }),
  )
  const leads = (what: ServiceWithLeader) => masters.some(master => master.leads.includes(what))
  const ranks = new Map(masters.map(master => [master.name, master.leads]))
  const { holds, hasMetronome } =
    listMasterNames(ctx).length === 0
      ? noComponents
      : await discoverAvailableComponents(ctx, ranks, leads('mesos'), isUnavailable('metronome'))
  const leaderless = [
    ...(['mesos', 'marathon'] as const).filter(what => !leads(what)),
    ...(hasMetronome ? [] : ['metronome' as const]),
  ]
  return { facts: { cluster: ctx.file.cluster, masters, holds, leaderless, behindLogin }, unavailable }
}

const noComponents = { holds: { from: {}, absent: [] }, hasMetronome: true }

/**
 * Leaves out components that need a missing leader. `hasMetronome` is true if Metronome has a leader or is not
 * installed.
 */
async function discoverAvailableComponents(
  ctx: ClusterContext,
  ranks: ReadonlyMap<NodeName, readonly ServiceWithLeader[]>,
  mesosLeads: boolean,
  isUnavailable: (error: unknown) => boolean,
) {
  const noBootstrapReason =
    ctx.file.bootstrap && (await ctx.hosts.host(bootstrapHostName).then(() => undefined, errorMessage))
  const { from, absent } = await discoverComponentsToBackUp(ctx, ranks, noBootstrapReason)
  const { overlay, metronome, ...others } = from
  const leader = metronome && (await ignoreMissing(findMetronomeLeader(ctx), isUnavailable))
  const holds: OptionalComponentSources = {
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
