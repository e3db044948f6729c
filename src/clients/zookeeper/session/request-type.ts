// The type of a request to ZooKeeper.
import type { Client } from 'node-zookeeper-client'

export interface RequestCallback<T> {
  done(responseValue: T): void
  failed(error: { readonly code: number }): void
}

export interface SessionRequest<T> {
  /** A description for messages, such as `create /a`. */
  readonly label: string
  /** Whether an answer means that a quorum has committed a change. */
  readonly isWrite: boolean
  send(libraryClient: Client, callback: RequestCallback<T>): void
}

/** A cheap read that keeps the session alive. */
export const pingRequest: SessionRequest<void> = {
  label: 'ask /',
  isWrite: false,
  send: (client, callback) => client.exists('/', error => (error ? callback.failed(error) : callback.done())),
}
