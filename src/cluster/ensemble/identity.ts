// Verifies that a machine is the member named in the cluster file, even while its server is stopped.
import { DcosctlError } from '../../base/errors.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { isEveryAddress, isLoopbackHost, type ServerLine } from '../../formats/zookeeper/zoo-cfg.ts'
import { notes } from '../../plan/words.ts'
import type { EnsembleMember } from '../config/schema.ts'
import { type Asker, lookAtMember, type MemberHost, UnreadableSettings } from './installation.ts'

/** Returns how the machine differs from the expected member, or nothing if it matches. */
function memberProblems(found: MemberHost, meant: EnsembleMember, all: readonly EnsembleMember[]): readonly string[] {
  const { myid, servers, addresses } = found
  const listed = all.filter(({ id }) => id !== undefined)
  const isListed = ({ id, host }: ServerLine) =>
    (id === myid && (isEveryAddress(host) || isLoopbackHost(host))) ||
    listed.some(
      member =>
        member.id === id && [member.address, ...(member.knownAs ?? [])].some(name => name.toLowerCase() === host),
    )
  const differs = (key: 'dataDir' | 'dataLogDir' | 'clientPort', wanted: string | number) =>
    found[key] !== wanted && `its ${key} is ${found[key] ?? 'missing'}, not ${wanted}`
  const its = servers.map(({ id, host }) => `${id}=${host}`).join(' ') || 'none'
  const ours = listed.map(({ id, address, knownAs = [] }) => `${id}=${knownAs[0] ?? address}`).join(' ') || 'none'
  return notes(
    myid !== meant.id && `its myid is ${myid ?? 'missing'}, not ${meant.id ?? 'none'}`,
    (servers.length !== listed.length || !servers.every(isListed)) && `its members are ${its}, not ${ours}`,
    // Compare the addresses too: staging and production may both name their members zk1, zk2 and zk3.
    addresses.length > 0 &&
      !addresses.includes(meant.address) &&
      `its address is ${addresses.join(' ')}, not ${meant.address}`,
    differs('dataDir', meant.dataDir) || differs('dataLogDir', meant.dataLogDir ?? meant.dataDir),
    differs('clientPort', meant.clientPort),
  )
}

/** @throws DcosctlError REFUSED */
export async function requireMember(
  host: Host,
  meant: EnsembleMember,
  all: readonly EnsembleMember[],
  as: Asker,
): Promise<MemberHost> {
  const refuse = (what: string, ...next: readonly (string | false)[]) =>
    new DcosctlError('REFUSED', { what, state: 'Nothing was changed on it.', next: notes(...next) })
  const compare = `if the ensemble has changed, copy \`members\` from a new file; with your SSH flags:  dcosctl init --zookeeper ${meant.host ?? meant.address} --config new.yaml`
  const found = await lookAtMember(host, meant, as).catch((error: unknown) => {
    if (!(error instanceof UnreadableSettings)) throw error
    throw refuse(
      `The machine that answers as ${meant.name} can't be identified: ${error.message}.`,
      as === 'login' && 'let the login user read zoo.cfg and myid: the sudo password is sent only to the right machine',
      meant.id !== undefined &&
        `if ${meant.name} has lost its disk, write ${meant.id} into ${meant.dataDir}/myid there, as ${meant.runAs}`,
      compare,
    )
  })
  const wrong = memberProblems(found, meant, all)
  if (wrong.length === 0) return found
  throw refuse(
    `The machine that answers as ${meant.name} is not the one in the cluster file: ${wrong.join('; ')}.`,
    compare,
  )
}
