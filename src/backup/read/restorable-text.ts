// Describes what a backup can restore, as sentences and as a table cell.

import { formatFullList, formatShortList } from '../../base/text/format.ts'
import { capitalize, toPrintableLine } from '../../base/text/one-line.ts'
import {
  type ShellCommand,
  type Suggestion,
  shell,
  suggest,
  toSingleLineSuggestion,
} from '../../base/text/suggestion.ts'
import { selectByClusterKind } from '../../plan/facts/cluster-kind.ts'
import { storedSuggestionSchema } from '../../plan/types.ts'
import type { BackupAssessment, ManifestWithIntegrityInfo, RestoreVerdicts } from '../../store/assessment.ts'
import { describeLosses } from '../../store/loss.ts'
import type { BackupObject, Manifest } from '../../store/manifest.ts'
import {
  checkDcosVersionAllowsRestore,
  checkReplicatedLogsRestorable,
  formatRepairLogsCommand,
  getBackupDcosVersions,
  getClusterKindOfBackup,
  getMastersWithIncompleteLogs,
  getObjectsForRestore,
  getRestorabilityRules,
  type RestoreKind,
  type RestoreVerdict,
} from '../../store/restorable.ts'
import { describeUnprovenZnodes } from './unproven-znodes.ts'

export const restoreTargetLabels: { readonly [W in RestoreKind]: string } = {
  zookeeper: 'ZooKeeper as a whole',
  'replicated-log': 'the replicated logs',
  path: 'parts of ZooKeeper',
  marathon: 'Marathon apps',
  metronome: 'Metronome jobs',
  etcd: 'the keys of etcd',
  iam: 'the IAM database',
}

/** Returns one sentence for each reason why something can't be restored, or only under a condition. */
export function describeWhatCannotBeRestored(restoreVerdicts: RestoreVerdicts): readonly string[] {
  const limitsWithLabels = restoreVerdicts.flatMap(verdict =>
    limitsOf(verdict).map(limitationText => ({ limit: limitationText, name: restoreTargetLabels[verdict.what] })),
  )
  return [...Map.groupBy(limitsWithLabels, ({ limit }) => limit)].map(
    ([limit, group]) => `${capitalize(formatFullList(group.map(({ name }) => name)))} ${toPrintableLine(limit)}.`,
  )
}

const limitsOf = (restoreVerdict: RestoreVerdict): readonly string[] => [
  ...limitOf(restoreVerdict),
  ...(restoreVerdict.but === undefined ? [] : [restoreVerdict.but]),
]

function limitOf(restoreVerdict: RestoreVerdict): readonly string[] {
  switch (restoreVerdict.can) {
    case 'yes':
      return []
    case 'absent':
      return ["can't be restored: not in the backup"]
    case 'no':
      return [`can't be restored now: the backup ${restoreVerdict.why}`]
    case 'depends':
      return [`can be restored only into ${restoreVerdict.why}`]
  }
}

/** @param isOpened only then is it known that the backup can be restored, and that somebody has its key */
export function describeRestorability(
  { restores, problem, gaps, manifest }: BackupAssessment & Pick<ManifestWithIntegrityInfo, 'manifest'>,
  isOpened: boolean,
): readonly Suggestion[] {
  const limitations = describeWhatCannotBeRestored(restores)
  if (problem?.kind === 'damaged' || restores.every(({ can }) => can === 'no' || can === 'absent')) return limitations
  if (problem?.kind === 'untrusted')
    return [...limitations, 'A restore refuses it until it has a signature that you trust, or you accept the risk.']
  const lacking = formatShortList(gaps.map(({ what }) => what))
  if (!isOpened)
    return [
      ...limitations,
      ...(gaps.length > 0 ? [`It lacks ${lacking}.`] : []),
      suggest`It was not opened. Test ${manifest.encryption === 'none' ? 'it' : 'it and your key'}:  ${formatOpenCommand(manifest)}`,
    ]
  const gapsText = gaps.length > 0 ? `, but it lacks ${lacking}` : ''
  return limitations.length === 0
    ? [`Everything in it can be restored now${gapsText}.`]
    : [...limitations, `Everything else in it can be restored${gapsText}.`]
}

export const formatOpenCommand = ({ backup, encryption }: Pick<Manifest, 'backup' | 'encryption'>): ShellCommand =>
  encryption === 'none'
    ? shell`dcosctl backup verify ${backup} --open`
    : shell`dcosctl backup verify ${backup} --open --age-identity FILE`

/**
 * Returns `all`, `parts`, `nothing`, `untrusted` or, if no master answers, the DC/OS version that the backup can be restored into.
 */
export function formatRestoresColumn(backup: BackupAssessment & ManifestWithIntegrityInfo): string {
  const { manifest, restores, damaged: damagedNames, gaps } = backup
  if (restores.every(({ can }) => can === 'no' || can === 'absent')) return 'nothing'
  if (backup.problem?.kind === 'untrusted') return 'untrusted'
  if (damagedNames.length > 0 || getRestorabilityRules(manifest).filterSeriousGaps(gaps).length > 0) return 'parts'
  // Ignore Metronome here, because not every DC/OS has it. If it is installed but not backed up, that is already a gap.
  const requiredVerdicts = restores.filter(({ what }) => what !== 'metronome')
  if (requiredVerdicts.some(({ can, but }) => can === 'no' || can === 'absent' || but !== undefined)) return 'parts'
  return requiredVerdicts.every(({ can }) => can === 'yes') ? 'all' : getBackupDcosVersions(manifest).join(', ') || '?'
}

/** Returns a line for each reason why the "restores" column is not `all`. Gaps are reported separately. */
export function explainRestoresColumn(backup: BackupAssessment & ManifestWithIntegrityInfo): readonly string[] {
  const { manifest, restores, damaged: damagedNames } = backup
  const cell = formatRestoresColumn({ ...backup, problem: undefined })
  if (cell === 'all') return []
  const neededObjectNames = restores.flatMap(({ what }) => getObjectsForRestore(manifest, what).map(({ name }) => name))
  const otherNames = damagedNames.filter(objectName => !neededObjectNames.includes(objectName))
  const damageNote = `${formatShortList(otherNames)} ${otherNames.length === 1 ? 'is' : 'are'} damaged, which does not stop a restore.`
  return [...describeWhatCannotBeRestored(restores), ...(cell === 'parts' && otherNames.length > 0 ? [damageNote] : [])]
}

/**
 * Describes problems with the backup's replicated logs, regardless of the version that the masters run now. Usually
 * empty.
 */
export const describeReplicatedLogProblems = (manifest: Pick<Manifest, 'objects'>): readonly Suggestion[] => [
  ...describeWhatCannotBeRestored([{ what: 'replicated-log', ...checkReplicatedLogsRestorable(manifest) }]),
  ...describeIncompleteReplicatedLogs(manifest),
]

/** Returns who has made this backup's sizes the normal ones, and why. */
export function describeAcceptedLoss(manifest: Manifest | undefined): readonly string[] {
  if (!manifest?.lossAccepted) return []
  const { losses, lossAccepted } = manifest
  const size = losses ? `It ${describeLosses(losses)}. That` : 'Its size'
  return [toPrintableLine(`${size} is normal now. ${lossAccepted.by} has accepted it: ${lossAccepted.reason}`)]
}

/** Returns what the copy of these objects has warned of. */
export const listObjectWarnings = ({
  objects,
}: {
  readonly objects: readonly Pick<BackupObject, 'content'>[]
}): readonly Suggestion[] =>
  objects.flatMap(({ content }) => [
    ...(content.kind === 'zookeeper-znodes' ? [describeUnprovenZnodes(content).join(' ') || []].flat() : []),
    ...(content.kind === 'zookeeper-files' && content.notComparedWithServer !== undefined && !content.atRest
      ? [
          `the files of ${content.from} could not be compared with the tree that it serves: ${content.notComparedWithServer}`,
        ]
      : []),
    ...('warnings' in content && Array.isArray(content.warnings) ? content.warnings : []).map(warning =>
      toSingleLineSuggestion(storedSuggestionSchema.safeParse(warning).data ?? String(warning)),
    ),
  ])

/** Returns the warning about ZooKeeper's members that had other data, which somebody has to repair. */
export const describeOddMembers = (objects: readonly Pick<BackupObject, 'content'>[]): readonly Suggestion[] =>
  listObjectWarnings({ objects: objects.filter(({ content }) => 'oddMembers' in content || 'noMajority' in content) })

/** Returns the warnings that the operator should see about a new backup, even though it is complete. */
export const describeBackupWarnings = (manifest: Manifest): readonly Suggestion[] =>
  selectByClusterKind(getClusterKindOfBackup(manifest), {
    dcos: (backup: Manifest): readonly Suggestion[] => [
      ...describeReplicatedLogProblems(backup),
      ...describeMixedVersions(backup),
    ],
    zookeeper: describeMissingQuorum,
    'connection-string': () => [],
  })(manifest)

function describeMixedVersions(manifest: Manifest): readonly string[] {
  const verdict = checkDcosVersionAllowsRestore([], getBackupDcosVersions(manifest))
  return verdict.can === 'no' ? [`${manifest.backup} ${verdict.why}, so it restores only apps, jobs and paths.`] : []
}

function describeMissingQuorum(manifest: Pick<Manifest, 'objects' | 'backup'>): readonly Suggestion[] {
  return manifest.objects.flatMap(({ content }) =>
    content.kind === 'zookeeper-files' && content.atRest === true
      ? suggest`ZooKeeper ${content.tlsRefused === true ? 'could not be asked over TLS' : 'had no quorum'}, so ${manifest.backup} was read from its disks. See why:  dcosctl check`
      : [],
  )
}

export const describeIncompleteReplicatedLogs = (manifest: Pick<Manifest, 'objects'>): readonly Suggestion[] =>
  getMastersWithIncompleteLogs(manifest).map(
    ({ from: masterName, why }) =>
      suggest`The logs of ${masterName} are incomplete (${toPrintableLine(why)}). Repair them:  ${formatRepairLogsCommand(masterName)}`,
  )
