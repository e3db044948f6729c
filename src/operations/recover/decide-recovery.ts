// Turns what the masters, the agents and the backup hold into the options of the recovery's runbook. Pure.

import type { RecoveryOptions } from '../../../runbooks/recover.ts'
import { refusedError } from '../../base/errors.ts'
import { formatFullList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { exhibitorTlsFolder } from '../../cluster/dcos/exhibitor.ts'
import type { InstalledDcos } from '../../cluster/dcos/installed-dcos.ts'
import { withCurrentMembers } from '../../cluster/dcos/member-lists.ts'
import { hasInstalled } from '../../cluster/dcos/node.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import type { RestoredDataKind, ZnodeEdits } from '../../plan/actions/restore.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { Risk } from '../../plan/risks.ts'
import { type Acceptance, isAccepted, type NodeName } from '../../plan/types.ts'
import { sha256Hex } from '../../store/bytes.ts'
import { supportsContainerZnodes } from '../restore/subtree/changes.ts'
import { loseDamagedDataRisk, loseNewerDataRisk, loseNewerUsersRisk } from './acceptances.ts'
import type { BackedUpMaster, BackupData } from './backup-data.ts'
import { chooseData, type DataChoice, type DataOnMaster, isUnread } from './choose-data.ts'
import { type LogsDescription, onlyLagsBehind, type SizedData, type ZookeeperDescription } from './describe-data.ts'
import type { SurveyedMaster } from './survey.ts'

export interface RecoveryFacts {
  readonly clusterId: string
  readonly backup: BackupData & { readonly name: string; readonly startedAt: string }
  readonly installation: InstalledDcos
  readonly backedUpMasters: readonly BackedUpMaster[]
  readonly masters: readonly SurveyedMaster[]
  /** The masters' addresses in the cluster file. */
  readonly addresses: readonly string[]
  readonly accepted: readonly Acceptance[]
}

export interface DataSources {
  readonly zookeeper: DataChoice<ZookeeperDescription>
  readonly logs: DataChoice<LogsDescription>
  readonly etcd: DataChoice<SizedData>
  /** True if everything returns to the backup, although masters have this cluster's data. */
  readonly goesBack: boolean
  /** The newer data that is lost. */
  readonly risks: readonly Risk[]
}

export const listOwnMasters = ({ masters, clusterId }: RecoveryFacts): readonly SurveyedMaster[] =>
  masters.filter(master => master.clusterId === clusterId)

/** Returns this cluster's masters that run another version than the backup's. Their data does not fit that version. */
export const listMastersOfOtherVersion = (recoveryFacts: RecoveryFacts): readonly SurveyedMaster[] =>
  listOwnMasters(recoveryFacts).filter(
    ({ status: { version } }) => version !== undefined && version !== recoveryFacts.installation.version,
  )

/** Takes each kind of data from the survivors where theirs is newer, unless the operator has accepted losing it. */
export function chooseDataSources(facts: RecoveryFacts): DataSources {
  const { backup, installation, accepted } = facts
  const sameClusterMasters = listOwnMasters(facts)
  // Positions go back in a restore. So on a master that has outlived the backup, a lower one may still be newer.
  const distrustIfBehind = <D extends SizedData>(
    { node, zookeeper: zkCopy }: SurveyedMaster,
    nodeCopy: DataOnMaster<D> | undefined,
    backupData: SizedData | undefined,
  ): DataOnMaster<D> | undefined => {
    const hasOutlived = zkCopy && 'data' in zkCopy && zkCopy.data.position >= backup.zookeeper.data.position
    const isBehind = nodeCopy && 'data' in nodeCopy && backupData && nodeCopy.data.position < backupData.position
    return hasOutlived && isBehind ? { node, why: 'it is behind the backup: it lags, or was restored since' } : nodeCopy
  }
  const chooseSource = <D extends SizedData>(
    getMasterCopy: (master: SurveyedMaster) => DataOnMaster<D> | undefined,
    backupData: SizedData | undefined,
  ) =>
    chooseData(
      sameClusterMasters.flatMap(master => distrustIfBehind(master, getMasterCopy(master), backupData) ?? []),
      backupData?.position,
    )
  const isOnlyLagging = (masterLogs: SurveyedMaster['logs']) =>
    masterLogs &&
    'data' in masterLogs &&
    masterLogs.data.position < backup.logs.data.position &&
    onlyLagsBehind(masterLogs.data, backup.logs.data)
  const choiceByKind = {
    zookeeper: chooseSource(({ zookeeper }) => zookeeper, backup.zookeeper.data),
    logs: chooseSource(({ logs }) => (isOnlyLagging(logs) ? undefined : logs), backup.logs.data),
    etcd: chooseSource(({ etcd }) => etcd, backup.etcd?.data),
  }
  const mismatchedMasters = listMastersOfOtherVersion(facts).map(({ node, status }) => `${node} (${status.version})`)
  if (mismatchedMasters.length > 0 || (isAccepted(accepted, loseNewerDataRisk) && sameClusterMasters.length > 0)) {
    const riskDescription = omitFalse(
      mismatchedMasters.length > 0 &&
        `The backup is of DC/OS ${installation.version}, unlike ${formatFullList(mismatchedMasters)}, and data fits only the version that wrote it.`,
      `With the backup, everything since ${backup.startedAt} is lost.`,
    ).join(' ')
    const fromBackup = { origin: 'backup', unreadable: undefined } as const
    return {
      zookeeper: fromBackup,
      logs: fromBackup,
      etcd: fromBackup,
      goesBack: true,
      risks: [{ name: loseNewerDataRisk, description: riskDescription, extent: 'unknown' }],
    }
  }
  const labelByKind = { zookeeper: 'ZooKeeper', logs: 'Mesos', etcd: 'etcd' } as const
  const damagedDataRisks = (['zookeeper', 'logs', 'etcd'] as const).flatMap(dataKind => {
    const { origin, unreadable } = choiceByKind[dataKind]
    const riskText = `The data of ${labelByKind[dataKind]} may be newer than ${origin === 'backup' ? "the backup's" : "the other masters'"}, but can't be used on ${unreadable}.`
    const isAnyUnread = sameClusterMasters.some(master => isUnread(master[dataKind]))
    return (origin === 'backup' && unreadable !== undefined) || isAnyUnread
      ? [{ name: loseDamagedDataRisk, description: riskText, extent: [dataKind] }]
      : []
  })
  return { ...choiceByKind, goesBack: false, risks: damagedDataRisks }
}

/** Returns the risk of replacing an IAM database that masters still have, but that does not answer. */
export function findUsersRisk(facts: RecoveryFacts): readonly Risk[] {
  const nodesWithIamFiles = listOwnMasters(facts).flatMap(({ node, hasIamFiles }) => (hasIamFiles ? [node] : []))
  const riskDescription = `The IAM database on ${formatFullList(nodesWithIamFiles)} can be read only while CockroachDB runs on most masters. It is moved aside, and changes to users since ${facts.backup.startedAt} are lost.`
  return nodesWithIamFiles.length > 0
    ? [{ name: loseNewerUsersRisk, description: riskDescription, extent: 'unknown' }]
    : []
}

/** Returns the masters that lack this version, or these packages. */
export const listMastersToInstall = (
  masters: readonly SurveyedMaster[],
  targetInstallation: Pick<InstalledDcos, 'version' | 'packages'>,
): readonly NodeName[] =>
  masters.flatMap(({ node, status }) => (hasInstalled(status, targetInstallation) && !status.brokenSwap ? [] : [node]))

/**
 * Returns the steps that put the masters' own files back. A master with this cluster's data keeps those that it has. It may
 * still lack some, if it was installed by hand and has copied ZooKeeper's data from a survivor.
 * @param recertifiedNodes these keep theirs too
 * @throws DcosctlError REFUSED if a master would lack the certificates that the others use
 */
export function chooseMasterFiles(
  facts: RecoveryFacts,
  dataSources: DataSources,
  recertifiedNodes: readonly NodeName[],
): RecoveryOptions['restoreFileActions'] {
  const keepsOwnFiles = ({ clusterId, status, zookeeper: zkCopy }: SurveyedMaster) =>
    clusterId === facts.clusterId && status.version !== undefined && zkCopy !== undefined && !dataSources.goesBack
  const unknownBackupMasters = facts.backedUpMasters.flatMap(({ node, files }) =>
    files.length > 0 && !facts.masters.some(surveyedMaster => surveyedMaster.node === node) ? [node] : [],
  )
  if (unknownBackupMasters.length > 0)
    throw refusedError(
      `${facts.backup.name} has the own files of ${formatFullList(unknownBackupMasters)}, and the cluster file has no such master.`,
      'give the masters their old names in the cluster file until they are recovered',
    )
  const usesExhibitorTls = facts.backedUpMasters.some(({ files }) =>
    files.some(({ path }) => `/${path}`.startsWith(`${exhibitorTlsFolder}/`)),
  )
  return facts.masters.flatMap(master => {
    const { node } = master
    const backedUp = facts.backedUpMasters.find(backedUpMaster => backedUpMaster.node === node)
    if (!backedUp && usesExhibitorTls && master.clusterId !== facts.clusterId)
      throw refusedError(
        `Exhibitor uses TLS, and ${facts.backup.name} lacks the certificates of ${node}.`,
        suggest`choose a backup that has nodes/${node}.tar:  dcosctl backup list`,
      )
    if (!backedUp || backedUp.files.length === 0) return []
    const onlyMissing = keepsOwnFiles(master) || recertifiedNodes.includes(node)
    return [
      { type: 'restore-master-files', node, source: backedUp.source, ...(onlyMissing && { onlyMissing }) } as const,
    ]
  })
}

type DataSteps = Pick<RecoveryOptions, 'data' | 'saveActions' | 'startsEmpty' | 'zookeeperServesCheck'>

/** @param keepsIam true if the IAM database still works, and so is newer than the backup's */
export function buildDataSteps(
  facts: RecoveryFacts,
  dataSources: DataSources,
  keepsIam: boolean,
  applicationZnodeEdits?: ZnodeEdits,
): DataSteps {
  const { backup } = facts
  const masters = facts.masters.map(({ node }) => node)
  const hasEtcdData = dataSources.etcd.origin === 'survivors' || backup.etcd !== undefined
  const databasesToStartEmpty = [...(keepsIam ? [] : ['iam' as const]), ...(hasEtcdData ? [] : ['etcd' as const])]
  // A database forms a new cluster only while ZooKeeper lists no members of it (dcos/dcos register.py, etcd_discovery.py).
  const excludedZnodePaths = databasesToStartEmpty.map(database => (database === 'iam' ? '/cockroach' : '/etcd'))
  const { sample, memberLists } =
    dataSources.zookeeper.origin === 'survivors' ? dataSources.zookeeper.data : backup.zookeeper.data
  const isPathKept = (path: string, roots: readonly string[]) => !roots.some(root => `${path}/`.startsWith(`${root}/`))
  const keptMemberLists = memberLists.filter(({ path }) => isPathKept(path, excludedZnodePaths))
  const edits = withCurrentMembers(applicationZnodeEdits, keptMemberLists, facts.addresses)
  const containerMode = supportsContainerZnodes(backup.zookeeper.content.serverVersion) ? 'containers' : 'none'
  const buildSurvivorAction = (
    kind: RestoredDataKind,
    dataChoice: DataChoice<SizedData>,
  ): ActionOf<'stage-survivor-data'> | undefined =>
    dataChoice.origin === 'backup'
      ? undefined
      : {
          type: 'stage-survivor-data',
          what: kind,
          masters,
          survivors: dataChoice.nodes,
          minPosition: formatHex(dataChoice.data.position),
          image: sha256Hex(`${kind} of ${dataChoice.nodes[0]} at ${dataChoice.data.position}`),
          room: dataChoice.data.roomKib,
          ...(kind === 'zookeeper' && { marks: containerMode, leaveOut: excludedZnodePaths, ...(edits && { edits }) }),
        }
  const zkAction = buildSurvivorAction('zookeeper', dataSources.zookeeper)
  const logs = buildSurvivorAction('replicated-log', dataSources.logs)
  const etcd = buildSurvivorAction('etcd', dataSources.etcd)
  const { source: zookeeperObject, content, data: zookeeperDescription } = backup.zookeeper
  const backupZxidHex = formatHex(zookeeperDescription.position)
  return {
    data: {
      zookeeperAction: zkAction ?? {
        type: 'stage-zookeeper-image',
        masters,
        source: zookeeperObject,
        at: backupZxidHex,
        fuzzEnd: content.fuzzEnd,
        marks: containerMode,
        leaveOut: excludedZnodePaths,
        room: zookeeperDescription.roomKib,
        ...(edits && { edits }),
      },
      mesosLogs: logs ?? {
        type: 'stage-log-image',
        masters,
        source: backup.logs.source,
        room: backup.logs.data.roomKib,
      },
      etcdAction:
        etcd ??
        (backup.etcd && {
          type: 'stage-etcd-image',
          masters,
          source: backup.etcd.source,
          room: backup.etcd.data.roomKib,
        }),
    },
    saveActions: masters.flatMap(node => {
      const toSave = [zkAction, logs, etcd].flatMap(action => (action?.survivors.includes(node) ? [action.what] : []))
      return toSave.length > 0 ? [{ type: 'save-master-data', node, kinds: toSave } as const] : []
    }),
    startsEmpty: databasesToStartEmpty,
    zookeeperServesCheck: {
      type: 'restored-data-serves',
      what: 'zookeeper',
      masters,
      image: zkAction?.image ?? `${zookeeperObject.sha256}@${backupZxidHex}`,
      // The databases create their znodes again.
      sample: sample.filter(({ path }) => isPathKept(path, [...excludedZnodePaths, ...(edits?.leaveOut ?? [])])),
    },
  }
}
