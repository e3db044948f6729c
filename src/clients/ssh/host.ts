// The interface of a node: run scripts, stream, connect, HTTP, and write files.

import type { Duplex, Readable } from 'node:stream'
import type { ServiceAnswer } from '../http/service.ts'
import type { FailedProgram } from './failed-program.ts'
import type { ServiceData } from './other-user.ts'

/**
 * `root` uses sudo unless the login user is root; `login` is the login user. Others, such as a
 * service's user, are reached through root, and `ps` shows what they run.
 */
export type RunAs = 'root' | 'login' | ServiceData | { readonly user: string }

/** An exit other than 0 is not an error here: the caller knows what it means. */
export interface ScriptResult {
  /** As the shell reports it: 128 + n if signal n ended the script. */
  readonly exit: number
  readonly stdout: string
  readonly stderr: string
  /** If the script failed: the last program that did, where that is known. */
  readonly failedProgram?: FailedProgram
}

export interface RunOptions {
  /** For the debug log, such as `reading its version`. Never a secret. */
  readonly purpose: string
  readonly as: RunAs
  /** `$1`, `$2`, … of the script. They travel on stdin, so `ps` does not show them. */
  readonly args?: readonly string[]
  /** Without it, the script's stdin is empty. */
  readonly stdin?: Uint8Array
  /**
   * Milliseconds, not counting a transfer that moves (`deadline.ts`). Then the call fails with `TimeLimitPassed`, but the
   * script may still be running.
   */
  readonly timeoutMs: number
  readonly signal?: AbortSignal
  /** Limit for stdout and for stderr, 4 MiB by default. Fails with `TooMuchOutput`. */
  readonly maxBytes?: number
}

export interface StreamOptions {
  /** As in `RunOptions`. */
  readonly purpose: string
  readonly as: RunAs
  readonly args?: readonly string[]
  readonly signal?: AbortSignal
  /**
   * Milliseconds without a byte while the reader wants more. Then the stream fails with
   * `TimeLimitPassed`.
   */
  readonly idleTimeoutMs: number
}

export interface HttpRequest {
  readonly port: number
  /** As in `connect`. */
  readonly loopback?: boolean
  readonly method?: 'GET' | 'POST' | 'PUT' | 'DELETE'
  /** With the leading slash and the query. */
  readonly path: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string
  /** Milliseconds to connect, and again for the answer, not counting a transfer that moves. */
  readonly timeoutMs: number
  /** Limit for the body, 32 MiB by default. */
  readonly maxBytes?: number
}

/**
 * Methods throw the errors of `src/clients/ssh/errors.ts`. After `SshConnectionLost`, get a new Host from
 * `Hosts.host()`.
 */
export interface Host {
  /** For example `m1`. */
  readonly name: string
  /** Where Mesos and ZooKeeper listen: what `detect_ip` prints there. */
  readonly address: string
  /** Runs a POSIX sh script, without a pty. `ps` does not show script, arguments or stdin. */
  run(script: string, options: RunOptions): Promise<ScriptResult>
  /**
   * The exact stdout of a script, without what a login prints (`.bashrc`, motd, sudo's lecture). It
   * ends only after exit 0. Otherwise it is destroyed with an error (`ScriptFailed`,
   * `SshConnectionLost`, …).
   */
  stream(script: string, options: StreamOptions): Promise<Readable>
  /**
   * A TCP connection from the node to `address:port`. Throws `PortClosed`; `ForwardingRefused` if
   * sshd forwards nothing and there is no bash. Talk over it within `blamingCarrier`.
   */
  connect(
    port: number,
    options: {
      readonly timeoutMs: number
      /** To 127.0.0.1 of the node instead. */
      readonly loopback?: boolean
    },
  ): Promise<Duplex>
  /** Through `connect`. Never follows a redirect. */
  http(request: HttpRequest): Promise<ServiceAnswer>
  /** Replaces the file atomically. `mode` as in 0o600. */
  put(path: string, bytes: Uint8Array, options: { readonly as: RunAs; readonly mode: number }): Promise<void>
}

/** Callers share one connection per node. After a drop, the next call connects again. */
export interface Hosts {
  /**
   * Throws what connecting or `afterLogin` threw. The next call tries again.
   * @param rootScripts how many the caller will run next. If this call logs in, their shells start during `afterLogin`
   */
  host(name: string, rootScripts?: number): Promise<Host>
  close(): Promise<void>
}
