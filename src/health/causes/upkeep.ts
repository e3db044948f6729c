// Diagnosis rules for problems that do no harm yet: an abandoned upgrade, and unreliable backups.

import { howToNameStore } from '../../cluster/context/open-store.ts'
import { previousRuns } from '../../formats/cron-expression.ts'
import type { Nightly } from '../backup-status.ts'
import { knownNow } from '../cluster-status.ts'
import { storeProblems } from '../store-status.ts'
import { type CauseRow, type ClusterEvidence, type Found, sayMoment } from './cause.ts'

export const halfUpgraded: CauseRow = {
  id: 'half-upgraded',
  find({ masters }) {
    const versions = new Set(masters.flatMap(({ version }) => knownNow(version) ?? []))
    versions.delete('unknown')
    const says = `The masters run different versions: ${[...versions].toSorted().join(' and ')}.`
    return versions.size > 1 ? [{ says, next: ['finish the upgrade:  dcosctl upgrade'] }] : []
  },
}

const storeUnusable: CauseRow = {
  id: 'store-unusable',
  find({ backup, here }) {
    if ('value' in backup || backup.isPending) return []
    if (!here.hasStore) return [{ says: 'There are no backups: the cluster file has no store.', next: howToNameStore }]
    return [
      {
        says: `The backups can't be read: ${backup.trouble}`,
        next: backup.remedy
          ? [backup.remedy, 'then take a backup:  dcosctl backup']
          : ['see what to do:  dcosctl backup list'],
      },
    ]
  },
}

const ofStores = (id: string, kinds: readonly string[]): CauseRow => ({
  id,
  find: ({ stores }) => storeProblems(stores).filter(({ kind }) => kinds.includes(kind)),
})

export const backupLost = ofStores('backup-lost', ['lost'])
const copyMissing = ofStores('copy-missing', ['unreachable', 'behind'])

const backupFailed: CauseRow = {
  id: 'backup-failed',
  find({ lastTry, backup, stores }) {
    if (lastTry?.code === 'CHECK_FAILED' && storeProblems(stores).length > 0) return []
    if (!lastTry || !('value' in backup) || ['DONE', 'SKIPPED', 'INTERRUPTED', 'LOCKED'].includes(lastTry.code))
      return []
    if (Date.parse(backup.value.newest?.finished ?? '') > Date.parse(lastTry.at)) return []
    return [{ says: `At ${sayMoment(lastTry.at)}: ${lastTry.what}`, next: ['take a backup:  dcosctl backup'] }]
  },
}

const twoDays = 2 * 24 * 3600 * 1000

/** Returns when the second-to-last backup was due. An upgrade may skip one backup, but two missed are a problem. */
function secondLastDue({ here, nightly, now }: ClusterEvidence): number {
  const installed = knownNow(nightly)
  const cron = installed?.problems.length === 0 ? installed.cron : here.cron
  const due = cron === undefined ? undefined : previousRuns({ text: cron }, 2, now).at(-1)
  return due?.getTime() ?? now.getTime() - twoDays
}

/** True if the main store has lost backups or lacks those of another store. A new backup doesn't fix that. */
const hasMainStoreProblem = ({ stores }: ClusterEvidence): boolean => Boolean(stores && knownNow(stores)?.[0]?.problem)

const backupMissing: CauseRow = {
  id: 'backup-missing',
  find(evidence) {
    const { backup, nightly, here } = evidence
    const { newest, deletedHint } = knownNow(backup) ?? {}
    if (newest === undefined || hasMainStoreProblem(evidence)) return []
    if (newest && Date.parse(newest.finished) >= secondLastDue(evidence)) {
      const says = "The newest backup can't restore everything."
      return newest.isOutdated ? [{ says, next: ['take a new backup:  dcosctl backup'] }] : []
    }
    const there = newest && newest.host !== here.host ? `on ${newest.host}, ` : ''
    const next = [
      ...(deletedHint ? [deletedHint.next] : []),
      'take a backup:  dcosctl backup',
      there === '' && knownNow(nightly) === null
        ? `then take one every night:  sudo dcosctl backup schedule --cron '${here.cron ?? '0 2 * * *'}'`
        : `then ${there}see why none was taken at night:  dcosctl backup schedule show`,
    ]
    return [{ says: newest ? `No backup since ${sayMoment(newest.finished)}.` : 'There is no good backup.', next }]
  },
}

const backupUnusable: CauseRow = {
  id: 'backup-unusable',
  find: evidence =>
    (knownNow(evidence.backup)?.passedOver ?? []).slice(0, 1).map(({ backup, why, isRestorable }) => ({
      says: `Backup ${backup} ${isRestorable ? 'can be restored, but does not count as good' : 'is not usable'}: ${why}.`,
      next: [
        `see why newer backups are not ${isRestorable ? 'good' : 'usable'}:  dcosctl backup list`,
        ...(hasMainStoreProblem(evidence) ? [] : ['take a backup:  dcosctl backup']),
      ],
    })),
}

export const describeSchedule = (nightly: Nightly | undefined): readonly Found[] =>
  (nightly?.problems ?? []).slice(0, 1).map(problem => ({
    says: `Backups are scheduled on this host, but ${problem}`,
    next: ['see what is wrong with the schedule:  dcosctl backup schedule show'],
  }))

export const scheduleBroken: CauseRow = {
  id: 'schedule-broken',
  find: ({ nightly }) => describeSchedule(knownNow(nightly)),
}

export const backupCauses: readonly CauseRow[] = [
  storeUnusable,
  backupLost,
  copyMissing,
  backupFailed,
  backupMissing,
  backupUnusable,
  scheduleBroken,
]
