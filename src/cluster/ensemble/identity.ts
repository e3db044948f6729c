// Verifies that a machine is the member named in the cluster file, even while its server is stopped.

import { DcosctlError } from '../../base/errors.ts'
import { prefixSuggestion, type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { Host, RunScriptOptions } from '../../clients/ssh/host.ts'
import { isLoopbackHost, isWildcardAddress, normalizeHost, type ZooCfgServer } from '../../formats/zookeeper/zoo-cfg.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { EnsembleMember } from '../config/schema.ts'
import {
  compareWithMember,
  type InspectedMemberHost,
  type InspectionUser,
  inspectMember,
  UnreadableDynamicConfigError,
  UnreadableZookeeperSettingsError,
  type ZookeeperSetup,
} from './installation.ts'
import { findPendingLinkCommand } from './pending-link.ts'
import { runsAsBeforeEdit } from './running-server.ts'

/** Returns the `server.N` lines that name a member of the cluster file. */
const listKnownServers = ({ myid, servers }: ZookeeperSetup, all: readonly EnsembleMember[]): readonly ZooCfgServer[] =>
  servers.filter(
    ({ id, host }) =>
      (id === myid && (isWildcardAddress(host) || isLoopbackHost(host))) ||
      all.some(
        member =>
          member.id === id && [member.address, ...(member.knownAs ?? [])].some(name => normalizeHost(name) === host),
      ),
  )

/** Returns how the settings on a member's disk differ from the cluster file, or undefined if they don't. */
export function describeSettingsDifference(setup: ZookeeperSetup, all: readonly EnsembleMember[]): string | undefined {
  const { servers, pendingEdit } = setup
  if (pendingEdit !== undefined) return pendingEdit
  const listed = all.filter(({ id }) => id !== undefined)
  if (servers.length === listed.length && listKnownServers(setup, all).length === listed.length) return undefined
  const serverList = servers.map(({ id, host }) => `${id}=${host}`).join(' ') || 'none'
  const ours = listed.map(({ id, address, knownAs = [] }) => `${id}=${knownAs[0] ?? address}`).join(' ') || 'none'
  return `its members are ${serverList}, not ${ours}`
}

export const suggestRenewingMembers = ({ host, address }: EnsembleMember): Suggestion =>
  suggest`copy \`members\` from a new file; with your SSH flags:  dcosctl init --zookeeper ${host ?? address} --config new.yaml`

/**
 * Checks that the machine's address, myid, folders and port match the cluster file, and returns its setup. Of a running
 * server, those count that it uses. Members may have been added or replaced, as long as it is the same ensemble.
 * @throws DcosctlError REFUSED
 */
export async function verifyMemberIdentity(
  host: Host,
  expected: EnsembleMember,
  all: readonly EnsembleMember[],
  as: InspectionUser,
): Promise<InspectedMemberHost> {
  const refuse = (what: string, ...next: readonly (Suggestion | false)[]) =>
    new DcosctlError('REFUSED', { what, state: 'Nothing was changed on it.', next: omitFalse(...next) })
  const compare = prefixSuggestion('if the ensemble has changed, ', suggestRenewingMembers(expected))
  const options: RunScriptOptions = {
    purpose: "following the links to ZooKeeper's files",
    as: as === 'root' ? { user: expected.runAs } : as,
    timeoutMs: 30_000,
  }
  const inspected = await inspectMember(host, expected, as).catch(async (error: unknown) => {
    if (!(error instanceof UnreadableZookeeperSettingsError)) throw error
    const repair = error.path && (await findPendingLinkCommand(host, error.path, options))
    if (repair)
      throw refuse(
        `A switch of versions was cut off on ${expected.name} while it moved files: ${error.message}.`,
        suggest`put the link to them in place, as root on ${expected.name}:  ${repair}`,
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
  const { addresses, process, pendingEdit } = inspected
  const difference = describeSettingsDifference(inspected, all)
  const isSameEnsemble = async () =>
    pendingEdit !== undefined ||
    (addresses.length > 0 && listKnownServers(inspected, all).length > all.length / 2) ||
    (process !== undefined && runsAsBeforeEdit(host, as, process, expected, inspected))
  const inUse = pendingEdit ? { ...inspected, clientPort: expected.clientPort } : inspected
  const wrong = omitFalse(
    ...(await compareWithMember(host, as, expected, inUse)),
    difference !== undefined && !(await isSameEnsemble()) && difference,
    // Compare the addresses too: staging and production may both name their members zk1, zk2 and zk3.
    addresses.length > 0 &&
      !addresses.includes(expected.address) &&
      `its address is ${addresses.join(' ')}, not ${expected.address}`,
  )
  if (wrong.length === 0) return inspected
  throw refuse(
    `The machine that answers as ${expected.name} is not the one in the cluster file: ${wrong.join('; ')}.`,
    compare,
  )
}
