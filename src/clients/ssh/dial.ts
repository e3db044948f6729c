// Connects to an SSH server: TCP, a tunnel or a ProxyCommand, host key, login.

import { connect } from 'node:net'
import type { Duplex } from 'node:stream'
import ssh2, { type Algorithms, type ServerHostKeyAlgorithm } from 'ssh2'
import { errorMessage, hasErrorCode } from '../../base/errors.ts'
import { redactSecrets } from '../../base/text/redact-secrets.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { coalesceWrites } from './coalesce-writes.ts'
import { SshConnection } from './connection.ts'
import {
  ForwardingRefusedError,
  formatOutputTail,
  type NodeError,
  NodeTimeoutError,
  NodeUnreachableError,
  PortClosedError,
  ProxyCommandFailedError,
} from './errors.ts'
import { Heartbeat, type LoginTimeoutAndKeepalive } from './heartbeat.ts'
import { findHostKeyError, noSuchKeyTypeError } from './host-key-errors.ts'
import { SshLogin } from './login.ts'
import { loginRefusedError } from './login-errors.ts'
import { ProxyProcess } from './proxy-process.ts'
import { buildSshTestCommand, describeStateBeforeLogin, describeTarget, type SshTarget } from './target.ts'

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

function hostKeyAlgorithms(keyTypes: readonly string[]): ServerHostKeyAlgorithm[] {
  return hostKeyTypes.filter(keyType => keyTypes.includes(keyType)).flatMap(type => algorithmsByKeyType[type] ?? [])
}

/**
 * Connects to an SSH server, directly or through a jump host or a ProxyCommand, and logs in.
 * @throws NodeUnreachableError, HostKeyUnknownError, HostKeyChangedError, LoginRefusedError
 */
export async function dialSsh(
  target: SshTarget,
  timeouts: LoginTimeoutAndKeepalive,
  jump?: SshConnection,
  authenticator = new SshLogin(target),
): Promise<SshConnection> {
  const { host, port, proxyCommand, addressFamily: family = 0 } = target
  if (proxyCommand) return logIn(target, timeouts, new ProxyProcess(proxyCommand), undefined, authenticator)
  // Without noDelay, two packets of the handshake in a row would wait 40 ms for a delayed acknowledgement.
  if (!jump)
    return logIn(
      target,
      timeouts,
      coalesceWrites(connect({ host, port, family, noDelay: true })),
      undefined,
      authenticator,
    )
  const tunnel = await jump.forward(host, port, { timeoutMs: timeouts.connectTimeoutMs }).catch((error: unknown) => {
    throw tunnelError(target, jump.node, error)
  })
  const connection = await logIn(target, timeouts, coalesceWrites(tunnel), jump, authenticator)
  connection.onDrop(jump.onDrop(({ message }) => connection.close(message)))
  return connection
}

/**
 * Returns the error for a failed tunnel from a jump host. It is always NodeUnreachableError: a closed or silent SSH
 * port says nothing about the node's services.
 */
function tunnelError(target: SshTarget, jumpName: string, error: unknown): NodeUnreachableError {
  const tunnelFailureReason =
    error instanceof PortClosedError
      ? 'Connection refused'
      : error instanceof NodeTimeoutError
        ? 'no answer in time'
        : errorMessage(error).replace(/^.* opened no connection to \S+ /, '')
  // OpenSSH 7.4 also says "prohibited" where it has no route, or can't resolve the name (its serverloop.c).
  const hint = `if ${jumpName} forbids it, allow it with \`AllowTcpForwarding local\` and PermitOpen in its sshd_config`
  return new NodeUnreachableError(target.name, {
    what: `${describeTarget(target)} can't be reached by SSH from the jump host ${jumpName}: ${tunnelFailureReason}`,
    state: describeStateBeforeLogin(target, 'route'),
    next: [
      ...(error instanceof ForwardingRefusedError ? [hint] : []),
      suggest`on ${jumpName}, see why:  ${buildSshTestCommand(target)}`,
    ],
  })
}

const afterPenalty = 'if logins just failed, wait a minute: OpenSSH 9.8 and newer then blocks your address'

/** Such a block ends the connection at once. Whether that arrives as a reset or as a plain end is chance. */
const isHangUp = (cause: unknown): boolean =>
  hasErrorCode(cause, 'ECONNRESET') || hasErrorCode(cause, 'EPIPE') || /lost before handshake/.test(errorMessage(cause))

function unreachableError(target: SshTarget, socket: Duplex, reason: string, cause: unknown): NodeUnreachableError {
  const headline = `${describeTarget(target)} can't be reached by SSH`
  const state = describeStateBeforeLogin(target, 'route')
  const suggestions = [suggest`see why:  ${buildSshTestCommand(target)}`, ...(isHangUp(cause) ? [afterPenalty] : [])]
  if (!(socket instanceof ProxyProcess))
    return new NodeUnreachableError(target.name, { what: `${headline}: ${reason}`, state, next: suggestions, cause })
  const proxyFailureReason = socket.exitDescription === undefined ? reason : `it ended with ${socket.exitDescription}`
  return new ProxyCommandFailedError(target.name, formatOutputTail(redactSecrets(socket.stderr, []).text), {
    what: `${headline} through the ProxyCommand in ${target.proxyCommand?.fileAndLine}: ${proxyFailureReason}`,
    state,
    next:
      socket.exitDescription === 'exit 127'
        ? ['name its program by the whole path: a nightly backup has a short PATH']
        : [...suggestions, 'if it asks you for something, log in to its service first: dcosctl gives it no terminal'],
  })
}

function logIn(
  target: SshTarget,
  timeouts: LoginTimeoutAndKeepalive,
  socket: Duplex,
  jumpConn: SshConnection | undefined,
  authenticator: SshLogin,
): Promise<SshConnection> {
  const client = new ssh2.Client()
  const { promise, resolve, reject } = Promise.withResolvers<SshConnection>()
  let hostKeyError: NodeError | undefined
  let isLoginSettled = false
  const failLogin = (error: NodeError) => {
    if (isLoginSettled) return
    isLoginSettled = true
    clearTimeout(loginTimeoutTimer)
    client.destroy()
    socket.destroy()
    reject(error)
  }
  const failAsUnreachable = (reason: string, cause?: unknown) =>
    failLogin(hostKeyError ?? unreachableError(target, socket, reason, cause))
  const onLoginRefused = () => failLogin(loginRefusedError(target, authenticator.record))
  const loginTimeoutTimer = setTimeout(
    () => failAsUnreachable(`no login within ${timeouts.connectTimeoutMs / 1000} s`),
    timeouts.connectTimeoutMs,
  )

  client.on('ready', () => {
    if (isLoginSettled) return client.destroy()
    isLoginSettled = true
    clearTimeout(loginTimeoutTimer)
    resolve(
      new SshConnection(target.name, target.user, client, new Heartbeat(client, socket, timeouts, jumpConn?.heartbeat)),
    )
  })
  client.on('error', error => {
    if (error.level === 'agent') authenticator.record.attemptDescriptions.push(`the agent failed (${error.message})`)
    else if (error.level === 'client-authentication') onLoginRefused()
    else if (/too many authentication failures/i.test(error.message))
      failLogin(loginRefusedError(target, authenticator.record, true))
    else if (/no matching host key/i.test(error.message) && target.known.length) failLogin(noSuchKeyTypeError(target))
    else failAsUnreachable(error.message, error)
  })
  const onHangUp = () => failAsUnreachable('the server closed the connection before the login')
  client.on('end', onHangUp).on('close', onHangUp)

  const knownHostKeyTypes = target.known.filter(({ marker }) => marker === 'none').map(({ type }) => type)
  const hostKeyAlgos = hostKeyAlgorithms(knownHostKeyTypes)
  const authMethodIterator = authenticator.methods()
  try {
    client.connect({
      sock: socket,
      username: target.user,
      readyTimeout: 0, // The timer above covers the login, and the TCP connect too.
      algorithms: { cipher: ciphers, ...(hostKeyAlgos.length ? { serverHostKey: hostKeyAlgos } : {}) },
      hostVerifier: (offeredHostKey: Buffer) => {
        hostKeyError = findHostKeyError(target, offeredHostKey)
        return hostKeyError === undefined
      },
      authHandler: (_left, _partial, tryAuthMethod) => {
        const authMethodResult = authMethodIterator.next()
        if (authMethodResult.done) onLoginRefused()
        else tryAuthMethod(authMethodResult.value)
      },
    })
    authenticator.watchAnswers(client, onLoginRefused)
  } catch (error) {
    failAsUnreachable(error instanceof Error ? error.message : String(error), error)
  }
  return promise
}
