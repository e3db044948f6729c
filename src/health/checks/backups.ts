// Checks that a recent backup exists and contains everything needed for a restore.

import { formatOpenCommand } from '../../backup/read/restorable-text.ts'
import { formatShortList } from '../../base/text/format.ts'
import { prefixSuggestion, suggest } from '../../base/text/suggestion.ts'
import type { WithRequiredClusterFeature } from '../../plan/facts/cluster-kind.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import { getRestoreVerdict } from '../../store/assessment.ts'
import type { AssessedBackup } from '../../store/catalog.ts'
import { getFailedAndExcludedComponents } from '../../store/gaps.ts'
import {
  checkReplicatedLogsRestorable,
  formatRepairLogsCommand,
  getMastersWithIncompleteLogs,
} from '../../store/restorable.ts'
import type { HealthCheck, HealthFinding } from '../checklist/health-check.ts'

const documentation = 'https://docs.d2iq.com/mesosphere/dcos/2.2/administering-clusters/backup-and-restore/'

/** The finding when there is no backup. It is only a note, because `backup-fresh` already warns. */
const noBackupFinding = (expectedText: string): HealthFinding => ({
  passed: false,
  observed: 'there is no backup',
  expected: expectedText,
  suggestion: suggest`take a backup:  dcosctl backup`,
  severity: 'note',
})

const toKeyList = (recipients: readonly string[] = []): string => [...new Set(recipients)].toSorted().join()

/** The parts that every backup should contain. */
const requiredParts = [
  ['ZooKeeper', 'path'],
  ['the replicated logs', 'replicated-log'],
  ['Marathon apps', 'marathon'],
] as const

export const backupHealthChecks: readonly WithRequiredClusterFeature<HealthCheck>[] = [
  {
    id: 'backup-fresh',
    title: 'Backups: the newest is recent and verified',
    category: 'backups',
    severity: 'warning',
    why: 'If you lose the cluster, you lose everything that changed since the newest good backup.',
    source: `${documentation} (our own limit)`,
    limit: { usual: 24, unit: 'hours' },
    async ask({ runGate, findUndeleteHint, getNewestBackup }, maxAgeHours) {
      const freshness = await runGate({ type: 'backup-fresh', atMost: maxAgeHours * 3600 })
      const undeleteHint = freshness.passed || (await getNewestBackup()) ? undefined : await findUndeleteHint()
      if (!undeleteHint || !freshness.suggestion) return freshness
      return {
        ...freshness,
        observed: `${freshness.observed}. ${undeleteHint.message}`,
        next: [undeleteHint.suggestion, prefixSuggestion('else ', freshness.suggestion)],
      }
    },
  },
  {
    id: 'backup-intact',
    title: 'Backups: none after the last good one is damaged',
    category: 'backups',
    severity: 'error',
    why: 'An older backup is still good, but it lacks the latest changes. What damaged the new one may damage the next one, too: a disk, the network, or somebody who changes files in the store.',
    source: documentation,
    async ask({ findDamagedBackups }) {
      const damagedSinceLastGood = await findDamagedBackups()
      const expectedText = 'no damaged backup after the newest good one'
      const [newestDamaged] = damagedSinceLastGood
      if (newestDamaged === undefined) return passVerdict('no new one is damaged', expectedText)
      const suggestion = suggest`see what is damaged (dcosctl backup verify ${newestDamaged.backup}), then take a new one:  dcosctl backup`
      const saw = `damaged: ${formatShortList(damagedSinceLastGood.map(({ backup }) => backup))} (${newestDamaged.why})`
      return failVerdict(saw, expectedText, suggestion)
    },
  },
  {
    id: 'backup-complete',
    needs: 'dcos',
    title: 'Backups: nothing is missing',
    category: 'backups',
    severity: 'warning',
    why: 'To restore a cluster you need ZooKeeper, the replicated logs of Mesos and the apps of Marathon, and to restore its users the IAM database. To install a master again, you need config.yaml and ip-detect.',
    source: documentation,
    async ask({ getNewestBackup }) {
      const expected = 'everything that the cluster has, and genconf, in the newest backup'
      const newestBackup = await getNewestBackup()
      if (!newestBackup) return noBackupFinding(expected)
      const mesosLogsVerdict = checkReplicatedLogsRestorable(newestBackup.manifest)
      const missingPartLabels = [
        ...requiredParts.flatMap(([partLabel, restoreKind]) =>
          getRestoreVerdict(newestBackup, restoreKind).can === 'absent' ? [partLabel] : [],
        ),
        ...(mesosLogsVerdict.can === 'no' || mesosLogsVerdict.but !== undefined ? ['a current registry of Mesos'] : []),
        ...(getRestoreVerdict(newestBackup, 'path').but === undefined ? [] : ['ZooKeeper data that a majority had']),
        ...getFailedAndExcludedComponents(newestBackup.manifest).map(({ what }) => what),
        ...newestBackup.damaged,
      ]
      if (missingPartLabels.length === 0) return passVerdict(`${newestBackup.backup} has everything`, expected)
      return failVerdict(
        `${newestBackup.backup} lacks ${missingPartLabels.join(', ')}`,
        expected,
        suggest`see why:  dcosctl backup show ${newestBackup.backup}`,
      )
    },
  },
  {
    id: 'replicated-logs-whole',
    needs: 'mesos',
    title: 'Mesos: no replicated log has holes',
    category: 'mesos',
    severity: 'warning',
    why: 'A master whose disk lost the end of its log votes all the same, and Mesos calls it recovered. If the other masters are lost, what is missing there is lost. The newest backup says which logs it found incomplete.',
    source: 'https://mesos.apache.org/documentation/latest/replicated-log-internals/',
    async ask({ getNewestBackup }) {
      const expectedText = 'none in the logs that the newest backup has read'
      const newestBackup = await getNewestBackup()
      if (!newestBackup) return noBackupFinding(expectedText)
      const [firstIncompleteLog, ...otherIncompleteLogs] = getMastersWithIncompleteLogs(newestBackup.manifest)
      if (!firstIncompleteLog) return passVerdict('none was seen', expectedText)
      const observed = [firstIncompleteLog, ...otherIncompleteLogs].map(({ from, why }) => `${from}: ${why}`).join('; ')
      return failVerdict(
        observed,
        expectedText,
        suggest`repair them, then take a new backup:  ${formatRepairLogsCommand(firstIncompleteLog.from)}`,
      )
    },
  },
  {
    id: 'backup-encrypted',
    title: 'Backups: the newest is encrypted',
    category: 'backups',
    severity: 'warning',
    why: 'A backup contains all secrets of the cluster: passwords in apps, keys, and in DC/OS Enterprise the secret store with its key.',
    source: `${documentation} (our advice)`,
    async ask({ getNewestBackup }) {
      const expected = 'backups encrypted with age'
      const newest = await getNewestBackup()
      if (!newest) return noBackupFinding(expected)
      if (newest.manifest.encryption !== 'none') return passVerdict(`${newest.backup} is encrypted`, expected)
      const suggestion = 'list your age public keys under `encryption` in the cluster file'
      return failVerdict(`${newest.backup} is not encrypted`, expected, suggestion)
    },
  },
  {
    id: 'backup-opened',
    title: 'Backups: one was opened with a present key',
    category: 'backups',
    severity: 'warning',
    why: 'Backups are encrypted with public keys, so they succeed even if nobody has a private key any more. Only opening one proves that somebody has. The proof lasts until that backup is pruned, or the keys under `encryption` change.',
    source: `${documentation} (our advice)`,
    async ask({ ctx, getNewestBackup, getVerifiedBackups }) {
      const expected = 'a backup for the keys under `encryption` that was opened'
      const { encryption: recipients = 'none' } = ctx.file
      if (recipients === 'none') return passVerdict('backups need no key', expected)
      const newest = await getNewestBackup()
      if (!newest) return noBackupFinding(expected)
      const isForRecipients = ({ manifest }: AssessedBackup) =>
        manifest.objects.some(
          ({ content }) => content.kind === 'cluster-file' && toKeyList(content.recipients) === toKeyList(recipients),
        )
      const opened = (await getVerifiedBackups()).findLast(
        one => one.verification?.reached.opened && isForRecipients(one),
      )
      const openedOn = opened?.verification?.reached.opened?.slice(0, 10)
      if (opened) return passVerdict(`${opened.backup} was opened on ${openedOn}`, expected)
      const open = formatOpenCommand({ backup: 'latest', encryption: 'age' })
      const steps = isForRecipients(newest)
        ? [suggest`open one:  ${open}`]
        : [suggest`take a backup for these keys:  dcosctl backup`, suggest`then open it:  ${open}`]
      const saw = 'no backup in the store was opened with the present keys'
      return { passed: false, observed: saw, expected, next: steps }
    },
  },
  {
    id: 'backup-safe',
    title: 'Backups: the store is outside the cluster, and a bucket keeps versions',
    category: 'backups',
    severity: 'warning',
    why: 'A backup on a disk of the cluster is lost with the cluster. In a bucket without versioning, anybody with the key that writes backups can delete them.',
    source: documentation,
    async ask({ assessStore }) {
      const { observed: saw, suggestion: remedy } = await assessStore()
      const expected = 'backups outside the cluster, in a bucket that keeps versions'
      return remedy === undefined ? passVerdict(saw, expected) : failVerdict(saw, expected, remedy)
    },
  },
]
