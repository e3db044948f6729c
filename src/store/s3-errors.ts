// Explains errors of S3 servers and of the network.

import { OperationError } from '../base/errors.ts'
import type { Problem } from '../base/findings.ts'
import { prefixSuggestion, type Suggestion, shell, suggest, toFlags } from '../base/text/suggestion.ts'
import { OutboundConnectionError } from '../clients/http/outbound.ts'
import { StsError } from './s3-login-services.ts'
import { StoreError } from './store.ts'

export interface S3ErrorContext {
  readonly where: string
  /** The store's key in the cluster file, such as `copies.offsite`. Default: `store`. */
  readonly configKey?: string | undefined
  readonly bucket: string
  readonly endpoint: string | undefined
  readonly region?: string | undefined
  /** The whole key of the object that was read. */
  readonly key?: string | undefined
  readonly storageClass?: string | undefined
  readonly awsProfile?: string | undefined
  /** The access key id to show in messages. Undefined if no credentials were found. */
  readonly accessKeyId: string | undefined
  /** The proxy's host and port, and the host that was asked through it. */
  readonly proxy?: { readonly proxyAddress: string; readonly targetHost: string } | undefined
}

export class NotS3Error extends OperationError {
  override name = 'NotS3Error'
}

const setting = ({ configKey = 'store' }: S3ErrorContext, name: string): string => `${configKey}.s3.${name}`

/** Converts an SDK or network error to a StoreError. @param failedOp the operation that failed, e.g. `can't write a/b` */
export function s3Error(context: S3ErrorContext, failedOp: string, error: unknown): StoreError {
  if (error instanceof StoreError) return error
  const sdkError = error instanceof StsError ? error.cause : error
  const { name, status, message: sdkMessage } = getS3ErrorInfo(sdkError)

  // A plain Error with status 200 means that the SDK could not parse the answer, as happens with most web pages.
  const isUnparsedAnswer = sdkError === error && status === 200 && name === 'Error'
  if (error instanceof NotS3Error || isUnparsedAnswer) return notS3StoreError(context, failedOp)

  const plain = explainError(context, error, name, status)
  const { trouble, message, suggestion } = lacksErrorOfService(sdkError) ? mentionProxy(context, plain) : plain

  const shownName = sdkError instanceof OutboundConnectionError ? '' : name
  const details = [status, shownName, sdkMessage].filter(Boolean).join(' ')
  return new StoreError(trouble, context.where, `${failedOp}: ${message ?? 'the server refused'} (${details})`, {
    ...(sdkMessage === '' ? {} : { cause: error }), // An error without a message adds nothing as a cause.
    ...(suggestion === undefined ? {} : { suggestion }),
  })
}

function notS3StoreError(context: S3ErrorContext, failedOp: string): StoreError {
  const { trouble, message, suggestion } = mentionProxy(context, {
    trouble: 'no-such-place',
    message: 'the server answers, but not as S3 does',
    suggestion: `correct ${setting(context, 'endpoint')}: it may lead to a console, or to a proxy's login page`,
  })
  return new StoreError(
    trouble,
    context.where,
    `${failedOp}: ${message}`,
    suggestion === undefined ? {} : { suggestion },
  )
}

/** The first explanation that fits wins, so the more specific ones come first. */
function explainError(context: S3ErrorContext, error: unknown, name: string, status: number | undefined): Explained {
  if (error instanceof StsError) return explainSts(context, error)
  return (
    explainNoRoute(error) ??
    explainHostName(context, error) ??
    explainClass(context, name) ??
    explainMissing(context, name, status) ??
    explainLogin(context, name) ??
    explainRefusal(context, name, status) ??
    explainServerTrouble(name, status) ??
    explainNoAnswer(context, name)
  )
}

/** The error's name in S3 or Node, and the HTTP status if there was a response. */
export function getS3ErrorInfo(error: unknown): { name: string; status: number | undefined; message: string } {
  if (!(error instanceof Error)) return { name: '', status: undefined, message: String(error) }
  const nodeErrorCode = 'code' in error && typeof error.code === 'string' ? error.code : undefined
  const message = error.message === 'UnknownError' ? '' : error.message
  return { name: nodeErrorCode ?? error.name, status: statusOf(error), message }
}

export const isS3AccessDenied = (error: unknown): boolean => getS3ErrorInfo(error).status === 403

/** True if the server does not implement the request. Google sends the name NotImplemented with status 400. */
export function isS3NotImplemented(error: unknown): boolean {
  const { name, status } = getS3ErrorInfo(error)
  return name === 'NotImplemented' || status === 501 || status === 405
}

function statusOf(error: object): number | undefined {
  if (!('$metadata' in error)) return undefined
  const sdkMetadata = error.$metadata
  if (typeof sdkMetadata !== 'object' || sdkMetadata === null || !('httpStatusCode' in sdkMetadata)) return undefined
  return typeof sdkMetadata.httpStatusCode === 'number' ? sdkMetadata.httpStatusCode : undefined
}

const networkErrors = new Set([
  'ECONNREFUSED',
  'ECONNRESET',
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'EPIPE',
  'TimeoutError',
  'StoreSilentError',
  'NetworkingError',
])

/** The message is missing if nothing more is known than that the server refused. */
interface Explained extends Partial<Problem> {
  readonly trouble: StoreError['kind']
}

const setClock = suggest`see why, then set it:  timedatectl`

/** The TLS errors that mean that the certificate's CA is unknown. */
const unknownCaErrorCodes = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
])

/** Suggests a command that retrieves all that is archived of the object's backup, with its signatures and records. */
function suggestRetrieval({ bucket, key = '', endpoint, region, awsProfile }: S3ErrorContext): Suggestion {
  const [, prefix = key, backup = ''] =
    /^(.*?\/)(?:verified\/)?(\d{4}-\d\d-\d\dT\d{6}Z-\w{4}(?:-before)?)/.exec(key) ?? []
  const where = toFlags({ bucket, region, 'endpoint-url': endpoint, profile: awsProfile })
  const list = shell`aws s3api list-objects-v2 ${where} --prefix ${prefix} --query 'Contents[].[StorageClass,Key]' --output text`
  const retrieve = shell`aws s3api restore-object ${where} --key "$key" --restore-request Days=7`
  return suggest`retrieve the backup for 7 days, and try again when that is done, after some hours:  ${list} | grep -E ${`^(GLACIER|DEEP_ARCHIVE).*${backup}`} | while read -r class key; do ${retrieve}; done`
}

function explainClass(context: S3ErrorContext, errorName: string): Explained | undefined {
  const { storageClass: configuredClass } = context
  if (errorName === 'InvalidObjectState')
    return { trouble: 'archived', message: 'it is archived', suggestion: suggestRetrieval(context) }
  // Ceph reports an unknown storage class only as InvalidArgument.
  if (configuredClass === undefined || !['InvalidStorageClass', 'InvalidArgument'].includes(errorName)) return undefined
  const suggestion = `if the server has no class ${configuredClass}, correct storageClass in the cluster file`
  return { trouble: 'unsupported', suggestion }
}

function explainNoRoute(error: unknown, serverLabel = 'it'): Explained | undefined {
  if (!(error instanceof OutboundConnectionError)) return undefined
  const suggestion =
    error.loginRemedy ?? 'correct HTTPS_PROXY, HTTP_PROXY or NO_PROXY, or have the proxy allow this server'
  return { trouble: 'unreachable', message: `no way leads to ${serverLabel}`, suggestion }
}

function explainSts(context: S3ErrorContext, { roleArn, serverUrl = '', cause }: StsError): Explained {
  const { name, status } = getS3ErrorInfo(cause)
  const sts = serverUrl ? `STS at ${serverUrl}` : 'STS'
  const correctName = 'correct the endpoint of STS in ~/.aws/config'
  const explainAnswer = (httpStatus: number): Explained => {
    if (httpStatus >= 500) return { trouble: 'busy', message: `${sts} keeps failing`, suggestion: 'try again later' }
    if (![400, 401, 403].includes(httpStatus))
      return { trouble: 'other', message: `${sts} does not answer as STS does`, suggestion: correctName }
    const roleSource = process.env.AWS_ROLE_ARN && !context.awsProfile ? 'AWS_ROLE_ARN' : 'role_arn in ~/.aws/config'
    const suggestion = `check the role (${roleSource}), its trust policy, and the key or token that asks for it`
    return { trouble: 'denied', message: `${sts} refused`, suggestion }
  }

  const explained =
    explainNoRoute(cause, sts) ??
    (status === undefined ? explainNetwork(name, sts, serverUrl, correctName) : explainAnswer(status))
  return {
    ...explained,
    message: `STS gave no credentials for the role ${roleArn}${explained.message ? `: ${explained.message}` : ''}`,
  }
}

/** Explains errors caused by the bucket's own host name, for which advice about the endpoint would mislead. */
function explainHostName({ bucket, endpoint }: S3ErrorContext, error: unknown): Explained | undefined {
  const endpointHost = URL.parse(endpoint ?? '')?.hostname ?? 'the endpoint'
  const bucketHostName = `${bucket}.${endpointHost}`
  const { name, message } = getS3ErrorInfo(error)
  if (!message.includes(bucketHostName)) return undefined

  const pathStyleFix = suggest`if ${endpointHost} is the right name, write beside the endpoint in the cluster file:  pathStyle: true`
  if (name === 'ENOTFOUND' || name === 'EAI_AGAIN')
    return {
      trouble: 'unreachable',
      message: `this host can't resolve the name ${bucketHostName}`,
      suggestion: pathStyleFix,
    }
  if (name !== 'ERR_TLS_CERT_ALTNAME_INVALID') return undefined
  return {
    trouble: 'unreachable',
    message: `the server's certificate is not for ${bucketHostName}`,
    suggestion: pathStyleFix,
  }
}

/** True for silence, and for an answer without the code that S3 and STS give their errors. */
function lacksErrorOfService(error: unknown): boolean {
  const { name, status } = getS3ErrorInfo(error)
  if (status === undefined) return networkErrors.has(name) && !(error instanceof OutboundConnectionError)
  return !(error instanceof Error && ('Code' in error || 'Error' in error))
}

function mentionProxy({ proxy }: S3ErrorContext, explainedError: Explained): Explained {
  if (!proxy) return explainedError
  const { trouble: errorKind, message = 'the server refused', suggestion } = explainedError
  const proxyFix = `have the proxy allow ${proxy.targetHost}, or add that to NO_PROXY`
  return {
    trouble: errorKind,
    message: `${message}, when asked through the proxy ${proxy.proxyAddress}`,
    suggestion:
      suggestion === undefined ? proxyFix : prefixSuggestion(`${proxyFix}; if it is not the cause, `, suggestion),
  }
}

/** Names a variable only if the key came from it, because a schedule keeps no variable with a key. */
function suggestOtherCredentials(context: S3ErrorContext): Suggestion {
  const { awsProfile = process.env.AWS_PROFILE, accessKeyId } = context
  if (awsProfile) return `correct the profile ${awsProfile} in ~/.aws`
  if (accessKeyId && accessKeyId === process.env.AWS_ACCESS_KEY_ID)
    return 'correct AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY'
  return suggest`keep the right key in a profile in ~/.aws, and name that in the cluster file, under ${context.configKey ?? 'store'}.s3:  profile: NAME`
}

function explainMissing(context: S3ErrorContext, name: string, status: number | undefined): Explained | undefined {
  const { bucket } = context
  if (name === 'NoSuchBucket') {
    const createBucketSuggestion = `create the bucket or correct ${setting(context, 'bucket')}: ${bucket}`
    return { trouble: 'no-such-place', message: `there is no bucket ${bucket}`, suggestion: createBucketSuggestion }
  }
  if (name === 'NoSuchKey' || name === 'NotFound' || status === 404)
    return { trouble: 'not-found', message: 'not there' }
  return undefined
}

const describeKey = ({ accessKeyId }: S3ErrorContext): string =>
  accessKeyId === undefined ? 'without an access key' : `with access key ${accessKeyId}`

/** Explains why a request could not be signed, or why its signature was not accepted. */
function explainLogin(context: S3ErrorContext, name: string): Explained | undefined {
  const withKeyPhrase = describeKey(context)
  const credentialsSuggestion = suggestOtherCredentials(context)

  if (name === 'CredentialsProviderError') {
    const wholePath =
      "if you use a credential_process, give it its whole path, because cron's PATH is short. Otherwise "
    return {
      trouble: 'denied',
      message: 'no credentials were found',
      suggestion: prefixSuggestion(wholePath, credentialsSuggestion),
    }
  }
  if (name === 'InvalidAccessKeyId')
    return {
      trouble: 'denied',
      message: `the server refuses the login ${withKeyPhrase}`,
      suggestion: credentialsSuggestion,
    }
  if (name === 'SignatureDoesNotMatch')
    return {
      trouble: 'denied',
      message: `the secret is not the right one ${withKeyPhrase}`,
      suggestion: credentialsSuggestion,
    }
  if (name === 'RequestTimeTooSkewed') {
    return { trouble: 'denied', message: "this host's clock is wrong", suggestion: setClock }
  }
  if (name === 'ExpiredToken') {
    const renewSessionHint = `get new credentials: ${process.env.AWS_SESSION_TOKEN ? 'AWS_SESSION_TOKEN' : 'renew them in ~/.aws'}, or aws sso login`
    return { trouble: 'denied', message: `the session has expired ${withKeyPhrase}`, suggestion: renewSessionHint }
  }
  return undefined
}

/** Explains why a working server has refused this request. */
function explainRefusal(context: S3ErrorContext, name: string, status: number | undefined): Explained | undefined {
  const { bucket } = context
  if (name === 'PreconditionFailed') return { trouble: 'other', message: 'the object has been replaced' }
  if (name === 'PermanentRedirect' || name === 'AuthorizationHeaderMalformed' || status === 301) {
    return {
      trouble: 'no-such-place',
      message: `bucket ${bucket} lives in another region`,
      suggestion: `correct ${setting(context, 'region')}`,
    }
  }
  if (status === 401 || status === 403) {
    const permissionsSuggestion = `dcosctl needs s3:GetObject, PutObject, DeleteObject, AbortMultipartUpload, ListBucket, ListBucketMultipartUploads and ListMultipartUploadParts on ${bucket}; with Object Lock also PutObjectRetention, GetObjectRetention and GetObjectLegalHold. For another key, set ${setting(context, 'profile')}. If a policy demands a certain KMS key, set ${setting(context, 'serverSide.kmsKey')}`
    return {
      trouble: 'denied',
      message: `not allowed in bucket ${bucket} ${describeKey(context)}`,
      suggestion: permissionsSuggestion,
    }
  }
  return undefined
}

/** Explains every other answer of the server. Returns undefined only if there was none. */
function explainServerTrouble(name: string, status: number | undefined): Explained | undefined {
  if (name === 'QuotaExceeded' || name === 'StorageFull' || status === 507) {
    return { trouble: 'no-space', message: 'no room left', suggestion: 'raise the quota or remove old backups' }
  }
  if (status === undefined) return undefined

  if (status === 429 || status === 503)
    return { trouble: 'busy', message: 'the server keeps asking to slow down', suggestion: 'try again later' }
  if (status === 411 || status === 501)
    return { trouble: 'unsupported', message: 'this server lacks a feature that dcosctl needs' }
  if (status >= 500)
    return { trouble: 'other', message: 'the server keeps failing', suggestion: "look at the server's own log" }
  return { trouble: 'other' }
}

function explainNoAnswer(context: S3ErrorContext, name: string): Explained {
  const { endpoint } = context
  const correctName = `correct ${setting(context, 'endpoint')} in the cluster file`
  return explainNetwork(name, endpoint ?? "Amazon's S3", endpoint ?? 'https://s3.amazonaws.com', correctName)
}

/** Explains errors that came without a response from the server. */
function explainNetwork(name: string, serverLabel: string, url: string, correctName: string): Explained {
  const asUnreachable = (message: string, suggestion: Suggestion): Explained => ({
    trouble: 'unreachable',
    message,
    suggestion,
  })
  const hostname = URL.parse(url)?.hostname ?? url

  if (name === 'ENOTFOUND' || name === 'EAI_AGAIN')
    return asUnreachable(
      `this host can't resolve the name ${hostname}`,
      suggest`see what DNS says:  getent hosts ${hostname}`,
    )
  if (name === 'CERT_HAS_EXPIRED')
    return asUnreachable(
      `the certificate of ${serverLabel} has expired, or this host's clock is wrong`,
      suggest`if the clock is right, renew the certificate on the server; see its dates:  curl -vkI ${url}`,
    )
  if (name === 'CERT_NOT_YET_VALID')
    return asUnreachable(`the certificate of ${serverLabel} is not valid yet, or this host's clock is wrong`, setClock)
  if (name === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return asUnreachable(`the certificate of ${serverLabel} is for another name`, correctName)
  if (unknownCaErrorCodes.has(name))
    return asUnreachable(
      `this host does not trust the certificate of ${serverLabel}`,
      suggest`if its CA is your own, export this variable. For a schedule, write it between \`sudo\` and \`dcosctl backup schedule\`:  NODE_EXTRA_CA_CERTS=/path/to/ca.pem`,
    )
  if (networkErrors.has(name)) return asUnreachable(`${serverLabel} does not answer`, suggest`see why:  curl -v ${url}`)
  return { trouble: 'other' }
}
