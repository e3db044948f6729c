// Plans `dcosctl recover`, and refuses if it would not be safe.

import { buildRecoveryPlan, type RecoveryOptions } from '../../../runbooks/recover.ts'
import { emptyMachineAcceptFlagValue } from '../../../runbooks/reinstall.ts'
import { errorMessage, refusedError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { isOlderMesosVersion } from '../../clients/mesos/master.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { hasCalico } from '../../cluster/dcos/calico.ts'
import { dcosUnits } from '../../cluster/dcos/units.ts'
import { findVolumesAtRisk } from '../../cluster/dcos/volumes.ts'
import { findLeadingMaster } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { askAgentsForVolumes, withWholeFolders } from '../../cluster/discovery/mesos/volumes.ts'
import { provesServiceDown } from '../../cluster/discovery/outage.ts'
import { outsideRun } from '../../cluster/gates/checker.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { taskLossRisk } from '../../plan/facts/tasks.ts'
import { getQuorumSize } from '../../plan/facts/zookeeper-members.ts'
import { requireAccepted } from '../../plan/require-accepted.ts'
import { endNewerTasksRisk, matchAcceptances, type Risk, riskNote } from '../../plan/risks.ts'
import { type Acceptance, isAccepted, type NodeName } from '../../plan/types.ts'
import type { Manifest } from '../../store/manifest.ts'
import { askAndAssessApplications } from '../restore/applications/ask-servers.ts'
import { addApplicationNotes } from '../restore/applications/assess.ts'
import { type ApplicationChoices, loadApplicationOptions } from '../restore/applications/options.ts'
import { calicoForgetsAddressesNote } from '../restore/etcd/plan-etcd.ts'
import { iamAnswersCheck } from '../restore/iam/gates.ts'
import { addVolumeNotes, decideVolumes } from '../restore/volumes/decide.ts'
import type { AssessedVolumes } from '../restore/volumes/survey.ts'
import { withBackupFirst } from '../restore/way-back.ts'
import { getClusterIdRisk, loseNewerDataRisk } from './acceptances.ts'
import { type BackupAccess, readBackedUpMasters, readBackupData } from './backup-data.ts'
import { requireNewCertificates } from './certificates.ts'
import {
  buildDataSteps,
  chooseDataSources,
  chooseMasterFiles,
  type DataSources,
  findUsersRisk,
  listMastersToInstall,
  listOwnMasters,
  type RecoveryFacts,
} from './decide-recovery.ts'
import type { LogsDescription, ZookeeperDescription } from './describe-data.ts'
import { listIdentityRisks, requireAllMasters } from './identify-masters.ts'
import { pinInstallScript } from './install-script.ts'
import {
  judgeTasks,
  listLostAgentIds,
  refuseOtherCluster,
  refuseUpgradedAgents,
  type TaskVerdict,
} from './judge-agents.ts'
import { assessAddressChange } from './new-addresses.ts'
import { findAddressesOnAgents, findFormerAddresses } from './old-masters.ts'
import { describeAgents, describeDataSources, describeMasters, describeUnknownAgents } from './preview.ts'
import { type SurveyedAgent, type SurveyedMaster, surveyAgents, surveyMasters } from './survey.ts'

export interface RecoveryRequest extends BackupAccess {
  readonly scriptUrl: string | undefined
  /** The addresses that `--new-address` takes out of the cluster file. */
  readonly oldAddresses?: readonly string[] | undefined
  readonly applicationChoices?: ApplicationChoices
  /** `allowAcceptedMachines` must have been called with them. */
  readonly accepted: readonly Acceptance[]
}

const unknownAgentsRisk: Risk = {
  name: endNewerTasksRisk,
  description: '',
  extent: 'unknown',
  scope: 'on agents that are not known',
}

/**
 * Returns the plan, without changing anything.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planRecovery(
  ctx: ClusterContext,
  manifest: Manifest,
  { scriptUrl, oldAddresses: replaced = [], accepted, applicationChoices, ...access }: RecoveryRequest,
): Promise<DcosPlan> {
  const { cluster } = ctx.file
  await requireAllMasters(ctx, accepted)
  const facts = await gatherFacts(ctx, manifest, access, accepted)
  const { backup, installation, backedUpMasters, masters, addresses } = facts
  const lists = backup.zookeeper.data.memberLists
  const pastIps = await findFormerAddresses(ctx, manifest, installation, { identity: access.identity, lists, replaced })

  const dataSources = chooseDataSources(facts)
  const clusterMayWork = !dataSources.goesBack && hasUntouchedMajority(facts)
  if (clusterMayWork) await refuseWorkingCluster(ctx, manifest.backup, pastIps.length > 0)

  const agents = await surveyAndCheckAgents(ctx, facts)
  const hasStaticList = installation.masterList !== undefined
  const reached = agents.filter(({ installation }) => installation)
  const agentsWithMasterList = hasStaticList ? reached.map(({ node }) => node) : []
  const oldAddresses = [...pastIps, ...(await findAddressesOnAgents(ctx, agentsWithMasterList, pastIps))]

  const recoveredZk = dataSources.zookeeper.origin === 'survivors' ? dataSources.zookeeper.data : backup.zookeeper.data
  const recoveredLogs = dataSources.logs.origin === 'survivors' ? dataSources.logs.data : backup.logs.data
  const taskVerdict = judgeRecoveredTasks(facts, dataSources, agents, { zookeeper: recoveredZk, logs: recoveredLogs })

  const recertifiedNodes = await requireNewCertificates(ctx, backedUpMasters, [...pastIps, ...replaced])
  const restoreFileActions = chooseMasterFiles(facts, dataSources, recertifiedNodes)
  const newMasterList = hasStaticList && pastIps.length > 0 ? addresses : undefined
  const { packages, nodesToInstall, installActions } = await planInstalls(ctx, manifest, facts, {
    scriptUrl,
    newMasterList,
  })

  const unreachableAgentIds = recoveredLogs.registry?.unreachable.map(({ id }) => id) ?? []
  const ipChange = assessAddressChange({ oldAddresses, current: addresses, hasStaticList }, agents, unreachableAgentIds)
  const needsNewList = hasStaticList && oldAddresses.length > 0

  const ownMasters = listOwnMasters(facts)
  const keepsIam = clusterMayWork && (await isIamAnswering(ctx, ownMasters))
  const dataLossRisks = listDataLossRisks(facts, dataSources, keepsIam)
  // The acceptance of ending tasks also counts for agents that the plan can't know of.
  const mayEndTasks = isAccepted(accepted, endNewerTasksRisk)
  const clusterIdFindings = listOtherClusterIds(masters, agents, cluster.id)
  const acceptances = [
    ...requireAccepted(listIdentityRisks(clusterIdFindings.masters, cluster.id), accepted),
    ...matchAcceptances([unknownAgentsRisk], accepted),
  ]

  const { version } = installation
  const atRisk = await assessVolumesOfAgents(ctx, agents, recoveredZk, recoveredLogs, version)
  const volumes = decideVolumes(atRisk, applicationChoices?.keepVolumes)
  // The survivors' ZooKeeper takes no application back in time.
  const appAssessment =
    dataSources.zookeeper.origin === 'backup'
      ? await askAndAssessApplications(
          ctx,
          { backup: backup.applications, liveTrees: [], root: '/', mode: 'whole' },
          { ...(await loadApplicationOptions(ctx, manifest.started, applicationChoices)), knowsAgents: true },
          accepted,
        )
      : undefined

  const acceptsOtherId =
    clusterIdFindings.ofAgents.length > 0 || acceptances.some(({ what }) => what.startsWith(getClusterIdRisk('')))
  const asChange = (risk: Risk) => riskNote({ ...risk, topic: 'change' })
  const plan = buildRecoveryPlan({
    cluster,
    title: `Recover ${cluster.name} from ${manifest.backup}`,
    summaryNotes: [
      ...describeDataSources(facts, dataSources, keepsIam),
      ...ipChange.risks.map(risk => (risk.name === taskLossRisk ? riskNote(risk) : asChange(risk))),
      ...clusterIdFindings.ofAgents.map(asChange),
      ...dataLossRisks.map(riskNote),
      ...taskVerdict.summaryNotes,
    ],
    notes: [
      ...ipChange.notes,
      ...describeMasters(facts, nodesToInstall),
      ...describeAgents(agents, recoveredLogs.agents, cluster.id),
      ...(needsNewList ? [] : [describeUnknownAgents(mayEndTasks)]),
      ...(hasCalico(version) && dataSources.etcd.origin === 'backup' ? [calicoForgetsAddressesNote] : []),
    ],
    accepted: [...acceptances, ...(appAssessment?.accepted ?? [])],
    version,
    packages,
    holds: masters.map(({ node, status }) => ({ type: 'hold-master', node, hadClusterId: status.clusterId ?? null })),
    restoreFileActions,
    installActions,
    ...buildDataSteps(facts, dataSources, keepsIam, appAssessment?.edits),
    formerAddresses: oldAddresses,
    masterLists: needsNewList ? reached.map(({ node, address }) => ({ type: 'write-master-list', node, address })) : [],
    calico: hasCalico(version) ? { source: backup.etcd?.source } : undefined,
    iam: keepsIam ? undefined : backup.iam,
    idResets: acceptsOtherId ? reached.map(({ node, address }) => ({ type: 'reset-cluster-id', node, address })) : [],
    agents: listAgentsWithId(agents),
    mayEndTasks,
    volumes,
    marathonCheck: {
      type: 'marathon-recovered',
      frameworkId: recoveredZk.marathonFrameworkId ?? null,
      instances: taskVerdict.keptInstanceCount,
    },
    timeouts: getGateTimeouts(ctx.file),
  })

  const noted = addVolumeNotes(appAssessment ? addApplicationNotes(plan, appAssessment) : plan, volumes)
  // The ZooKeeper of a new installation knows none of the volumes.
  return withBackupFirst(ctx, noted, {
    keepVolumes: applicationChoices?.keepVolumes && ownMasters.length > 0,
    accepted,
  })
}

/** Reads the backup, and then looks at the masters. */
async function gatherFacts(
  ctx: ClusterContext,
  manifest: Manifest,
  access: BackupAccess,
  accepted: readonly Acceptance[],
) {
  const { installation, masters: backedUpMasters } = await readBackedUpMasters(ctx, manifest, access)
  const backupData = await readBackupData(ctx, manifest, access)
  const masters = await surveyMasters(ctx)
  return {
    clusterId: ctx.file.cluster.id,
    backup: { ...backupData, name: manifest.backup, startedAt: manifest.started },
    installation,
    backedUpMasters,
    masters,
    addresses: ctx.file.masters.map(({ address }) => address),
    accepted,
  } satisfies RecoveryFacts
}

/** Returns Mesos's registries that may be newer than the backup's: a later backup's, and the survivors'. */
function listLaterRegistries(facts: RecoveryFacts) {
  const { laterLogs } = facts.backup
  const ofSurvivors = listOwnMasters(facts).flatMap(({ logs }) => (logs && 'data' in logs ? logs.data : []))
  return laterLogs ? [laterLogs, ...ofSurvivors] : ofSurvivors
}

/**
 * Asks every agent that a registry or the cluster file names.
 * @throws DcosctlError REFUSED if the masters belong to another cluster, or agents are newer than the backup
 */
async function surveyAndCheckAgents(ctx: ClusterContext, facts: RecoveryFacts): Promise<readonly SurveyedAgent[]> {
  const { backup, installation, masters, clusterId } = facts
  const ownMasters = listOwnMasters(facts)
  const foreignIdMasters = masters.filter(master => !ownMasters.includes(master))
  const backupAgents = [...backup.logs.data.agents, ...backup.logs.data.outOfService]
  const laterAgents = listLaterRegistries(facts).flatMap(({ agents }) => agents)
  const ourAgentHosts = [...backupAgents, ...laterAgents].flatMap(({ hostname }) => hostname ?? [])

  const agents = await surveyAgents(ctx, [...ourAgentHosts, ...listRegisteredHosts(foreignIdMasters)])
  refuseOtherCluster(foreignIdMasters, agents, new Set([...ourAgentHosts, ...Object.keys(ctx.file.nodes)]), clusterId)
  refuseUpgradedAgents(agents, installation.version)
  return agents
}

/** Judges which of the agents' tasks the recovered data still knows. */
function judgeRecoveredTasks(
  facts: RecoveryFacts,
  dataSources: DataSources,
  agents: readonly SurveyedAgent[],
  recovered: { readonly zookeeper: ZookeeperDescription; readonly logs: LogsDescription },
): TaskVerdict {
  const { backup, masters } = facts
  const isOfSurvivor = dataSources.zookeeper.origin === 'survivors'
  const survivorCount = listOwnMasters(facts).filter(({ zookeeper }) => zookeeper && 'data' in zookeeper).length
  return judgeTasks(agents, {
    zookeeper: recovered.zookeeper,
    isOfSurvivor,
    isNewest: isOfSurvivor && survivorCount >= getQuorumSize(masters.length),
    lostAgentIds: listLostAgentIds([backup.logs.data, ...listLaterRegistries(facts)], agents, backup.startedAt),
    backupTaskIds: backup.tasks,
    outOfService: dataSources.logs.origin === 'backup' ? recovered.logs.outOfService : [],
  })
}

interface PlannedInstalls extends Pick<RecoveryOptions, 'packages' | 'installActions'> {
  readonly nodesToInstall: readonly NodeName[]
}

/** Finds the masters that need DC/OS installed. The install script is fetched only for them, or for a new master list. */
async function planInstalls(
  ctx: ClusterContext,
  manifest: Manifest,
  { masters, installation }: RecoveryFacts,
  {
    scriptUrl,
    newMasterList,
  }: { readonly scriptUrl: string | undefined; readonly newMasterList: readonly string[] | undefined },
): Promise<PlannedInstalls> {
  const needsScript = newMasterList !== undefined || listMastersToInstall(masters, installation).length > 0
  if (!needsScript) return { packages: installation.packages, nodesToInstall: [], installActions: [] }

  const installScript = await pinInstallScript(ctx, manifest, installation, scriptUrl, newMasterList)
  const { url, sha256 } = installScript
  const { version, resolvers } = installation
  // The script may bring other packages than the backup's, so the masters are compared again.
  const packages = installScript.packages ?? installation.packages
  const nodesToInstall = listMastersToInstall(masters, { version, packages })

  const installActions: RecoveryOptions['installActions'] = ctx.file.masters
    .filter(({ name }) => nodesToInstall.includes(name))
    .map(({ name: node, address }) => ({
      type: 'install-node',
      node,
      address,
      role: 'master',
      version,
      url,
      sha256,
      resolvers,
      inRecovery: true,
    }))
  return { packages, nodesToInstall, installActions }
}

/** Newer users are a risk of their own only if the IAM database is replaced while the survivors' other data stays. */
function listDataLossRisks(facts: RecoveryFacts, dataSources: DataSources, keepsIam: boolean): readonly Risk[] {
  if (keepsIam || dataSources.goesBack) return dataSources.risks
  return [...dataSources.risks, ...findUsersRisk(facts)]
}

function listAgentsWithId(agents: readonly SurveyedAgent[]): RecoveryOptions['agents'] {
  const agentsWithId: RecoveryOptions['agents'][number][] = []
  for (const { node, address, mesos } of agents)
    if ('id' in mesos && mesos.id !== undefined) agentsWithId.push({ node, address, id: mesos.id })
  return agentsWithId
}

async function assessVolumesOfAgents(
  ctx: ClusterContext,
  agents: readonly SurveyedAgent[],
  { schedulerZnodes: znodes, writtenAt }: ZookeeperDescription,
  { registry }: LogsDescription,
  dcosVersion: string,
): Promise<AssessedVolumes> {
  const asked = agents.map(({ address }) => ({
    hostname: address,
    id: registry?.agents.find(({ hostname }) => hostname === address)?.id,
  }))
  const seen = await askAgentsForVolumes(ctx, [{ agents: asked, unreachable: registry?.unreachable ?? [] }])

  const savedAt = new Date(writtenAt * 1000).toISOString()
  const atRisk = findVolumesAtRisk(seen, [], { znodes, path: '/', how: 'mirror', savedAt })
  const keepObstacle = isOlderMesosVersion(dcosVersion, '2.0') ? 'old-mesos' : undefined
  return { ...atRisk, destroyed: await withWholeFolders(ctx, atRisk.destroyed), keepObstacle }
}

const listRegisteredHosts = (masters: readonly SurveyedMaster[]): readonly string[] =>
  masters.flatMap(({ logs }) => (logs && 'data' in logs ? logs.data.agents.map(({ hostname }) => hostname) : []))

/** Finds the other cluster ids in the masters' id files and data, and on the agents. */
function listOtherClusterIds(masters: readonly SurveyedMaster[], agents: readonly SurveyedAgent[], ownId: string) {
  const masterIdentities = masters.flatMap(({ node, status, clusterId: dataClusterId }) => [
    { node, isEmptyMachine: status.roles.length === 0 || status.clusterId === undefined, otherClusterId: undefined },
    ...[...new Set([status.clusterId, dataClusterId])].flatMap(foundId =>
      foundId === undefined || foundId === ownId ? [] : [{ node, isEmptyMachine: false, otherClusterId: foundId }],
    ),
  ])
  const agentIdRisks = [...new Set(agents.flatMap(({ installation }) => installation?.clusterId ?? []))]
    .filter(agentClusterId => agentClusterId !== ownId)
    .map(otherId => ({
      name: getClusterIdRisk(otherId),
      description: `Agents have the cluster id ${otherId}.`,
      extent: 'unknown' as const,
      scope: 'on agents',
    }))
  return { masters: masterIdentities, ofAgents: agentIdRisks }
}

/** True if most masters are this cluster's, and no earlier recovery has stopped half way on them. */
const hasUntouchedMajority = (facts: RecoveryFacts): boolean =>
  listOwnMasters(facts).length >= getQuorumSize(facts.masters.length) &&
  !facts.masters.some(({ status }) => status.isHeld)

/** @throws DcosctlError REFUSED if Mesos has a leader or may have one, since a recovery would stop a cluster that works */
async function refuseWorkingCluster(ctx: ClusterContext, backupName: string, hasMasterMoved: boolean): Promise<void> {
  const mesosLeaderName = await findLeadingMaster(ctx).catch((error: unknown) => {
    if (provesServiceDown(error)) return undefined
    throw refusedError(
      `Most masters have their data, and Mesos may still work: ${errorMessage(error).replace(/\.$/, '')}.`,
      'try again',
      suggest`if Mesos hangs on a master, stop it:  dcosctl node exec MASTER --sudo -- systemctl stop ${dcosUnits.mesosMaster}`,
    )
  })
  if (mesosLeaderName === undefined) return

  if (hasMasterMoved)
    throw refusedError(
      `${mesosLeaderName} leads Mesos, and most masters have their data. A master can't move to a new address while the others run.`,
      suggest`give the new machine the old address, then:  dcosctl node reinstall MASTER --accept ${emptyMachineAcceptFlagValue} --reason '…'`,
      suggest`or take a new backup, and stop all masters to recover from it; add:  --accept ${loseNewerDataRisk} --reason '…'`,
    )
  throw refusedError(
    `${ctx.file.cluster.name} needs no recovery: most masters have their data, and ${mesosLeaderName} leads Mesos.`,
    suggest`see what is wrong:  dcosctl status`,
    suggest`to replace one lost master:  dcosctl node reinstall MASTER --accept ${emptyMachineAcceptFlagValue} --reason '…'`,
    suggest`to restore some data:  dcosctl backup show ${backupName}`,
    suggest`to return everything to the backup anyway, add:  --accept ${loseNewerDataRisk} --reason '…'`,
  )
}

/** Without a majority, CockroachDB never answers. */
const iamTimeoutMs = 20_000

async function isIamAnswering(ctx: ClusterContext, masters: readonly SurveyedMaster[]): Promise<boolean> {
  const signal = AbortSignal.timeout(iamTimeoutMs)
  const iamCheckResults = await Promise.allSettled(
    masters.map(({ node }) => iamAnswersCheck({ type: 'iam-answers', node }, ctx, outsideRun(signal))),
  )
  return iamCheckResults.some(iamCheckResult => iamCheckResult.status === 'fulfilled' && iamCheckResult.value.passed)
}
