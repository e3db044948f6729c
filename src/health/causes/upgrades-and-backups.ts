// Diagnosis rules for problems that do no harm yet: an abandoned upgrade, and unreliable backups.

import { formatUtcMinute } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { storeSetupSuggestions } from '../../cluster/context/open-store.ts'
import { getPreviousCronRuns } from '../../formats/cron-expression.ts'
import type { BackupScheduleStatus } from '../status/backup-status.ts'
import { getQueryValueIfAnswered } from '../status/cluster-status.ts'
import { listStoreProblems } from '../status/store-status.ts'
import { type CauseFoundByRule, type ClusterEvidence, type DiagnosisRule, problemToCause } from './cause.ts'

export const mixedMasterVersionsRule: DiagnosisRule = {
  id: 'half-upgraded',
  find({ masters }) {
    const masterDcosVersions = new Set(masters.flatMap(({ version }) => getQueryValueIfAnswered(version) ?? []))
    masterDcosVersions.delete('unknown')
    const message = `The masters run different versions: ${[...masterDcosVersions].toSorted().join(' and ')}.`
    return masterDcosVersions.size > 1 ? [{ message, next: [suggest`finish the upgrade:  dcosctl upgrade`] }] : []
  },
}

export const storeUnreadableRule: DiagnosisRule<Pick<ClusterEvidence, 'backup'>> = {
  id: 'store-unusable',
  find({ backup }) {
    if ('value' in backup || backup.isPending) return []
    const next = backup.suggestion
      ? [backup.suggestion, suggest`then take a backup:  dcosctl backup`]
      : [suggest`see what to do:  dcosctl backup list`]
    return [{ message: `The backups can't be read: ${backup.trouble}`, next }]
  },
}

const storeUnusable: DiagnosisRule = {
  id: storeUnreadableRule.id,
  find: (evidence, symptoms) =>
    storeUnreadableRule
      .find(evidence, symptoms)
      .map(cause =>
        evidence.localHost.hasBackupStore
          ? cause
          : { message: 'There are no backups: the cluster file has no store.', next: storeSetupSuggestions },
      ),
}

const ruleForStores = (ruleId: string, storeProblemKinds: readonly string[]): DiagnosisRule => ({
  id: ruleId,
  find: ({ stores }) =>
    listStoreProblems(stores)
      .filter(({ kind }) => storeProblemKinds.includes(kind))
      .map(problemToCause),
})

export const backupLostRule = ruleForStores('backup-lost', ['lost'])
const copyMissing = ruleForStores('copy-missing', ['unreachable', 'behind'])

const backupFailed: DiagnosisRule = {
  id: 'backup-failed',
  find({ lastTry, backup, stores }) {
    if (lastTry?.code === 'CHECK_FAILED' && listStoreProblems(stores).length > 0) return []
    if (!lastTry || !('value' in backup) || ['DONE', 'SKIPPED', 'INTERRUPTED', 'LOCKED'].includes(lastTry.code))
      return []
    if (Date.parse(backup.value.newest?.finished ?? '') > Date.parse(lastTry.at)) return []
    return [
      {
        message: `At ${formatUtcMinute(lastTry.at)}: ${lastTry.what}`,
        next: [suggest`take a backup:  dcosctl backup`],
      },
    ]
  },
}

const twoDaysMs = 2 * 24 * 3600 * 1000

/** Returns when the second-to-last backup was due. An upgrade may skip one backup, but two missed are a problem. */
function getSecondLastDueTime({ localHost: localSetup, nightly: scheduleQuery, now }: ClusterEvidence): number {
  const backupSchedule = getQueryValueIfAnswered(scheduleQuery)
  const cronText = backupSchedule?.problems.length === 0 ? backupSchedule.cron : localSetup.backupCron
  const secondLastDueAt = cronText === undefined ? undefined : getPreviousCronRuns({ text: cronText }, 2, now).at(-1)
  return secondLastDueAt?.getTime() ?? now.getTime() - twoDaysMs
}

/** True if the main store has lost backups or lacks those of another store. A new backup doesn't fix that. */
const hasMainStoreProblem = ({ stores }: ClusterEvidence): boolean =>
  Boolean(stores && getQueryValueIfAnswered(stores)?.[0]?.problem)

const backupMissing: DiagnosisRule = {
  id: 'backup-missing',
  find(evidence) {
    const { backup: backupQuery, nightly, localHost: localSetup } = evidence
    const { newest, deletedHint } = getQueryValueIfAnswered(backupQuery) ?? {}
    if (newest === undefined || hasMainStoreProblem(evidence)) return []
    if (newest && Date.parse(newest.finished) >= getSecondLastDueTime(evidence)) {
      const incompleteMessage = "The newest backup can't restore everything."
      return newest.isOutdated
        ? [{ message: incompleteMessage, next: [suggest`take a new backup:  dcosctl backup`] }]
        : []
    }
    const otherHostPrefix = newest && newest.host !== localSetup.hostName ? `on ${newest.host}, ` : ''
    const next = [
      ...(deletedHint ? [deletedHint.suggestion] : []),
      suggest`take a backup:  dcosctl backup`,
      otherHostPrefix === '' && getQueryValueIfAnswered(nightly) === null
        ? suggest`then take one every night:  sudo dcosctl backup schedule --cron ${localSetup.backupCron ?? '0 4 * * *'}`
        : suggest`then ${otherHostPrefix}see why no scheduled backup was taken:  dcosctl backup schedule show`,
    ]
    return [
      { message: newest ? `No backup since ${formatUtcMinute(newest.finished)}.` : 'There is no good backup.', next },
    ]
  },
}

const backupUnusable: DiagnosisRule = {
  id: 'backup-unusable',
  find: evidence =>
    (getQueryValueIfAnswered(evidence.backup)?.passedOver ?? []).slice(0, 1).map(({ backup, why, isRestorable }) => ({
      message: `Backup ${backup} ${isRestorable ? 'can be restored, but does not count as good' : 'is not usable'}: ${why}.`,
      next: [
        suggest`see why newer backups are not ${isRestorable ? 'good' : 'usable'}:  dcosctl backup list`,
        ...(hasMainStoreProblem(evidence) ? [] : [suggest`take a backup:  dcosctl backup`]),
      ],
    })),
}

export const describeBackupScheduleProblem = (status: BackupScheduleStatus | undefined): readonly CauseFoundByRule[] =>
  (status?.problems ?? []).slice(0, 1).map(scheduleProblem => ({
    message: `Backups are scheduled on this host, but ${scheduleProblem}`,
    next: [suggest`see what is wrong with the schedule:  dcosctl backup schedule show`],
  }))

export const backupScheduleBrokenRule: DiagnosisRule = {
  id: 'schedule-broken',
  find: ({ nightly }) => describeBackupScheduleProblem(getQueryValueIfAnswered(nightly)),
}

export const backupCauseRules: readonly DiagnosisRule[] = [
  storeUnusable,
  backupLostRule,
  copyMissing,
  backupFailed,
  backupMissing,
  backupUnusable,
  backupScheduleBrokenRule,
]
