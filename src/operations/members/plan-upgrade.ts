// Plans the upgrade of an ensemble, and its rehearsal.

import { basename, dirname } from 'node:path/posix'
import {
  buildEnsembleRehearsalPlan,
  buildEnsembleUpgradePlan,
  buildNothingToUpgradePlan,
  type EnsembleUpgradeOptions,
} from '../../../runbooks/upgrade-ensemble.ts'
import { addSigningKeyNoteToPlan } from '../../backup/create/signature-notes.ts'
import { DcosctlError, errorMessage, refusedError } from '../../base/errors.ts'
import { formatFullList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { assertSudoIsOn, getEnsembleMember, getManagerOfMember } from '../../cluster/context/ensemble-kind.ts'
import { listCopyStoreNames } from '../../cluster/context/stores.ts'
import { describeKnownFault } from '../../cluster/ensemble/release-faults.ts'
import { type ProgramSwitch, programSwitchSchema } from '../../plan/actions/member.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { alsoInReport, changeNote, getNoteText, type Note, toPlanNotes, wayBackNote } from '../../plan/notes.ts'
import type { NodeName } from '../../plan/types.ts'
import { getReleaseFolderName, listArchiveJars, loadArchive } from './archive.ts'
import { planEnsembleBackupParts } from './backup-parts.ts'
import { type InspectedServer, inspectServer } from './inspect-server.ts'
import { describeRoles, sortMembersByRole } from './order.ts'
import { describeOwnJars } from './own-jars.ts'
import { addMemberTimeEstimate, assessInstallCommand, getRolloutOptions } from './plan-restart.ts'
import { describeLeftOutTrials } from './trial/gates.ts'
import { checkVersionStep, knownBugRisk } from './upgrade-path.ts'
import {
  type EnsembleUpgradeFlags,
  parseUpgradeRequest,
  readInstallSecrets,
  type UpgradeRequest,
} from './upgrade-request.ts'
import { describeRollbackLimit, findVersionStepNeeds } from './version-steps.ts'

/** @throws DcosctlError USAGE or REFUSED */
export async function planEnsembleUpgrade(ctx: ClusterContext, flags: EnsembleUpgradeFlags): Promise<DcosPlan> {
  const upgradeRequest = parseUpgradeRequest(ctx.file, flags)
  await ctx.store()
  const upgradeOptions = await gatherOptions(ctx, upgradeRequest)
  const planOrigin = {
    command: 'upgrade-ensemble',
    to: upgradeRequest.to,
    archive: 'archive' in upgradeRequest ? upgradeRequest.archive : null,
  } as const
  if (upgradeOptions.members.length === 0) return { ...buildNothingToUpgradePlan(upgradeOptions), madeFrom: planOrigin }
  const backupParts = await planEnsembleBackupParts(ctx, { purpose: 'before-upgrade' })
  const upgradePlan = await addMemberTimeEstimate(buildEnsembleUpgradePlan(upgradeOptions, backupParts), upgradeOptions)
  return addSigningKeyNoteToPlan(ctx, { ...upgradePlan, madeFrom: planOrigin })
}

/** @throws DcosctlError USAGE or REFUSED */
export async function planEnsembleRehearsal(ctx: ClusterContext, flags: EnsembleUpgradeFlags): Promise<DcosPlan> {
  const request = parseUpgradeRequest(ctx.file, flags)
  const { where: storeLocation } = await ctx.store()
  const options = await gatherOptions(ctx, request)
  if (options.members.length === 0) throw refusedError(`There is nothing to rehearse: every member runs ${request.to}.`)
  return buildEnsembleRehearsalPlan(options, storeLocation)
}

async function gatherOptions(ctx: ClusterContext, upgradeRequest: UpgradeRequest): Promise<EnsembleUpgradeOptions> {
  assertSudoIsOn(ctx, 'An upgrade')
  const { to } = upgradeRequest
  const allMemberNames = listMasterNames(ctx)
  const sortedMembers = await sortMembersByRole(ctx, allMemberNames)
  const inspectedServers = await Promise.all(sortedMembers.map(({ node }) => inspectOrRefuse(ctx, node)))
  const serversToUpgrade = inspectedServers.filter(({ version }) => version !== to)
  const versions = [...new Set(serversToUpgrade.map(({ version }) => version))]
  const risks = new Map(versions.flatMap(from => checkVersionStep(from, to)).map(risk => [risk.name, risk]))
  const nodesToUpgrade = serversToUpgrade.map(({ node }) => node)
  const rolloutOptions = await getRolloutOptions(ctx, nodesToUpgrade)
  const memberUpgrades = serversToUpgrade.map(server => {
    const { settingLines, needsLogback } = findVersionStepNeeds(server, to)
    const installMethod =
      'archive' in upgradeRequest
        ? { archive: upgradeRequest.archive, programs: planProgramSwitch(server, to) }
        : { command: upgradeRequest.command, timeLimit: upgradeRequest.timeLimit }
    assertStartFindsNewJars(ctx, server)
    return {
      node: server.node,
      fromVersion: server.version,
      zooCfgLines: settingLines,
      needsLogback: needsLogback && 'archive' in upgradeRequest,
      installMethod,
    }
  })
  const archiveJars =
    'archive' in upgradeRequest ? await listArchiveJars(await loadArchive(ctx, upgradeRequest.archive, to)) : []
  if (!('archive' in upgradeRequest)) await readInstallSecrets(ctx.file)
  const command = 'archive' in upgradeRequest ? undefined : await assessInstallCommand(ctx, nodesToUpgrade)
  const upToDateNodes = inspectedServers.filter(({ version }) => version === to).map(({ node }) => node)
  return {
    ...rolloutOptions,
    // A saved plan compares the order of these steps, and another member may lead by then.
    noUnitNodes: allMemberNames.filter(node => rolloutOptions.noUnitNodes.includes(node)),
    risks: [...risks.values(), ...(rolloutOptions.risks ?? []), ...(command?.risks ?? [])],
    to,
    members: memberUpgrades,
    allMembers: allMemberNames,
    copies: listCopyStoreNames(ctx),
    warnings:
      'archive' in upgradeRequest
        ? mergeByMember(serversToUpgrade, server => warnOfOldFolderInUse(ctx, server, to)).map(getNoteText)
        : omitFalse<Note>(
            upToDateNodes.length > 0 &&
              suggest`Your command is not run on ${formatFullList(upToDateNodes)}, because the version is ${to} already. To run it whatever the version:  dcosctl node restart ${upToDateNodes.length === inspectedServers.length ? '--members' : upToDateNodes} --install-command '…' --reason '…'`,
          ),
    requiredKib: Math.max(...inspectedServers.map(({ largestSnapshotKib }) => largestSnapshotKib)),
    notes: omitFalse(
      describeRoles(sortedMembers),
      !risks.has(knownBugRisk) && describeFaultOfTarget(to),
      'archive' in upgradeRequest &&
        upToDateNodes.length > 0 &&
        `Not touched, because on ${to} already: ${formatFullList(upToDateNodes)}.`,
      ...mergeByMember(serversToUpgrade, server => [
        ...findVersionStepNeeds(server, to).notes,
        ...('archive' in upgradeRequest
          ? describeArchiveUpgrade(server, to, archiveJars)
          : describeCommandUpgrade(ctx, server)),
      ]),
      ...(command?.notes ?? []),
      ...(await describeLeftOutTrials(ctx, nodesToUpgrade)),
    ),
  }
}

/** The running release has this fault too, or the target is a stop on the way, so it needs no acceptance. */
function describeFaultOfTarget(to: string): Note | false {
  const fault = describeKnownFault(to)
  return fault !== undefined && alsoInReport(changeNote(`Apache's ${fault}.`))
}

const inspectOrRefuse = (ctx: ClusterContext, node: NodeName): Promise<InspectedServer> =>
  inspectServer(ctx, node).catch((cause: unknown) => {
    const refusalMessage = `An upgrade needs every member: ${errorMessage(cause).replace(/\.$/, '')}.`
    throw new DcosctlError('REFUSED', {
      what: refusalMessage,
      state: 'Nothing was changed.',
      next: [
        suggest`see why:  dcosctl check`,
        suggest`if an installation has left it broken, repair and start it by hand first:  dcosctl node exec ${node} --sudo -- '…'`,
      ],
      cause,
    })
  })

/** The plan prints the steps of one member, so the notes say on which members each difference is. */
function mergeByMember(
  servers: readonly InspectedServer[],
  listNotesForServer: (server: InspectedServer) => readonly Note[],
): readonly Note[] {
  const memberNotes = servers.flatMap(server => listNotesForServer(server).map(note => ({ note, node: server.node })))
  return [...Map.groupBy(memberNotes, ({ note }) => getNoteText(note)).values()].flatMap(group => {
    const prefix = group.length === servers.length ? '' : `On ${formatFullList(group.map(({ node }) => node))}: `
    return toPlanNotes(group.slice(0, 1).map(({ note }) => note)).map(note => ({ ...note, text: prefix + note.text }))
  })
}

function describeCommandUpgrade(ctx: ClusterContext, { node, installation }: InspectedServer): readonly string[] {
  const { dataDir, dataLogDir = dataDir } = getEnsembleMember(ctx, node)
  const dataFoldersInHome = [...new Set([dataDir, dataLogDir])].filter(
    dataFolder => installation && dataFolder.startsWith(`${installation.home}/`),
  )
  return omitFalse(
    dataFoldersInHome.length > 0 &&
      `The data is inside the installation. Your command must leave it at ${formatFullList(dataFoldersInHome)}.`,
  )
}

function describeArchiveUpgrade(server: InspectedServer, to: string, archiveJars: readonly string[]): readonly Note[] {
  const { home, isLink, from } = planProgramSwitch(server, to)
  return omitFalse<Note>(
    changeNote(
      `The folders bin, lib and docs in ${home} are replaced, so edits to ZooKeeper's own scripts are not carried over. All else is kept.`,
    ),
    ...describeOwnJars(server.installation?.ownJars ?? [], archiveJars),
    isLink &&
      `All else in ${from.folder}, such as conf, moves to the new folder. The old paths keep working as symbolic links.`,
    wayBackNote(`\`dcosctl run rollback\` returns to ${from.version} ${describeRollbackLimit(from.version, to)}.`),
  )
}

/** The server would not start, or start empty, once the old folder with its links is deleted. */
function warnOfOldFolderInUse(ctx: ClusterContext, server: InspectedServer, targetVersion: string): readonly string[] {
  const { home, isLink, from: oldRelease } = planProgramSwitch(server, targetVersion)
  const settingsNamingOldFolder = isLink ? server.findMentions(oldRelease.folder) : []
  const { config, dataDir, dataLogDir = dataDir } = getEnsembleMember(ctx, server.node)
  const isInClusterFile = isLink && [config, dataDir, dataLogDir].some(path => path.startsWith(`${oldRelease.folder}/`))
  return omitFalse(
    settingsNamingOldFolder.length > 0 &&
      `Don't delete ${oldRelease.folder} afterwards: it is named in ${formatFullList(settingsNamingOldFolder)}. First write ${home} there and wherever the cluster file has that folder, and restart.`,
    settingsNamingOldFolder.length === 0 &&
      isInClusterFile &&
      `Don't delete ${oldRelease.folder} afterwards: the cluster file names it. First write ${home} there.`,
  )
}

/** Without a unit, dcosctl repeats the command of the running process, which may name the old jars. */
function assertStartFindsNewJars(ctx: ClusterContext, { node, installation }: InspectedServer): void {
  const repeatsCommand = getManagerOfMember(ctx, node).needsStandInUnit && !getEnsembleMember(ctx, node).start
  if (!repeatsCommand || !installation || installation.madeBy === 'wildcard') return
  throw refusedError(
    `ZooKeeper on ${node} has no systemd unit, and its command names the old jars.`,
    suggest`say how it starts, with any variables that it needs; add to each such member in the cluster file:  start: ${installation.home}/bin/zkServer.sh start-foreground`,
  )
}

/** @throws DcosctlError REFUSED */
export function planProgramSwitch(
  { node, version: runningVersion, installation }: Pick<InspectedServer, 'node' | 'version' | 'installation'>,
  targetVersion: string,
): ProgramSwitch {
  const refuse = (refusalReason: string) =>
    refusedError(
      `ZooKeeper on ${node} can't be upgraded from an archive: ${refusalReason}.`,
      suggest`use your packages or a script:  dcosctl upgrade --to ${targetVersion} --install-command '…'`,
    )
  if (!installation) throw refuse('its class path shows no folder of one')
  const { home, realHome, madeBy } = installation
  if (madeBy === 'hand') throw refuse(`its class path names single jars in ${home}, and is not made by bin/zkServer.sh`)
  // A link without a version in its target only puts the folder on another disk.
  const isVersionedSymlink = installation.isSymlink && /\d\.\d/.test(basename(realHome))
  const switchParseResult = programSwitchSchema.safeParse({
    home,
    isLink: isVersionedSymlink,
    from: { version: runningVersion, folder: isVersionedSymlink ? realHome : `${home}/.dcosctl/${runningVersion}` },
    to: {
      version: targetVersion,
      folder: isVersionedSymlink
        ? `${dirname(realHome).replace(/\/$/, '')}/${getReleaseFolderName(targetVersion)}`
        : `${home}/.dcosctl/${targetVersion}`,
    },
  })
  if (switchParseResult.success) return switchParseResult.data
  throw refuse(`the path ${isVersionedSymlink ? realHome : home} has unusual characters`)
}
