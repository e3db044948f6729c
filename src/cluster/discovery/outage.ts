// Classifies errors: outages that may end on their own, such as a restart, and proof that a service is down.

import { DcosctlError } from '../../base/errors.ts'
import type { Suggestion } from '../../base/text/suggestion.ts'
import { UnexpectedResponseError } from '../../clients/http/service.ts'
import {
  ForwardingRefusedError,
  HostKeyChangedError,
  HostKeyUnknownError,
  LoginRefusedError,
  NodeTimeoutError,
  NodeUnreachableError,
  PortClosedError,
  SshConnectionLostError,
} from '../../clients/ssh/errors.ts'
import {
  NoZookeeperServerError,
  SessionExpiredError,
  ZookeeperConnectionLostError,
} from '../../clients/zookeeper/session/errors.ts'
import { ZookeeperDownError } from './zookeeper/zookeeper-server.ts'

/** No instance of a service leads. An election may be under way, so retry a little later. */
export class NoLeaderError extends DcosctlError {
  /** The errors from instances that could not be asked. One of those instances may be the leader. */
  readonly queryErrors: readonly unknown[]
  constructor(message: string, suggestion: Suggestion, queryErrors: readonly unknown[] = []) {
    super('REFUSED', { what: message, state: 'Nothing was changed.', next: [suggestion] })
    this.queryErrors = queryErrors
  }
}

const outageErrorClasses = [
  ...[NodeUnreachableError, SshConnectionLostError, NodeTimeoutError, PortClosedError],
  ...[ZookeeperDownError, NoZookeeperServerError, ZookeeperConnectionLostError, SessionExpiredError],
]

/** Mesos and Marathon return these HTTP statuses when they don't lead, have no leader yet, or are starting. */
const transientStatuses = [307, 404, 502, 503]

export const isTransientOutage = (error: unknown): boolean =>
  (error instanceof AggregateError && error.errors.every(isTransientOutage)) ||
  (error instanceof NoLeaderError && error.queryErrors.every(isTransientOutage)) ||
  outageErrorClasses.some(OutageError => error instanceof OutageError) ||
  (error instanceof UnexpectedResponseError && transientStatuses.includes(error.status))

/** Returns true if the service requires a login, or if something else answered in its place. */
const isLoginOrOtherServer = ({ status }: UnexpectedResponseError): boolean => [200, 401, 403].includes(status)

/** Returns true if the error proves that the service is down or broken. If false, its state is unknown. */
export const provesServiceDown = (error: unknown): boolean =>
  error instanceof PortClosedError ||
  error instanceof ZookeeperDownError ||
  (error instanceof AggregateError && error.errors.every(provesServiceDown)) ||
  (error instanceof NoLeaderError && error.queryErrors.every(provesServiceDown)) ||
  (error instanceof UnexpectedResponseError && !isLoginOrOtherServer(error))

/** Returns true if the connection to the node or its port failed, so the service itself was never reached. */
export const isConnectionFailure = (error: unknown): boolean =>
  [
    NodeUnreachableError,
    SshConnectionLostError,
    ForwardingRefusedError,
    LoginRefusedError,
    HostKeyChangedError,
    HostKeyUnknownError,
  ].some(ConnectionError => error instanceof ConnectionError)
