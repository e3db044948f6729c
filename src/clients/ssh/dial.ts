// Connects to an SSH server: TCP or a tunnel, host key, login.
import { connect } from 'node:net'
import type { Duplex } from 'node:stream'
import ssh2, { type Algorithms, type AnyAuthMethod, type ServerHostKeyAlgorithm } from 'ssh2'
import { errorMessage, hasErrorCode } from '../../base/errors.ts'
import { sshKeyFingerprint } from '../../formats/ssh-key.ts'
import { coalesceWrites } from './coalesce-writes.ts'
import { SshConnection } from './connection.ts'
import {
  ForwardingRefusedError,
  HostKeyChangedError,
  HostKeyUnknownError,
  LoginRefusedError,
  type NodeError,
  NodeTimeoutError,
  NodeUnreachableError,
  PortClosedError,
  showHostKeysCommand,
} from './errors.ts'
import { Heartbeat, type LoginTimeoutAndKeepalive } from './heartbeat.ts'
import { expandTilde, FilteredSshAgent, type SshIdentity } from './identities.ts'
import { formatKnownHostsName, getSshKeyType, type KnownHostKey, verifyHostKey } from './known-hosts.ts'
import { shellQuote, shellQuoteIfNeeded } from './quote.ts'

/** The settings for one SSH server, from the cluster file and ~/.ssh/config. */
export interface SshTarget {
  /** The node's name or, for a jump host, its host name. */
  readonly name: string
  readonly host: string
  readonly port: number
  readonly user: string
  readonly identities: readonly SshIdentity[]
  /** Whether the agent may only offer keys that `identities` name. */
  readonly identitiesOnly: boolean
  /** Path of the agent's socket. */
  readonly agent?: string
  /** The lines of known_hosts about this server. */
  readonly known: readonly KnownHostKey[]
  /** The file to which an unknown key would be added. Used in messages. */
  readonly knownHostsFile: string
}

/**
 * The SSH ciphers in order of preference. AES-GCM is about twice as fast as CTR with a MAC, and EL7's OpenSSH 7.4 has
 * it.
 */
const ciphers: NonNullable<Algorithms['cipher']> = [
  'aes128-gcm@openssh.com',
  'aes256-gcm@openssh.com',
  'aes128-ctr',
  'aes256-ctr',
  'chacha20-poly1305@openssh.com',
]

/** The algorithms for each type of host key, strongest first (RFC 8332 for RSA). */
const algorithmsByKeyType: Readonly<Record<string, ServerHostKeyAlgorithm[]>> = {
  'ssh-ed25519': ['ssh-ed25519'],
  'ecdsa-sha2-nistp256': ['ecdsa-sha2-nistp256'],
  'ecdsa-sha2-nistp384': ['ecdsa-sha2-nistp384'],
  'ecdsa-sha2-nistp521': ['ecdsa-sha2-nistp521'],
  'ssh-rsa': ['rsa-sha2-512', 'rsa-sha2-256', 'ssh-rsa'],
}
const hostKeyTypes: readonly string[] = Object.keys(algorithmsByKeyType)

function hostKeyAlgorithms(types: readonly string[]): ServerHostKeyAlgorithm[] {
  return hostKeyTypes.filter(type => types.includes(type)).flatMap(type => algorithmsByKeyType[type] ?? [])
}

/**
 * Connects to an SSH server, directly or through a jump host, and logs in.
 * @throws NodeUnreachableError, HostKeyUnknownError, HostKeyChangedError, LoginRefusedError
 */
export async function dialSsh(
  target: SshTarget,
  keepalive: LoginTimeoutAndKeepalive,
  jump?: SshConnection,
): Promise<SshConnection> {
  const { host, port } = target
  // Without noDelay, two packets of the handshake in a row would wait 40 ms for a delayed acknowledgement.
  if (!jump) return logIn(target, keepalive, coalesceWrites(connect({ host, port, noDelay: true })), undefined)
  const tunnel = await jump.forward(host, port, { timeoutMs: keepalive.connectTimeoutMs }).catch((error: unknown) => {
    throw tunnelError(target, jump.node, error)
  })
  const connection = await logIn(target, keepalive, tunnel, jump)
  connection.onDrop(jump.onDrop(({ message }) => connection.close(message)))
  return connection
}

/**
 * Returns the error for a failed tunnel from a jump host. It is always NodeUnreachableError: a closed or silent SSH
 * port says nothing about the node's services.
 */
function tunnelError(target: SshTarget, jump: string, error: unknown): NodeUnreachableError {
  const why =
    error instanceof PortClosedError
      ? 'Connection refused'
      : error instanceof NodeTimeoutError
        ? 'no answer in time'
        : errorMessage(error).replace(/^.* opened no connection to \S+ /, '')
  // OpenSSH 7.4 also says "prohibited" where it has no route, or can't resolve the name (its serverloop.c).
  const allow = `if ${jump} forbids it, allow it with \`AllowTcpForwarding local\` and PermitOpen in its sshd_config`
  return new NodeUnreachableError(target.name, {
    what: `${where(target)} can't be reached by SSH from the jump host ${jump}: ${why}`,
    state: notAsked,
    next: [...(error instanceof ForwardingRefusedError ? [allow] : []), `on ${jump}, see why:  ${sshLine(target)}`],
  })
}

function logIn(
  target: SshTarget,
  keepalive: LoginTimeoutAndKeepalive,
  socket: Duplex,
  jump: SshConnection | undefined,
): Promise<SshConnection> {
  const client = new ssh2.Client()
  const { promise, resolve, reject } = Promise.withResolvers<SshConnection>()
  const tried: string[] = []
  let refusal: NodeError | undefined
  let settled = false
  const fail = (error: NodeError) => {
    if (settled) return
    settled = true
    clearTimeout(timer)
    client.destroy()
    socket.destroy()
    reject(error)
  }
  const unreachable = (why: string, cause?: unknown) =>
    fail(
      refusal ??
        new NodeUnreachableError(target.name, {
          what: `${where(target)} can't be reached by SSH: ${why}`,
          state: notAsked,
          next: [`see why:  ${sshLine(target)}`, ...(hasErrorCode(cause, 'ECONNRESET') ? [afterPenalty] : [])],
          cause,
        }),
    )
  const timer = setTimeout(
    () => unreachable(`no login within ${keepalive.connectTimeoutMs / 1000} s`),
    keepalive.connectTimeoutMs,
  )

  client.on('ready', () => {
    if (settled) return client.destroy()
    settled = true
    clearTimeout(timer)
    resolve(
      new SshConnection(target.name, target.user, client, new Heartbeat(client, socket, keepalive, jump?.heartbeat)),
    )
  })
  client.on('error', error => {
    if (error.level === 'agent') tried.push(`the agent failed (${error.message})`)
    else if (error.level === 'client-authentication') fail(loginRefused(target, tried))
    else if (/no matching host key/i.test(error.message) && target.known.length) fail(noSuchKeyType(target))
    else unreachable(error.message, error)
  })
  const hungUp = () => unreachable('the server closed the connection before the login')
  client.on('end', hungUp).on('close', hungUp)

  const plain = target.known.filter(({ marker }) => marker === 'none').map(({ type }) => type)
  const algorithms = hostKeyAlgorithms(plain)
  const methods = loginMethods(target, tried)
  try {
    client.connect({
      sock: socket,
      username: target.user,
      readyTimeout: 0, // The timer above covers the login, and the TCP connect too.
      algorithms: { cipher: ciphers, ...(algorithms.length ? { serverHostKey: algorithms } : {}) },
      hostVerifier: (key: Buffer) => {
        refusal = keyRefusal(target, key)
        return refusal === undefined
      },
      authHandler: (_left, _partial, next) => {
        const method = methods.next()
        if (method.done) fail(loginRefused(target, tried))
        else next(method.value)
      },
    })
  } catch (error) {
    unreachable(error instanceof Error ? error.message : String(error), error)
  }
  return promise
}

/**
 * Yields the ways to log in. Key files come first, because an agent with many other keys uses up sshd's MaxAuthTries
 * (6).
 */
function* loginMethods(target: SshTarget, tried: string[]): Generator<AnyAuthMethod> {
  const username = target.user
  for (const { file, key, unusable } of target.identities) {
    if (!key) {
      if (unusable) tried.push(unusable)
      continue
    }
    tried.push(`${file} was not accepted`)
    yield { type: 'publickey', username, key }
  }
  if (target.agent === undefined) return
  const listed = target.identities.flatMap(({ publicKey }) => publicKey ?? [])
  tried.push(
    target.identitiesOnly
      ? 'the agent held none of the configured keys that it takes'
      : 'no key of the agent was accepted',
  )
  const agent = target.identitiesOnly ? new FilteredSshAgent(target.agent, new Set(listed)) : target.agent
  yield { type: 'agent', username, agent }
}

const afterPenalty = 'if logins just failed, wait a minute: OpenSSH 9.8 and newer then blocks your address'

const notAsked = 'Nothing was run on it.'

const sshLine = ({ host, port, user }: SshTarget): string => `ssh -p ${port} ${user}@${host} true`

function where({ name, host, port }: SshTarget): string {
  return name === host ? `${host}:${port}` : `${name} (${host}:${port})`
}

/** Suggests a command that adds our key to authorized_keys, as ssh-copy-id would. */
function acceptKey({ name, user, identities }: SshTarget): readonly string[] {
  const wire = identities.find(({ key }) => key)?.publicKey
  if (wire === undefined || !/^[a-z_][\w-]*$/i.test(user)) return []
  return [`on ${name}, accept the key again:  echo '${getSshKeyType(wire)} ${wire}' >>~${user}/.ssh/authorized_keys`]
}

function trustKey({ name, host, port, knownHostsFile }: SshTarget, key: Buffer): readonly string[] {
  const wire = key.toString('base64')
  const line = shellQuote(`${formatKnownHostsName(host, port)} ${getSshKeyType(wire)} ${wire}`)
  return [
    `on ${name}, compare that with its own keys:  ${showHostKeysCommand}`,
    `then, if it is one of them, trust it:  echo ${line} >>${shellQuoteIfNeeded(expandTilde(knownHostsFile))}`,
  ]
}

function loginRefused(target: SshTarget, tried: readonly string[]): LoginRefusedError {
  return new LoginRefusedError(target.name, {
    what: `${where(target)} accepts none of your keys for ${target.user}: ${tried.join('; ') || 'there was no key to offer'}`,
    state: notAsked,
    next: [
      ...acceptKey(target),
      `or find a user and key that work, then set ssh.user and ssh.identities:  ${sshLine(target)}`,
    ],
  })
}

function keyRefusal(target: SshTarget, key: Buffer): NodeError | undefined {
  const shown = `${getSshKeyType(key.toString('base64'))} ${sshKeyFingerprint(key)}`
  const verdict = verifyHostKey(target.known, key)
  const name = formatKnownHostsName(target.host, target.port)
  switch (verdict.is) {
    case 'known':
      return undefined
    case 'unknown': {
      const offered = { host: target.host, port: target.port, key }
      const authority = target.known.find(({ marker }) => marker === 'cert-authority')
      if (authority)
        return new HostKeyUnknownError(target.name, offered, {
          what: `${authority.where} trusts ${where(target)} by @cert-authority, which dcosctl does not support; it shows ${shown}`,
          next: trustKey(target, key),
        })
      return new HostKeyUnknownError(target.name, offered, {
        what: `no key of ${where(target)} is in ${target.knownHostsFile}; it shows ${shown}`,
        state: notAsked,
        next: trustKey(target, key),
      })
    }
    case 'changed':
      return hostKeyChangedError(
        target,
        `it shows ${shown}, known ${verdict.expected.length === 1 ? 'is' : 'are'} ${listKeys(verdict.expected)}`,
        key,
      )
    case 'revoked':
      return new HostKeyChangedError(target.name, {
        what: `${where(target)} shows ${shown}, which ${verdict.by.where} revokes`,
        state: 'Nothing was run on it.',
        next: [`first find out which machine answers at ${name}`],
      })
  }
}

function noSuchKeyType(target: SshTarget): HostKeyChangedError {
  return hostKeyChangedError(target, `it has no key of a type we know: ${listKeys(target.known)}`)
}

function hostKeyChangedError(target: SshTarget, how: string, key?: Buffer): HostKeyChangedError {
  const { name, host, port } = target
  const oldIn = [
    ...new Set(target.known.filter(({ marker }) => marker === 'none').map(({ where }) => where.replace(/:\d+$/, ''))),
  ]
  const [file = target.knownHostsFile] = oldIn
  const byHand = `ssh-keygen -R ${shellQuote(formatKnownHostsName(host, port))} -f ${shellQuoteIfNeeded(expandTilde(file))}`
  const details = {
    what: `the host key of ${where(target)} changed: ${how}`,
    state: 'It may be another machine, a reinstalled one, or an attack. Nothing was run on it.',
    next: [
      ...(key
        ? [
            `if the node was reinstalled, compare its key and replace it:  dcosctl node trust ${shellQuoteIfNeeded(name)}`,
          ]
        : []),
      // `node trust` needs a node name, which a jump host never has, and no host has before `init`.
      ...(key && name !== host
        ? []
        : [
            `${key ? 'or ' : ''}on ${name}, read its keys:  ${showHostKeysCommand}`,
            `if they have changed, remove the old one and try again:  ${byHand}`,
          ]),
    ],
  }
  return new HostKeyChangedError(name, details, key && { host, port, key, file, oldIn })
}

function listKeys(keys: readonly KnownHostKey[]): string {
  return [
    ...new Set(
      keys.map(({ type, key, where: at }) => `${type} ${sshKeyFingerprint(Buffer.from(key, 'base64'))} (${at})`),
    ),
  ].join(', ')
}
