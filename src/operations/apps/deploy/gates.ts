// The gates of a deployment: the apps run, Marathon-LB sends them traffic, and the operator agrees to a canary.

import { OperationError } from '../../../base/errors.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { HttpService } from '../../../clients/http/service.ts'
import { fetchRunningTasks } from '../../../clients/marathon/apps.ts'
import {
  fetchHaproxyServers,
  type HaproxyServer,
  hasOldHaproxyProcess,
  isHaproxyServerForTask,
} from '../../../clients/marathon/load-balancer.ts'
import { describeUnhealthyApps } from '../../../clients/marathon/unhealthy-apps.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import { discoverAgents } from '../../../cluster/discovery/mesos/mesos-leader.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { atThisGate } from '../../../plan/override.ts'
import { failVerdict, passVerdict } from '../../../plan/verdict.ts'

export const appsSettledCheck: GateCheck<'apps-settled'> = async ({ apps, pods, onlyWarns }, ctx) => {
  const { marathon } = await findMarathonLeader(ctx)
  const unhealthyTexts = await describeUnhealthyApps(marathon, { apps, pods })
  const expected = 'all instances healthy, no deployment running'
  if (unhealthyTexts.length === 0) return passVerdict(`${apps.length + pods.length} running`, expected)
  return {
    passed: false,
    observed: formatShortList(unhealthyTexts, '; '),
    expected,
    suggestion: suggest`find out why:  dcos marathon app show ID`,
    ...(onlyWarns ? { waiting: 'only-warns', down: unhealthyTexts } : atThisGate(unhealthyTexts)),
  }
}

type Tasks = Awaited<ReturnType<typeof fetchRunningTasks>>

export const getsTrafficCheck: GateCheck<'gets-traffic'> = async (
  { app, instances, drained: oldAppId, balancers: balancerAppIds },
  ctx,
) => {
  const { marathon } = await findMarathonLeader(ctx)
  const [newTasks, oldTasks, ...balancerTasks] = await Promise.all([
    fetchRunningTasks(marathon, app),
    oldAppId === null ? [] : fetchRunningTasks(marathon, oldAppId),
    ...balancerAppIds.map(marathonLbAppId => fetchRunningTasks(marathon, marathonLbAppId)),
  ])
  const trafficPerBalancer = await Promise.all(
    (await findBalancerServices(ctx, balancerTasks.flat())).map(balancer => readTraffic(balancer, newTasks, oldTasks)),
  )
  const servingBalancerReports = trafficPerBalancer.filter(({ servesEitherApp }) => servesEitherApp)
  const expected = `${instances} of ${app} get traffic${oldAppId === null ? '' : `, nothing is left on ${oldAppId}`}`
  if (servingBalancerReports.length === 0) return failVerdict(`no Marathon-LB sends traffic to ${app}`, expected)
  const trafficProblems = servingBalancerReports.flatMap(({ balancerLabel, up, oldInUse, connections, hasOld }) => [
    ...(up < instances ? [`${balancerLabel} sends traffic to ${up} of ${app}`] : []),
    ...(oldInUse > 0 ? [`${balancerLabel} still sends traffic to ${oldInUse} of ${oldAppId}`] : []),
    ...(oldInUse === 0 && connections > 0 ? [`${balancerLabel} has ${connections} connections to ${oldAppId}`] : []),
    ...(oldAppId !== null && hasOld ? [`${balancerLabel} has connections from before its last change`] : []),
  ])
  if (trafficProblems.length === 0) return passVerdict(expected, expected)
  return { passed: false, observed: formatShortList(trafficProblems, '; '), expected, ...atThisGate(trafficProblems) }
}

/**
 * Returns a client for each Marathon-LB task.
 * @throws Error if a task runs on an agent that Mesos does not list
 */
async function findBalancerServices(ctx: ClusterContext, marathonLbTasks: Tasks): Promise<readonly HttpService[]> {
  const agents = await discoverAgents(ctx)
  return marathonLbTasks.map(({ agent: agentId, host }) => {
    const hostingAgent = agents.find(({ id }) => id === agentId)
    if (!hostingAgent) throw new OperationError(`the agent of the Marathon-LB on ${host} is not registered`)
    return createNodeServiceHttpClient(ctx, hostingAgent.name, 'balancer')
  })
}

async function readTraffic(lbClient: HttpService, newTasks: Tasks, oldTasks: Tasks) {
  const [haproxyServers, hasOldLb] = await Promise.all([fetchHaproxyServers(lbClient), hasOldHaproxyProcess(lbClient)])
  const listServersPerTask = (tasks: Tasks) =>
    tasks.map(task => findTaskServers(haproxyServers, task)).filter(taskHaproxyServers => taskHaproxyServers.length > 0)
  const oldTaskHaproxyServers = listServersPerTask(oldTasks).flat()
  return {
    balancerLabel: lbClient.label,
    hasOld: hasOldLb,
    /** True if this Marathon-LB serves either app. Each one serves only the app groups that it was started for. */
    servesEitherApp: listServersPerTask(newTasks).length + oldTaskHaproxyServers.length > 0,
    up: listServersPerTask(newTasks).filter(taskServers => taskServers.every(({ state }) => state === 'up')).length,
    oldInUse: oldTaskHaproxyServers.filter(({ state }) => state !== 'out').length,
    connections: oldTaskHaproxyServers.reduce((total, { connectionCount }) => total + connectionCount, 0),
  }
}

const findTaskServers = (servers: readonly HaproxyServer[], { host, ports }: Tasks[number]): readonly HaproxyServer[] =>
  servers.filter(haproxyServer => ports.some(taskPort => isHaproxyServerForTask(haproxyServer, host, taskPort)))

export const operatorAgreesCheck: GateCheck<'operator-agrees'> = async ({ app, canary, instances, of }) =>
  failVerdict(
    `${instances} of ${of} instances run the new version, as ${canary}`,
    'your decision',
    suggest`or return to the old one:  dcosctl run abandon --reason '…' && dcosctl apps rollback ${app}`,
  )
