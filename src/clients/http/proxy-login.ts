// The login for a proxy. One that was refused is not sent again, because a few wrong passwords can lock the account.
import { once } from 'node:events'
import type { Secret } from '../../base/secret.ts'
import { routeTimeoutMs, toBasicAuthorization } from './routes.ts'

export class ProxyLogin {
  isRefused = false
  /** The variable, or the key of the cluster file, that holds it. */
  readonly source: string
  readonly #userAndPassword: Secret
  #lastTrial: Promise<unknown> = Promise.resolve()

  constructor(userAndPassword: Secret, source: string) {
    this.#userAndPassword = userAndPassword
    this.source = source
  }

  getAuthorization(): string {
    return toBasicAuthorization(this.#userAndPassword.reveal())
  }

  describe(): string {
    // Without a password after a colon, all of it may be a token.
    const user = /^([^:]+):./s.exec(this.#userAndPassword.reveal())?.[1]
    return `the login ${user === undefined ? '' : `of ${user} `}in ${this.source}`
  }

  /** Lets one request at a time try the login. Resolves, when it is this one's turn, to the function that ends it. */
  async beginTrial(signal: AbortSignal): Promise<() => void> {
    const { promise: ended, resolve: end } = Promise.withResolvers<void>()
    const earlierTrials = this.#lastTrial
    this.#lastTrial = Promise.all([earlierTrials, ended])
    if (!signal.aborted) await Promise.race([earlierTrials, once(signal, 'abort')])
    // By then the proxy has given its verdict, and a slow server must not hold up the others.
    setTimeout(end, routeTimeoutMs).unref()
    return end
  }
}
