// Verifies that a machine is the member named in the cluster file, even while its server is stopped.

import { refusedError } from '../../base/errors.ts'
import { formatFullList } from '../../base/text/format.ts'
import { prefixSuggestion, type Suggestion, suggest, suggestAbandoningRun } from '../../base/text/suggestion.ts'
import type { Host, RunScriptOptions } from '../../clients/ssh/host.ts'
import { isLoopbackHost, isWildcardAddress, normalizeHost, type ZooCfgServer } from '../../formats/zookeeper/zoo-cfg.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { EnsembleMember } from '../config/schema.ts'
import { WrongMachineError } from '../host/wrong-machine.ts'
import {
  compareWithMember,
  type InspectedMemberHost,
  type InspectionUser,
  ignoreUnreadable,
  listZookeeperProcesses,
  UnreadableDynamicConfigError,
  UnreadableZookeeperSettingsError,
  type ZookeeperSetup,
} from './installation.ts'
import { lacksPeers } from './member-faults.ts'
import { findPendingLinkCommand } from './pending-link.ts'
import { runsAsBeforeEdit } from './running-server.ts'
import { inspectMember } from './server.ts'

/** Returns the `server.N` lines that name a member of the cluster file. */
export const listKnownServers = (
  { myid, servers }: ZookeeperSetup,
  clusterFileMembers: readonly EnsembleMember[],
): readonly ZooCfgServer[] =>
  servers.filter(
    ({ id, host }) =>
      (id === myid && (isWildcardAddress(host) || isLoopbackHost(host))) ||
      clusterFileMembers.some(
        member =>
          member.id === id && [member.address, ...(member.knownAs ?? [])].some(name => normalizeHost(name) === host),
      ),
  )

/** Returns the lines that make a voter of the cluster file an observer, or the reverse. */
export const listServersWithOtherRole = (
  servers: readonly ZooCfgServer[],
  clusterFileMembers: readonly EnsembleMember[],
): readonly ZooCfgServer[] =>
  servers.filter(server =>
    clusterFileMembers.some(({ id, observer = false }) => id === server.id && observer !== server.isObserver),
  )

/** Returns how the settings on a member's disk differ from the cluster file, or undefined if they don't. */
export function describeSettingsDifference(
  setup: ZookeeperSetup,
  clusterFileMembers: readonly EnsembleMember[],
): string | undefined {
  const { servers, pendingEdit: pendingEditReason } = setup
  if ((pendingEditReason ?? setup.myidProblem) !== undefined) return pendingEditReason ?? setup.myidProblem
  if (setup.whySettingsAreUnknown !== undefined) return undefined
  const withId = clusterFileMembers.filter(({ id }) => id !== undefined)
  if (servers.length === withId.length && listKnownServers(setup, clusterFileMembers).length === withId.length) {
    const [otherRoleServer] = listServersWithOtherRole(servers, clusterFileMembers)
    return (
      otherRoleServer &&
      `its list has server.${otherRoleServer.id} as ${otherRoleServer.isObserver ? 'an observer' : 'a voter'}`
    )
  }
  const actualServersText = servers.map(({ id, host }) => `${id}=${host}`).join(' ') || 'none'
  const wantedText = withId.map(({ id, address, knownAs = [] }) => `${id}=${knownAs[0] ?? address}`).join(' ') || 'none'
  return `its members are ${actualServersText}, not ${wantedText}`
}

export const suggestRenewingMembers = ({ host: sshHost, address }: EnsembleMember): Suggestion =>
  suggest`copy \`members\` from a new file; with your SSH flags:  dcosctl init --zookeeper ${sshHost ?? address} --config new.yaml`

/** A container that is removed leaves its anonymous volumes behind, and the next one gets new ones. */
const suggestEarlierVolumes = ({ dataDir, dataLogDir = dataDir }: EnsembleMember): string =>
  `recreate its container with the data in ${formatFullList([...new Set([dataDir, dataLogDir])])} mounted as before`

/**
 * Checks that the machine's address, myid, folders and port match the cluster file, and returns its setup. Of a running
 * server, those count that it uses. Members may have been added or replaced, as long as it is the same ensemble.
 * A machine with the member's address and folders may have lost either its id or its peers, but not both.
 * @throws DcosctlError REFUSED
 */
export async function verifyMemberIdentity(
  host: Host,
  expectedMember: EnsembleMember,
  clusterFileMembers: readonly EnsembleMember[],
  inspectionUser: InspectionUser,
  isPinnedByRun = false,
): Promise<InspectedMemberHost> {
  const buildRefusalError = (message: string, ...suggestions: readonly (Suggestion | false)[]) =>
    new WrongMachineError('REFUSED', {
      what: message,
      state: 'Nothing was changed on it.',
      next: omitFalse(...suggestions),
    })
  const changed = expectedMember.container ? 'ensemble or its volumes have' : 'ensemble has'
  const otherMember = clusterFileMembers.find(({ name }) => name !== expectedMember.name)
  const renewSuggestion = isPinnedByRun
    ? suggestAbandoningRun('if its container was replaced during this run, end the run, and begin again')
    : prefixSuggestion(`if the ${changed} changed, `, suggestRenewingMembers(otherMember ?? expectedMember))
  const pendingLinkOptions: RunScriptOptions = {
    purpose: "following the links to ZooKeeper's files",
    runAs: inspectionUser === 'root' ? { user: expectedMember.runAs } : inspectionUser,
    timeoutMs: 30_000,
  }
  async function refuseIfSwitchWasCutOff(missingPath: string | undefined, reason: string): Promise<void> {
    const pendingLinkCommand = missingPath && (await findPendingLinkCommand(host, missingPath, pendingLinkOptions))
    if (pendingLinkCommand)
      throw buildRefusalError(
        `A switch of versions was cut off on ${expectedMember.name} while it moved files: ${reason}.`,
        suggest`put the link to them in place, as root on ${expectedMember.name}:  ${pendingLinkCommand}`,
        'then repeat this command',
      )
  }
  const inspection = await inspectMember(host, expectedMember, inspectionUser).catch(async (error: unknown) => {
    if (!(error instanceof UnreadableZookeeperSettingsError)) throw error
    await refuseIfSwitchWasCutOff(error.path, error.message)
    throw buildRefusalError(
      `The machine that answers as ${expectedMember.name} can't be identified: ${error.message}.`,
      inspectionUser === 'login' &&
        `let the login user ${expectedMember.container ? `use ${expectedMember.container.runtime}` : 'read zoo.cfg and myid'}: the sudo password is sent only to the right machine`,
      error instanceof UnreadableDynamicConfigError
        ? `if that file has moved, as after an upgrade, correct dynamicConfigFile in ${expectedMember.config} there`
        : expectedMember.id !== undefined &&
            `if ${expectedMember.name} has lost its disk, write ${expectedMember.id} into ${expectedMember.dataDir}/myid there, as ${expectedMember.runAs}`,
      renewSuggestion,
    )
  })
  const { addresses, process, myid, myidProblem, pendingEdit: pendingEditReason } = inspection
  const { id, dataDir, clientPort } = expectedMember
  if (myidProblem !== undefined && myid === undefined) await refuseIfSwitchWasCutOff(`${dataDir}/myid`, myidProblem)
  const asMember = { ...inspection, myid: id, myidProblem: undefined }
  const settingsDifference = describeSettingsDifference(asMember, clusterFileMembers)
  const hasOurPeers =
    addresses.length > 0 && listKnownServers(asMember, clusterFileMembers).length > clusterFileMembers.length / 2
  const hasOnlyLostPeers =
    addresses.length > 0 &&
    id !== undefined &&
    (myid ?? inspection.unusedMyid) === id &&
    inspection.servers.every(server => server.id === id)
  const isEditPending =
    pendingEditReason !== undefined ||
    (settingsDifference !== undefined &&
      !hasOurPeers &&
      process !== undefined &&
      !inspection.container &&
      (await runsAsBeforeEdit(host, inspectionUser, process, expectedMember, inspection)))
  // The client port may have been in a server line.
  const keepsPort = pendingEditReason !== undefined || (hasOnlyLostPeers && inspection.clientPort === undefined)
  const activeSetup = {
    ...(hasOnlyLostPeers || (hasOurPeers && myidProblem !== undefined) ? asMember : inspection),
    ...(keepsPort && { clientPort }),
  }
  const mismatchMessages = omitFalse(
    ...(await compareWithMember(host, inspectionUser, expectedMember, activeSetup)),
    settingsDifference !== undefined && !(hasOurPeers || hasOnlyLostPeers || isEditPending) && settingsDifference,
    // Compare the addresses too: staging and production may both name their members zk1, zk2 and zk3.
    addresses.length > 0 &&
      !addresses.includes(expectedMember.address) &&
      `its address is ${addresses.join(' ')}, not ${expectedMember.address}`,
  )
  const stillHasPeers = isEditPending && lacksPeers(inspection, clusterFileMembers)
  const verifiedSetup = stillHasPeers ? { ...inspection, pendingEdit: settingsDifference } : inspection
  if (mismatchMessages.length === 0) return verifiedSetup
  throw buildRefusalError(
    `The machine that answers as ${expectedMember.name} is not the one in the cluster file: ${mismatchMessages.join('; ')}.`,
    renewSuggestion,
    inspection.container !== undefined &&
      inspection.dataDir !== expectedMember.dataDir &&
      `or, if its earlier volumes still exist, ${suggestEarlierVolumes(expectedMember)}`,
  )
}

/**
 * Returns the setup of a member that a run adds, removes or moves, if it has one.
 * @throws DcosctlError REFUSED
 */
export async function verifyAddressOfChangingMember(
  host: Host,
  changingMember: EnsembleMember,
  inspectionUser: InspectionUser,
): Promise<InspectedMemberHost | undefined> {
  const { addresses } = await listZookeeperProcesses(host, inspectionUser)
  if (addresses.length > 0 && !addresses.includes(changingMember.address))
    throw refusedError(
      `The machine that answers as ${changingMember.name} has the address ${addresses.join(' ')}, not ${changingMember.address}.`,
    )
  const setup = await inspectMember(host, changingMember, inspectionUser).catch(ignoreUnreadable)
  if (setup?.myidProblem === undefined) return setup
  return setup.myid === undefined ? undefined : { ...setup, myidProblem: undefined }
}
