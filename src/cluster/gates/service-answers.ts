// Checks whether one service on one node answers at all: healthy or not, leading or not.
import { because } from '../../base/errors.ts'
import { PortClosed, TimeLimitPassed } from '../../clients/ssh/errors.ts'
import type { OneService } from '../../plan/actions.ts'
import type { NodeName } from '../../plan/types.ts'
import { serviceOn, type World } from '../context/world.ts'
import { serverState, WaitsForQuorum, ZooKeeperDown } from '../discovery/zookeeper-server.ts'
import type { Ask } from './checker.ts'

export const serviceAnswers: Ask<'service-answers'> = async ({ node, service, answers }, world) => {
  const silence = await silenceOf(world, node, service)
  const [saw, wanted] = [silence ?? 'it answers', answers ? 'an answer' : 'no answer']
  if (answers === (silence === undefined)) return { well: true, saw, wanted }
  const safely = `if you still want to, restart all its services, with health checks:  dcosctl node restart ${node} --reason '…'`
  return { well: false, saw, wanted, remedy: answers ? 'find the cause:  dcosctl status' : safely }
}

/**
 * Returns why the service does not answer, or undefined if it does.
 * @throws if the node can't be reached
 */
async function silenceOf(world: World, node: NodeName, service: OneService): Promise<string | undefined> {
  await world.hosts.host(node)
  try {
    if (service === 'zookeeper') await serverState(world, node)
    else await serviceOn(world, node, service).ask({ path: service === 'marathon' ? '/ping' : '/metrics/snapshot' })
    return undefined
  } catch (error) {
    if (error instanceof WaitsForQuorum) return undefined
    if ([PortClosed, TimeLimitPassed, ZooKeeperDown].some(kind => error instanceof kind)) return because(error)
    throw error
  }
}
