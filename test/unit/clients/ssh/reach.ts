// Opens Hosts to servers of these tests, with known_hosts written for them.

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Secret } from '../../../../src/base/secret.ts'
import type { LoginTimeoutAndKeepalive } from '../../../../src/clients/ssh/heartbeat.ts'
import type { Host, HostPool, LoginHistory } from '../../../../src/clients/ssh/host.ts'
import { createHostPool } from '../../../../src/clients/ssh/host-pool.ts'
import { formatKnownHostsName } from '../../../../src/clients/ssh/known-hosts.ts'
import type { NodeSshAddress } from '../../../../src/clients/ssh/route.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import type { KeyPair } from './keys.ts'

const patientPulse: LoginTimeoutAndKeepalive = {
  connectTimeoutMs: hangLimitMs,
  keepaliveIntervalMs: hangLimitMs,
  keepaliveMisses: 2,
}

export interface Reach {
  readonly folder: string
  readonly nodes: readonly (Partial<NodeSshAddress> & {
    readonly name: string
    readonly port: number
    readonly key: KeyPair
  })[]
  readonly user: string
  readonly identities: readonly string[]
  readonly agent?: string
  readonly pulse?: Partial<LoginTimeoutAndKeepalive>
  readonly sudoPassword?: Secret
  readonly logins?: LoginHistory
  readonly config?: string
  readonly closeIdleAfterMs?: number
  readonly keepsIdle?: () => boolean
  readonly afterLogin?: (host: Host) => Promise<void>
}

export async function reach(how: Reach): Promise<HostPool> {
  const { folder, sudoPassword } = how
  const knownHosts = join(folder, 'known_hosts')
  const lines = how.nodes.map(({ port, key }) => `${formatKnownHostsName('127.0.0.1', port)} ${key.public}\n`)
  await writeFile(knownHosts, lines.join(''))
  const config = join(folder, 'config')
  await writeFile(config, how.config ?? '')
  return createHostPool({
    nodes: how.nodes.map(({ key: _key, ...node }) => ({ host: '127.0.0.1', address: '127.0.0.1', ...node })),
    ssh: { user: how.user, identities: how.identities, knownHosts: [knownHosts], config, agent: how.agent },
    pulse: { ...patientPulse, ...how.pulse },
    ...(how.closeIdleAfterMs === undefined ? {} : { closeIdleAfterMs: how.closeIdleAfterMs }),
    ...(sudoPassword ? { sudoPassword: async () => sudoPassword } : {}),
    ...(how.keepsIdle && { keepsIdle: how.keepsIdle }),
    logins: how.logins,
    afterLogin: how.afterLogin ?? (async () => {}),
  })
}
