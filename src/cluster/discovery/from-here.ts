// Whether a port of a master answers this machine without SSH and without a login, as it would answer anybody in its network.

import { request } from 'node:http'
import { logged } from '../../base/debug-log.ts'
import type { NodeName } from '../../plan/types.ts'
import type { World } from '../context/world.ts'

const timeoutMs = 3_000

/** Asks with a GET that changes nothing. False too where a firewall drops the question. */
export async function answersAnybody(
  { nodes }: Pick<World, 'nodes'>,
  master: NodeName,
  port: number,
  path: string,
): Promise<boolean> {
  const address = nodes.get(master)?.address
  if (address === undefined) return false
  const { promise, resolve } = Promise.withResolvers<boolean>()
  const asked = request({ host: address, port, path, timeout: timeoutMs, signal: AbortSignal.timeout(timeoutMs) })
  asked.on('response', ({ statusCode }) => resolve(statusCode === 200))
  asked.on('timeout', () => resolve(false))
  asked.on('error', () => resolve(false))
  asked.end()
  const operation = { kind: 'http', node: master, purpose: `GET :${port}${path} without SSH` } as const
  return logged(
    operation,
    () => promise,
    isOpen => (isOpen ? 'open' : 'closed'),
  ).finally(() => asked.destroy())
}
