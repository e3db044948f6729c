// Sends a request to a server outside the cluster, through a proxy if the environment names one, and past the proxy
// if that fails. Node's own `proxyEnv` gives up where the proxy fails.

import { errorMessage, OperationError } from '../../base/errors.ts'
import { Secret } from '../../base/secret.ts'
import { warnOnce } from '../../base/text/warn-once.ts'
import { ProxyLogin } from './proxy-login.ts'
import { findProxy, type OutboundDestination, type ProxyVariable, parseProxyUrl } from './proxy-variables.ts'
import { getUrlLogin, type OutboundRoute, RouteClosedError } from './routes.ts'
import {
  gatewayStatuses,
  getErrorCode,
  type OutboundAnswer,
  type ProxyFailure,
  type Send,
  sendThroughProxy,
} from './through-proxy.ts'

export interface ProxyEnvironmentOptions {
  readonly env: NodeJS.ProcessEnv
  /** Reads `proxy.login` of the cluster file. A login in the variable comes first. */
  readonly readLogin?: (() => Promise<Secret>) | undefined
  /** Reports a setting that should be corrected even though the connection works. */
  readonly warn: (warning: string) => void
}

export const defaultProxyEnvironmentOptions: ProxyEnvironmentOptions = { env: process.env, warn: warnOnce }

/** Both the proxy and a direct connection failed. The message omits the destination, which may be secret. */
export class OutboundConnectionError extends OperationError {
  /** The error code of the direct attempt. */
  readonly directCode: string
  /** The code of the direct attempt again, but only if another attempt may help. The AWS SDK retries by this field. */
  readonly code: string | undefined
  readonly loginRemedy: string | undefined

  constructor({ reason, loginRemedy }: ProxyFailure, directCode: string, hasWorkedDirectly: boolean) {
    super(`${reason}; without it: ${directCode}`)
    this.directCode = directCode
    this.loginRemedy = loginRemedy
    this.code = loginRemedy === undefined || hasWorkedDirectly ? directCode : undefined
  }
}

/** The routes and logins that a command has found, shared by all of its stores and notifications. */
interface Memory {
  /** The route on which each server has last answered, which is tried first the next time. */
  readonly workingRoutes: Map<string, OutboundRoute['kind']>
  /** The logins by the `user:password` of a variable. The login of the cluster file is under ''. */
  readonly logins: Map<string, Promise<ProxyLogin>>
}

const memories = new WeakMap<NodeJS.ProcessEnv, Memory>()

function getMemory(env: NodeJS.ProcessEnv): Memory {
  const memory = memories.get(env) ?? { workingRoutes: new Map(), logins: new Map() }
  memories.set(env, memory)
  return memory
}

const serverKey = ({ host, port, isTls }: OutboundDestination): string => `${host} ${port} ${isTls}`

/**
 * Tries one route after the other. Corporate proxies often lead only to the internet, while internal servers answer
 * directly.
 * @throws OutboundConnectionError, or what `send` throws
 */
export async function sendOutbound<T extends OutboundAnswer>(
  destination: OutboundDestination,
  proxyOptions: ProxyEnvironmentOptions,
  signal: AbortSignal,
  send: Send<T>,
): Promise<T> {
  const variable = findProxy(destination, proxyOptions.env)
  if (variable === undefined) return send(undefined, signal)

  const { workingRoutes } = getMemory(proxyOptions.env)
  const server = serverKey(destination)
  const proxy = await openProxy(variable, proxyOptions)

  // Until a route works, requests take turns in trying the login, so that a wrong one reaches the proxy only once.
  const endTrial = 'reason' in proxy || workingRoutes.has(server) ? undefined : await proxy.login?.beginTrial(signal)
  const search = new RouteSearch({ destination, proxyOptions, proxy, signal, send })
  // Another request may have found a route while this one waited for its turn.
  if (search.workingKind) endTrial?.()

  try {
    for (const kind of listRoutes(destination, search.workingKind)) {
      if (kind === 'direct') endTrial?.()
      const answer = kind === 'direct' ? await search.tryDirectly() : await search.tryThroughProxy(kind)
      if (answer) return answer
    }
  } finally {
    endTrial?.()
  }
  throw search.toError()
}

type RouteKind = OutboundRoute['kind']

/** Returns the routes in the order to try them. The route that has worked last comes first. */
function listRoutes({ isTls }: OutboundDestination, workingKind: RouteKind | undefined): readonly RouteKind[] {
  // Most proxies allow CONNECT only to port 443, so plain HTTP is forwarded. Some do nothing but CONNECT.
  const kinds: readonly RouteKind[] = isTls ? ['tunnel', 'direct'] : ['forward', 'tunnel', 'direct']
  return kinds.toSorted((a, b) => Number(b === workingKind) - Number(a === workingKind))
}

interface UsableProxy {
  readonly proxyUrl: URL
  readonly login: ProxyLogin | undefined
}

interface OutboundRequest<T> {
  readonly destination: OutboundDestination
  readonly proxyOptions: ProxyEnvironmentOptions
  readonly proxy: UsableProxy | ProxyFailure
  readonly signal: AbortSignal
  readonly send: Send<T>
}

/** The attempts of one request. Each attempt returns the server's answer, or undefined if its route is closed. */
class RouteSearch<T extends OutboundAnswer> {
  /** The route on which the server had last answered when this search began. */
  readonly workingKind: RouteKind | undefined
  readonly #request: OutboundRequest<T>
  readonly #workingRoutes: Memory['workingRoutes']
  readonly #server: string
  #proxyFailure: ProxyFailure | undefined
  #directCode = 'ETIMEDOUT'

  constructor(request: OutboundRequest<T>) {
    this.#request = request
    this.#workingRoutes = getMemory(request.proxyOptions.env).workingRoutes
    this.#server = serverKey(request.destination)
    this.#proxyFailure = 'reason' in request.proxy ? request.proxy : undefined
    this.workingKind = this.#workingRoutes.get(this.#server)
  }

  async tryDirectly(): Promise<T | undefined> {
    const { destination, proxyOptions, signal, send } = this.#request
    const answer = await send({ kind: 'direct' }, signal).catch((error: unknown) => {
      if (!(error instanceof RouteClosedError)) throw error
      this.#directCode = getErrorCode(error.cause) ?? this.#directCode
      return undefined
    })
    if (!answer || !this.#proxyFailure) return answer
    // The same failure without the proxy was the server's own, and is no reason to avoid the proxy.
    if (gatewayStatuses.has(answer.status)) return answer

    this.#workingRoutes.set(this.#server, 'direct')
    const { reason } = this.#proxyFailure
    proxyOptions.warn(`Add ${destination.host} to NO_PROXY: it was reached directly, because ${reason}.`)
    return answer
  }

  async tryThroughProxy(kind: 'forward' | 'tunnel'): Promise<T | undefined> {
    const { destination, proxy, signal, send } = this.#request
    if ('reason' in proxy) return undefined
    // A proxy that has failed is asked again only if it has refused to forward, since it may still allow a tunnel.
    if (this.#proxyFailure && !this.#proxyFailure.refusesForwarding) return undefined

    const isUntried = kind !== this.workingKind
    const result = await sendThroughProxy({ ...proxy, kind, destination, isUntried, signal }, send)
    if ('answer' in result) {
      this.#workingRoutes.set(this.#server, kind)
      return result.answer
    }

    // A route whose login is refused now counts as untried again, so that the login is not sent over and over.
    if (result.loginRemedy && !isUntried) this.#workingRoutes.delete(this.#server)
    // The first failure is the one to report, unless a later one is about the login, which the user can correct.
    if (result.loginRemedy || !this.#proxyFailure) this.#proxyFailure = result
    return undefined
  }

  toError(): OutboundConnectionError {
    const failure = this.#proxyFailure ?? { reason: 'the proxy failed' }
    return new OutboundConnectionError(failure, this.#directCode, this.workingKind === 'direct')
  }
}

async function openProxy(
  { name, value }: ProxyVariable,
  { env, readLogin }: ProxyEnvironmentOptions,
): Promise<UsableProxy | ProxyFailure> {
  const proxyUrl = parseProxyUrl(value)
  if (!proxyUrl) return { reason: `the proxy's address in ${name} is not an http or https URL` }

  const { logins } = getMemory(env)
  const urlLogin = getUrlLogin(proxyUrl) ?? ''
  const login =
    logins.get(urlLogin) ??
    (urlLogin
      ? Promise.resolve(new ProxyLogin(new Secret(urlLogin), name))
      : readLogin?.().then(secret => new ProxyLogin(secret, 'proxy.login')))
  if (login) logins.set(urlLogin, login)

  try {
    return { proxyUrl, login: await login }
  } catch (error) {
    const reason = `the proxy ${proxyUrl.host} was not asked, since ${errorMessage(error).replace(/\.$/, '')}`
    return { reason, loginRemedy: 'correct proxy.login in the cluster file' }
  }
}

/** Returns the host and port of the proxy through which requests go, or undefined if they go directly. */
export function findProxyInUse(destination: OutboundDestination, { env }: ProxyEnvironmentOptions): string | undefined {
  const variable = findProxy(destination, env)
  const lastWorkedDirect = getMemory(env).workingRoutes.get(serverKey(destination)) === 'direct'
  return variable === undefined || lastWorkedDirect ? undefined : parseProxyUrl(variable.value)?.host
}
