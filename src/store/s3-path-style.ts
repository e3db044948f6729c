// Finds out whether the bucket goes into the host name or into the path.
import { isIP } from 'node:net'
import { OutboundConnectionError, type ProxyEnvironmentOptions } from '../clients/http/outbound.ts'
import { findProxy, type OutboundDestination, urlToDestination } from '../clients/http/proxy-variables.ts'
import { openSocket, RouteClosedError } from '../clients/http/routes.ts'
import { sendSmallRequest } from '../clients/http/small-request.ts'
import { getErrorCode } from '../clients/http/through-proxy.ts'
import type { S3Options } from './s3-options.ts'

/** True if the bucket must go into the path. The host name is preferred, because some servers reject the path style. */
export async function usesPathStyle(
  { pathStyle, endpoint, bucket }: S3Options,
  proxyOptions: ProxyEnvironmentOptions,
): Promise<boolean> {
  const endpointUrl = URL.parse(endpoint ?? '')
  if (pathStyle !== undefined || !endpointUrl) return pathStyle ?? false
  const endpointAddress = urlToDestination(endpointUrl)
  // The SDK also uses the path style for IP addresses and for bucket names that are not valid in a host name.
  if (isIP(endpointAddress.host) || (endpointAddress.isTls ? /[^a-z\d-]/ : /[^a-z\d.-]/).test(bucket)) return true
  const findWhyUnreachable = (hostToTry: string) =>
    tryToReach({ ...endpointAddress, host: hostToTry }, proxyOptions).then(() => undefined, faultOfName)
  const bucketHost = `${bucket}.${endpointAddress.host}`
  const hostProblem = await findWhyUnreachable(bucketHost)
  if (hostProblem === undefined || (await findWhyUnreachable(endpointAddress.host)) !== undefined) return false
  proxyOptions.warn(`Write \`pathStyle: true\` beside the endpoint in the cluster file: ${bucketHost} ${hostProblem}.`)
  return true
}

/** A proxy looks the name up only when it gets a request. Without one, a connection is enough. */
async function tryToReach(destination: OutboundDestination, proxyOptions: ProxyEnvironmentOptions): Promise<void> {
  if (findProxy(destination, proxyOptions.env) === undefined) {
    const socket = await openSocket(destination).catch((error: unknown) => {
      throw error instanceof RouteClosedError ? error.cause : error
    })
    socket.destroy()
    return
  }
  const serverUrl = new URL(`${destination.isTls ? 'https' : 'http'}://${destination.host}:${destination.port}`)
  const answer = await sendSmallRequest(serverUrl, { method: 'HEAD', timeoutMs: 15_000 }, proxyOptions)
  answer.discard()
}

function faultOfName(error: unknown): string | undefined {
  const code = error instanceof OutboundConnectionError ? error.directCode : getErrorCode(error)
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return "can't be resolved"
  return code === 'ERR_TLS_CERT_ALTNAME_INVALID' ? "is not in the server's certificate" : undefined
}
