// Connects to a server at its container's own address, where no proxy answers in its place.
import type { Duplex } from 'node:stream'
import { NodeUnreachableError, PortClosedError } from '../../../clients/ssh/errors.ts'
import type { Host } from '../../../clients/ssh/host.ts'
import type { ContainerReference } from '../../config/schema.ts'
import type { Container } from './facts.ts'
import { fetchContainer } from './inspect.ts'

export type ContainerHost = Pick<Host, 'name' | 'run' | 'connect'>

/**
 * Returns the container that has the server's network. Call it for each connection, because the runtime gives the
 * address of a stopped container to the next one.
 * @throws PortClosedError if it does not run, NodeUnreachableError if the runtime can't be asked
 */
export async function fetchContainerNetwork(host: ContainerHost, reference: ContainerReference): Promise<Container> {
  const { runtime, name } = reference
  const container = await fetchContainer(host, 'root', reference)
  if ('reason' in container && !container.isGone)
    throw new NodeUnreachableError(host.name, {
      what: `${runtime} on ${host.name} does not show the container ${name}: ${container.reason}`,
      next: [`make sure that ${runtime} runs there, and that the login user may use it`],
    })
  if ('reason' in container || !container.isRunning)
    throw new PortClosedError(host.name, { what: `the container ${name} does not run` })
  return container.networkOwner ? fetchContainerNetwork(host, { runtime, name: container.networkOwner }) : container
}

/** @throws PortClosedError only if every address refuses, since the server may listen on one alone */
export async function connectToOwnAddress(
  host: ContainerHost,
  { name, addresses, hasHostNetwork }: Container,
  port: number,
  timeoutMs: number,
): Promise<Duplex> {
  const errors: unknown[] = []
  for (const address of hasHostNetwork ? ['127.0.0.1'] : addresses) {
    const socket = await host.connect(port, { timeoutMs, address }).catch((error: unknown) => void errors.push(error))
    if (socket) return socket
  }
  throw (
    errors.find(error => !(error instanceof PortClosedError)) ??
    errors[0] ??
    new NodeUnreachableError(host.name, {
      what: `the container ${name} has no IPv4 address`,
      next: [`publish its port ${port}; 127.0.0.1:${port}:${port} is enough`],
    })
  )
}
