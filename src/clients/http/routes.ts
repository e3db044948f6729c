// The routes that lead to a server when the environment names a proxy.
import { once } from 'node:events'
import net, { type Socket } from 'node:net'
import { unescape as percentDecoded } from 'node:querystring'
import tls from 'node:tls'
import { errorMessage, OperationError } from '../../base/errors.ts'
import type { OutboundDestination } from './proxy-variables.ts'

export interface ProxyServer {
  /** Without a user or password. */
  readonly url: URL
  /** The value of Proxy-Authorization. */
  readonly authorization: string | undefined
}

/** `forward` hands the request itself to the proxy, `tunnel` asks it for CONNECT, and `direct` leaves it out. */
export type OutboundRoute =
  { readonly kind: 'forward' | 'tunnel'; readonly proxy: ProxyServer } | { readonly kind: 'direct' }

/** A route gave no connection, so nothing was sent on it. The message omits the destination, which may be secret. */
export class RouteClosedError extends OperationError {
  /** The proxy's answer to CONNECT, if it gave one. */
  readonly status: number | undefined

  constructor(reason: string, { status, cause }: { readonly status?: number | undefined; readonly cause?: unknown }) {
    super(reason, { cause })
    this.status = status
  }
}

/** The time limit for each route. Callers allow ten seconds for the proxy and the direct route together. */
export const routeTimeoutMs = 4500
const handshakeTimeoutMs = 10_000

export const proxyLoginHeader = ({ authorization }: ProxyServer): Readonly<Record<string, string>> =>
  authorization ? { 'proxy-authorization': authorization } : {}

/** Returns the path and the additional headers of a request. A proxy that forwards it needs the whole URL. */
export function addressRequest(
  route: OutboundRoute | undefined,
  { method, host, path }: { readonly method: string; readonly host: string; readonly path: string },
): { readonly path: string; readonly routeHeaders: Readonly<Record<string, string>> } {
  if (route?.kind !== 'forward') return { path, routeHeaders: {} }
  // A cache must not answer for the server. On a PUT, S3 would store this header with the object.
  const noCacheHeader = /^(GET|HEAD)$/.test(method) && { 'cache-control': 'no-cache' }
  return { path: `http://${host}${path}`, routeHeaders: { ...proxyLoginHeader(route.proxy), ...noCacheHeader } }
}

/**
 * Connects and, for TLS, verifies the server's certificate.
 * @throws RouteClosedError, or Node's error for a certificate
 */
export async function openSocket({ host, port, isTls }: OutboundDestination): Promise<Socket> {
  const socket = await ready(net.connect({ host, port, noDelay: true }), 'connect', routeTimeoutMs).catch(cause => {
    throw new RouteClosedError(errorMessage(cause), { cause })
  })
  // RFC 6066 allows no IP address as a server name.
  const servername = net.isIP(host) ? '' : host
  return isTls ? ready(tls.connect({ socket, host, servername }), 'secureConnect', handshakeTimeoutMs) : socket
}

async function ready(socket: Socket, readyEvent: 'connect' | 'secureConnect', timeoutMs: number): Promise<Socket> {
  const timedOut = () => Object.assign(new OperationError('no answer in time'), { code: 'ETIMEDOUT' })
  const timeoutTimer = setTimeout(() => socket.destroy(timedOut()), timeoutMs)
  await once(socket, readyEvent).finally(() => clearTimeout(timeoutTimer))
  return socket
}

/** Returns `user:password` of a URL, if it has any. */
export const getUrlLogin = ({ username, password }: URL): string | undefined =>
  username || password ? percentDecoded(`${username}:${password}`) : undefined

export const toBasicAuthorization = (login: string): string => `Basic ${Buffer.from(login).toString('base64')}`
