// Sends a request on one route through a proxy, and says whether the proxy has failed.
import { hasErrorCode } from '../../base/errors.ts'
import type { ProxyLogin } from './proxy-login.ts'
import type { OutboundDestination } from './proxy-variables.ts'
import { type OutboundRoute, openSocket, RouteClosedError, routeTimeoutMs } from './routes.ts'

export interface OutboundAnswer {
  readonly status: number
  /** The names of the headers are in lower case. */
  readonly headers: Readonly<Record<string, unknown>>
  discard(): void
}

/** Sends the request, and is called again for each route that is tried; without a proxy, `route` is undefined. */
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

type Watchdog = ReturnType<typeof watchForSilence>

/**
 * Returns the server's answer, or the reason why the proxy has failed.
 * @throws the error of `send`, if the proxy is not to blame for it
 */
export async function sendThroughProxy<T extends OutboundAnswer>(
  attempt: ProxyAttempt,
  send: Send<T>,
): Promise<{ readonly answer: T } | ProxyFailure> {
  const { kind, destination, proxyUrl, login, isUntried, signal } = attempt
  // A refused login is still sent on a route that has worked: a proxy may refuse it for one server only.
  if (isUntried && login?.isRefused) return recordRefusal(attempt, 407)

  const watchdog = isUntried && kind === 'forward' ? watchForSilence(destination) : undefined
  try {
    const route = { kind, proxy: { url: new URL(proxyUrl.origin), authorization: login?.getAuthorization() } }
    const answer = await send(route, watchdog ? AbortSignal.any([signal, watchdog.signal]) : signal)
    return judgeAnswer(attempt, answer)
  } catch (error) {
    const failure = blameProxy(attempt, error, watchdog)
    if (!failure) throw error
    return failure
  } finally {
    watchdog?.stop()
  }
}

const nameProxy = ({ proxyUrl }: ProxyAttempt): string => `the proxy ${proxyUrl.host}`

/** Passes on an answer of the server, and discards one that shows a failure of the proxy. */
function judgeAnswer<T extends OutboundAnswer>(
  attempt: ProxyAttempt,
  answer: T,
): { readonly answer: T } | ProxyFailure {
  const { status, headers } = answer
  const isFromProxy = status === 407 || 'x-squid-error' in headers
  if (isFromProxy) {
    answer.discard()
    return recordRefusal(attempt, status)
  }

  if (!mayBeGatewayFailure(attempt, answer)) return { answer }
  answer.discard()
  const reason = `${nameProxy(attempt)}, or the server behind it, answered ${status}`
  return { reason, refusesForwarding: status === 405 }
}

function mayBeGatewayFailure({ kind, isUntried }: ProxyAttempt, { status, headers }: OutboundAnswer): boolean {
  // An answer comes from the server if it came through a tunnel, or on a route that has worked before.
  if (kind === 'tunnel' || !isUntried) return false
  // Retry-After is the mark of a busy server, so the proxy has reached it.
  if (headers['retry-after']) return false
  return gatewayStatuses.has(status)
}

/** Describes the proxy's own answer. A login that it has refused is marked, so that other requests don't repeat it. */
function recordRefusal(attempt: ProxyAttempt, status: number): ProxyFailure {
  const { login } = attempt
  const theProxy = nameProxy(attempt)
  if (status !== 407) return { reason: `${theProxy} answered ${status}` }
  if (!login) return { reason: `${theProxy} answered 407 (it wants a login)`, loginRemedy: addLogin }

  login.isRefused = true
  return { reason: `${theProxy} refuses ${login.describe()}`, loginRemedy: `correct the login in ${login.source}` }
}

/** Returns the proxy's failure, or undefined if the error is not the proxy's doing. */
function blameProxy(attempt: ProxyAttempt, error: unknown, watchdog: Watchdog | undefined): ProxyFailure | undefined {
  const { kind, isUntried, signal } = attempt
  const failed = (detail: string): ProxyFailure => ({ reason: `${nameProxy(attempt)} failed (${detail})` })

  if (signal.aborted) return undefined
  if (error instanceof RouteClosedError)
    return error.status === undefined ? failed(error.message) : recordRefusal(attempt, error.status)
  if (watchdog?.signal.aborted) return failed('no answer in time')

  // Once a route has worked, the caller decides about a retry.
  if (!isUntried) return undefined
  // A proxy may refuse by hanging up. Any other error inside a tunnel, such as a bad certificate, is the server's.
  if (kind === 'tunnel' && !hasErrorCode(error, 'ECONNRESET', 'EPIPE')) return undefined
  return failed(getErrorCode(error) ?? 'no answer')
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
