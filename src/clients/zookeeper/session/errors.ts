// The errors of ZooKeeper requests, a class for each kind.
import { Failed } from '../../../base/errors.ts'

export class ZooKeeperError extends Failed {
  constructor(message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause })
    this.name = new.target.name
  }
}

export class NoNode extends ZooKeeperError {}
export class NodeExists extends ZooKeeperError {}
export class BadVersion extends ZooKeeperError {}
export class NotEmpty extends ZooKeeperError {}
export class NoAuth extends ZooKeeperError {}
/** The server did not accept user and password. */
export class AuthFailed extends ZooKeeperError {}
/** A server reported that the session has expired. Its ephemeral znodes are gone too. */
export class SessionExpired extends ZooKeeperError {}
/** No server opened a session in time. The message has each server's answer. */
export class NoServer extends ZooKeeperError {}

/** The connection was lost. If `sent` is false, the request had no effect. Otherwise its outcome is unknown. */
export class ConnectionLost extends ZooKeeperError {
  readonly sent: boolean
  constructor(message: string, sent: boolean, cause?: unknown) {
    super(message, cause)
    this.sent = sent
  }
}

/** The error codes of apache/zookeeper `KeeperException.Code`. */
export const code = {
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
  [code.noNode, [NoNode, 'no such znode']],
  [code.noAuth, [NoAuth, 'not permitted (NoAuth)']],
  [code.badVersion, [BadVersion, 'another version than expected']],
  [code.noChildrenForEphemerals, [ZooKeeperError, 'ephemeral znodes have no children']],
  [code.nodeExists, [NodeExists, 'it exists already']],
  [code.notEmpty, [NotEmpty, 'it has children']],
  [code.sessionExpired, [SessionExpired, 'the session has expired']],
  [code.authFailed, [AuthFailed, 'authentication failed']],
])

/** Converts an error code to an error. `what` names the request, for example `create /a`. */
export function errorOf(error: number, what: string, lineWent: string): ZooKeeperError {
  if (error === code.connectionLoss) return new ConnectionLost(`${what}: the connection was lost (${lineWent})`, true)
  const [Class, words] = answers.get(error) ?? [ZooKeeperError, `error ${error}`]
  return new Class(`${what}: ZooKeeper answered ${words}`)
}
