// The errors of ZooKeeper requests, a class for each kind.
import { OperationError } from '../../../base/errors.ts'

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
export class NoAuthError extends ZooKeeperError {}
/** The server did not accept user and password. */
export class AuthFailedError extends ZooKeeperError {}
/** A server reported that the session has expired. Its ephemeral znodes are gone too. */
export class SessionExpiredError extends ZooKeeperError {}
/** No server opened a session in time. The message has each server's answer. */
export class NoZookeeperServerError extends ZooKeeperError {}

/** The connection was lost. If `sent` is false, the request had no effect. Otherwise its outcome is unknown. */
export class ZookeeperConnectionLostError extends ZooKeeperError {
  readonly sent: boolean
  constructor(message: string, sent: boolean, cause?: unknown) {
    super(message, cause)
    this.sent = sent
  }
}

/** The error codes of apache/zookeeper `KeeperException.Code`. */
export const zookeeperErrorCodes = {
  connectionLoss: -4,
  noNode: -101,
  noAuth: -102,
  badVersion: -103,
  noChildrenForEphemerals: -108,
  nodeExists: -110,
  notEmpty: -111,
  sessionExpired: -112,
  authFailed: -115,
} as const

const answers = new Map<number, readonly [typeof ZooKeeperError, words: string]>([
  [zookeeperErrorCodes.noNode, [NoNodeError, 'no such znode']],
  [zookeeperErrorCodes.noAuth, [NoAuthError, 'not permitted (NoAuth)']],
  [zookeeperErrorCodes.badVersion, [BadVersionError, 'another version than expected']],
  [zookeeperErrorCodes.noChildrenForEphemerals, [ZooKeeperError, 'ephemeral znodes have no children']],
  [zookeeperErrorCodes.nodeExists, [NodeExistsError, 'it exists already']],
  [zookeeperErrorCodes.notEmpty, [NotEmptyError, 'it has children']],
  [zookeeperErrorCodes.sessionExpired, [SessionExpiredError, 'the session has expired']],
  [zookeeperErrorCodes.authFailed, [AuthFailedError, 'authentication failed']],
])

/** Converts an error code to an error. `what` names the request, for example `create /a`. */
export function toZookeeperError(error: number, what: string, lossReason: string): ZooKeeperError {
  if (error === zookeeperErrorCodes.connectionLoss)
    return new ZookeeperConnectionLostError(`${what}: the connection was lost (${lossReason})`, true)
  const [Class, words] = answers.get(error) ?? [ZooKeeperError, `error ${error}`]
  return new Class(`${what}: ZooKeeper answered ${words}`)
}
