// Verifies that a machine is the member named in the cluster file, even while its server is stopped.

import { DcosctlError } from '../../base/errors.ts'
import { shellQuoteIfNeeded } from '../../base/text/shell-quote.ts'
import type { Host, RunScriptOptions } from '../../clients/ssh/host.ts'
import { isLoopbackHost, isWildcardAddress, normalizeHost, type ZooCfgServer } from '../../formats/zookeeper/zoo-cfg.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { EnsembleMember } from '../config/schema.ts'
import {
  hasClientPort,
  type InspectedMemberHost,
  type InspectionUser,
  inspectMember,
  UnreadableDynamicConfigError,
  UnreadableZookeeperSettingsError,
} from './installation.ts'
import { findPendingLinkCommand } from './pending-link.ts'

/** Returns the data folders, by the names in the cluster file if those lead to them, as they do after an upgrade. */
async function matchFolderNames(
  host: Host,
  found: InspectedMemberHost,
  { dataDir, dataLogDir = dataDir }: EnsembleMember,
  options: RunScriptOptions,
): Promise<Pick<InspectedMemberHost, 'dataDir' | 'dataLogDir'>> {
  const match = async (its: string, ours: string): Promise<string> => {
    if (its === ours) return ours
    const { stdout } = await host.run('[ "$1" -ef "$2" ] && printf same', { ...options, args: [its, ours] })
    return stdout === 'same' ? ours : its
  }
  return { dataDir: await match(found.dataDir, dataDir), dataLogDir: await match(found.dataLogDir, dataLogDir) }
}

/** Returns how the machine differs from the expected member, or nothing if it matches. */
function findMemberMismatches(
  found: InspectedMemberHost,
  expected: EnsembleMember,
  all: readonly EnsembleMember[],
): readonly string[] {
  const { myid, servers, addresses } = found
  const listed = all.filter(({ id }) => id !== undefined)
  const isListed = ({ id, host }: ZooCfgServer) =>
    (id === myid && (isWildcardAddress(host) || isLoopbackHost(host))) ||
    listed.some(
      member =>
        member.id === id && [member.address, ...(member.knownAs ?? [])].some(name => normalizeHost(name) === host),
    )
  const differs = (key: 'dataDir' | 'dataLogDir' | 'clientPort', wanted: string | number) =>
    found[key] !== wanted && `its ${key} is ${found[key] ?? 'missing'}, not ${wanted}`
  const its = servers.map(({ id, host }) => `${id}=${host}`).join(' ') || 'none'
  const ours = listed.map(({ id, address, knownAs = [] }) => `${id}=${knownAs[0] ?? address}`).join(' ') || 'none'
  return omitFalse(
    myid !== expected.id && `its myid is ${myid ?? 'missing'}, not ${expected.id ?? 'none'}`,
    (servers.length !== listed.length || !servers.every(isListed)) && `its members are ${its}, not ${ours}`,
    // Compare the addresses too: staging and production may both name their members zk1, zk2 and zk3.
    addresses.length > 0 &&
      !addresses.includes(expected.address) &&
      `its address is ${addresses.join(' ')}, not ${expected.address}`,
    differs('dataDir', expected.dataDir) || differs('dataLogDir', expected.dataLogDir ?? expected.dataDir),
    !hasClientPort(found, expected.clientPort) && differs('clientPort', expected.clientPort),
  )
}

/**
 * Checks that the machine's myid, members, address, folders and port match the cluster file, and returns its setup.
 * @throws DcosctlError REFUSED
 */
export async function verifyMemberIdentity(
  host: Host,
  expected: EnsembleMember,
  all: readonly EnsembleMember[],
  as: InspectionUser,
): Promise<InspectedMemberHost> {
  const refuse = (what: string, ...next: readonly (string | false)[]) =>
    new DcosctlError('REFUSED', { what, state: 'Nothing was changed on it.', next: omitFalse(...next) })
  const compare = `if the ensemble has changed, copy \`members\` from a new file; with your SSH flags:  dcosctl init --zookeeper ${shellQuoteIfNeeded(expected.host ?? expected.address)} --config new.yaml`
  const options: RunScriptOptions = {
    purpose: "following the links to ZooKeeper's files",
    as: as === 'root' ? { user: expected.runAs } : as,
    timeoutMs: 30_000,
  }
  const found = await inspectMember(host, expected, as).catch(async (error: unknown) => {
    if (!(error instanceof UnreadableZookeeperSettingsError)) throw error
    const mend = error.path && (await findPendingLinkCommand(host, error.path, options))
    if (mend)
      throw refuse(
        `A switch of versions was cut off on ${expected.name} while it moved files: ${error.message}.`,
        `put the link to them in place, as root on ${expected.name}:  ${mend}`,
        'then repeat this command',
      )
    throw refuse(
      `The machine that answers as ${expected.name} can't be identified: ${error.message}.`,
      as === 'login' && 'let the login user read zoo.cfg and myid: the sudo password is sent only to the right machine',
      error instanceof UnreadableDynamicConfigError
        ? `if that file has moved, as after an upgrade, correct dynamicConfigFile in ${expected.config} there`
        : expected.id !== undefined &&
            `if ${expected.name} has lost its disk, write ${expected.id} into ${expected.dataDir}/myid there, as ${expected.runAs}`,
      compare,
    )
  })
  const folders = await matchFolderNames(host, found, expected, options)
  const wrong = findMemberMismatches({ ...found, ...folders }, expected, all)
  if (wrong.length === 0) return found
  throw refuse(
    `The machine that answers as ${expected.name} is not the one in the cluster file: ${wrong.join('; ')}.`,
    compare,
  )
}
