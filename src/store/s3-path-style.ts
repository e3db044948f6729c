// Finds out whether the bucket goes into the host name or into the path.
import { isIP } from 'node:net'
import { hasErrorCode } from '../base/errors.ts'
import { connectViaProxyOrDirectly, type ProxyEnvironmentOptions } from '../clients/http/outbound.ts'
import { urlToDestination } from '../clients/http/proxy-variables.ts'
import type { S3Options } from './s3-options.ts'

/** True if the bucket must go into the path. The host name is preferred, because some servers reject the path style. */
export async function usesPathStyle(
  { pathStyle, endpoint, bucket }: S3Options,
  outbound: ProxyEnvironmentOptions,
): Promise<boolean> {
  const url = URL.parse(endpoint ?? '')
  if (pathStyle !== undefined || !url) return pathStyle ?? false
  const server = urlToDestination(url)
  // The SDK also uses the path style for IP addresses and for bucket names that are not valid in a host name.
  if (isIP(server.host) || (server.isTls ? /[^a-z\d-]/ : /[^a-z\d.-]/).test(bucket)) return true
  const whyUnusable = async (host: string) => {
    const quiet = { ...outbound, warn() {} }
    return connectViaProxyOrDirectly({ ...server, host }, quiet).then(socket => void socket.destroy(), faultOfName)
  }
  const named = `${bucket}.${server.host}`
  const why = await whyUnusable(named)
  if (why === undefined || (await whyUnusable(server.host)) !== undefined) return false
  outbound.warn(`Write \`pathStyle: true\` beside the endpoint in the cluster file: ${named} ${why}.`)
  return true
}

function faultOfName(error: unknown): string | undefined {
  if (hasErrorCode(error, 'ENOTFOUND', 'EAI_AGAIN')) return "can't be resolved"
  return hasErrorCode(error, 'ERR_TLS_CERT_ALTNAME_INVALID') ? "is not in the server's certificate" : undefined
}
