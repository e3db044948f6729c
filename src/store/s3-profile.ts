// Reads the settings of a profile in ~/.aws that the SDK reads only for AWS_PROFILE, whatever profile it is given.
import type * as S3SdkModule from './s3-sdk.ts'

type S3Sdk = typeof S3SdkModule

/** Returns a service's endpoint from the variables or the profile, in the order of the AWS CLI. */
export async function findConfiguredEndpoint(
  { loadConfig }: S3Sdk,
  profile: string | undefined,
  service: 's3' | 'sts' | 'sso' | 'sso_oidc',
): Promise<string | undefined> {
  const source = { ...(profile && { profile }), ignoreCache: true }
  const isIgnored = await loadConfig<string | undefined>(
    {
      environmentVariableSelector: env => env.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS,
      configFileSelector: settings => settings.ignore_configured_endpoint_urls,
      default: undefined,
    },
    source,
  )()
  if (isIgnored === 'true') return undefined
  return loadConfig<string | undefined>(
    {
      environmentVariableSelector: env =>
        env[`AWS_ENDPOINT_URL_${service.toUpperCase()}`] || env.AWS_ENDPOINT_URL || undefined,
      configFileSelector: (settings, sections) =>
        sections?.[`services.${settings.services}`]?.[`${service}.endpoint_url`] || settings.endpoint_url || undefined,
      default: undefined,
    },
    source,
  )()
}

export const findProfileRegion = ({ loadConfig }: S3Sdk, profile: string | undefined): Promise<string | undefined> =>
  loadConfig<string | undefined>(
    { environmentVariableSelector: () => undefined, configFileSelector: ({ region }) => region, default: undefined },
    { ...(profile && { profile }), preferredFile: 'credentials' },
  )()
