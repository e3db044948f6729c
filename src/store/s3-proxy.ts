// Sends the requests of the AWS SDK through a proxy.
import type { Readable } from 'node:stream'
import type { S3Client } from '@aws-sdk/client-s3'
import { type ProxyEnvironmentOptions, sendOutbound } from '../clients/http/outbound.ts'
import { urlToDestination } from '../clients/http/proxy-variables.ts'
import { addressRequest, type OutboundRoute } from '../clients/http/routes.ts'

export type RequestHandler = S3Client['config']['requestHandler']

export interface SdkRequest {
  readonly protocol: string
  readonly hostname: string
  readonly port?: number | undefined
  readonly method: string
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
}

interface SdkResponse {
  readonly statusCode: number
  readonly headers: Readonly<Record<string, string>>
  readonly body: Readable
}

export const getServerUrl = ({ protocol, hostname, port }: SdkRequest): URL =>
  new URL(`${protocol}//${hostname}:${port ?? ''}`)

/**
 * Returns a handler that tries each route. The SDK takes no agent with a request, so each route needs a handler of its
 * own. Our request bodies are in memory, and can be sent again.
 */
export function createRoutingHandler(
  createRouteHandler: (protocol: string, route: OutboundRoute | undefined) => Promise<RequestHandler>,
  proxyOptions: ProxyEnvironmentOptions,
): RequestHandler {
  const handlerByRoute = new Map<string, Promise<RequestHandler>>()
  const handlerFor = (protocol: string, route: OutboundRoute | undefined) => {
    const routeKey = JSON.stringify([protocol, route])
    const routeHandler = handlerByRoute.get(routeKey) ?? createRouteHandler(protocol, route)
    handlerByRoute.set(routeKey, routeHandler)
    return routeHandler
  }
  return {
    async handle(request: SdkRequest, options?: { readonly abortSignal?: unknown }) {
      const serverUrl = getServerUrl(request)
      const signal = options?.abortSignal instanceof AbortSignal ? options.abortSignal : new AbortController().signal
      return sendOutbound(urlToDestination(serverUrl), proxyOptions, signal, async (route, abortSignal) => {
        const { path, routeHeaders } = addressRequest(route, { ...request, host: serverUrl.host })
        const routed = { ...request, path, headers: { ...request.headers, ...routeHeaders } }
        const handler = await handlerFor(request.protocol, route)
        const { response }: { response: SdkResponse } = await handler.handle(routed, { ...options, abortSignal })
        const discard = () => void response.body.destroy()
        return { response, status: response.statusCode, headers: response.headers, discard }
      })
    },
  }
}

/** Returns a function that names the server of the client's last request to S3. It may be the bucket's own host. */
export function trackServerUrl(client: S3Client): () => URL | undefined {
  let serverUrl: URL | undefined
  client.middlewareStack.add(
    nextHandler => middlewareArgs => {
      serverUrl = getServerUrl(middlewareArgs.request as SdkRequest)
      return nextHandler(middlewareArgs)
    },
    { step: 'build' },
  )
  return () => serverUrl
}
