// The errors of ZooKeeper requests, a class for each kind.

import { OperationError } from '../../../base/errors.ts'
import type { ActionableProblem } from '../../../base/findings.ts'
import { type Suggestion, suggest } from '../../../base/text/suggestion.ts'
import { addSasl, adviseTlsSetting, checkDigest, logInAsAllowedUser } from './login-advice.ts'

export class ZooKeeperError extends OperationError {
  constructor(message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause })
    this.name = new.target.name
  }
}

export class NoNodeError extends ZooKeeperError {}
export class NodeExistsError extends ZooKeeperError {}
export class BadVersionError extends ZooKeeperError {}
export class NotEmptyError extends ZooKeeperError {}

/** A server is up and said no. */
export class ZookeeperAnswerError extends ZooKeeperError {
  /** What the operator can do about it. */
  readonly suggestion: Suggestion
  constructor(message: string, suggestion: Suggestion) {
    super(message)
    this.suggestion = suggestion
  }
}

/** This session may not do that. */
export class NoAuthError extends ZookeeperAnswerError {}
/** The server is up, but gives us no session to work with. Trying again won't help. */
export class ZookeeperRefusedError extends ZookeeperAnswerError {}
/** The server did not accept user and password. */
export class AuthFailedError extends ZookeeperRefusedError {}
/** One side did not accept the other's certificate or protocol. */
export class ZookeeperTlsError extends ZookeeperRefusedError {}

/** True if trying again would not help: ZooKeeper gives this account no session, or no right to the znode. */
export const isAccessDenied = (error: unknown): boolean =>
  error instanceof ZookeeperRefusedError || error instanceof NoAuthError

export const adminSuggestion =
  "log in as a user who has the admin right (a) there, or as the servers' super user: set zookeeper.auth or zookeeper.sasl in the cluster file"

export const digestRefusedError = (): AuthFailedError =>
  new AuthFailedError('ZooKeeper did not accept the user and password', checkDigest)

/** A server reported that the session has expired. Its ephemeral znodes are gone too. */
export class SessionExpiredError extends ZooKeeperError {}
/** No server opened a session in time. The message has each server's answer. */
export class NoZookeeperServerError extends ZooKeeperError {}

/** The connection was lost. If `wasRequestSent` is false, the request had no effect. Else its outcome is unknown. */
export class ZookeeperConnectionLostError extends ZooKeeperError {
  readonly wasRequestSent: boolean
  constructor(message: string, wasRequestSent: boolean, cause?: unknown) {
    super(message, cause)
    this.wasRequestSent = wasRequestSent
  }
}

/** The error codes of apache/zookeeper `KeeperException.Code`. */
export const zookeeperErrorCodes = {
  connectionLoss: -4,
  unimplemented: -6,
  badArguments: -8,
  noNode: -101,
  noAuth: -102,
  badVersion: -103,
  noChildrenForEphemerals: -108,
  nodeExists: -110,
  notEmpty: -111,
  sessionExpired: -112,
  authFailed: -115,
  sessionMoved: -118,
  loginRequired: -124,
} as const

type ErrorFactory = (message: string) => ZooKeeperError
const as =
  (ErrorClass: typeof ZooKeeperError): ErrorFactory =>
  message =>
    new ErrorClass(message)
const suggesting =
  (suggestion: Suggestion, ErrorClass: typeof ZookeeperAnswerError = ZookeeperAnswerError): ErrorFactory =>
  message =>
    new ErrorClass(message, suggestion)

const readLog = suggesting('read what the server has logged for this request')
const tryAgain = suggesting(suggest`try again; if it persists, see how busy the servers are:  dcosctl check --all`)

/** Every code of `KeeperException.Code` in 3.9.5, but for OK and CONNECTIONLOSS. */
const answers = new Map<number, readonly [words: string, create: ErrorFactory]>([
  [-1, ['an internal error (SystemError)', readLog]],
  [-2, ['that another change of the same request failed (RuntimeInconsistency)', readLog]],
  [-3, ['that its data is inconsistent (DataInconsistency)', suggesting(suggest`compare the servers:  dcosctl check`)]],
  [-5, ["that it can't decode the request (MarshallingError)", readLog]],
  [
    zookeeperErrorCodes.unimplemented,
    [
      'that its version or settings lack this operation (Unimplemented)',
      suggesting(suggest`see its version:  dcosctl status`),
    ],
  ],
  [-7, ['that the operation took too long (OperationTimeout)', tryAgain]],
  [zookeeperErrorCodes.badArguments, ['that the path or an argument is invalid (BadArguments)', readLog]],
  [-12, ['that it does not know the session (UnknownSession)', tryAgain]],
  [
    -13,
    ['that the new members have no quorum (NewConfigNoQuorum)', suggesting('start the new members, then try again')],
  ],
  [
    -14,
    [
      'that its members are being changed (ReconfigInProgress)',
      suggesting('wait until that has ended, then try again'),
    ],
  ],
  [-100, ['an error of its API (APIError)', readLog]],
  [zookeeperErrorCodes.noNode, ['no such znode', as(NoNodeError)]],
  [zookeeperErrorCodes.noAuth, ['not permitted (NoAuth)', suggesting(logInAsAllowedUser, NoAuthError)]],
  [zookeeperErrorCodes.badVersion, ['another version than expected', as(BadVersionError)]],
  [zookeeperErrorCodes.noChildrenForEphemerals, ['ephemeral znodes have no children', as(ZooKeeperError)]],
  [zookeeperErrorCodes.nodeExists, ['it exists already', as(NodeExistsError)]],
  [zookeeperErrorCodes.notEmpty, ['it has children', as(NotEmptyError)]],
  [zookeeperErrorCodes.sessionExpired, ['the session has expired', as(SessionExpiredError)]],
  [-113, ['that the callback is invalid (InvalidCallback)', readLog]],
  [
    -114,
    [
      'that the ACL is invalid (InvalidACL)',
      suggesting("give the servers an authProvider for each of the ACL's schemes"),
    ],
  ],
  [zookeeperErrorCodes.authFailed, ['authentication failed', suggesting(checkDigest, AuthFailedError)]],
  [zookeeperErrorCodes.sessionMoved, ['that the session has moved to another server (SessionMoved)', tryAgain]],
  [
    -119,
    [
      'that it is read-only without a quorum (NotReadOnly)',
      suggesting(suggest`see why:  dcosctl check zookeeper-quorum`),
    ],
  ],
  [
    -120,
    [
      "that a local session can't create ephemeral znodes (EphemeralOnLocalSession)",
      suggesting(suggest`set in zoo.cfg of each server:  localSessionsUpgradingEnabled=true`, NoAuthError),
    ],
  ],
  [-121, ['that there is no such watch (NoWatcher)', readLog]],
  [-122, ['that the request took too long (RequestTimeout)', tryAgain]],
  [
    -123,
    [
      "that its members can't be changed (ReconfigDisabled)",
      suggesting(suggest`set in zoo.cfg:  reconfigEnabled=true`),
    ],
  ],
  [
    zookeeperErrorCodes.loginRequired,
    [
      'that it requires a login, usually with SASL (SessionClosedRequireSaslAuth)',
      suggesting(addSasl, ZookeeperRefusedError),
    ],
  ],
  [
    -125,
    [
      'that a hard quota is exceeded (QuotaExceeded)',
      suggesting(suggest`see it in zkCli.sh, and raise it:  listquota PATH`),
    ],
  ],
  [-127, ['that it is overloaded, and did not run the request (ThrottledOp)', tryAgain]],
])

/** Converts an error code to an error. `requestLabel` names the request, for example `create /a`. */
export function toZookeeperError(error: number, requestLabel: string, connectionLossReason: string): ZooKeeperError {
  if (error === zookeeperErrorCodes.connectionLoss)
    return new ZookeeperConnectionLostError(`${requestLabel}: the connection was lost (${connectionLossReason})`, true)
  const [answerText, createError] = answers.get(error) ?? [`error ${error}, which is newer than this dcosctl`, readLog]
  if (error === zookeeperErrorCodes.noAuth && requestLabel.startsWith('setAcl '))
    return new NoAuthError(
      `${requestLabel}: ZooKeeper answered ${answerText}; only the admin right lets a user change an ACL`,
      adminSuggestion,
    )
  return createError(`${requestLabel}: ZooKeeper answered ${answerText}`)
}

/** A TLS alert does not say what the server dislikes. The connection adds what it knows of its own certificate. */
export const clientCertificateFaults = new WeakMap<Error, ActionableProblem>()

/** Returns the refusal that an error of a connection stands for, or undefined if the connection just failed. */
export function findRefusal(error: unknown): ZookeeperRefusedError | undefined {
  if (error instanceof ZookeeperRefusedError) return error
  const nodeJsErrorCode = error instanceof Error && 'code' in error ? String(error.code) : ''
  const alertText = /^ERR_SSL_.*ALERT_(\w+)$/.exec(nodeJsErrorCode)?.[1]?.toLowerCase().replaceAll('_', ' ')
  if (alertText === undefined || alertText === 'internal error') return undefined
  const fault = error instanceof Error && /certificate|unknown ca/.test(alertText) && clientCertificateFaults.get(error)
  if (fault)
    return new ZookeeperTlsError(
      `the server refused the TLS connection (${alertText}): ${fault.message}`,
      fault.suggestion,
    )
  return new ZookeeperTlsError(
    `the server refused the TLS connection (${alertText})`,
    alertText === 'protocol version'
      ? suggest`let the servers offer TLS 1.2 or newer:  ssl.enabledProtocols`
      : adviseTlsSetting('name a client certificate that the servers trust', 'cert'),
  )
}
