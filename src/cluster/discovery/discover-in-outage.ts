// Collects the facts for a backup while masters, leaders or the bootstrap host are down: waits, or does without them.
import { DcosctlError, errorMessage, OperationError } from '../../base/errors.ts'
import { pollUntil } from '../../base/poll.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { UnexpectedResponseError } from '../../clients/http/service.ts'
import { HostKeyChangedError, HostKeyUnknownError, NodeOperationCancelledError } from '../../clients/ssh/errors.ts'
import type {
  ClusterFactsWithoutAgents,
  MasterFacts,
  OptionalComponentSources,
  ServiceWithLeader,
  UnavailableMaster,
} from '../../plan/facts/facts.ts'
import type { NodeName } from '../../plan/types.ts'
import { type ClusterContext, listMasterNames } from '../context/cluster-context.ts'
import { OtherClusterIdError } from '../context/dcos-kind.ts'
import { WrongMachineError } from '../host/wrong-machine.ts'
import { discoverComponentsToBackUp } from './components/components.ts'
import { discoverCluster } from './discover.ts'
import { listServicesLedByMaster } from './leaders.ts'
import { findMarathonLeader } from './marathon/marathon.ts'
import { findMetronomeLeader } from './marathon/metronome.ts'
import { getMasterHealth } from './mesos/master-health.ts'
import { fetchNodeStatus, maxNodeStatusAgeForPlanningMs } from './nodes/node.ts'
import { isConnectionFailure, isTransientOutage, NoLeaderError } from './outage.ts'
import { fetchZookeeperState } from './zookeeper/zookeeper-server.ts'

/** Called with a description of what we are waiting for, and the seconds until we give up. */
export type WaitingCallback = (waitingForText: string, secondsLeft: number) => void

/** Retries discovery until all masters are healthy, which they must be before one is stopped. */
export async function discoverWhenHealthy(
  ctx: ClusterContext,
  timeoutSeconds: number,
  onWaiting: WaitingCallback,
): Promise<ClusterFactsWithoutAgents> {
  const factsOrOutage = await pollUntil(
    timeoutSeconds,
    () => catchTransientOutage(discoverCluster(ctx)),
    factsOrOutage => 'value' in factsOrOutage,
    { onRetry: (_, secondsLeft) => onWaiting('all masters to be healthy', secondsLeft) },
  )
  if ('value' in factsOrOutage) return factsOrOutage.value
  throw new DcosctlError('REFUSED', {
    what: `--way stopped needs all masters to be healthy, and they are not: ${errorMessage(factsOrOutage.outageError).replace(/\.$/, '')}.`,
    state: 'Nothing was changed.',
    next: [
      suggest`find out more:  dcosctl check`,
      suggest`or take a backup without stopping anything:  dcosctl backup`,
    ],
    cause: factsOrOutage.outageError,
  })
}

/**
 * Returns the result, or the error if it is a transient outage.
 * @throws any other error
 */
export async function catchTransientOutage<T>(
  clusterQueryPromise: Promise<T>,
): Promise<{ readonly value: T } | { readonly outageError: unknown }> {
  try {
    return { value: await clusterQueryPromise }
  } catch (error) {
    if (isTransientOutage(error)) return { outageError: error }
    throw error
  }
}

/**
 * Returns a context without the masters that can't be used, and the list of those masters.
 * @param neededServices `zookeeper` keeps masters on which only Mesos is down
 * @throws the error of a doubtful host key or a wrong machine; a master's lasting trouble if no master is left
 */
export async function excludeUnavailableMasters(ctx: ClusterContext, neededServices: 'both' | 'zookeeper' = 'both') {
  const troubles = await Promise.all(listMasterNames(ctx).map(name => findMasterTrouble(ctx, name, neededServices)))
  const unavailable = troubles.flatMap(trouble => trouble?.master ?? [])
  const upMasters = ctx.file.masters.filter(({ name }) => !unavailable.some(master => master.name === name))
  const lastingError = troubles.flatMap(trouble => trouble?.errors ?? []).find(error => !isTransientOutage(error))
  if (upMasters.length === 0 && lastingError) throw lastingError
  return { ctx: { ...ctx, file: { ...ctx.file, masters: upMasters } }, unavailable }
}

/** Returns why the master is unavailable, or undefined if it is healthy. */
async function findMasterTrouble(ctx: ClusterContext, name: NodeName, neededServices: 'both' | 'zookeeper') {
  const toTrouble = (errors: readonly unknown[], state: Pick<UnavailableMaster, 'isReached' | 'isInQuorum'>) => ({
    errors,
    master: { name, reason: errors.map(errorMessage).join('; '), ...state } satisfies UnavailableMaster,
  })
  const hostErrors = await listErrors(fetchNodeStatus(ctx, name, maxNodeStatusAgeForPlanningMs), isTroubleOfOneMaster)
  if (hostErrors.length > 0) return toTrouble(hostErrors, { isReached: false, isInQuorum: false })
  const [zookeeperErrors, mesosErrors] = await Promise.all([
    listErrors(fetchZookeeperState(ctx, name), isTroubleOfOneMaster),
    neededServices === 'both' ? listErrors(getMasterHealth(ctx, name), isTransientOutage) : [],
  ])
  const errors = [...zookeeperErrors, ...mesosErrors]
  const state = { isReached: !zookeeperErrors.some(isConnectionFailure), isInQuorum: zookeeperErrors.length === 0 }
  return errors.length === 0 ? undefined : toTrouble(errors, state)
}

/** Returns the error of the query, if it has one. @throws an error that is not tolerated */
const listErrors = (query: Promise<unknown>, isTolerated: (error: unknown) => boolean): Promise<readonly unknown[]> =>
  query.then(
    () => [],
    (error: unknown) => (isTolerated(error) ? [error] : Promise.reject(error)),
  )

/** These cast doubt on the cluster file or the way to the cluster, and so on the other masters too. */
const refusals = [HostKeyUnknownError, HostKeyChangedError, WrongMachineError, OtherClusterIdError]

const isTroubleOfOneMaster = (error: unknown): boolean =>
  isTransientOutage(error) ||
  ((error instanceof DcosctlError || error instanceof OperationError) &&
    ![...refusals, NodeOperationCancelledError].some(Refusal => error instanceof Refusal))

const isLoginRequiredError = (error: unknown): boolean =>
  error instanceof NoLeaderError
    ? error.queryErrors.some(isLoginRequiredError)
    : error instanceof UnexpectedResponseError && [401, 403].includes(error.status)

/**
 * Collects the facts for a backup even if Mesos, Marathon, Metronome or the bootstrap host fails. Uses only the masters with a
 * working ZooKeeper.
 * @throws DcosctlError REFUSED if one of them can't answer
 */
export async function discoverDespiteMissingLeaders(ctxWithAllMasters: ClusterContext) {
  const { ctx, unavailable } = await excludeUnavailableMasters(ctxWithAllMasters, 'zookeeper')
  const failureByService: { [S in 'mesos' | 'marathon' | 'metronome']?: string } = {}
  const noteFailure = (service: keyof typeof failureByService) => (error: unknown) => {
    if (isLoginRequiredError(error)) failureByService[service] = 'the service requires a login'
    else if (!isTransientOutage(error)) failureByService[service] = errorMessage(error)
    return undefined
  }
  const marathonLeader = await findMarathonLeader(ctx).catch(noteFailure('marathon'))
  const masters = await Promise.all(
    listMasterNames(ctx).map(async (name): Promise<MasterFacts> => {
      const [{ version }, { mode }] = await Promise.all([fetchNodeStatus(ctx, name), fetchZookeeperState(ctx, name)])
      const health = await getMasterHealth(ctx, name).catch(noteFailure('mesos'))
      return { name, version, leads: listServicesLedByMaster(mode, health?.state, marathonLeader?.node === name) }
    }),
  )
  const hasLeader = (service: ServiceWithLeader) => masters.some(master => master.leads.includes(service))
  const leadsByNode = new Map(masters.map(master => [master.name, master.leads]))
  const { holds, hasMetronome } =
    listMasterNames(ctx).length === 0
      ? noComponents
      : await discoverAvailableComponents(ctx, leadsByNode, hasLeader('mesos'), noteFailure('metronome'))
  const leaderlessServices = [
    ...(['mesos', 'marathon'] as const).filter(service => !hasLeader(service)),
    ...(hasMetronome ? [] : ['metronome' as const]),
  ]
  return { facts: { cluster: ctx.file.cluster, masters, holds, leaderlessServices, failureByService }, unavailable }
}

const noComponents = { holds: { from: {}, absent: [] }, hasMetronome: true }

/**
 * Leaves out components that need a missing leader. `hasMetronome` is true if Metronome has a leader or is not
 * installed.
 */
async function discoverAvailableComponents(
  ctx: ClusterContext,
  leadsByNode: ReadonlyMap<NodeName, readonly ServiceWithLeader[]>,
  hasMesosLeader: boolean,
  noteFailure: (error: unknown) => undefined,
) {
  const { from: nodeByComponent, absent } = await discoverComponentsToBackUp(ctx, leadsByNode, true)
  const { overlay, metronome: metronomeNode, ...otherSources } = nodeByComponent
  const metronomeLeader = metronomeNode && (await findMetronomeLeader(ctx).catch(noteFailure))
  const componentSources: OptionalComponentSources = {
    from: {
      ...otherSources,
      ...(overlay !== undefined && hasMesosLeader ? { overlay } : {}),
      ...(metronomeLeader && { metronome: metronomeLeader.node }),
    },
    absent: [
      ...absent,
      ...(overlay !== undefined && !hasMesosLeader
        ? [{ what: 'overlay state', why: 'no leading Mesos master answers' }]
        : []),
    ],
  }
  return { holds: componentSources, hasMetronome: metronomeNode === undefined || metronomeLeader !== undefined }
}
