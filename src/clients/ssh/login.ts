// Decides which keys are offered to a server, each once, and records its answers.
import ssh2, { type AnyAuthMethod, type Client, type ParsedKey } from 'ssh2'
import { parseSshCertificate } from '../../formats/ssh-certificate.ts'
import { SelectiveSshAgent } from './agent.ts'
import {
  allowCertificates,
  hasExpired,
  type LoginCertificate,
  type OfferedKey,
  type Ssh2Protocol,
  toLoginCertificates,
  withCertificate,
} from './certificates.ts'
import { isSecurityKeyType } from './identities.ts'
import { getSshKeyType } from './known-hosts.ts'
import type { SshTarget } from './target.ts'

/** What has happened in a login so far. */
export interface LoginRecord {
  /** A phrase for each key file, and for the agent. */
  readonly attemptDescriptions: string[]
  refusedKeyCount: number
  /** True if the server has accepted a key, but wants more (RFC 4252, 5.1: partial success). */
  isKeyAccepted: boolean
  /** The methods with which the server would go on. */
  nextMethods: readonly string[]
  readonly offeredCertificates: Set<LoginCertificate>
  /** Set if the last offer was a certificate. After a login, the server has accepted it. */
  certificate?: LoginCertificate | undefined
}

/** The ssh2 internals that get the server's answers. `authHandler` is not told those about the agent's keys. */
interface AnsweredClient extends Client {
  readonly _protocol?: Ssh2Protocol & {
    readonly _handlers: { USERAUTH_FAILURE(protocol: unknown, authMethods: string[], isPartialSuccess: boolean): void }
  }
}

export class SshLogin {
  readonly record: LoginRecord = {
    attemptDescriptions: [],
    refusedKeyCount: 0,
    isKeyAccepted: false,
    nextMethods: ['publickey'],
    offeredCertificates: new Set(),
  }
  readonly #target: SshTarget
  readonly #offeredKeys = new Set<string | undefined>()

  constructor(target: SshTarget) {
    this.#target = target
  }

  /** Call this after `client.connect`. `onNoMoreKeysAllowed` is called once the server takes no more keys. */
  watchAnswers({ _protocol: ssh2Protocol }: AnsweredClient, onNoMoreKeysAllowed: () => void): void {
    if (!ssh2Protocol) return
    allowCertificates(ssh2Protocol, certificate => {
      this.record.certificate = certificate
      if (certificate) this.record.offeredCertificates.add(certificate)
    })
    const { USERAUTH_FAILURE: ssh2FailureHandler } = ssh2Protocol._handlers
    ssh2Protocol._handlers.USERAUTH_FAILURE = (sender, allowedAuthMethods, isPartialSuccess) => {
      this.record.nextMethods = allowedAuthMethods.filter(Boolean)
      if (isPartialSuccess) this.record.isKeyAccepted = true
      else this.record.refusedKeyCount += 1
      if (allowedAuthMethods.includes('publickey')) ssh2FailureHandler(sender, allowedAuthMethods, isPartialSuccess)
      else onNoMoreKeysAllowed()
    }
  }

  /**
   * Key files come first, because an agent with many other keys uses up sshd's MaxAuthTries (6). A certificate follows its
   * key, so it is only used where it is needed. Expired ones come last: the server's clock may differ.
   */
  *methods(): Generator<AnyAuthMethod> {
    const { user: username, identities, certificates, agent } = this.#target
    const lastMethods: AnyAuthMethod[] = []
    for (const { file, key, publicKey, unusable: unusableReason } of identities) {
      if (unusableReason) this.record.attemptDescriptions.push(unusableReason)
      if (!key || !this.#isNew(publicKey)) continue
      this.record.attemptDescriptions.push(`${file} was not accepted`)
      yield { type: 'publickey', username, key }
      for (const certificate of certificates) {
        if (certificate.publicKey !== publicKey || !this.#isNew(certificate.base64)) continue
        const methods = withCertificate(key, certificate).map(key => ({ type: 'publickey', username, key }) as const)
        if (hasExpired(certificate)) lastMethods.push(...methods)
        else yield* methods
      }
    }
    if (agent !== undefined)
      yield { type: 'agent', username, agent: new SelectiveSshAgent(agent, keys => this.#chooseAgentKeys(keys)) }
    yield* lastMethods
  }

  #isNew(base64: string | undefined): boolean {
    return !this.#offeredKeys.has(base64) && Boolean(this.#offeredKeys.add(base64))
  }

  /** As in ssh, the keys that the configuration names come before the agent's others. */
  #chooseAgentKeys(keys: readonly string[]): ParsedKey[] {
    const { identities, identitiesOnly, certificates } = this.#target
    const configured = [...identities, ...certificates].flatMap(({ publicKey }) =>
      keys.filter(key => key === publicKey || (publicKey && parseSshCertificate(key)?.publicKey === publicKey)),
    )
    const allowedAgentKeys = [...new Set([...configured, ...(identitiesOnly ? [] : keys)])]
    const agentKeyTypes = allowedAgentKeys.map(getSshKeyType)
    if (agentKeyTypes.some(isSecurityKeyType))
      this.record.attemptDescriptions.push('the agent holds a FIDO security key, which dcosctl does not support')
    this.record.attemptDescriptions.push(
      identitiesOnly && allowedAgentKeys.length === 0
        ? 'the agent held none of the configured keys'
        : 'no key of the agent was accepted',
    )
    const offers = allowedAgentKeys.flatMap(agentKey => {
      const inAgent = toLoginCertificates(agentKey, 'the agent')
      const publicKey = inAgent[0]?.publicKey ?? agentKey
      const key = ssh2.utils.parseKey(Buffer.from(publicKey, 'base64'))
      if (key instanceof Error) return []
      const certified = [...certificates.filter(certificate => certificate.publicKey === publicKey), ...inAgent]
        .filter(({ base64 }) => this.#isNew(base64))
        .flatMap(certificate => withCertificate(key, certificate, agentKey))
      return [...(this.#isNew(agentKey) ? [key] : []), ...certified]
    })
    const rank = ({ certificate }: OfferedKey) => Number(certificate !== undefined && hasExpired(certificate))
    return offers.toSorted((a, b) => rank(a) - rank(b))
  }
}
