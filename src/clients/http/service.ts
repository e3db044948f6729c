// Asks services on nodes over HTTP, and validates their JSON.

import type { z } from 'zod'
import { Failed } from '../../base/errors.ts'
import { parseSlim } from './slim-json.ts'

export interface ServiceAnswer {
  readonly status: number
  /** Names in lower case; repeated headers are joined with ", ". */
  readonly headers: Readonly<Record<string, string>>
  readonly body: Buffer
}

/** Never follows redirects. */
export interface Service {
  /** For messages: `Mesos on m1`. */
  readonly says: string
  ask(request: {
    readonly path: string
    readonly method?: 'GET' | 'POST' | 'PUT' | 'DELETE'
    /** Names in lower case. */
    readonly headers?: Readonly<Record<string, string>>
    /** JSON. */
    readonly body?: string
    /** For answers that grow with the cluster: allows more time and size. */
    readonly big?: boolean
  }): Promise<ServiceAnswer>
}

export class UnexpectedAnswer extends Failed {
  readonly status: number
  constructor(service: Service, path: string, status: number, saw: string) {
    super(`${service.says} answered ${path} with ${saw}`)
    this.name = 'UnexpectedAnswer'
    this.status = status
  }
}

/** @throws UnexpectedAnswer for any status but 200, and for anything but JSON of this schema */
export async function askJson<T>(service: Service, path: string, schema: z.ZodType<T>): Promise<T> {
  return readJson(service, path, await service.ask({ path }), schema)
}

/** For answers that grow with the cluster. @throws like `askJson` */
export async function askBigJson<T>(service: Service, path: string, schema: z.ZodType<T>): Promise<T> {
  return readJson(service, path, await service.ask({ path, big: true }), schema)
}

/** @throws like `askJson` */
export function readJson<T>(service: Service, path: string, answer: ServiceAnswer, schema: z.ZodType<T>): T {
  const refuse = (saw: string) => new UnexpectedAnswer(service, path, answer.status, saw)
  if (answer.status === 401 || answer.status === 403) throw refuse(`${answer.status}: it requires a login`)
  if (answer.status !== 200) {
    const text = answer.body.toString('utf8')
    throw refuse(`${answer.status} ${firstWords(messageOf(jsonOf(text)) ?? text)}`)
  }
  let parsed: z.ZodSafeParseResult<T>
  try {
    parsed = parseSlim(answer.body, schema)
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
    const text = answer.body.toString('utf8', 0, 1000)
    throw refuse(/^\s*</.test(text) ? 'an HTML page, not JSON' : `something that is not JSON: ${firstWords(text)}`)
  }
  if (parsed.success) return parsed.data
  const [issue] = parsed.error.issues
  throw refuse(`JSON of another shape: ${issue?.path.join('.') ?? ''} ${issue?.message ?? ''}`)
}

const messageOf = (json: unknown): string | undefined =>
  typeof json === 'object' && json !== null && 'message' in json && typeof json.message === 'string'
    ? json.message
    : undefined

const firstWords = (text: string): string => JSON.stringify(text.trim().slice(0, 60))

/** Undefined for text that is no JSON. */
export function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
