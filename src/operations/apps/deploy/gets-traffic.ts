// Checks that Marathon-LB sends traffic to one app, and no longer to the drained one.

import { Failed } from '../../../base/errors.ts'
import { listSome } from '../../../base/text/list-some.ts'
import type { Service } from '../../../clients/http/service.ts'
import { runningTasks } from '../../../clients/marathon/apps.ts'
import {
  type HaproxyServer,
  haproxyServers,
  hasOldConnections,
  isServerOf,
} from '../../../clients/marathon/load-balancer.ts'
import { serviceOn, type World } from '../../../cluster/context/world.ts'
import { leadingMarathon } from '../../../cluster/discovery/marathon.ts'
import { discoverAgents } from '../../../cluster/discovery/mesos-leader.ts'
import type { Ask } from '../../../cluster/gates/checker.ts'

type Tasks = Awaited<ReturnType<typeof runningTasks>>

export const getsTraffic: Ask<'gets-traffic'> = async ({ app, instances, drained, balancers }, world) => {
  const { marathon } = await leadingMarathon(world)
  const [to, from, ...running] = await Promise.all([
    runningTasks(marathon, app),
    drained === null ? [] : runningTasks(marathon, drained),
    ...balancers.map(id => runningTasks(marathon, id)),
  ])
  const asked = await Promise.all(
    (await balancersOn(world, running.flat())).map(balancer => traffic(balancer, to, from)),
  )
  const serving = asked.filter(({ knows }) => knows)
  const wanted = `${instances} of ${app} get traffic${drained === null ? '' : `, nothing is left on ${drained}`}`
  if (serving.length === 0) return { well: false, saw: `no Marathon-LB sends traffic to ${app}`, wanted }
  const trouble = serving.flatMap(({ says, up, inUse, connections, hasOld }) => [
    ...(up < instances ? [`${says} sends traffic to ${up} of ${app}`] : []),
    ...(inUse > 0 ? [`${says} still sends traffic to ${inUse} of ${drained}`] : []),
    ...(inUse === 0 && connections > 0 ? [`${says} has ${connections} connections to ${drained}`] : []),
    ...(drained !== null && hasOld ? [`${says} has connections from before its last change`] : []),
  ])
  if (trouble.length === 0) return { well: true, saw: wanted, wanted }
  return { well: false, saw: listSome(trouble, '; '), wanted }
}

/**
 * Returns a client for each Marathon-LB task.
 * @throws Error if a task runs on an agent that Mesos does not list
 */
async function balancersOn(world: World, tasks: Tasks): Promise<readonly Service[]> {
  const agents = await discoverAgents(world)
  return tasks.map(({ agent, host }) => {
    const found = agents.find(({ id }) => id === agent)
    if (!found) throw new Failed(`the agent of the Marathon-LB on ${host} is not registered`)
    return serviceOn(world, found.name, 'balancer')
  })
}

async function traffic(balancer: Service, to: Tasks, from: Tasks) {
  const [servers, hasOld] = await Promise.all([haproxyServers(balancer), hasOldConnections(balancer)])
  const of = (tasks: Tasks) => tasks.map(task => serversOf(servers, task)).filter(own => own.length > 0)
  const old = of(from).flat()
  return {
    says: balancer.says,
    hasOld,
    /** A balancer only serves the app groups that it was started for. */
    knows: of(to).length + old.length > 0,
    up: of(to).filter(own => own.every(({ is }) => is === 'up')).length,
    inUse: old.filter(({ is }) => is !== 'out').length,
    connections: old.reduce((sum, { connections }) => sum + connections, 0),
  }
}

const serversOf = (servers: readonly HaproxyServer[], { host, ports }: Tasks[number]): readonly HaproxyServer[] =>
  servers.filter(server => ports.some(port => isServerOf(server, host, port)))
