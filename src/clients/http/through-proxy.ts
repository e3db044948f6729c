// Sends a request on one route through a proxy, and says whether the proxy has failed.
import { hasErrorCode } from '../../base/errors.ts'
import type { ProxyLogin } from './proxy-login.ts'
import type { OutboundDestination } from './proxy-variables.ts'
import { type OutboundRoute, openSocket, RouteClosedError, routeTimeoutMs } from './routes.ts'

export interface OutboundAnswer {
  readonly status: number
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, unknown>>
  discard(): void
}

/** Sends the request. It is called again for each route that is tried; without a proxy, `route` is undefined. */
export type Send<T> = (route: OutboundRoute | undefined, signal: AbortSignal) => Promise<T>

export interface ProxyFailure {
  readonly reason: string
  /** True if the proxy does not allow the method, and so may do nothing but CONNECT. */
  readonly refusesForwarding?: boolean
  /** Set if the trouble is the login, so that another attempt can't help. */
  readonly loginRemedy?: string
}

interface ProxyAttempt {
  readonly kind: 'forward' | 'tunnel'
  readonly destination: OutboundDestination
  readonly proxyUrl: URL
  readonly login: ProxyLogin | undefined
  /** True until the server has answered on this route. */
  readonly isUntried: boolean
  readonly signal: AbortSignal
}

/** The answers of a proxy that does not forward, can't reach the server, or is a captive portal. */
export const gatewayStatuses: ReadonlySet<number> = new Set([405, 502, 503, 504, 511])

export async function sendThroughProxy<T extends OutboundAnswer>(
  { kind, destination, proxyUrl, login, isUntried, signal }: ProxyAttempt,
  send: Send<T>,
): Promise<{ readonly answer: T } | ProxyFailure> {
  const theProxy = `the proxy ${proxyUrl.host}`
  const answered = (status: number): ProxyFailure => {
    if (status !== 407) return { reason: `${theProxy} answered ${status}` }
    if (!login) return { reason: `${theProxy} answered 407 (it wants a login)`, loginRemedy: addLogin }
    login.isRefused = true
    const loginRemedy = `correct the login in ${login.source}`
    return { reason: `${theProxy} refuses ${login.describe()}`, loginRemedy }
  }
  // A proxy may refuse a login for one server, and accept it for another.
  if (isUntried && login?.isRefused) return answered(407)
  const watchdog = isUntried && kind === 'forward' ? watchForSilence(destination) : undefined
  try {
    const route = { kind, proxy: { url: new URL(proxyUrl.origin), authorization: login?.getAuthorization() } }
    const answer = await send(route, watchdog ? AbortSignal.any([signal, watchdog.signal]) : signal)
    const { status, headers } = answer
    const isOwnAnswer = status === 407 || 'x-squid-error' in headers
    const isGatewayFailure = kind === 'forward' && isUntried && gatewayStatuses.has(status) && !headers['retry-after']
    if (!isOwnAnswer && !isGatewayFailure) return { answer }
    answer.discard()
    if (isOwnAnswer) return answered(status)
    return { reason: `${theProxy}, or the server behind it, answered ${status}`, refusesForwarding: status === 405 }
  } catch (error) {
    if (signal.aborted) throw error
    if (error instanceof RouteClosedError)
      return error.status === undefined ? { reason: `${theProxy} failed (${error.message})` } : answered(error.status)
    if (watchdog?.signal.aborted) return { reason: `${theProxy} failed (no answer in time)` }
    // A proxy may refuse by hanging up. Once a route has worked, the caller decides about a retry.
    if (!isUntried || !(kind === 'forward' || hasErrorCode(error, 'ECONNRESET', 'EPIPE'))) throw error
    return { reason: `${theProxy} failed (${getErrorCode(error) ?? 'no answer'})` }
  } finally {
    watchdog?.stop()
  }
}

const addLogin = 'put USER:PASSWORD into a file, and name that in the cluster file as proxy.login'

/**
 * Aborts a forwarded request that gets no answer while the server can be reached directly. A proxy can take minutes to
 * admit that it has no route.
 */
function watchForSilence(destination: OutboundDestination): { readonly signal: AbortSignal; stop(): void } {
  const abortController = new AbortController()
  let isStopped = false
  const directProbeTimer = setTimeout(async () => {
    const directProbeSocket = await openSocket(destination).catch(() => undefined)
    directProbeSocket?.destroy()
    if (directProbeSocket && !isStopped) abortController.abort()
  }, routeTimeoutMs)
  return {
    signal: abortController.signal,
    stop() {
      isStopped = true
      clearTimeout(directProbeTimer)
    },
  }
}

export const getErrorCode = (error: unknown): string | undefined =>
  error instanceof Error && 'code' in error ? String(error.code) : undefined
