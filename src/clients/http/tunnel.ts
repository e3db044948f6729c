// Tunnels through a proxy. It is loaded only when one is needed.
import type { Socket } from 'node:net'
import { HttpsProxyAgent } from 'https-proxy-agent'
import { errorMessage } from '../../base/errors.ts'
import { type ProxyServer, proxyLoginHeader, RouteClosedError, routeTimeoutMs } from './routes.ts'

/** The library passes a refusal of CONNECT on as if the server had answered. This agent throws RouteClosedError. */
export class TunnelAgent extends HttpsProxyAgent<string> {
  constructor(proxy: ProxyServer) {
    // The login goes as a header, because the library prints the URL if DEBUG is set.
    super(proxy.url, { keepAlive: true, headers: proxyLoginHeader(proxy) })
    this.connectOpts = { ...this.connectOpts, timeout: routeTimeoutMs, noDelay: true }
  }

  override async connect(...[request, options]: Parameters<HttpsProxyAgent<string>['connect']>): Promise<Socket> {
    let status: number | undefined
    request.once('proxyConnect', ({ statusCode }: { readonly statusCode: number }) => {
      status = statusCode
    })
    const socket = await super.connect(request, options).catch((cause: unknown) => {
      throw new RouteClosedError(errorMessage(cause), { status })
    })
    if (status === 200) return socket.setTimeout(0)
    socket.destroy()
    throw new RouteClosedError('CONNECT was refused', { status })
  }
}
