// Checks whether a master's port answers this machine without SSH or a login, and so is open to its whole network.

import { request } from 'node:http'
import { runAndLogOperation } from '../../base/debug-log.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'

const timeoutMs = 3_000

/** Sends a harmless GET, and returns true on status 200. Also returns false if a firewall drops the request. */
export async function isPortOpenWithoutLogin(
  { nodes }: Pick<ClusterContext, 'nodes'>,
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
  return runAndLogOperation(
    operation,
    () => promise,
    isOpen => (isOpen ? 'open' : 'closed'),
  ).finally(() => asked.destroy())
}
