// Diagnosis rules for problems with Marathon apps, and for lost data.

import { describeSuspectBackups, lossIds } from '../../backup/read/open-losses.ts'
import { formatShortList, formatUtcMinute } from '../../base/text/format.ts'
import { shell, suggest } from '../../base/text/suggestion.ts'
import { normalizeServiceName } from '../../cluster/dcos/service-name.ts'
import { shrinkLimit } from '../../store/loss.ts'
import { getQueryValueIfAnswered } from '../status/cluster-status.ts'
import { volumesCauseId } from '../volumes.ts'
import { type CauseFoundByRule, type ClusterEvidence, type DiagnosisRule, problemToCause } from './cause.ts'
import { findSymptoms } from './symptoms.ts'

/** Names even one missing app, until the next backup. */
function describeMissingApps({
  apps: appsQuery,
  backup: backupStatusQuery,
  volumes,
}: ClusterEvidence): readonly CauseFoundByRule[] {
  const liveAppCount = getQueryValueIfAnswered(appsQuery)?.all
  const backedUpApps = getQueryValueIfAnswered(backupStatusQuery)?.apps
  if (!backedUpApps || liveAppCount === undefined || liveAppCount >= backedUpApps.count) return []
  const message = `Marathon has ${liveAppCount} of the ${backedUpApps.count} apps that it had in backup ${backedUpApps.backup}.`
  if (volumes?.hasUnknown)
    return [{ message, next: ['see to the persistent volumes first: an app that you create again gets empty ones'] }]
  const restore = shell`dcosctl restore ${backedUpApps.backup}`
  const { cannotRestore: refusedRestoreWays = [] } = backedUpApps
  if (liveAppCount > 0 || refusedRestoreWays.includes('path')) {
    if (!refusedRestoreWays.includes('marathon'))
      return [
        { message, next: [suggest`unless it was meant to go, restore what is missing:  ${restore} --only marathon`] },
      ]
    const suggestions = [suggest`look for a backup that can, in each store:  dcosctl backup list`]
    return [{ message: `${message} That backup can't restore them.`, next: suggestions }]
  }
  // Restore Marathon's znodes so that it adopts the old tasks. Recreated apps would run beside them.
  return [
    {
      message,
      next: [
        suggest`unless they were meant to go, restore Marathon's znodes:  ${restore} --only path:/marathon --how overwrite`,
      ],
    },
  ]
}

const appsLostRule: DiagnosisRule = {
  id: lossIds.apps,
  find(evidence) {
    const [missing] = describeMissingApps(evidence)
    const loss = evidence.losses?.apps
    if (!missing) return loss ? [problemToCause(loss)] : []
    return [{ ...missing, next: [...missing.next, ...(loss?.suggestions.slice(-1) ?? [])] }]
  },
}

/** Marathon waits up to five minutes before it starts a failing app again. */
const maxTaskFailureAgeMs = 10 * 60_000

/** Apps whose tasks end with the same words are one cause. Beside a failing service, tasks fail because of it. */
const tasksFailingRule: DiagnosisRule = {
  id: 'tasks-failing',
  find(evidence) {
    const { taskFailures = [], now, backup: backupStatusQuery, volumes } = evidence
    const newestBackupId = getQueryValueIfAnswered(backupStatusQuery)?.newest?.backup
    if (findSymptoms(evidence).size > 0) return []
    const recentTaskFailures = taskFailures.filter(
      ({ appId, time, message }) =>
        message !== '' &&
        !volumes?.waitingServices.includes(appId) &&
        now.getTime() - Date.parse(time) < maxTaskFailureAgeMs,
    )
    return [...Map.groupBy(recentTaskFailures, ({ message }) => message)].map(([failureMessage, sameFailures]) => {
      const failedHostsText = formatShortList([...new Set(sameFailures.map(({ host }) => host))])
      return {
        message: `The last task of ${formatShortList(sameFailures.map(({ appId }) => appId))} failed on ${failedHostsText}: "${failureMessage}".`,
        next: newestBackupId ? [suggest`see whether the app was changed:  dcosctl apps diff ${newestBackupId}`] : [],
      }
    })
  },
}

/** After a drain, or once a service has got its kept volumes back, only the activation is missing. */
function explainHeldVolumes(volumes: ClusterEvidence['volumes'], names: readonly string[]): CauseFoundByRule {
  const wanted = names.map(normalizeServiceName)
  const held = volumes?.onDeactivated.filter(({ service }) => wanted.includes(normalizeServiceName(service))) ?? []
  if (held.length === 0) return { message: '', next: [] }
  const [services, nodes] = [new Set(held.map(({ service }) => service)), new Set(held.map(({ node }) => node))]
  return {
    message: ` Volumes of ${formatShortList([...services])} are on ${formatShortList([...nodes])}, where no task may start.`,
    next: [suggest`let them start there:  dcosctl node activate ${[...nodes]}`],
  }
}

/** Apps with the same remedy are one cause. */
const noOffersRule: DiagnosisRule = {
  id: 'no-offers',
  find: ({ apps }) =>
    [...Map.groupBy(getQueryValueIfAnswered(apps)?.withoutOffers ?? [], ({ suggestion }) => suggestion)].map(
      ([suggestion, [first, ...others]]) => ({
        message: `${first?.message}.${others.length > 0 ? ` The same holds up ${formatShortList(others.map(({ appId }) => appId))}.` : ''}`,
        next: [suggestion],
      }),
    ),
}

const appsUnhealthyRule: DiagnosisRule = {
  id: 'apps-unhealthy',
  find({ apps: appsQuery, backup: backupStatusQuery, volumes }) {
    const { unhealthy = [], deploying, withoutOffers = [] } = getQueryValueIfAnswered(appsQuery) ?? {}
    const unhealthyAppIds = unhealthy.filter(
      id =>
        !deploying?.apps.includes(id) &&
        !volumes?.waitingServices.includes(id) &&
        !withoutOffers.some(({ appId }) => appId === id),
    )
    if (unhealthyAppIds.length === 0) return []
    const newestBackupId = getQueryValueIfAnswered(backupStatusQuery)?.newest?.backup
    const held = explainHeldVolumes(volumes, unhealthyAppIds)
    const next = [
      ...held.next,
      suggest`see what they lack:  dcosctl check apps-healthy`,
      ...(newestBackupId ? [suggest`see what was changed, and when:  dcosctl backup diff ${newestBackupId}`] : []),
    ]
    return [
      {
        message: `Instances of ${formatShortList(unhealthyAppIds)} are missing or fail their health checks.${held.message}`,
        next,
      },
    ]
  },
}

const servicesUnhealthyRule: DiagnosisRule = {
  id: 'services-unhealthy',
  find({ apps, volumes }) {
    const { services } = getQueryValueIfAnswered(apps) ?? {}
    const waiting = volumes?.waitingServices.map(normalizeServiceName) ?? []
    return ((services && getQueryValueIfAnswered(services)) ?? [])
      .filter(({ name, state }) => state === 'unhealthy' && !waiting.includes(normalizeServiceName(name)))
      .map(({ name, message, suggestions }) => {
        const held = explainHeldVolumes(volumes, [name])
        return {
          message: `The service ${name} is unhealthy: ${message}.${held.message}`,
          next: [...held.next, ...suggestions],
        }
      })
  },
}

export const deploymentStuckRule: DiagnosisRule = {
  id: 'deployment-stuck',
  find: ({ apps }) =>
    (getQueryValueIfAnswered(apps)?.stuck ?? []).map(({ id, since, apps: appIds, problem, lastGoodBackup }) => {
      const backupId = problem?.suggestion === undefined ? lastGoodBackup : undefined
      const unhealthyIds = appIds.filter(appId => getQueryValueIfAnswered(apps)?.unhealthy.includes(appId))
      const stuckReason =
        problem?.message ??
        (unhealthyIds.length > 0 && `instances of ${formatShortList(unhealthyIds)} are missing or unhealthy`)
      return {
        message: `The deployment of ${formatShortList(appIds)} has been stuck since ${formatUtcMinute(since)}${stuckReason ? `: ${stuckReason}` : ''}.${backupId ? ` The last backup before it is ${backupId}.` : ''}`,
        next: [
          ...(backupId ? [suggest`see what was changed:  dcosctl apps diff ${backupId}`] : []),
          problem?.suggestion ?? suggest`roll it back:  dcosctl apps cancel ${id}`,
          suggest`then look again:  dcosctl status`,
        ],
      }
    }),
}

type LossEvidence = Pick<ClusterEvidence, 'backup' | 'losses'>

const createLossRule = (part: 'znodes' | 'jobs'): DiagnosisRule<LossEvidence> => ({
  id: lossIds[part],
  find: ({ losses }) => [losses?.[part] ?? []].flat().map(problemToCause),
})

export const znodesLostRule = createLossRule('znodes')

/** What the cluster still lacks has its own cause. */
export const backupShrunkRule: DiagnosisRule<LossEvidence> = {
  id: shrinkLimit.id,
  find({ backup, losses }) {
    const { normal, clusterKind: kind } = getQueryValueIfAnswered(backup) ?? {}
    const onlyInBackups = normal?.openLosses.filter(({ part }) => !losses?.[part]) ?? []
    return [describeSuspectBackups({ kind }, onlyInBackups) ?? []].flat().map(problemToCause)
  },
}

/**
 * Reports that the cluster and the newest backup have fewer apps than the backup before. Apps are also removed on
 * purpose, so this is only reported until the next backup.
 */
const appsLostEarlierRule: DiagnosisRule = {
  id: 'apps-lost-earlier',
  find({ apps: appsQuery, backup: backupStatusQuery }) {
    const live = getQueryValueIfAnswered(appsQuery)?.all
    const { apps: newApps, appsBefore: oldApps, normal } = getQueryValueIfAnswered(backupStatusQuery) ?? {}
    if (
      normal?.openLosses.length ||
      !newApps ||
      !oldApps ||
      live === undefined ||
      live < newApps.count ||
      live >= oldApps.count
    )
      return []
    return [
      {
        message: `Marathon has ${live} of the ${oldApps.count} apps that it had in backup ${oldApps.backup}. The newest backup lacks the rest, too.`,
        next: [
          suggest`see what is missing:  dcosctl backup diff ${oldApps.backup}`,
          suggest`or, if that is meant, take a backup:  dcosctl backup`,
        ],
      },
    ]
  },
}

export const dataLossRules: readonly DiagnosisRule[] = [
  appsLostRule,
  createLossRule('jobs'),
  znodesLostRule,
  backupShrunkRule,
]

export const appCauseRules: readonly DiagnosisRule[] = [
  { id: volumesCauseId, find: ({ volumes }) => volumes?.causes ?? [] },
  tasksFailingRule,
  deploymentStuckRule,
  noOffersRule,
  appsUnhealthyRule,
  servicesUnhealthyRule,
  appsLostEarlierRule,
]
