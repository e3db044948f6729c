// Sends a request to a server outside the cluster, through a proxy if the environment names one, and past the proxy
// if that fails. Node's own `proxyEnv` needs 22.21, and gives up where the proxy fails.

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
  /** The same, but only if another attempt may help. The AWS SDK retries by this field. */
  readonly code: string | undefined
  readonly loginRemedy: string | undefined

  constructor({ reason, loginRemedy }: ProxyFailure, directCode: string, hasWorkedDirectly: boolean) {
    super(`${reason}; without it: ${directCode}`)
    this.directCode = directCode
    this.loginRemedy = loginRemedy
    this.code = loginRemedy === undefined || hasWorkedDirectly ? directCode : undefined
  }
}

/** What a command has learnt, for all of its stores and notifications. */
interface Memory {
  /** The route on which each server has last answered. It is tried first. */
  readonly workingRoutes: Map<string, OutboundRoute['kind']>
  /** By `user:password` from a variable; that of the cluster file is under ''. */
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
  let failure = 'reason' in proxy ? proxy : undefined
  const endTrial = 'reason' in proxy || workingRoutes.has(server) ? undefined : await proxy.login?.beginTrial(signal)
  const workingKind = workingRoutes.get(server)
  if (workingKind) endTrial?.()
  // Most proxies allow CONNECT only to port 443, so plain HTTP is forwarded. Some do nothing but CONNECT.
  const kinds = destination.isTls ? (['tunnel', 'direct'] as const) : (['forward', 'tunnel', 'direct'] as const)
  let directCode = 'ETIMEDOUT'
  try {
    for (const kind of kinds.toSorted((a, b) => Number(b === workingKind) - Number(a === workingKind))) {
      if (kind === 'direct') {
        endTrial?.()
        const answer = await send({ kind }, signal).catch((error: unknown) => {
          if (!(error instanceof RouteClosedError)) throw error
          directCode = getErrorCode(error.cause) ?? directCode
          return undefined
        })
        if (!answer) continue
        // The same failure without the proxy was the server's own, and is no reason to avoid the proxy.
        if (!failure || gatewayStatuses.has(answer.status)) return answer
        workingRoutes.set(server, kind)
        proxyOptions.warn(`Add ${destination.host} to NO_PROXY: it was reached directly, because ${failure.reason}.`)
        return answer
      }
      if ('reason' in proxy || (failure && !failure.refusesForwarding)) continue
      const attempt = { ...proxy, kind, destination, isUntried: kind !== workingKind, signal }
      const result = await sendThroughProxy(attempt, send)
      if ('answer' in result) {
        workingRoutes.set(server, kind)
        return result.answer
      }
      if (result.loginRemedy && kind === workingKind) workingRoutes.delete(server)
      if (result.loginRemedy || !failure) failure = result
    }
  } finally {
    endTrial?.()
  }
  throw new OutboundConnectionError(failure ?? { reason: 'the proxy failed' }, directCode, workingKind === 'direct')
}

async function openProxy(
  { name, value }: ProxyVariable,
  { env, readLogin }: ProxyEnvironmentOptions,
): Promise<{ readonly proxyUrl: URL; readonly login: ProxyLogin | undefined } | ProxyFailure> {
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
