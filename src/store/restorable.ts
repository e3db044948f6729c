// Determines what a backup could restore from its manifest alone. Commands use `assessment.ts`, which adds the other
// evidence. Pure.

import { z } from 'zod'
import { formatShortList } from '../base/text/format.ts'
import { type ShellCommand, shell } from '../base/text/suggestion.ts'
import { type ConnectionString, parseConnectionString } from '../formats/zookeeper/connection-string.ts'
import {
  type ClusterFeature,
  type HasClusterKind,
  keepItemsSupportedByCluster,
  type RecordByClusterKind,
  selectByClusterKind,
} from '../plan/facts/cluster-kind.ts'
import { type BackupObject, type BackupObjectOfKind, hasObjectKind, type Manifest } from './manifest.ts'

type WithObjects = Pick<Manifest, 'objects'>

/** The values of `restore --only`. */
export type RestoreKind = 'zookeeper' | 'path' | 'replicated-log' | 'marathon' | 'metronome' | 'etcd' | 'iam'

export type RestoreVerdict = (
  | { readonly can: 'yes' }
  | { readonly can: 'no' | 'depends'; readonly why: string }
  | { readonly can: 'absent' }
) & {
  /** A caveat: what a restore would lose, or what is unknown about the backup. */
  readonly but?: string
}

const reads: { readonly [W in RestoreKind]: (backupObject: BackupObject) => boolean } = {
  zookeeper: ({ content }) => content.kind === 'zookeeper-files',
  path: ({ content }) => content.kind === 'zookeeper-files' || content.kind === 'zookeeper-znodes',
  'replicated-log': ({ content }) => content.kind === 'replicated-logs',
  marathon: ({ content }) => content.kind === 'marathon-groups',
  metronome: ({ content }) => content.kind === 'metronome-jobs',
  etcd: ({ content }) => content.kind === 'etcd',
  iam: ({ content }) => content.kind === 'iam-database',
}
/** What a cluster must have for each kind of restore, besides ZooKeeper. */
export const clusterFeatureByRestoreKind: { readonly [W in RestoreKind]?: ClusterFeature } = {
  'replicated-log': 'mesos',
  marathon: 'marathon',
  metronome: 'dcos',
  etcd: 'dcos',
  iam: 'dcos',
}
export const allRestoreKinds: readonly RestoreKind[] = [
  'zookeeper',
  'replicated-log',
  'path',
  'marathon',
  'metronome',
  'etcd',
  'iam',
]

/** True for the databases that only later versions of DC/OS have. */
const isDatabase = (restoreKind: RestoreKind): boolean => restoreKind === 'etcd' || restoreKind === 'iam'

/** The objects that a restore of this kind reads. */
export const getObjectsForRestore = (manifest: Manifest, kind: RestoreKind): readonly BackupObject[] =>
  manifest.objects.filter(reads[kind === 'zookeeper' ? getRestorabilityRules(manifest).wholeZookeeperReads : kind])

/** Returns the ZooKeeper ensemble's members, or undefined if this is a backup of DC/OS. */
export const getEnsembleMembers = ({
  objects,
}: Manifest): readonly { readonly name: string; readonly address: string }[] | undefined =>
  objects.find(candidate => hasObjectKind(candidate, 'cluster-file'))?.content.members

/** Returns the zxid of the ZooKeeper state in the backup. */
export function getBackupZxid({ objects }: WithObjects): bigint | undefined {
  const [zxidHex] = objects.flatMap(({ content }) => {
    if (content.kind === 'zookeeper-files') return [content.exactAt]
    return content.kind === 'zookeeper-znodes' ? [content.zxid ?? content.last] : []
  })
  return typeof zxidHex === 'string' && /^0x[0-9a-f]+$/.test(zxidHex) ? BigInt(zxidHex) : undefined
}

/** Returns the connection string, if the backup was taken by that alone. */
export const getBackupConnectionString = ({ objects }: WithObjects): string | undefined =>
  objects.find(candidate => hasObjectKind(candidate, 'cluster-file'))?.content.connect

export function parseBackupConnectionString(manifest: WithObjects): ConnectionString | undefined {
  const parsedConnectionString = parseConnectionString(getBackupConnectionString(manifest) ?? '')
  return 'servers' in parsedConnectionString ? parsedConnectionString : undefined
}

/** Returns the chroot that the backup's paths are below. Empty if there is none. */
export const getBackupChroot = (manifest: WithObjects): string => parseBackupConnectionString(manifest)?.chroot ?? ''

/** True if the tree had no lasting znode of an application. That is what a scheduled backup finds after a loss. */
export const isBackupOfEmptyTree = (manifest: WithObjects): boolean =>
  hasNoZnodeToRestore(manifest) || findZookeeperContent(manifest)?.topLevelZnodes === 0

/** More than ZooKeeper and dcosctl's lock have together. */
const maxOwnZnodes = 20

/** True if the tree is known to have had znodes of an application. Before 0.9, a manifest has only the total. */
export function isBackupWithZnodes(manifest: WithObjects): boolean {
  const content = findZookeeperContent(manifest)
  if (content?.topLevelZnodes !== undefined || getBackupConnectionString(manifest))
    return !isBackupOfEmptyTree(manifest)
  return (content?.znodes ?? (content?.kind === 'zookeeper-files' ? content.znodesInSnapshot : 0)) > maxOwnZnodes
}

export const findZookeeperContent = ({ objects }: WithObjects) =>
  objects.find(object => hasObjectKind(object, 'zookeeper-files') || hasObjectKind(object, 'zookeeper-znodes'))?.content

/** True if a backup by connection string has only its chroot, or the znodes of a new server. */
export function hasNoZnodeToRestore(manifest: WithObjects): boolean {
  const znodesContent = manifest.objects.find(candidate => hasObjectKind(candidate, 'zookeeper-znodes'))?.content
  const chroot = parseBackupConnectionString(manifest)?.chroot
  if (!znodesContent || chroot === undefined) return false
  const builtInZnodeCount = znodesContent.serverVersion.startsWith('3.4.') ? 3 : 4
  return znodesContent.znodes <= (chroot === '' ? builtInZnodeCount : 1)
}

export const emptyTreeText = 'holds no znode of an application'

/** Returns the masters' versions: several during an upgrade, and none if the manifest is too old to record them. */
export const getBackupDcosVersions = ({ objects }: Manifest): readonly string[] => [
  ...new Set(
    objects.flatMap(({ content }) => (content.kind === 'node-files' && content.version ? content.version : [])),
  ),
]

/**
 * Returns whether a backup could be used for this kind of restore, assuming that its objects are intact.
 * @param liveDcosVersions versions that the masters run; empty if none answers
 * @param backupDcosVersions versions that the backup was taken from, if more is known than its manifest says
 */
export function checkRestorableIfIntact(
  backup: Manifest,
  kind: RestoreKind,
  liveDcosVersions: readonly string[],
  backupDcosVersions: readonly string[],
): RestoreVerdict {
  if (getObjectsForRestore(backup, kind).length === 0) return { can: 'absent' }
  if (kind === 'marathon' || kind === 'metronome') return { can: 'yes' }
  if (hasNoZnodeToRestore(backup)) return { can: 'no', why: emptyTreeText }
  if (isDatabase(kind)) return checkDcosVersionAllowsRestore(liveDcosVersions, backupDcosVersions)
  const dataVerdict = kind === 'replicated-log' ? checkReplicatedLogsRestorable(backup) : restorableZookeeper(backup)
  if (dataVerdict.can === 'no' || kind === 'path') return dataVerdict
  const versionVerdict = getRestorabilityRules(backup).checkVersions(liveDcosVersions, backupDcosVersions)
  return versionVerdict.can === 'no' ? versionVerdict : { ...dataVerdict, ...versionVerdict }
}

/** True if the ZooKeeper members had different data, and no majority agreed. */
export const lacksZookeeperMajority = (manifest: Manifest): boolean =>
  getObjectsForRestore(manifest, 'path').some(({ content }) => 'noMajority' in content && content.noMajority === true)

const restorableZookeeper = (manifest: Manifest): RestoreVerdict =>
  lacksZookeeperMajority(manifest)
    ? { can: 'yes', but: 'may lack data: the servers disagreed, and no majority had the same' }
    : { can: 'yes' }

/**
 * Checks whether the backup's replicated logs are complete, and as new as the leader's registry was. Older releases did
 * not compare them.
 */
export function checkReplicatedLogsRestorable({ objects }: Pick<Manifest, 'objects'>): RestoreVerdict {
  const logCopies = objects.filter(entry => hasObjectKind(entry, 'replicated-logs')).map(({ content }) => content)
  const completeLogCopy = logCopies.find(logCopy => concernsOf(logCopy).length === 0)
  if (completeLogCopy === undefined) {
    const incompleteReasons = logCopies.map(logCopy => `of ${logCopy.from}: ${concernsOf(logCopy).join('; ')}`)
    if (incompleteReasons.length === 0) return { can: 'absent' }
    return { can: 'no', why: `has only incomplete logs, ${incompleteReasons.join('; ')}` }
  }
  const { behind: lagTexts = [], notCompared } = completeLogCopy
  if (lagTexts.length > 0)
    return { can: 'yes', but: `are older than the registry that the leader had: the copy ${formatShortList(lagTexts)}` }
  if (notCompared === undefined) return { can: 'yes' }
  return { can: 'yes', but: `may be outdated, because they could not be compared: ${notCompared}` }
}

const log = z.object({ concerns: z.array(z.string()).default([]) })

const concernsOf = ({ logs }: BackupObjectOfKind<'replicated-logs'>['content']): readonly string[] =>
  Object.entries(logs).flatMap(([logName, logManifestEntry]) =>
    (log.safeParse(logManifestEntry).data?.concerns ?? []).map(concern => `${logName}: ${concern}`),
  )

/** Returns the masters whose logs had holes when the backup was taken. Such masters still vote. */
export const getMastersWithIncompleteLogs = ({ objects }: Pick<Manifest, 'objects'>) =>
  objects.flatMap(entry => (hasObjectKind(entry, 'replicated-logs') ? (entry.content.incomplete ?? []) : []))

export const formatRepairLogsCommand = (masterName: string): ShellCommand =>
  shell`dcosctl restore --only replicated-log --node ${masterName}`

/**
 * Checks the backup's DC/OS versions (`backedUp`) against the running ones (`current`). Files and databases can be
 * restored only into the version that wrote them.
 */
export function checkDcosVersionAllowsRestore(current: readonly string[], backedUp: readonly string[]): RestoreVerdict {
  const [backupText, liveVersionsText] = [backedUp.join(' and '), current.join(' and ')]
  if (backedUp.length > 1) return { can: 'no', why: `was taken in the middle of an upgrade, from DC/OS ${backupText}` }
  if (backupText === '') return { can: 'depends', why: 'the same version of DC/OS, which the backup does not name' }
  if (liveVersionsText === '') return { can: 'depends', why: `DC/OS ${backupText}` }
  if (backupText === liveVersionsText) return { can: 'yes' }
  return { can: 'no', why: `was taken from DC/OS ${backupText}, but the masters run ${liveVersionsText}` }
}

/** Returns the kind of cluster that the backup was taken from. */
export function getClusterKindOfBackup(manifest: Manifest): HasClusterKind {
  if (getBackupConnectionString(manifest) !== undefined) return { kind: 'connection-string' }
  return { kind: getEnsembleMembers(manifest) ? 'zookeeper' : 'dcos' }
}

/** Returns the kinds to assess. A database that the cluster has and the backup lacks is reported as a gap instead. */
export const getRestoreKindsForBackup = (manifest: Manifest): readonly RestoreKind[] =>
  keepItemsSupportedByCluster(
    getClusterKindOfBackup(manifest),
    allRestoreKinds.map(restoreKind => ({ what: restoreKind, needs: clusterFeatureByRestoreKind[restoreKind] })),
  )
    .map(({ what }) => what)
    .filter(restoreKind => !isDatabase(restoreKind) || getObjectsForRestore(manifest, restoreKind).length > 0)

interface RestorabilityRules {
  /** The kind of restore whose objects `--only zookeeper` reads. */
  readonly wholeZookeeperReads: 'zookeeper' | 'path'
  /** Checks whether a cluster with `liveDcosVersions` can run the data of `backupDcosVersions`. */
  checkVersions(liveDcosVersions: readonly string[], backupDcosVersions: readonly string[]): RestoreVerdict
  /** Returns the gaps that leave a part of the cluster without a backup. */
  filterSeriousGaps<T>(missingComponents: readonly T[]): readonly T[]
}

// In an ensemble's backup no gap is serious: only a member's settings can be missing, and no restore reads them.
const ensembleRules = { checkVersions: () => ({ can: 'yes' }) as const, filterSeriousGaps: () => [] }

const restorabilityRules: RecordByClusterKind<RestorabilityRules> = {
  dcos: {
    wholeZookeeperReads: 'zookeeper',
    checkVersions: checkDcosVersionAllowsRestore,
    filterSeriousGaps: missingComponents => missingComponents,
  },
  zookeeper: { ...ensembleRules, wholeZookeeperReads: 'zookeeper' },
  'connection-string': { ...ensembleRules, wholeZookeeperReads: 'path' },
}

export const getRestorabilityRules = (manifest: Manifest): RestorabilityRules =>
  selectByClusterKind(getClusterKindOfBackup(manifest), restorabilityRules)
