// Sends one notification by HTTP. Errors never contain the URL, which may be secret.
import { setTimeout as pause } from 'node:timers/promises'
import type { Secret } from '../base/secret.ts'

export interface HttpNotification {
  readonly url: Secret
  readonly method: 'GET' | 'POST'
  readonly json?: object
}

export interface Retries {
  /** Milliseconds for one attempt. */
  readonly within: number
  /** Milliseconds before each further attempt. */
  readonly pauses: readonly number[]
}

export const usualRetries: Retries = { within: 10_000, pauses: [1_000, 3_000] }

/** Why it was not delivered; undefined if it was. Never rejects. */
export async function sendHttp(request: HttpNotification, { within, pauses }: Retries): Promise<string | undefined> {
  const prepared = prepare(request)
  if (typeof prepared === 'string') return prepared
  for (const before of [...pauses, undefined]) {
    const { trouble, again } = await attempt(prepared, within)
    if (trouble === undefined || !again || before === undefined) return trouble
    await pause(before)
  }
  return undefined
}

interface Prepared {
  readonly url: string
  readonly init: RequestInit
}

function prepare({ url: secret, method, json }: HttpNotification): Prepared | string {
  const url = URL.parse(secret.reveal())
  if (!url || !/^https?:$/.test(url.protocol)) return 'its address is not an http or https URL'
  const headers: Record<string, string> = { 'user-agent': 'dcosctl' }
  // fetch refuses a URL with credentials, and would print them in its error.
  if (url.username !== '' || url.password !== '') {
    const pair = `${decodeURIComponent(url.username)}:${decodeURIComponent(url.password)}`
    headers.authorization = `Basic ${Buffer.from(pair).toString('base64')}`
    url.username = url.password = ''
  }
  if (json) headers['content-type'] = 'application/json'
  // fetch turns a redirected POST into a GET, which would lose the message.
  const init = { method, headers, redirect: 'manual' as const, ...(json ? { body: JSON.stringify(json) } : {}) }
  return { url: url.href, init }
}

async function attempt({ url, init }: Prepared, within: number): Promise<{ trouble?: string; again: boolean }> {
  try {
    const answer = await fetch(url, { ...init, signal: AbortSignal.timeout(within) })
    await answer.body?.cancel()
    if (answer.ok) return { again: false }
    const trouble = `it answered ${answer.status}${answer.status < 400 ? ', a redirection, which is not followed' : ''}`
    return { trouble, again: answer.status === 429 || answer.status >= 500 }
  } catch (error) {
    return { trouble: sayFailure(error, within), again: true }
  }
}

/** Only error codes: messages of fetch contain the URL. */
function sayFailure(error: unknown, within: number): string {
  if (!(error instanceof Error)) return 'it could not be reached'
  if (error.name === 'TimeoutError') return `no answer within ${within / 1000} s`
  const { cause } = error
  const code = cause instanceof Error && 'code' in cause ? String(cause.code) : error.name
  return `it could not be reached (${code})`
}
