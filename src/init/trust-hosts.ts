// Logs in to hosts, and asks you to confirm host keys that are new.
import { appendFile } from 'node:fs/promises'
import { DcosctlError } from '../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../base/parallel.ts'
import { askPerson } from '../cli/ask-person.ts'
import { HostKeyUnknown } from '../ssh/errors.ts'
import type { Hosts } from '../ssh/host.ts'
import { defaultKeepalive, openHosts } from '../ssh/hosts.ts'
import { type HostKey, scanHostKey } from '../ssh/scan-host-key.ts'

export interface Access {
  readonly user: string | undefined
  readonly identities: readonly string[]
  readonly knownHosts: readonly string[]
  /** Where confirmed keys are saved. */
  readonly newKnownHosts: string
}

const scanWithin = 15_000

export interface Connections {
  readonly hosts: Hosts
  /** Includes the file with newly confirmed keys. */
  readonly access: Access
  /** Hosts that we can't log in to, and why. */
  readonly absent: ReadonlyMap<string, unknown>
}

/**
 * Connects to all targets.
 * @throws DcosctlError REFUSED if new keys were not confirmed; Unreachable if a host shows no key
 */
export async function connectToHosts(
  access: Access,
  targets: readonly string[],
  say: (text: string) => void,
): Promise<Connections> {
  const hosts = open(access, targets)
  const { strangers, absent } = await tryLogins(hosts, targets)
  if (strangers.length === 0) return { hosts, access, absent }
  await hosts.close()
  const keys = await mapParallel(strangers, nodesAtOnce, async host => ({
    host,
    keys: await scanHostKey({ host, port: 22, within: scanWithin }),
  }))
  await confirmKeys(keys, say)
  const lines = keys.flatMap(({ keys: its }) => its.map(({ line }) => line))
  await appendFile(access.newKnownHosts, lines.join(''), { mode: 0o600 })
  const wider = { ...access, knownHosts: [...new Set([...access.knownHosts, access.newKnownHosts])] }
  const again = open(wider, targets)
  const met = await tryLogins(again, targets)
  const [still] = met.strangers
  if (still === undefined) return { hosts: again, access: wider, absent: met.absent }
  await again.close()
  throw new DcosctlError('REFUSED', {
    what: `${still} now shows a different key than the one that you confirmed.`,
    next: ['log in to it by hand first:  ssh ' + still, 'then name that file:  --known-hosts ~/.ssh/known_hosts'],
  })
}

function open({ user, identities, knownHosts }: Access, targets: readonly string[]): Hosts {
  return openHosts({
    nodes: [...new Set(targets)].map(target => ({ name: target, host: target, address: target })),
    ssh: { user, identities, knownHosts, config: '~/.ssh/config', agent: process.env.SSH_AUTH_SOCK },
    pulse: defaultKeepalive,
    afterLogin: async () => undefined,
  })
}

/** Separates hosts with unknown keys from those that fail for another reason. */
async function tryLogins(hosts: Hosts, targets: readonly string[]) {
  const unknownHosts: string[] = []
  const absent = new Map<string, unknown>()
  await mapParallel(targets, nodesAtOnce, async target => {
    try {
      await hosts.host(target)
    } catch (error) {
      if (error instanceof HostKeyUnknown) unknownHosts.push(target)
      else absent.set(target, error)
    }
  })
  return { strangers: unknownHosts, absent }
}

async function confirmKeys(
  strangers: readonly { readonly host: string; readonly keys: readonly HostKey[] }[],
  say: (text: string) => void,
): Promise<void> {
  say('These hosts are not in your known_hosts files yet:')
  for (const { host, keys } of strangers)
    for (const { type, fingerprint } of keys) say(`  ${host}  ${type}  ${fingerprint}`)
  if (!process.stdin.isTTY) {
    throw new DcosctlError('REFUSED', {
      what: 'New host keys need your confirmation, and there is no terminal to ask on.',
      state: 'Nothing was written.',
      next: ['run the command on a terminal', 'or pass a file that contains them:  --known-hosts FILE'],
    })
  }
  if ((await askPerson('Do you trust these keys? Type `yes` to save them: ')) === 'yes') return
  throw new DcosctlError('REFUSED', { what: 'You did not confirm the host keys.', state: 'Nothing was written.' })
}
