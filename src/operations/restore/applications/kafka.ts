// Kafka up to 3.9 (apache/kafka core/src/main/scala/kafka/zk/ZkData.scala). README.md says what each number guards.

import { refusedError } from '../../../base/errors.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { shell, suggest } from '../../../base/text/suggestion.ts'
import { applicationLayouts } from '../../../formats/zookeeper/applications.ts'
import { uncomparedLossNote } from '../../../plan/notes.ts'
import type { Application, ApplicationFindings, ApplicationOptions, RestoredInstallation } from './application.ts'
import { advanceKafkaCounters } from './kafka/counters.ts'
import { type KafkaLogDirReport, refuseOldReplicaReport } from './kafka/replica-report.ts'
import { compareKafkaSettings } from './kafka/settings.ts'
import { planKafkaTopics } from './kafka/topics.ts'
import {
  isLiveKafkaCurrent,
  isSameKafkaCluster,
  nameKafka,
  nameKafkaBroker,
  readKafkaClusterId,
  readLastProducerId,
} from './kafka/znodes.ts'
import { applicationRisks } from './risk-names.ts'
import { getZnodeName, joinZnodePath, listMatchingPaths } from './znodes.ts'

/** Requests that a controller would carry out again. */
const pendingRequests = ['admin/delete_topics/*', 'admin/reassign_partitions', 'admin/preferred_replica_election']

export const kafkaApplication: Application = {
  ...applicationLayouts.kafka,
  znodes: [
    'brokers/ids/*',
    'brokers/topics/*/partitions/*/state',
    'cluster/id',
    ...['topics', 'brokers', 'clients', 'users', 'ips'].map(entityType => `config/${entityType}/*`),
    'kafka-acl/*/*',
    'kafka-acl-extended/*/*/*',
    ...pendingRequests,
    ...'controller controller_epoch latest_producer_id_block migration feature consumers delegation_token'.split(' '),
    ...'isr_change_notification log_dir_event_notification kafka-acl-changes kafka-acl-extended-changes'.split(' '),
  ],
  serverZnodePatterns: ['brokers/ids/*'],
  nameServer: (serverZnodePath, znodes) => nameKafkaBroker(getZnodeName(serverZnodePath), znodes),
  riskNames: Object.values(applicationRisks),
  mustBeStopped: {
    reason: 'Its brokers remember newer epochs, and would ignore their controller or lose messages.',
    showsServers: installation => isSameKafkaCluster(installation) && installation.live.has('brokers/ids'),
    wasSeenStopped(kafka, options) {
      const seen = listOwnReports(kafka, options).flatMap(({ brokerId, source: listedOverSsh }) =>
        listedOverSsh ? `brokers/ids/${brokerId}` : [],
      )
      return seen.length > 0 && listMatchingPaths(kafka.backup, 'brokers/ids/*').every(path => seen.includes(path))
    },
    startCounter: 'controller_epoch',
  },
  hasListedDisks: ({ kafkaLogDirReports }, backupZnodes) =>
    kafkaLogDirReports.some(report => !backupZnodes || belongsToCluster(report, readKafkaClusterId(backupZnodes))),
  assess(installations, options) {
    for (const sameHostReports of Map.groupBy(options.kafkaLogDirReports, ({ source }) => source?.host).values())
      refuseListOfOtherCluster(installations, sameHostReports)
    return installations.flatMap(installation => assessKafka(installation, options))
  },
}

const getRestoredClusterId = ({ backup, live }: RestoredInstallation): string | undefined =>
  readKafkaClusterId(backup) ?? readKafkaClusterId(live)

/**
 * A broker that is started on an empty ZooKeeper writes a new cluster id and no topics, and then ends. The next backup
 * has only that.
 * @throws DcosctlError REFUSED if no listed broker could start on the restored data
 */
function refuseListOfOtherCluster(
  installations: readonly RestoredInstallation[],
  logDirReports: readonly KafkaLogDirReport[],
): void {
  const ids = installations.flatMap(kafkaInstallation => getRestoredClusterId(kafkaInstallation) ?? [])
  const clusterIds = [...new Set(logDirReports.map(({ clusterId }) => clusterId))]
  if (ids.length === 0 || clusterIds.length === 0 || clusterIds.some(id => id === undefined || ids.includes(id))) return
  const brokerHost = logDirReports[0]?.source?.host
  throw refusedError(
    `The listed brokers${brokerHost === undefined ? '' : ` on ${brokerHost}`} have the cluster id ${formatShortList(clusterIds.map(String))}, but the restored Kafka has ${formatShortList(ids)}. They would not start on it.`,
    suggest`if this backup was taken after the loss, choose an older one:  dcosctl backup list`,
    brokerHost === undefined
      ? 'or list the replicas of the brokers that belong to it'
      : 'or give --kafka-brokers only the hosts and folders that belong to it',
  )
}

function describeNewClusterId(installation: RestoredInstallation): ApplicationFindings {
  const backupClusterId = readKafkaClusterId(installation.backup)
  const liveClusterId = readKafkaClusterId(installation.live)
  if (liveClusterId === undefined || isSameKafkaCluster(installation) || !installation.covers('cluster/id')) return {}
  const clusterIdChangeNote = `${nameKafka(installation.root)} gets the cluster id ${backupClusterId} in place of ${liveClusterId}. Only brokers with that id in their meta.properties start.`
  return { notes: [clusterIdChangeNote] }
}

function assessKafka(kafka: RestoredInstallation, options: ApplicationOptions): readonly ApplicationFindings[] {
  const { root } = kafka
  if (!options.isExact) refuseUnsafeScope(kafka)
  const logDirReports = selectKafkaReplicas(kafka, options)
  const counterFindings = advanceKafkaCounters(kafka, logDirReports, options)
  const topicFindings = planKafkaTopics(kafka, logDirReports, counterFindings.controllerEpoch, options)
  const settingFindings = compareKafkaSettings(kafka, topicFindings.topicsWithMessages, options)
  const exactBytesNote = `${nameKafka(root)} gets the backup's exact bytes. If its brokers have run since the backup, they will drop messages that they acknowledge.`
  return [
    findMigration(kafka),
    describeNewClusterId(kafka),
    describeListedFolders(logDirReports),
    ...(options.isExact
      ? [{ notes: [uncomparedLossNote(exactBytesNote)] }]
      : [counterFindings, leaveOutPendingRequests(kafka)]),
    topicFindings,
    settingFindings,
    { followUps: [`Start the brokers of ${nameKafka(root)}. Restart any that were running.`] },
  ]
}

const belongsToCluster = ({ clusterId }: KafkaLogDirReport, wantedClusterId: string | undefined): boolean =>
  clusterId === undefined || clusterId === wantedClusterId

const listOwnReports = (kafka: RestoredInstallation, options: ApplicationOptions): readonly KafkaLogDirReport[] =>
  options.kafkaLogDirReports.filter(logDirReport => belongsToCluster(logDirReport, getRestoredClusterId(kafka)))

const describeListedFolders = (logDirReports: readonly KafkaLogDirReport[]): ApplicationFindings => ({
  notes: [...Map.groupBy(logDirReports, ({ brokerId }) => brokerId)].flatMap(([brokerId, sameBrokerDirs]) => {
    const host = sameBrokerDirs[0]?.source?.host
    const dirPaths = sameBrokerDirs.map(({ source }) => source?.path)
    return host === undefined ? [] : `Broker ${brokerId} on ${host} is stopped. Its log.dirs are ${dirPaths.join(',')}.`
  }),
})

/** Returns the lists of this cluster's brokers. @throws DcosctlError REFUSED if Kafka has run since */
function selectKafkaReplicas(kafka: RestoredInstallation, options: ApplicationOptions): readonly KafkaLogDirReport[] {
  const logDirReports = listOwnReports(kafka, options)
  const lastRanMs = [...(isSameKafkaCluster(kafka) ? kafka.live : [])]
    .filter(([relativePath]) => relativePath === 'controller_epoch' || relativePath.startsWith('brokers/'))
    .reduce((latestMs, [, { mtimeMs }]) => Math.max(latestMs, mtimeMs), options.backupTimeMs)
  refuseOldReplicaReport(logDirReports, lastRanMs, options.nowMs)
  return logDirReports
}

/** Refuses a restore by path that would leave out what must fit the restored part. */
function refuseUnsafeScope(kafkaInstallation: RestoredInstallation): void {
  const { root: kafkaRoot, backup, live, mode, restoreStartPath } = kafkaInstallation
  const formatOnlyFlag = (relativePath: string) => shell`--only ${`path:${joinZnodePath(kafkaRoot, relativePath)}`}`
  const [, topicPath] = /^(brokers\/topics\/[^/]+)\/./.exec(restoreStartPath) ?? []
  if (topicPath !== undefined)
    throw refusedError(
      `${joinZnodePath(kafkaRoot, restoreStartPath)} is a part of a Kafka topic, and must fit the rest of it.`,
      suggest`restore the topic:  ${formatOnlyFlag(topicPath)}`,
    )
  const isOtherCluster = readKafkaClusterId(live) !== undefined && !isSameKafkaCluster(kafkaInstallation)
  if (mode === 'merge' && isOtherCluster)
    throw refusedError(
      `${nameKafka(kafkaRoot)} has the cluster id ${readKafkaClusterId(live)} now, and ${readKafkaClusterId(backup)} in the backup. A broker makes a new id when it finds none.`,
      suggest`to replace it, use:  ${formatOnlyFlag('')} --how overwrite`,
    )
  const isLiveProducerIdOld = (readLastProducerId(live) ?? -1n) < (readLastProducerId(backup) ?? -1n)
  if (restoreStartPath.startsWith('brokers') && (!isLiveKafkaCurrent(kafkaInstallation) || isLiveProducerIdOld))
    throw refusedError(
      `${nameKafka(kafkaRoot)} has lost more than its topics: its cluster id, its controller's epoch or its last producer id is missing or old.`,
      suggest`restore all of it:  ${formatOnlyFlag('')}`,
    )
}

function leaveOutPendingRequests({ root, backup, covers }: RestoredInstallation): ApplicationFindings {
  const leaveOut = pendingRequests
    .flatMap(requestPathPattern => listMatchingPaths(backup, requestPathPattern))
    .filter(covers)
    .map(relativeRequestPath => joinZnodePath(root, relativeRequestPath))
  if (leaveOut.length === 0) return {}
  return { edits: { leaveOut }, notes: [`Not restored, or Kafka would carry them out again: ${leaveOut.join(', ')}.`] }
}

function findMigration({ root, backup, live }: RestoredInstallation): ApplicationFindings {
  if (!backup.has('migration') && !live.has('migration')) return {}
  const riskName = applicationRisks.kraftMigration
  const description = `${nameKafka(root)} has begun to migrate to KRaft. Its controllers have their own copy of the metadata, which this restore does not change.`
  return {
    notes: [description],
    risks: [
      {
        name: riskName,
        description,
        extent: [root],
        suggestions: [suggest`to restore anyway, add:  --accept ${riskName}`],
      },
    ],
  }
}
