// Classifies errors: outages that may end on their own, such as a restart, and proof that a service is down.
import { DcosctlError } from '../../base/errors.ts'
import { UnexpectedAnswer } from '../../clients/http/service.ts'
import {
  ForwardingRefused,
  HostKeyChanged,
  HostKeyUnknown,
  LoginRefused,
  PortClosed,
  SshConnectionLost,
  TimeLimitPassed,
  Unreachable,
} from '../../clients/ssh/errors.ts'
import { ConnectionLost, NoServer, SessionExpired } from '../../clients/zookeeper/session/errors.ts'
import { ZooKeeperDown } from './zookeeper-server.ts'

/** No instance of a service leads. An election may be under way, so retry a little later. */
export class NoLeader extends DcosctlError {
  /** The errors from instances that could not be asked. One of those instances may be the leader. */
  readonly unasked: readonly unknown[]
  constructor(what: string, next: string, unasked: readonly unknown[] = []) {
    super('REFUSED', { what, state: 'Nothing was changed.', next: [next] })
    this.unasked = unasked
  }
}

const kinds = [
  ...[Unreachable, SshConnectionLost, TimeLimitPassed, PortClosed],
  ...[ZooKeeperDown, NoServer, ConnectionLost, SessionExpired],
]

/** Mesos and Marathon return these HTTP statuses when they don't lead, have no leader yet, or are starting. */
const passing = [307, 404, 502, 503]

export const isOutage = (error: unknown): boolean =>
  (error instanceof AggregateError && error.errors.every(isOutage)) ||
  (error instanceof NoLeader && error.unasked.every(isOutage)) ||
  kinds.some(kind => error instanceof kind) ||
  (error instanceof UnexpectedAnswer && passing.includes(error.status))

/** Returns true if the service requires a login, or if something else answered in its place. */
const isStranger = ({ status }: UnexpectedAnswer): boolean => [200, 401, 403].includes(status)

/** Returns true if the error proves that the service is down or broken. If false, its state is unknown. */
export const provesDown = (error: unknown): boolean =>
  error instanceof PortClosed ||
  error instanceof ZooKeeperDown ||
  (error instanceof AggregateError && error.errors.every(provesDown)) ||
  (error instanceof NoLeader && error.unasked.every(provesDown)) ||
  (error instanceof UnexpectedAnswer && !isStranger(error))

/** Returns true if the connection to the node or its port failed, so the service itself was never reached. */
export const isConnectionFailure = (error: unknown): boolean =>
  [Unreachable, SshConnectionLost, ForwardingRefused, LoginRefused, HostKeyChanged, HostKeyUnknown].some(
    kind => error instanceof kind,
  )
