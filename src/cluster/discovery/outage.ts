// Tells errors apart: what may pass by itself, such as a restart, and what is surely down.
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

/** There may be an election: ask again a little later. */
export class NoLeader extends DcosctlError {
  /** Why some could not be asked. One of them may lead. */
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

/** Mesos and Marathon answer with these when they don't lead, have no leader yet, or are starting. */
const passing = [307, 404, 502, 503]

export const isOutage = (error: unknown): boolean =>
  (error instanceof AggregateError && error.errors.every(isOutage)) ||
  (error instanceof NoLeader && error.unasked.every(isOutage)) ||
  kinds.some(kind => error instanceof kind) ||
  (error instanceof UnexpectedAnswer && passing.includes(error.status))

/** It wants a login, or something else answers in its place. */
const isStranger = ({ status }: UnexpectedAnswer): boolean => [200, 401, 403].includes(status)

/** Whether the error says that what was asked is down or out of order. Otherwise nobody knows how it is. */
export const provesDown = (error: unknown): boolean =>
  error instanceof PortClosed ||
  error instanceof ZooKeeperDown ||
  (error instanceof AggregateError && error.errors.every(provesDown)) ||
  (error instanceof NoLeader && error.unasked.every(provesDown)) ||
  (error instanceof UnexpectedAnswer && !isStranger(error))

/** Whether the way to a node or its port failed, so that the service was not heard. */
export const isConnectionFailure = (error: unknown): boolean =>
  [Unreachable, SshConnectionLost, ForwardingRefused, LoginRefused, HostKeyChanged, HostKeyUnknown].some(
    kind => error instanceof kind,
  )
