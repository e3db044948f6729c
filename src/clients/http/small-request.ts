// Sends a small request to a server outside the cluster.
import http from 'node:http'
import https from 'node:https'
import { OperationError } from '../../base/errors.ts'
import { type ProxyEnvironmentOptions, sendOutbound } from './outbound.ts'
import { urlToDestination } from './proxy-variables.ts'
import { createRouteAgent } from './route-agent.ts'
import { addressRequest, getUrlLogin, toBasicAuthorization } from './routes.ts'
import type { OutboundAnswer } from './through-proxy.ts'

export interface SmallRequest {
  readonly method: 'GET' | 'HEAD' | 'POST'
  readonly jsonBody?: object
  readonly timeoutMs: number
  /** A shorter limit for the beginning of the answer. */
  readonly answerTimeoutMs?: number
}

type SmallAnswer = OutboundAnswer & { readonly response: http.IncomingMessage }

/**
 * A user and password in the URL become a Basic login. The caller must read or discard the answer.
 * @throws OutboundConnectionError, or Node's error
 */
export function sendSmallRequest(
  url: URL,
  { method, jsonBody, timeoutMs, answerTimeoutMs }: SmallRequest,
  proxyOptions: ProxyEnvironmentOptions,
): Promise<SmallAnswer> {
  const login = getUrlLogin(url)
  const baseHeaders = {
    'user-agent': 'dcosctl',
    accept: '*/*',
    ...(login && { authorization: toBasicAuthorization(login) }),
    ...(jsonBody && { 'content-type': 'application/json' }),
  }
  return sendOutbound(urlToDestination(url), proxyOptions, AbortSignal.timeout(timeoutMs), async (route, signal) => {
    const { path, routeHeaders } = addressRequest(route, { method, host: url.host, path: url.pathname + url.search })
    const httpAgent = await createRouteAgent(url.protocol, route)
    return new Promise<SmallAnswer>((resolve, reject) => {
      const httpModule = url.protocol === 'https:' ? https : http
      const clientRequest = httpModule
        .request(url.origin, { method, path, headers: { ...baseHeaders, ...routeHeaders }, agent: httpAgent, signal })
        .on('error', reject)
        .on('response', response =>
          resolve({
            response,
            status: response.statusCode ?? 0,
            headers: response.headers,
            discard: () => void response.destroy(),
          }),
        )
        .end(jsonBody && JSON.stringify(jsonBody))
      if (answerTimeoutMs === undefined) return
      const answerTimer = setTimeout(
        () => clientRequest.destroy(new OperationError(`no answer within ${answerTimeoutMs / 1000} s`)),
        answerTimeoutMs,
      )
      for (const eventName of ['response', 'close']) clientRequest.once(eventName, () => clearTimeout(answerTimer))
    })
  })
}
