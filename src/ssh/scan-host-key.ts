// Reads a server's host keys without logging in, for `init`.

import ssh2 from 'ssh2'
import { Failed } from '../base/errors.ts'
import { fingerprint } from '../formats/ssh-key.ts'
import { ciphers, hostKeyAlgorithms, hostKeyTypes } from './dial.ts'
import { Unreachable } from './errors.ts'
import { knownHostsLine } from './known-hosts.ts'

export interface HostKey {
  readonly type: string
  /** `SHA256:…`, like `ssh-keygen -l`. */
  readonly fingerprint: string
  /** For known_hosts, once the operator agreed. */
  readonly line: string
}

interface Scanned {
  readonly host: string
  readonly port: number
  /** In milliseconds, per type. */
  readonly within: number
}

/** One key of each type. @throws Unreachable */
export async function scanHostKey(options: Scanned): Promise<readonly HostKey[]> {
  const keys: HostKey[] = []
  let trouble: unknown
  for (const type of hostKeyTypes) {
    try {
      const key = await keyOfType(type, options)
      keys.push({ type, fingerprint: fingerprint(key), line: knownHostsLine(options.host, options.port, key) })
    } catch (error) {
      trouble = error
      if (!(error instanceof Error && /no matching host key/i.test(error.message))) break
    }
  }
  if (keys.length) return keys
  const what = `${options.host}:${options.port} showed no host key`
  throw new Unreachable(options.host, {
    what,
    cause: trouble,
    next: ['see that sshd runs there and that this host may reach it'],
  })
}

function keyOfType(type: string, { host, port, within }: Scanned): Promise<Buffer> {
  const client = new ssh2.Client()
  const { promise, resolve, reject } = Promise.withResolvers<Buffer>()
  const timer = setTimeout(() => reject(new Failed(`no answer within ${within / 1000} s`)), within)
  client.on('error', reject)
  client.on('close', () => reject(new Failed('the server closed the connection')))
  client.connect({
    host,
    port,
    username: 'nobody', // never sent: we leave after the key
    readyTimeout: 0,
    algorithms: { cipher: ciphers, serverHostKey: hostKeyAlgorithms([type]) },
    hostVerifier: (key: Buffer) => {
      resolve(key)
      return false
    },
  })
  return promise.finally(() => {
    clearTimeout(timer)
    client.destroy()
  })
}
