// Connects to servers outside the cluster, through a proxy if the environment names one.
// Node's own `proxyEnv` needs 22.21, and gives up where the proxy refuses.

import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import net, { type Socket } from 'node:net'
import { unescape as percentDecoded } from 'node:querystring'
import tls from 'node:tls'
import { errorMessage, OperationError } from '../../base/errors.ts'
import { warnOnce } from '../../base/text/warn-once.ts'
import { findProxy, type OutboundDestination, urlToDestination } from './proxy-variables.ts'

export interface ProxyEnvironmentOptions {
  readonly environment: NodeJS.ProcessEnv
  /** Reports a setting that should be corrected even though the connection works. */
  readonly warn: (line: string) => void
}

export const defaultProxyEnvironmentOptions: ProxyEnvironmentOptions = { environment: process.env, warn: warnOnce }

/** Thrown if both the proxy and a direct connection fail. The message omits the destination, which may be secret. */
export class OutboundConnectionError extends OperationError {
  /** The error code of the direct attempt. */
  readonly code: string

  constructor(refusal: string, direct: unknown) {
    const code = direct instanceof Error && 'code' in direct ? String(direct.code) : 'ETIMEDOUT'
    super(`${refusal}; without it: ${code}`)
    this.code = code
  }
}

/** The time limit for the proxy attempt, and again for the direct one. Callers allow ten seconds for both. */
const attemptTimeoutMs = 4500
const connectTimeoutMs = 10_000

/** Creates a keep-alive agent for `http.request` or `https.request`. */
export function createProxyAwareHttpAgent(protocol: string, outbound: ProxyEnvironmentOptions): http.Agent {
  const isTls = protocol === 'https:'
  const agent: http.Agent = new (isTls ? https : http).Agent({ keepAlive: true })
  const direct = agent.createConnection.bind(agent)
  agent.createConnection = (options, done) => {
    const destination = { host: options.host ?? '', port: Number(options.port), isTls }
    if (findProxy(destination, outbound.environment) === undefined) return direct(options, done)
    connectViaProxyOrDirectly(destination, outbound).then(
      socket => done?.(null, socket),
      error => done?.(error, new net.Socket()),
    )
    return undefined
  }
  return agent
}

/**
 * Connects to the destination and, for TLS, verifies its certificate.
 * @throws OutboundConnectionError, or a Node error with its code
 */
export async function connectViaProxyOrDirectly(
  destination: OutboundDestination,
  outbound: ProxyEnvironmentOptions,
): Promise<Socket> {
  const { host, isTls } = destination
  const socket = await connectTcp(destination, outbound)
  if (!isTls) return socket
  return ready(tls.connect({ socket, host, servername: serverName(host) }), 'secureConnect', connectTimeoutMs)
}

/**
 * Connects through the proxy, if any, and falls back to a direct connection. Corporate proxies often lead only to the
 * internet, while internal servers answer directly.
 */
async function connectTcp(
  destination: OutboundDestination,
  { environment, warn }: ProxyEnvironmentOptions,
): Promise<Socket> {
  const { host, port } = destination
  const direct = (timeoutMs: number) => ready(net.connect({ host, port, noDelay: true }), 'connect', timeoutMs)
  const proxy = findProxy(destination, environment)
  if (proxy === undefined) return direct(connectTimeoutMs)
  const answer = await tunnel(proxy, destination)
  if ('socket' in answer) return answer.socket
  const socket = await direct(attemptTimeoutMs).catch(error =>
    Promise.reject(new OutboundConnectionError(answer.refusal, error)),
  )
  warn(`Add ${host} to NO_PROXY: it was reached directly, because ${answer.refusal}.`)
  return socket
}

/**
 * Opens a CONNECT tunnel, even for plain HTTP, so that a refusal by the proxy can't be mistaken for the server's
 * response.
 */
async function tunnel(
  proxy: string,
  { host, port }: OutboundDestination,
): Promise<{ readonly socket: Socket } | { readonly refusal: string }> {
  const url = URL.parse(proxy.includes('://') ? proxy : `http://${proxy}`)
  if (!url || !/^https?:$/.test(url.protocol)) return { refusal: "the proxy's address is not an http or https URL" }
  const via = urlToDestination(url)
  const path = `${net.isIPv6(host) ? `[${host}]` : host}:${port}`
  const login = basicAuthHeader(url)
  const request = (via.isTls ? https : http).request({
    host: via.host,
    port: via.port,
    servername: serverName(via.host),
    method: 'CONNECT',
    path,
    headers: { host: path, ...(login && { 'proxy-authorization': login }) },
    agent: false,
  })
  const timer = setTimeout(() => request.destroy(timedOut()), attemptTimeoutMs)
  try {
    const [{ statusCode }, socket] = await once(request.end(), 'connect')
    if (statusCode === 200) return { socket }
    socket.destroy()
    return { refusal: `the proxy ${url.host} answered ${statusCode}${statusCode === 407 ? ' (it wants a login)' : ''}` }
  } catch (error) {
    return { refusal: `the proxy ${url.host} failed (${errorMessage(error)})` }
  } finally {
    clearTimeout(timer)
  }
}

/** Returns the Basic authorization header for the user and password in a URL, if it has any. */
export const basicAuthHeader = ({ username, password }: URL): string | undefined =>
  username || password
    ? `Basic ${Buffer.from(percentDecoded(`${username}:${password}`)).toString('base64')}`
    : undefined

async function ready(socket: Socket, event: 'connect' | 'secureConnect', timeoutMs: number): Promise<Socket> {
  const timer = setTimeout(() => socket.destroy(timedOut()), timeoutMs)
  await once(socket, event).finally(() => clearTimeout(timer))
  return socket
}

const timedOut = (): Error => Object.assign(new OperationError('no answer in time'), { code: 'ETIMEDOUT' })

/** Returns the TLS server name (SNI) for a host, or '' for an IP address, which RFC 6066 does not allow there. */
const serverName = (host: string): string => (net.isIP(host) ? '' : host)
