// Opens the client port of a server in a container, and of one that is reached `via` another machine.

import { execFile } from 'node:child_process'
import { withVariables } from '../../base/shell/script.ts'
import { NodeUnreachableError } from '../../clients/ssh/errors.ts'
import type { ZookeeperAddress } from '../../formats/zookeeper/connection-string.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ContainerReference, Via } from '../config/schema.ts'
import { type ContainerHost, connectToOwnAddress, fetchContainerNetwork } from '../ensemble/container/own-address.ts'
import { connectDirectly } from './client-port.ts'
import type { ContextWithSshHosts, ZookeeperClientPort } from './cluster-kind.ts'

/** Runs every script as the user of dcosctl. */
export const thisMachine: ContainerHost = {
  name: 'localhost',
  run: (script, { variables = {}, args = [], timeoutMs }) =>
    new Promise(resolve => {
      // Cron's PATH is short.
      const env = {
        ...process.env,
        LC_ALL: 'C',
        PATH: `${process.env.PATH ?? '/usr/bin:/bin'}:/usr/local/bin:/usr/sbin:/snap/bin`,
      }
      const options = { env, timeout: timeoutMs, maxBuffer: 4 * 1024 * 1024 }
      execFile(
        '/bin/sh',
        ['-c', withVariables(script, variables), 'dcosctl', ...args],
        options,
        (error, stdout, stderr) =>
          resolve({ exit: typeof error?.code === 'number' ? error.code : error ? 124 : 0, stdout, stderr }),
      ).stdin?.end()
    }),
  connect: (port, { address = '127.0.0.1', timeoutMs }) =>
    connectDirectly('localhost', { host: address, port }, timeoutMs),
}

/** Its name in `ctx.hosts`, which no server can have. */
export const getViaHostName = ({ host, port }: Via): string => `the host ${host}${port ? `:${port}` : ''}`

export const logInVia = async ({ hosts }: ContextWithSshHosts, via: Via): Promise<ContainerHost> =>
  via.host === undefined ? thisMachine : hosts.host(getViaHostName(via))

/** A published port comes first, because the host can't reach every kind of network. */
export function createViaClientPort(
  ctx: ContextWithSshHosts,
  { host: serverHost, port }: ZookeeperAddress,
  via: Via,
): ZookeeperClientPort {
  const { container } = via
  async function connect(timeoutMs: number, mayUseProxy: boolean) {
    const host = await logInVia(ctx, via)
    if (!container) return host.connect(port, { timeoutMs, address: serverHost })
    const network = await fetchContainerNetwork(host, container)
    const published = mayUseProxy && network.publishedPorts.get(port)
    return published
      ? host.connect(published.port, { timeoutMs, address: published.address ?? '127.0.0.1' })
      : connectToOwnAddress(host, network, port, timeoutMs)
  }
  return {
    port,
    hostNames: [serverHost, via.host ?? thisMachine.name],
    connect: timeoutMs => connect(timeoutMs, true),
    ...(container && { connectPastProxy: timeoutMs => connect(timeoutMs, false) }),
  }
}

/** Adds the way by its own address to the port of a member in a container. */
export function withOwnAddress(
  { hosts }: ContextWithSshHosts,
  node: NodeName,
  { published = true, ...reference }: ContainerReference & { readonly published?: boolean | undefined },
  tunnelled: ZookeeperClientPort,
): ZookeeperClientPort {
  async function connect(timeoutMs: number) {
    const host = await hosts.host(node)
    const network = await fetchContainerNetwork(host, reference)
    const ownPort = published
      ? [...network.publishedPorts].find(([, { port }]) => port === tunnelled.port)?.[0]
      : tunnelled.port
    if (ownPort !== undefined) return connectToOwnAddress(host, network, ownPort, timeoutMs)
    throw new NodeUnreachableError(node, {
      what: `${reference.name} does not publish port ${tunnelled.port}`,
      next: [],
    })
  }
  return published ? { ...tunnelled, connectPastProxy: connect } : { ...tunnelled, connect, connectOtherWay: connect }
}
