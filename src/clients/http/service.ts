// Sends HTTP requests to services on nodes, and validates their JSON responses.

import type { z } from 'zod'
import { OperationError } from '../../base/errors.ts'
import { parseJsonSelectively } from './slim-json.ts'

export interface ServiceResponse {
  readonly status: number
  /** Header names are in lower case. Repeated headers are joined with ", ". */
  readonly headers: Readonly<Record<string, string>>
  readonly body: Buffer
}

/** An HTTP client for one service on one node. It never follows redirects. */
export interface HttpService {
  /** The service's name in messages, such as `Mesos on m1`. */
  readonly label: string
  request(request: {
    readonly path: string
    readonly method?: 'GET' | 'POST' | 'PUT' | 'DELETE'
    /** Header names must be in lower case. */
    readonly headers?: Readonly<Record<string, string>>
    /** The request body, as JSON text. */
    readonly body?: string
    /** Allows more time and a larger body, for responses that grow with the cluster. */
    readonly isLarge?: boolean
  }): Promise<ServiceResponse>
}

export class UnexpectedResponseError extends OperationError {
  readonly status: number
  constructor(httpService: HttpService, requestPath: string, statusCode: number, responseSummary: string) {
    super(`${httpService.label} answered ${requestPath} with ${responseSummary}`)
    this.name = 'UnexpectedResponseError'
    this.status = statusCode
  }
}

/** Fetches and validates JSON. @throws UnexpectedResponseError unless the status is 200 and the body matches the schema */
export async function fetchServiceJson<T>(service: HttpService, urlPath: string, schema: z.ZodType<T>): Promise<T> {
  return parseJsonResponse(service, urlPath, await service.request({ path: urlPath }), schema)
}

/** Like `fetchServiceJson`, with higher limits for responses that grow with the cluster. */
export async function fetchLargeServiceJson<T>(service: HttpService, path: string, schema: z.ZodType<T>): Promise<T> {
  return parseJsonResponse(service, path, await service.request({ path, isLarge: true }), schema)
}

/** Validates a response and returns its JSON. @throws the same errors as `fetchServiceJson` */
export function parseJsonResponse<T>(
  service: HttpService,
  path: string,
  response: ServiceResponse,
  schema: z.ZodType<T>,
): T {
  const buildError = (problemText: string) => new UnexpectedResponseError(service, path, response.status, problemText)
  if (response.status === 401 || response.status === 403) throw buildError(`${response.status}: it requires a login`)
  if (response.status !== 200) {
    const bodyText = response.body.toString('utf8')
    throw buildError(`${response.status} ${firstWords(messageOf(tryParseJson(bodyText)) ?? bodyText)}`)
  }
  let parseResult: z.ZodSafeParseResult<T>
  try {
    parseResult = parseJsonSelectively(response.body, schema)
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
    const text = response.body.toString('utf8', 0, 1000)
    // The answer may hold definitions, and so secrets.
    if (/^\s*[[{]/.test(text)) throw buildError('JSON that is cut off or damaged')
    throw buildError(/^\s*</.test(text) ? 'an HTML page, not JSON' : `something that is not JSON: ${firstWords(text)}`)
  }
  if (parseResult.success) return parseResult.data
  const [schemaIssue] = parseResult.error.issues
  throw buildError(`JSON of another shape: ${schemaIssue?.path.join('.') ?? ''} ${schemaIssue?.message ?? ''}`)
}

const messageOf = (json: unknown): string | undefined =>
  typeof json === 'object' && json !== null && 'message' in json && typeof json.message === 'string'
    ? json.message
    : undefined

const firstWords = (text: string): string => JSON.stringify(text.trim().slice(0, 60))

/** Parses JSON. Returns undefined if the text is not JSON. */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
