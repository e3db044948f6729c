// Plans an upgrade.

import { planBackupBeforeChange } from '../../../runbooks/backup.ts'
import { buildUpgradePlan, buildUpgradeRehearsalPlan } from '../../../runbooks/upgrade.ts'
import { buildEarlierBackupNote, hasTwoVersions } from '../../../runbooks/upgrade-notes.ts'
import { addSigningKeyNoteToPlan } from '../../backup/create/signature-notes.ts'
import { DcosctlError, errorMessage, refusedError, usageError } from '../../base/errors.ts'
import { redactUrl } from '../../base/redact-url.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchRegistry } from '../../clients/mesos/registry.ts'
import { durationToSeconds, getGateTimeouts } from '../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { listCopyStoreNames } from '../../cluster/context/stores.ts'
import {
  fetchScriptViaNode,
  hashUpgradeScriptPackageIds,
  parseUpgradeScriptVersions,
} from '../../cluster/dcos/upgrade-script.ts'
import { discoverClusterWithAgents } from '../../cluster/discovery/discover.ts'
import { addTimeEstimates } from '../../cluster/discovery/estimates.ts'
import { queryNodesUntilOneAnswers } from '../../cluster/discovery/first-that-answers.ts'
import { findAgentsInMaintenance } from '../../cluster/discovery/maintenance.ts'
import { discoverAgents, fetchAgents, getMesosLeaderClient } from '../../cluster/discovery/mesos-leader.ts'
import { findNewestBackup } from '../../cluster/discovery/newest-backup.ts'
import type { PinnedUpgradeScript } from '../../plan/actions/upgrade.ts'
import type { ClusterBaseline } from '../../plan/checks.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { ClusterFacts } from '../../plan/facts/facts.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import { taskLossRisk } from '../../plan/facts/tasks.ts'
import { addNotes } from '../../plan/notes.ts'
import type { AcceptedRisk } from '../../plan/types.ts'
import { webUrlSchema } from '../../plan/values.ts'
import { sha256Hex } from '../../store/bytes.ts'
import { getBackupDcosVersions } from '../../store/restorable.ts'
import { findBundleToServe } from './bundle/plan-finish.ts'
import { checkUpgradePath, createRiskAcceptanceChecker } from './risks.ts'
import { addSkippedAgentsNote } from './skipped-agents.ts'
import { planTaskLoss, type TaskLossFlags } from './task-loss.ts'

export interface UpgradeFlags extends TaskLossFlags {
  readonly to?: string | undefined
  readonly scriptUrl?: string | undefined
  /** Skips the final step that serves the new bundle, so the bootstrap host is not touched. */
  readonly withoutBundle?: boolean
}

/**
 * Returns the plan for `dcosctl upgrade`.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planUpgrade(ctx: ClusterContext, flags: UpgradeFlags, operatorName: string): Promise<DcosPlan> {
  const { file: clusterFile } = ctx
  const scriptUrl = getScriptUrl(ctx, flags)
  const facts = await discoverClusterWithAgents(ctx)
  const store = await ctx.store()
  const script = await fetchUpgradeScript(ctx, facts.masters[0]?.name ?? '', scriptUrl, flags.to)
  const acceptedScriptRisks = checkScript(facts, script, flags, operatorName)
  const isTargetVersion = (version: string | undefined): boolean => version === script.to && script.from !== script.to
  const agentsToStop = facts.agents.filter(({ version }) => !isTargetVersion(version))
  const taskLossPlan = await planTaskLoss(ctx, { stopped: agentsToStop, reinstalls: true }, flags, operatorName)
  const basePlan = buildUpgradePlan(facts, {
    script,
    backup: planBackupBeforeChange(facts, { store: store.where, encryption: clusterFile.encryption ?? 'none' }),
    copies: listCopyStoreNames(ctx),
    agents: { ...clusterFile.upgrade.agents, soak: durationToSeconds(clusterFile.upgrade.agents.soak) },
    timeouts: getGateTimeouts(clusterFile),
    accepted: [...acceptedScriptRisks, ...taskLossPlan.accepted],
    taskFacts: taskLossPlan.tasks,
    skippedAgents: (await findAgentsInMaintenance(ctx)).map(({ node }) => node),
    unreachable: await findUnreachableIds(ctx),
    ...(!flags.withoutBundle && (await findBundleToServe(ctx, facts, script))),
  })
  const wayBackNotes = hasTwoVersions(facts.masters)
    ? [buildEarlierBackupNote(script.from, await findBackupOfVersion(ctx, script.from))]
    : []
  const alreadyUpgradedNodes = [...facts.masters, ...facts.agents].filter(({ version }) => version !== script.from)
  const planWithTimeEstimates = await addTimeEstimates(
    await addSkippedAgentsNote(ctx, addNotes(basePlan, wayBackNotes)),
    new Set(alreadyUpgradedNodes.map(({ name }) => name)),
  )
  return addSigningKeyNoteToPlan(ctx, { ...planWithTimeEstimates, madeFrom: { command: 'upgrade', scriptUrl } })
}

/** A store that can't be read is left to the checks. */
const findBackupOfVersion = (ctx: ClusterContext, version: string): Promise<string | undefined> =>
  findNewestBackup(ctx, ({ manifest }) => getBackupDcosVersions(manifest).join() === version).then(
    ({ newest }) => newest?.backup,
    () => undefined,
  )

async function findUnreachableIds(ctx: ClusterContext): Promise<ClusterBaseline['unreachable']> {
  if ((await fetchAgents(ctx)).unreachable === 0) return []
  return (await fetchRegistry(await getMesosLeaderClient(ctx))).unreachable.map(({ id, since }) => ({ id, since }))
}

/**
 * Plans `upgrade --rehearse`. Planning queries the nodes as little as possible, so that a broken node shows up in the
 * rehearsal instead of failing the planning.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planUpgradeRehearsal(ctx: ClusterContext, flags: UpgradeFlags): Promise<DcosPlan> {
  const url = getScriptUrl(ctx, flags)
  if (!webUrlSchema.safeParse(url).success) throw usageError(`${redactUrl(url)} is not an http or https URL.`)
  const masters = listMasterNames(ctx)
  const [agents, backupStore, upgradeScript] = await Promise.all([
    discoverAgents(ctx),
    ctx.store(),
    queryNodesUntilOneAnswers(masters, node => fetchUpgradeScript(ctx, node, url, flags.to)).catch((error: unknown) => {
      throw error instanceof AggregateError ? error.errors[0] : error
    }),
  ])
  const riskNotes: string[] = []
  checkUpgradePath(upgradeScript.from, upgradeScript.to, (neededRisk, upgradeRefusal) => {
    riskNotes.push(`${upgradeRefusal} The upgrade will need --accept ${neededRisk}.`)
    return { what: neededRisk, by: '', reason: '' }
  })
  const agentNames = agents.map(({ name }) => name).toSorted(compareNamesNaturally)
  return buildUpgradeRehearsalPlan({
    cluster: ctx.file.cluster,
    masters,
    agents: agentNames,
    script: upgradeScript,
    store: backupStore.where,
    notes: riskNotes,
    acceptsTaskLoss: flags.accept?.includes(taskLossRisk) === true,
  })
}

function getScriptUrl({ file: clusterFile }: ClusterContext, flags: UpgradeFlags): string {
  const upgradeScriptUrl = flags.scriptUrl ?? clusterFile.upgrade.scriptUrl
  if (upgradeScriptUrl) return upgradeScriptUrl
  throw usageError(
    'Tell dcosctl where the node upgrade script is.',
    suggest`generate it:  dcosctl upgrade prepare --to VERSION --installer PATH`,
    suggest`or on the bootstrap node:  sudo bash dcos_generate_config.sh --generate-node-upgrade-script INSTALLED_VERSION`,
    suggest`pass the URL that it prints last:  dcosctl upgrade --plan --script-url URL`,
    suggest`or add the URL to the cluster file:  upgrade: { scriptUrl: URL }`,
  )
}

/** Downloads the upgrade script and reads its versions. `to` is the version that the operator expects, if any. */
async function fetchUpgradeScript(
  ctx: ClusterContext,
  downloadingNode: string,
  scriptUrl: string,
  to: string | undefined,
): Promise<PinnedUpgradeScript> {
  let scriptText: string
  try {
    scriptText = await fetchScriptViaNode(await ctx.hosts.host(downloadingNode), scriptUrl)
  } catch (error) {
    throw new DcosctlError('REFUSED', {
      what: `${downloadingNode} can't download the upgrade script: ${errorMessage(error)}.`,
      state: 'Nothing was changed.',
      next: [suggest`try it on a node:  curl -fsI ${redactUrl(scriptUrl)}`],
      cause: error,
    })
  }
  const fromTo = parseUpgradeScriptVersions(scriptText)
  if (!fromTo) {
    throw refusedError(
      `${scriptUrl} is not a node upgrade script: it contains no versions.`,
      'generate it again on the bootstrap node, with --generate-node-upgrade-script',
    )
  }
  if (to !== undefined && to !== fromTo.to) throw refusedError(`The script upgrades to ${fromTo.to}, not to ${to}.`)
  const pinnedScript = { url: scriptUrl, sha256: sha256Hex(scriptText), ...fromTo }
  if (fromTo.from !== fromTo.to) return pinnedScript
  const packagesHash = hashUpgradeScriptPackageIds(scriptText)
  if (packagesHash !== undefined) return { ...pinnedScript, packages: packagesHash }
  throw refusedError(
    `${scriptUrl} installs a new configuration of ${fromTo.to}, but names no packages: nobody could tell which nodes have it.`,
    'generate it again on the bootstrap node, with --generate-node-upgrade-script',
  )
}

/** Checks that the upgrade script fits the nodes' versions. Returns the risks that the operator accepted. */
function checkScript(
  { masters, agents }: ClusterFacts,
  script: PinnedUpgradeScript,
  flags: UpgradeFlags,
  operatorName: string,
): readonly AcceptedRisk[] {
  const offVersionNodes = [...masters, ...agents].filter(
    ({ version }) => version !== script.from && version !== script.to,
  )
  if (offVersionNodes.length > 0) {
    const nodeRunsTexts = offVersionNodes.map(({ name, version }) => `${name} runs ${version ?? 'an unknown version'}`)
    throw refusedError(
      `The script upgrades from ${script.from}, but ${formatShortList(nodeRunsTexts)}.`,
      'generate a script for the version that is running now',
    )
  }
  const acceptRisk = createRiskAcceptanceChecker(flags, operatorName)
  const singleMasterWarning =
    'There is only one master: while it is upgraded, the cluster has no ZooKeeper, no Mesos leader and no Marathon.'
  return [
    ...checkUpgradePath(script.from, script.to, acceptRisk),
    ...(masters.length === 1 ? [acceptRisk('single-master-outage', singleMasterWarning)] : []),
  ]
}
