// Lets the SDK ask STS and SSO for credentials: with the store's profile and proxy, and with errors that name them.
import { errorMessage, OperationError } from '../base/errors.ts'
import { findConfiguredEndpoint, findProfileRegion } from './s3-profile.ts'
import { getServerUrl, type RequestHandler, type SdkRequest } from './s3-proxy.ts'
import type * as S3SdkModule from './s3-sdk.ts'

/** STS has given no credentials, so the bucket was never asked. The cause is the SDK's error. */
export class StsError extends OperationError {
  readonly roleArn: string | undefined
  readonly serverUrl: string | undefined

  constructor(roleArn: string | undefined, serverUrl: string | undefined, cause: unknown) {
    super(errorMessage(cause), { cause })
    this.roleArn = roleArn
    this.serverUrl = serverUrl
  }
}

type S3Sdk = typeof S3SdkModule
type RoleAssumer = ReturnType<S3Sdk['getDefaultRoleAssumer']>
type WebRoleAssumer = ReturnType<S3Sdk['getDefaultRoleAssumerWithWebIdentity']>

/** Returns options for an S3 client, which passes them on to its providers of credentials. */
export function configureLoginServices(
  sdk: S3Sdk,
  { profile, region }: { readonly profile?: string | undefined; readonly region: string },
  handler: RequestHandler,
) {
  const shared = { ...(profile && { profile }), ignoreConfiguredEndpointUrls: true }
  async function askSts<T>(roleArn: string | undefined, stsRegion: string, ask: (options: object) => Promise<T>) {
    const endpoint = await findConfiguredEndpoint(sdk, profile, 'sts')
    let serverUrl = endpoint
    const handle = (request: SdkRequest, options?: object) => {
      serverUrl = getServerUrl(request).origin
      return handler.handle(request, options)
    }
    return ask({ ...shared, endpoint, region: stsRegion, requestHandler: { handle } }).catch((cause: unknown) => {
      throw new StsError(roleArn, serverUrl, cause)
    })
  }
  const roleAssumer: RoleAssumer = async (sourceCredentials, parameters) =>
    askSts(parameters.RoleArn, (await findProfileRegion(sdk, profile)) ?? region, options =>
      sdk.getDefaultRoleAssumer(options)(sourceCredentials, parameters),
    )
  const roleAssumerWithWebIdentity: WebRoleAssumer = parameters =>
    askSts(parameters.RoleArn, region, options => sdk.getDefaultRoleAssumerWithWebIdentity(options)(parameters))
  // SSO's two services share their options, so the endpoint is set for each request. These requests are not signed.
  async function askSso(request: SdkRequest, options?: object) {
    const service = request.hostname.startsWith('portal.sso') ? 'sso' : /^oidc\b/.test(request.hostname) && 'sso_oidc'
    const endpoint = URL.parse((service && (await findConfiguredEndpoint(sdk, profile, service))) || '')
    const { protocol, hostname, port, host, origin, pathname } = endpoint ?? getServerUrl(request)
    const address = {
      protocol,
      hostname,
      port: Number(port) || undefined,
      path: pathname.replace(/\/$/, '') + request.path,
    }
    const sent = { ...request, ...address, headers: { ...request.headers, host } }
    return handler.handle(sent, options).catch((error: unknown) => {
      // The SDK keeps only the message.
      if (error instanceof Error) error.message = `SSO at ${origin} can't be reached: ${error.message}`
      throw error
    })
  }
  return { roleAssumer, roleAssumerWithWebIdentity, clientConfig: { ...shared, requestHandler: { handle: askSso } } }
}
