// Kafka up to 3.9 (apache/kafka core/src/main/scala/kafka/zk/ZkData.scala). README.md says what each number guards.

import { refusedError } from '../../../base/errors.ts'
import { shellQuoteIfNeeded } from '../../../base/text/shell-quote.ts'
import type { Application, ApplicationFindings, ApplicationOptions, RestoredInstallation } from './application.ts'
import { advanceKafkaCounters } from './kafka/counters.ts'
import { type KafkaLogDirReport, refuseOldReplicaReport } from './kafka/replica-report.ts'
import { compareKafkaSettings } from './kafka/settings.ts'
import { planKafkaTopics } from './kafka/topics.ts'
import { isLiveKafkaCurrent, isSameKafkaCluster, nameKafkaBroker, readKafkaClusterId } from './kafka/znodes.ts'
import { applicationRisks } from './risk-names.ts'
import { getZnodeName, joinZnodePath, listMatchingPaths } from './znodes.ts'

/** Requests that a controller would carry out again. */
const pendingRequests = ['admin/delete_topics/*', 'admin/reassign_partitions', 'admin/preferred_replica_election']

export const kafkaApplication: Application = {
  id: 'kafka',
  name: 'Kafka',
  markers: ['brokers/ids', 'brokers/topics'],
  znodes: [
    'brokers/ids/*',
    'brokers/topics/*/partitions/*/state',
    'cluster/id',
    ...['topics', 'brokers', 'clients', 'users', 'ips'].map(kind => `config/${kind}/*`),
    'kafka-acl/*/*',
    'kafka-acl-extended/*/*/*',
    ...pendingRequests,
    ...'controller controller_epoch latest_producer_id_block migration feature consumers delegation_token'.split(' '),
    ...'isr_change_notification log_dir_event_notification kafka-acl-changes kafka-acl-extended-changes'.split(' '),
  ],
  serverZnodes: 'brokers/ids/*',
  nameServer: (path, znodes) => nameKafkaBroker(getZnodeName(path), znodes),
  mustBeStopped: {
    because: 'Its brokers remember newer epochs, and would ignore their controller or lose messages.',
    showsServers: kafka => isSameKafkaCluster(kafka) && kafka.live.has('brokers/ids'),
    startCounter: 'controller_epoch',
  },
  assess: (installations, options) => installations.flatMap(kafka => assessKafka(kafka, options)),
}

function assessKafka(kafka: RestoredInstallation, options: ApplicationOptions): readonly ApplicationFindings[] {
  const { root } = kafka
  if (!options.isExact) refuseUnsafeScope(kafka)
  const replicas = selectKafkaReplicas(kafka, options)
  const counters = advanceKafkaCounters(kafka, replicas, options)
  const topics = planKafkaTopics(kafka, replicas, counters.controllerEpoch, options)
  const settings = compareKafkaSettings(kafka, topics.withMessages, options)
  const exactNote = `Kafka in ${root} gets the backup's exact bytes. If its brokers have run since the backup, they will drop messages that they acknowledge.`
  return [
    findMigration(kafka),
    ...(options.isExact ? [{ notes: [exactNote] }] : [counters, leaveOutPendingRequests(kafka)]),
    topics,
    settings,
    { afterwards: [`Start the brokers of Kafka in ${root}. Restart any that were running.`] },
  ]
}

/** Returns the lists of this cluster's brokers. @throws DcosctlError REFUSED if Kafka has run since */
function selectKafkaReplicas(kafka: RestoredInstallation, options: ApplicationOptions): readonly KafkaLogDirReport[] {
  const id = readKafkaClusterId(kafka.backup) ?? readKafkaClusterId(kafka.live)
  const reports = options.kafkaReplicas.filter(({ clusterId }) => clusterId === undefined || clusterId === id)
  const lastRanMs = [...(isSameKafkaCluster(kafka) ? kafka.live : [])]
    .filter(([path]) => path === 'controller_epoch' || path.startsWith('brokers/'))
    .reduce((latest, [, { mtimeMs }]) => Math.max(latest, mtimeMs), options.backupTimeMs)
  refuseOldReplicaReport(reports, lastRanMs, options.nowMs)
  return reports
}

/** Refuses a restore by path that would leave out what must fit the restored part. */
function refuseUnsafeScope(kafka: RestoredInstallation): void {
  const { root, backup, live, how, beginsAt } = kafka
  const use = (path: string) => `--only ${shellQuoteIfNeeded(`path:${joinZnodePath(root, path)}`)}`
  const [, topic] = /^(brokers\/topics\/[^/]+)\/./.exec(beginsAt) ?? []
  if (topic !== undefined)
    throw refusedError(
      `${joinZnodePath(root, beginsAt)} is a part of a Kafka topic, and must fit the rest of it.`,
      `restore the topic:  ${use(topic)}`,
    )
  const isOtherCluster = readKafkaClusterId(live) !== undefined && !isSameKafkaCluster(kafka)
  if (how === 'merge' && isOtherCluster)
    throw refusedError(
      `Kafka in ${root} has the cluster id ${readKafkaClusterId(live)} now, and ${readKafkaClusterId(backup)} in the backup. A broker makes a new id when it finds none.`,
      `to replace it, use:  ${use('')} --how overwrite`,
    )
  if (beginsAt.startsWith('brokers') && !isLiveKafkaCurrent(kafka))
    throw refusedError(
      `Kafka in ${root} has lost more than its topics: its cluster id or its controller's epoch is missing or old.`,
      `restore all of it:  ${use('')}`,
    )
}

function leaveOutPendingRequests({ root, backup, covers }: RestoredInstallation): ApplicationFindings {
  const leaveOut = pendingRequests
    .flatMap(pattern => listMatchingPaths(backup, pattern))
    .filter(covers)
    .map(path => joinZnodePath(root, path))
  if (leaveOut.length === 0) return {}
  return { edits: { leaveOut }, notes: [`Not restored, or Kafka would carry them out again: ${leaveOut.join(', ')}.`] }
}

function findMigration({ root, backup, live }: RestoredInstallation): ApplicationFindings {
  if (!backup.has('migration') && !live.has('migration')) return {}
  const name = applicationRisks.kraftMigration
  const description = `Kafka in ${root} has begun to migrate to KRaft. Its controllers have their own copy of the metadata, which this restore does not change.`
  return { notes: [description], risks: [{ name, description, next: [`to restore anyway, add:  --accept ${name}`] }] }
}
