// The errors of SSH connections, a class for each kind. None contains a secret.

import { DcosctlError, type ErrorDetails } from '../../base/errors.ts'
import { joinLines } from '../../base/line-breaks.ts'
import { shell, suggest } from '../../base/text/suggestion.ts'
import type { ScriptResult } from './host.ts'
import type { RunningStep } from './step-state.ts'

/** The base class of errors about a node. `node` is its name, or its address if it has no name yet. */
export class NodeError extends DcosctlError {
  readonly node: string
  constructor(nodeNameOrAddress: string, details: ErrorDetails) {
    super('REFUSED', details)
    this.name = new.target.name
    this.node = nodeNameOrAddress
  }
}

/** An error whose message quotes no output from the node, so it is safe for the debug log. */
class LoggableError extends NodeError {
  get logText(): string {
    return this.message
  }
}

/**
 * The node or its port could not be reached: TCP, a tunnel or the handshake failed. This says nothing about a service's
 * health.
 */
export class NodeUnreachableError extends LoggableError {}

/** A ProxyCommand opened no connection. What it printed is in the message, but not in the debug log. */
export class ProxyCommandFailedError extends NodeUnreachableError {
  readonly #messageWithoutOutput: string
  constructor(nodeName: string, proxyStderrTail: string, details: ErrorDetails & { readonly what: string }) {
    super(nodeName, { ...details, what: proxyStderrTail ? `${details.what}: ${proxyStderrTail}` : details.what })
    this.#messageWithoutOutput = details.what
  }

  override get logText(): string {
    return this.#messageWithoutOutput
  }
}

/** The connection was lost. What was running may or may not have finished. */
export class SshConnectionLostError extends LoggableError {}

/** Our own time limit passed. The script may still be running. */
export class NodeTimeoutError extends LoggableError {}

/**
 * Converts a NodeTimeoutError to a NodeUnreachableError. Use it for waits before a request is sent, which must not look
 * like a silent service.
 */
export const convertTimeoutToUnreachableError = (error: unknown): unknown =>
  error instanceof NodeTimeoutError ? new NodeUnreachableError(error.node, { what: error.message }) : error

export class NodeOperationCancelledError extends NodeError {}

export interface OfferedHostKey {
  readonly host: string
  readonly port: number
  /** The public key, in SSH wire format. */
  readonly key: Buffer
}

/** No key for this host in known_hosts. */
export class HostKeyUnknownError extends NodeError {
  readonly offered: HostKeyToTrust
  constructor(nodeName: string, offeredKey: HostKeyToTrust, details: ErrorDetails) {
    super(nodeName, details)
    this.offered = offeredKey
  }
}

/** known_hosts has another key for this host, or revokes this one. */
export class HostKeyChangedError extends NodeError {
  /** The key that the host offered. Undefined if it is revoked, or its type differs from all known keys. */
  readonly offered: HostKeyToTrust | undefined
  constructor(nodeName: string, details: ErrorDetails, offeredKey?: HostKeyToTrust) {
    super(nodeName, details)
    this.offered = offeredKey
  }
}

export interface HostKeyToTrust extends OfferedHostKey {
  /** The known_hosts file for new keys. `oldIn` lists the files that have old keys. */
  readonly file: string
  readonly oldIn: readonly string[]
}

/** Returns the key that the node itself offered, and not a jump host before it, if that key is unknown or has changed. */
export const getUntrustedHostKey = (nodeName: string, error: unknown): HostKeyToTrust | undefined =>
  (error instanceof HostKeyChangedError || error instanceof HostKeyUnknownError) && error.node === nodeName
    ? error.offered
    : undefined

export const showHostKeysCommand = shell`cat /etc/ssh/ssh_host_*_key.pub | ssh-keygen -lf -`

/** The machine has the node's host key and address, but no role or no cluster id. */
export class MachineLacksRoleOrClusterIdError extends NodeError {}

export class LoginRefusedError extends LoggableError {}

/** sudo requires a password, refuses ours, or does not know the user. */
export class SudoRefusedError extends LoggableError {}

/** sshd forbids TCP forwarding, and the node has no program to relay the connection instead. */
export class ForwardingRefusedError extends NodeError {}

/** The node itself refused a connection to the port. */
export class PortClosedError extends LoggableError {}

export const nothingListensError = (nodeName: string, address: string, port: number): PortClosedError =>
  new PortClosedError(nodeName, { what: `nothing listens on ${address}:${port} of ${nodeName}` })

export class TooMuchOutputError extends NodeError {}

/** A script that had to succeed failed. */
export class ScriptFailedError extends NodeError {
  readonly exit: number
  readonly stderr: string
  constructor(node: string, exitCode: number, stderr: string, purpose: string) {
    super(node, {
      what: `${purpose} on ${node} ended with exit ${exitCode}${stderr.trim() ? `: ${formatOutputTail(stderr)}` : ''}`,
      // dash prints "I/O error" when a disk is full.
      ...(/no space left on device|I\/O error/i.test(stderr) && {
        next: [suggest`free space on the disk that is full:  dcosctl node exec ${node} -- df -h`],
      }),
    })
    this.exit = exitCode
    this.stderr = stderr
  }
}

/** The node sent something unexpected, such as a broken HTTP response. */
export class NodeProtocolError extends NodeError {}

/** The login was accepted, but no shell started, as with an expired password or a forced command. */
export class NoShellError extends NodeProtocolError {}

/** The cluster file or ~/.ssh/config requires something that dcosctl can't do. */
export class UnsupportedSshSettingError extends NodeError {}

/** A newer dcosctl process has taken over this node: its fencing token is higher than ours. */
export class StaleFencingTokenError extends NodeError {}

/** The node runs another step. Only one runs at a time. */
export class AnotherStepRunningError extends NodeError {
  readonly atWork: RunningStep
  constructor(nodeName: string, runningStep: RunningStep, requestedStepName: string) {
    super(nodeName, {
      what: `${describeRunningStep(nodeName, runningStep)}: ${requestedStepName} was not started`,
      state: 'Nothing was started.',
      next: [`wait until ${runningStep.unit}.service has ended on ${nodeName}`],
    })
    this.atWork = runningStep
  }
}

export function describeRunningStep(nodeName: string, { run: runName, part: partId, since }: RunningStep): string {
  const sinceText = since === undefined ? '' : ` since ${new Date(since * 1000).toISOString().replace('.000Z', 'Z')}`
  return `${partId} of run ${runName} is still running on ${nodeName}${sinceText}`
}

/** Returns the end of a script's error output, short enough for a sentence. */
export function formatOutputTail(errorOutput: string): string {
  const singleLineOutput = joinLines(errorOutput.trim(), '; ')
  return singleLineOutput.length > 400 ? `…${singleLineOutput.slice(-400)}` : singleLineOutput
}

/** Returns the reason why a script failed, as a phrase to embed in a sentence. */
export const formatScriptFailureReason = ({ exit, stderr }: Omit<ScriptResult, 'stdout'>): string =>
  formatOutputTail(stderr) || `exit ${exit}`

/** Formats the exit status for the debug log, without any of the script's output. */
export const formatScriptExit = ({ exit }: Pick<ScriptResult, 'exit'>): string => `exit ${exit}`
