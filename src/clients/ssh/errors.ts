// The errors of SSH connections, a class for each kind. None contains a secret.

import { DcosctlError, type Ending } from '../../base/errors.ts'
import { joinLines } from '../../base/line-breaks.ts'
import type { FailedProgram } from './failed-program.ts'
import type { ScriptResult } from './host.ts'
import type { RunningStep } from './step-state.ts'

/** `node` is its name, or its address if it has no name yet. */
export class NodeError extends DcosctlError {
  readonly node: string
  constructor(node: string, ending: Ending) {
    super('REFUSED', ending)
    this.name = new.target.name
    this.node = node
  }
}

/** Its message is ours alone and quotes no output, so the debug log may have it. */
class LoggableError extends NodeError {
  get logText(): string {
    return this.message
  }
}

/** The way to the node or to its port failed: TCP, a tunnel, the handshake. It says nothing about a service. */
export class Unreachable extends LoggableError {}

/** The connection was lost. What was running may or may not have finished. */
export class SshConnectionLost extends LoggableError {}

/** Our own time limit passed. The script may still be running. */
export class TimeLimitPassed extends LoggableError {}

/** For waits before a service was asked, which must not read as its silence. */
export const timeoutAsUnreachable = (error: unknown): unknown =>
  error instanceof TimeLimitPassed ? new Unreachable(error.node, { what: error.message }) : error

export class Aborted extends NodeError {}

export interface OfferedKey {
  readonly host: string
  readonly port: number
  /** In wire format. */
  readonly key: Buffer
}

/** No key for this host in known_hosts. */
export class HostKeyUnknown extends NodeError {
  readonly offered: OfferedKey
  constructor(node: string, offered: OfferedKey, ending: Ending) {
    super(node, ending)
    this.offered = offered
  }
}

/** known_hosts has another key for this host, or revokes this one. */
export class HostKeyChanged extends NodeError {
  /** Undefined if it is revoked, or of another type than all known ones. */
  readonly offered: KeyToTrust | undefined
  constructor(node: string, ending: Ending, offered?: KeyToTrust) {
    super(node, ending)
    this.offered = offered
  }
}

export interface KeyToTrust extends OfferedKey {
  /** The known_hosts file for new keys, and those with old ones. */
  readonly file: string
  readonly oldIn: readonly string[]
}

export const showHostKeys = 'cat /etc/ssh/ssh_host_*_key.pub | ssh-keygen -lf -'

/** It has the node's key and address, but no role or no cluster id. */
export class EmptyMachine extends NodeError {}

export class LoginRefused extends LoggableError {}

/** sudo requires a password, refuses ours, or does not know the user. */
export class SudoRefused extends LoggableError {}

/** sshd forbids TCP forwarding, and the node has no bash to do it. */
export class ForwardingRefused extends NodeError {}

/** The node itself refused a connection to the port. */
export class PortClosed extends LoggableError {}

export const nothingListens = (node: string, address: string, port: number): PortClosed =>
  new PortClosed(node, { what: `nothing listens on ${address}:${port} of ${node}` })

export class TooMuchOutput extends NodeError {}

/** A script that had to succeed failed. */
export class ScriptFailed extends NodeError {
  readonly exit: number
  readonly stderr: string
  constructor(node: string, exit: number, stderr: string, what: string, failedProgram?: FailedProgram) {
    super(node, {
      what: `${what} on ${node} ended with exit ${exit}${stderr.trim() ? `: ${endOfOutput(stderr)}` : ''}${formatFailedProgram(stderr, failedProgram)}`,
      // The latter is what dash says when a disk is full.
      ...(/no space left on device|I\/O error/i.test(stderr) && {
        next: [`free space on the disk that is full:  dcosctl node exec ${node} -- df -h`],
      }),
    })
    this.exit = exit
    this.stderr = stderr
  }
}

/** E.g. no shell after the login, or a broken HTTP answer. */
export class StrangeAnswer extends NodeError {}

/** The cluster file or ~/.ssh/config requires something that dcosctl can't do. */
export class NotSupported extends NodeError {}

/** A newer driver was on this node: its fencing token is higher than ours. */
export class Fenced extends NodeError {}

/** The node runs another step. Only one runs at a time. */
export class StepBusy extends NodeError {
  readonly atWork: RunningStep
  constructor(node: string, atWork: RunningStep, wanted: string) {
    super(node, {
      what: `${describeRunningStep(node, atWork)}: ${wanted} was not started`,
      state: 'Nothing was started.',
      next: [`wait until ${atWork.unit}.service has ended on ${node}`],
    })
    this.atWork = atWork
  }
}

export function describeRunningStep(node: string, { run, part, since }: RunningStep): string {
  const when = since === undefined ? '' : ` since ${new Date(since * 1000).toISOString().replace('.000Z', 'Z')}`
  return `${part} of run ${run} is still running on ${node}${when}`
}

/** The end of an error output, short enough for a sentence. */
export function endOfOutput(text: string): string {
  const trimmed = joinLines(text.trim(), '; ')
  return trimmed.length > 400 ? `…${trimmed.slice(-400)}` : trimmed
}

/** Why a script failed, for the middle of a sentence. */
export const failureOf = ({ exit, stderr, failedProgram }: Omit<ScriptResult, 'stdout'>): string =>
  (endOfOutput(stderr) || `exit ${exit}`) + formatFailedProgram(stderr, failedProgram)

/** Empty if the program has named itself. */
function formatFailedProgram(stderr: string, program: FailedProgram | undefined): string {
  if (!program || endOfOutput(stderr).includes(`${program.name}: `)) return ''
  return ` (last failed program: ${program.name}, exit ${program.exit})`
}

/** For the debug log: without any output. */
export const formatExit = ({ exit, failedProgram }: Pick<ScriptResult, 'exit' | 'failedProgram'>): string =>
  `exit ${exit}${formatFailedProgram('', failedProgram)}`
