// Sends one notification by HTTP. Errors never contain the URL, which may be secret.

import type { IncomingMessage } from 'node:http'
import { setTimeout as pause } from 'node:timers/promises'
import { runAndLogOperation } from '../../base/debug-log.ts'
import type { Secret } from '../../base/secret.ts'
import {
  defaultProxyEnvironmentOptions,
  findProxyInUse,
  OutboundConnectionError,
  type ProxyEnvironmentOptions,
} from '../../clients/http/outbound.ts'
import { urlToDestination } from '../../clients/http/proxy-variables.ts'
import { sendSmallRequest } from '../../clients/http/small-request.ts'

export interface HttpNotification {
  readonly url: Secret
  readonly method: 'GET' | 'POST'
  readonly jsonBody?: object
}

export interface RetryPolicy {
  /** The timeout for one attempt. */
  readonly timeoutMs: number
  /** The delay before each retry, in milliseconds. */
  readonly retryDelaysMs: readonly number[]
}

export const defaultRetryPolicy: RetryPolicy = { timeoutMs: 10_000, retryDelaysMs: [1_000, 3_000] }

/** Returns why the notification was not delivered, or undefined if it was. Never rejects. */
export async function sendHttpNotification(
  notification: HttpNotification,
  { timeoutMs, retryDelaysMs }: RetryPolicy,
  proxyOptions: ProxyEnvironmentOptions = defaultProxyEnvironmentOptions,
): Promise<string | undefined> {
  const url = URL.parse(notification.url.reveal())
  if (!url || !/^https?:$/.test(url.protocol)) return 'its address is not an http or https URL'
  for (const retryDelayMs of [...retryDelaysMs, undefined]) {
    // Don't log the host name, since even that may be secret.
    const operationLogEntry = {
      kind: 'http',
      node: '-',
      purpose: `${notification.method} to a notification's address`,
    } as const
    const sendOnce = async () =>
      readAnswer((await sendSmallRequest(url, { ...notification, timeoutMs }, proxyOptions)).response)
    const responsePromise = runAndLogOperation(operationLogEntry, sendOnce, ({ status }) => String(status))
    const findProxy = () => findProxyInUse(urlToDestination(url), proxyOptions)
    const { trouble, retryAfterMs } = await responsePromise.then(
      answer => mentionProxy(classifyAnswer(answer), answer.status >= 300 ? findProxy() : undefined),
      (error: unknown): Verdict =>
        error instanceof OutboundConnectionError
          ? { trouble: `${error.message}; ${error.loginRemedy ?? checkProxy}`, ...(error.code && { retryAfterMs: 0 }) }
          : mentionProxy({ trouble: describeFailure(error, timeoutMs), retryAfterMs: 0 }, findProxy()),
    )
    if (retryAfterMs === undefined || retryDelayMs === undefined) return trouble
    await pause(Math.max(retryDelayMs, retryAfterMs))
  }
  return undefined
}

const checkProxy = 'check the proxy and NO_PROXY'

const mentionProxy = (verdict: Verdict, proxyInUse: string | undefined): Verdict =>
  proxyInUse ? { ...verdict, trouble: `${verdict.trouble} through the proxy ${proxyInUse}; ${checkProxy}` } : verdict

/** Describes a failed request by its error code alone, because the messages of Node.js contain parts of the URL. */
function describeFailure(error: unknown, timeoutMs: number): string {
  if (!(error instanceof Error)) return 'it could not be reached'
  if (error.name === 'AbortError') return `no answer within ${timeoutMs / 1000} s`
  return `it could not be reached (${'code' in error ? error.code : error.name})`
}

interface NotificationAnswer {
  readonly status: number
  readonly retryAfter: string | undefined
  /** The first piece of the body. */
  readonly body: string
}

/** The status is what counts, so a slow body is not waited for. */
const bodyTimeoutMs = 1000
/** The longest pause that a server can ask for, since a backup waits for its notifications. */
const maxRetryAfterMs = 60_000

async function readAnswer(response: IncomingMessage): Promise<NotificationAnswer> {
  const bodyTimeoutTimer = setTimeout(() => response.destroy(), bodyTimeoutMs)
  const [firstBodyChunk = ''] = await response
    .take(1)
    .toArray()
    .catch(() => [])
  clearTimeout(bodyTimeoutTimer)
  response.destroy()
  return { status: response.statusCode ?? 0, retryAfter: response.headers['retry-after'], body: String(firstBodyChunk) }
}

interface Verdict {
  readonly trouble?: string
  /** The least pause before another try, if one may help. */
  readonly retryAfterMs?: number
}

/** A redirect is not followed, because it may lead to a login page that would answer 200. */
export function classifyAnswer({ status, retryAfter, body }: NotificationAnswer): Verdict {
  // healthchecks.io ignores these pings with status 200 (https://healthchecks.io/docs/http_api/).
  if (body === 'OK (not found)') return { trouble: 'it answered that there is no such check' }
  if (body === 'OK (rate limited)') return { trouble: 'it answered that there were too many pings', retryAfterMs: 0 }
  if (status >= 200 && status < 300) return {}
  const trouble = `it answered ${status}${status < 400 ? ', a redirection, which is not followed' : ''}`
  return status === 429 || status >= 500 ? { trouble, retryAfterMs: parseRetryAfterMs(retryAfter) } : { trouble }
}

/** The header has seconds or a date (RFC 9110, 10.2.3). */
function parseRetryAfterMs(headerValue = ''): number {
  const requestedDelayMs = /^\d+$/.test(headerValue) ? Number(headerValue) * 1000 : Date.parse(headerValue) - Date.now()
  return requestedDelayMs > 0 ? Math.min(requestedDelayMs, maxRetryAfterMs) : 0
}
