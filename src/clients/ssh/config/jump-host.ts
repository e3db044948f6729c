// Parses the notations of a jump host, in ProxyJump and in the cluster file.
import { unescape as percentDecoded } from 'node:querystring'
import { OperationError } from '../../../base/errors.ts'

export interface JumpHost {
  readonly host: string
  readonly user?: string | undefined
  readonly port?: number | undefined
}

/**
 * Parses `host`, `user@host:port`, `[v6]:port` or `ssh://user@host:port`. The user may contain `@`.
 * @throws OperationError
 */
export function parseJumpHost(jumpHostSpec: string): JumpHost {
  const { scheme, user, bracketed, name, port } =
    /^(?<scheme>ssh:\/\/)?(?:(?<user>.+)@)?(?:\[(?<bracketed>[^\]@]+)\]|(?<name>[^:@/]+))(?::(?<port>[^:@/]*))?\/?$/.exec(
      jumpHostSpec,
    )?.groups ?? {}
  const host = bracketed ?? name
  if (!host) throw new OperationError(`'${jumpHostSpec}' is not a jump host: write user@host:port`)
  return {
    host,
    user: scheme && user ? percentDecoded(user.replace(/;.*/, '')) : user,
    port: port ? parsePort(port) : undefined,
  }
}

/** @throws OperationError */
export function parsePort(text: string): number {
  const port = Number(text)
  if (!Number.isInteger(port) || port < 1 || port > 65535) throw new OperationError(`'${text}' is not a port number`)
  return port
}
