// Chooses the agent that opens a route's connections.
import http from 'node:http'
import https from 'node:https'
import net from 'node:net'
import { urlToDestination } from './proxy-variables.ts'
import { type OutboundRoute, openSocket } from './routes.ts'

/** Creates a keep-alive agent for `http.request` or `https.request`. Without a route, it is Node's own. */
export async function createRouteAgent(protocol: string, route: OutboundRoute | undefined): Promise<http.Agent> {
  if (route?.kind === 'tunnel') return new (await import('./tunnel.ts')).TunnelAgent(route.proxy)
  const isTls = protocol === 'https:'
  const httpAgent: http.Agent = new (isTls ? https : http).Agent({ keepAlive: true })
  if (route)
    httpAgent.createConnection = ({ host, port }, onSocketReady) => {
      const socketPromise =
        route.kind === 'direct'
          ? openSocket({ host: host ?? '', port: Number(port), isTls })
          : openSocket(urlToDestination(route.proxy.url))
      socketPromise.then(
        socket => onSocketReady?.(null, socket),
        error => onSocketReady?.(error, new net.Socket()),
      )
      return undefined
    }
  return httpAgent
}
