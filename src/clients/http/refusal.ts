// Reads why Marathon or Metronome refused a request.
// Shows its message and the names of fields, never their values.
import { z } from 'zod'
import { cutDefinitions } from '../../base/text/cut-definitions.ts'
import { type HttpService, type ServiceResponse, tryParseJson, UnexpectedResponseError } from './service.ts'

const errorBodySchema = z.object({
  message: z.string().default(''),
  details: z.array(z.object({ path: z.string().default(''), errors: z.array(z.string()).default([]) })).catch([]),
  deployments: z.array(z.object({ id: z.string() })).catch([]),
})

/** Some reasons quote the definition, as Scala prints it or as JSON. */
const withoutDefinition = (reason: string): string => cutDefinitions(reason).replace(/\{".*/s, '***')

/**
 * Builds an error from a rejection. The body's format is in mesosphere/marathon
 * docs/docs/rest-api/public/api/traits.raml.
 */
export function rejectedRequestError(
  httpService: HttpService,
  requestPath: string,
  { status, body }: ServiceResponse,
): UnexpectedResponseError {
  if (status === 401 || status === 403)
    return new UnexpectedResponseError(httpService, requestPath, status, `${status}: it requires a login`)
  const parseResult = errorBodySchema.safeParse(tryParseJson(body.toString('utf8')))
  if (!parseResult.success) return new UnexpectedResponseError(httpService, requestPath, status, String(status))
  const { message, details, deployments: blockingDeployments } = parseResult.data
  const fieldErrorTexts = details.map(
    ({ path: fieldPath, errors }) => `${fieldPath}: ${errors.map(withoutDefinition).join(', ')}`,
  )
  const deploymentTexts = blockingDeployments.map(({ id }) => `deployment ${id}`)
  const detailText = [...fieldErrorTexts, ...deploymentTexts].join('; ')
  return new UnexpectedResponseError(
    httpService,
    requestPath,
    status,
    `${status} ${withoutDefinition(message)}${detailText ? ` (${detailText})` : ''}`.slice(0, 400),
  )
}
