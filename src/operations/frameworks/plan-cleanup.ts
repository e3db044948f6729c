// Plans `frameworks cleanup`, and refuses if there is any sign that the framework is still alive.

import { type BackupBeforeChange, planBackupBeforeChange } from '../../../runbooks/backup.ts'
import { buildFrameworkCleanupPlan, type FrameworkToCleanUp } from '../../../runbooks/clean-up-framework.ts'
import { addSigningKeyNoteToPlan } from '../../backup/create/signature-notes.ts'
import { refusedError } from '../../base/errors.ts'
import { formatCount } from '../../base/text/format.ts'
import { shellQuoteIfNeeded } from '../../base/text/shell-quote.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { whoami } from '../../cli/whoami.ts'
import { fetchAppStatuses } from '../../clients/marathon/marathon.ts'
import { assertValidRecipients } from '../../cluster/config/age-recipient.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { normalizeServiceName, serviceZnodePrefix } from '../../cluster/dcos/service-name.ts'
import { discoverCluster } from '../../cluster/discovery/discover.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon.ts'
import { getAgentName } from '../../cluster/discovery/mesos-leader.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { ClusterFactsWithoutAgents } from '../../plan/facts/facts.ts'
import { znodeDeletionLoss } from '../../plan/losses.ts'
import { lossNote, type Note, wayBackNote } from '../../plan/notes.ts'
import { withExtent } from '../../plan/risks.ts'
import { type DiscoveredFrameworks, discoverFrameworks } from './discover-frameworks.ts'
import { formatServiceZnodeSummary, formatVolumeCountAndSize, hasReservationsOrZnodes } from './list-text.ts'
import type { FrameworkSummary } from './summarize-frameworks.ts'

/**
 * Returns the plan for `frameworks cleanup`, without changing anything.
 * @throws DcosctlError REFUSED
 */
export async function planFrameworkCleanup(
  ctx: ClusterContext,
  frameworkName: string,
  givenReason: string | undefined,
): Promise<DcosPlan> {
  const discoveredFrameworks = await discoverFrameworks(ctx)
  const framework = findRemovableFramework(discoveredFrameworks, frameworkName)
  await assertNotInMarathon(ctx, framework)
  const { cluster: clusterIdentity } = ctx.file
  const cleanupPlan = buildFrameworkCleanupPlan(await buildCleanupTarget(ctx, framework, discoveredFrameworks), {
    cluster: { name: clusterIdentity.name, id: clusterIdentity.id },
    masters: listMasterNames(ctx),
    notes: buildNotes(framework, discoveredFrameworks),
    accepted:
      givenReason === undefined
        ? []
        : [
            withExtent(
              { what: 'framework-removed', by: whoami().user, reason: givenReason },
              { extent: [framework.name] },
            ),
          ],
    timing: getGateTimeouts(ctx.file).cluster,
  })
  return framework.znodes ? addSigningKeyNoteToPlan(ctx, cleanupPlan) : cleanupPlan
}

const listSuggestion = suggest`see all frameworks:  dcosctl frameworks list`

/**
 * Returns the named framework, if there is no sign that it is still alive.
 * @throws DcosctlError REFUSED
 */
export function findRemovableFramework({ frameworks, znodes }: DiscoveredFrameworks, name: string): FrameworkSummary {
  const framework = frameworks.find(({ key }) => key === normalizeServiceName(name))
  if (!framework) throw refusedError(`Neither Mesos nor ZooKeeper knows a framework ${name}.`, listSuggestion)
  if (framework.isConnected)
    throw refusedError(
      `${framework.name} is connected to Mesos. Only a removed framework can be cleaned up.`,
      ...(framework.znodes
        ? [suggest`to remove it:  dcos package uninstall PACKAGE --app-id=${getAppId(framework)}`]
        : []),
    )
  if (framework.tasks > 0)
    throw refusedError(`Mesos still has ${formatCount(framework.tasks, 'task')} of ${framework.name}.`, listSuggestion)
  if (framework.sharedBy.length > 0)
    throw refusedError(
      `${framework.name} shares its role with ${framework.sharedBy.join(', ')}: dcosctl can't tell whose volumes these are.`,
    )
  if (framework.znodes && framework.znodes.held > 0)
    throw refusedError(
      `A client is connected and holds znodes in ${framework.znodes.path}: the scheduler of ${framework.name} probably still runs.`,
    )
  const unreadablePath = znodes.unreadable.find(path => `${path}/`.startsWith(`${serviceZnodePrefix}${framework.key}/`))
  if (unreadablePath)
    throw refusedError(`${unreadablePath} can't be read.`, 'set zookeeper.auth in the cluster file to a user that may')
  if (!hasReservationsOrZnodes(framework)) throw refusedError(`${framework.name} left nothing behind.`, listSuggestion)
  return framework
}

const getAppId = ({ key }: Pick<FrameworkSummary, 'key'>): string => `/${key.replaceAll('__', '/')}`

/** Refuses while the framework's app exists, because Marathon would start the scheduler again. */
export async function assertNotInMarathon(ctx: ClusterContext, framework: FrameworkSummary): Promise<void> {
  const { marathon } = await findMarathonLeader(ctx)
  const appId = (await fetchAppStatuses(marathon)).find(
    ({ id, labels }) =>
      id === getAppId(framework) || normalizeServiceName(labels?.DCOS_PACKAGE_FRAMEWORK_NAME ?? '') === framework.key,
  )?.id
  if (appId !== undefined)
    throw refusedError(
      `Marathon still has the app ${appId}, which may start the scheduler of ${framework.name} again.`,
      suggest`remove it first:  dcos marathon app remove ${appId}`,
    )
}

async function buildCleanupTarget(
  ctx: ClusterContext,
  framework: FrameworkSummary,
  discoveredFrameworks: DiscoveredFrameworks,
): Promise<FrameworkToCleanUp> {
  const { name, key: frameworkKey, reservations, znodes: znodeSummary } = framework
  return {
    name,
    frameworkKey,
    agents: reservations.map(({ agent: agentId, hostname, roles: reservedRoles, volumes }) => ({
      node: getAgentName(ctx, { id: agentId, address: hostname }),
      id: agentId,
      roles: reservedRoles,
      volumes: volumes.map(({ id: volumeId, mib }) => ({ id: volumeId, mib })),
    })),
    znodes: znodeSummary && {
      path: znodeSummary.path,
      upToZxid: formatHex(discoveredFrameworks.znodes.lastZxid),
      backup: await planBackupBeforeFrameworkChange(ctx, await discoverCluster(ctx)),
    },
  }
}

export async function planBackupBeforeFrameworkChange(
  ctx: ClusterContext,
  clusterFacts: ClusterFactsWithoutAgents,
): Promise<BackupBeforeChange> {
  assertValidRecipients(ctx.file)
  const backupStore = await ctx.store()
  return planBackupBeforeChange(clusterFacts, { store: backupStore.where, encryption: ctx.file.encryption ?? 'none' })
}

function buildNotes(
  { name, state, reservations, znodes }: FrameworkSummary,
  { agentsAway: awayAgentCount }: DiscoveredFrameworks,
): readonly Note[] {
  const volumes = reservations.flatMap(reservation => reservation.volumes)
  return omitFalse<Note>(
    volumes.length > 0 &&
      lossNote(`The data on ${formatVolumeCountAndSize(volumes)} is deleted for good. No backup contains it.`),
    ...(znodes
      ? [
          lossNote(`${znodes.path} is deleted.`, [znodeDeletionLoss(znodes.znodes, znodes.newestCzxid)]),
          wayBackNote(`The backup that is taken first contains its znodes (${formatServiceZnodeSummary(znodes)}).`),
          wayBackNote(`To get them back:  dcosctl restore BACKUP --only ${shellQuoteIfNeeded(`path:${znodes.path}`)}`),
        ]
      : []),
    state !== 'removed' &&
      lossNote(
        `Mesos can't tell whether ${name} was removed for good. If its scheduler comes back, it has lost everything.`,
      ),
    awayAgentCount > 0 &&
      `${formatCount(awayAgentCount, 'agent')} can't be reached now. If ${name} has reserved resources there, they stay reserved.`,
  )
}
