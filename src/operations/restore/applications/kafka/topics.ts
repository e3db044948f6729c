// Plans all topics of a Kafka cluster, and says which vanish and where the leaders come from.

import { formatCount, formatShortList } from '../../../../base/text/format.ts'
import { prefixSuggestion, suggest } from '../../../../base/text/suggestion.ts'
import type { ZnodeEdits } from '../../../../plan/actions/restore.ts'
import { omitFalse } from '../../../../plan/builders.ts'
import { toLoss } from '../../../../plan/losses.ts'
import { lossNote, type Note } from '../../../../plan/notes.ts'
import { riskNote } from '../../../../plan/risks.ts'
import type {
  ApplicationFindings,
  ApplicationOptions,
  ApplicationRisk,
  ApplicationZnodes,
  RestoredInstallation,
} from '../application.ts'
import { applicationRisks } from '../risk-names.ts'
import { formatNamesForNote, getRestoredZnode, getZnodeName, joinZnodePath, listMatchingPaths } from '../znodes.ts'
import {
  type KafkaLogDirReport,
  kafkaBrokersSuggestion,
  listKafkaReplicasCommand,
  listKafkaReplicasSuggestions,
} from './replica-report.ts'
import { type KafkaPartitionPlan, type KafkaTopicPlan, planKafkaTopic } from './topic.ts'
import { chooseKafkaTopicIds, formatReplicaFolders, isOtherTopicId } from './topic-id.ts'
import { encodeKafkaConfig, isLiveKafkaCurrent, nameKafka, readKafkaTopic } from './znodes.ts'

/**
 * These never vanish. Kafka would create them again under a new id, which its brokers refuse, and no consumer group or
 * transaction would work.
 */
const internalTopics: readonly string[] = ['__consumer_offsets', '__transaction_state']

/** The last one is the log of KRaft, which a migration puts among the topics. */
const reservedTopics: readonly string[] = [...internalTopics, '__cluster_metadata']

const listTopics = (znodes: ApplicationZnodes): readonly string[] =>
  listMatchingPaths(znodes, 'brokers/topics/*').map(getZnodeName)

/** Only ZooKeeper knew the settings of a rebuilt topic. With these, no message is deleted. */
const keepAllMessages = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' }

/** Returns the topics that the backup lacks, and that a restore with a list of replicas keeps or rebuilds. */
function listAddedTopics(kafka: RestoredInstallation, diskTopicNames: Iterable<string>): readonly string[] {
  const { backup, covers } = kafka
  if (!backup.has('brokers/topics')) return []
  const liveZnodes: ApplicationZnodes = isLiveKafkaCurrent(kafka) ? kafka.live : new Map()
  // Without its settings, a rebuilt topic would lose messages by the brokers' default retention.
  const canRebuildTopic = (topic: string) =>
    covers(`brokers/topics/${topic}`) && (covers(`config/topics/${topic}`) || liveZnodes.has(`config/topics/${topic}`))
  return [...new Set([...listTopics(liveZnodes), ...[...diskTopicNames].filter(canRebuildTopic)])]
    .filter(topicName => !reservedTopics.includes(topicName) && !backup.has(`brokers/topics/${topicName}`))
    .filter(topicName => !liveZnodes.has(`admin/delete_topics/${topicName}`))
    .sort()
}

/** Returns where a topic's settings come from. Those of a topic with another id are not its own. */
function chooseSettings(
  kafka: RestoredInstallation,
  topic: string,
  id: string | undefined,
): 'backup' | 'kept' | 'rebuilt' {
  const { backup, live } = kafka
  const backupTopic = readKafkaTopic(backup, topic)
  if (backup.has(`brokers/topics/${topic}`) && !isOtherTopicId(backupTopic?.topic_id, id)) return 'backup'
  const owner = readKafkaTopic(live, topic) ?? backupTopic
  const hasOwn = isLiveKafkaCurrent(kafka) && live.has(`config/topics/${topic}`) && !isOtherTopicId(owner?.topic_id, id)
  return hasOwn ? 'kept' : 'rebuilt'
}

/** `topicsWithMessages` names those that may have messages, except those that vanish or get their settings here. */
export function planKafkaTopics(
  kafka: RestoredInstallation,
  reports: readonly KafkaLogDirReport[],
  controllerEpoch: number,
  { isExact, keepsKafkaMessages }: ApplicationOptions,
): ApplicationFindings & { readonly topicsWithMessages: readonly string[] } {
  const { root, backup, live, covers } = kafka
  const isLiveCurrent = isLiveKafkaCurrent(kafka)
  const replicasByTopic = Map.groupBy(
    reports.flatMap(({ replicas }) => replicas),
    ({ topic }) => topic,
  )
  const existingTopics = new Set([...listTopics(live), ...replicasByTopic.keys()])
  const keptInternal = internalTopics.filter(
    topicName =>
      !isExact &&
      backup.has('brokers/topics') &&
      (replicasByTopic.has(topicName) || (isLiveCurrent && live.has(`brokers/topics/${topicName}`))),
  )
  const usesReports = !isExact && reports.length > 0
  const addedTopics = new Set([...keptInternal, ...(usesReports ? listAddedTopics(kafka, replicasByTopic.keys()) : [])])
  const allTopics = [...new Set([...listTopics(backup), ...addedTopics])]
  const coveredTopics = allTopics.filter(topicName => covers(`brokers/topics/${topicName}`))
  const configTopics = allTopics.filter(topic => covers(`config/topics/${topic}`) && !internalTopics.includes(topic))
  const listedBrokerIds = new Set(reports.map(({ brokerId }) => brokerId))
  const ids = chooseKafkaTopicIds(
    kafka,
    usesReports ? [...new Set([...coveredTopics, ...configTopics])] : [],
    replicasByTopic,
    listedBrokerIds,
  )
  const { kept = [], rebuilt = [] } = Object.groupBy(configTopics, name => chooseSettings(kafka, name, ids.get(name)))
  const replicasWithOldId = [...ids].flatMap(([topicName, chosenTopicId]) =>
    (replicasByTopic.get(topicName) ?? []).filter(({ topicId }) => isOtherTopicId(topicId, chosenTopicId)),
  )
  const willRemain = (topic: string) => addedTopics.has(topic) || getRestoredZnode(kafka, `brokers/topics/${topic}`)
  const lostTopics = [...existingTopics].filter(topic => covers(`brokers/topics/${topic}`) && !willRemain(topic)).sort()
  const facts = { kafka, isLiveCurrent, listedBrokers: listedBrokerIds, ids, controllerEpoch }
  const planByTopic = new Map(
    (isExact ? [] : coveredTopics).map(name => [name, planKafkaTopic(name, replicasByTopic.get(name) ?? [], facts)]),
  )
  const partitionPlans = [...planByTopic.values()].flatMap(topicPlan => topicPlan.partitions)
  const topicsFollowingDisks = [...planByTopic].flatMap(([topicName, { differsFromBackup }]) =>
    differsFromBackup && !rebuilt.includes(topicName) ? [topicName] : [],
  )
  // Without its znode, nobody can change a partition's leader or its in-sync replicas.
  const hasCurrentLeaders = kafka.bringsBackAll === true && reports.length === 0
  const leaderRisks = hasCurrentLeaders ? [] : findLeaderRisks(root, partitionPlans, reports)
  const topicsLoss = `the loss of Kafka's topics at ${root}`
  const losesNewTopics = !kafka.bringsBackAll && !isLiveCurrent && reports.length === 0 && covers('brokers/topics')
  return {
    topicsWithMessages: [...new Set([...listTopics(backup), ...listTopics(live)])].filter(
      // A lost topic that this restore or its list leaves out may come back with the next one, which takes its
      // settings for live ones.
      name =>
        (willRemain(name) || !covers(`brokers/topics/${name}`)) &&
        (reports.length === 0 || existingTopics.has(name) || (keepsKafkaMessages && covers(`config/topics/${name}`))) &&
        !kept.includes(name) &&
        !rebuilt.includes(name),
    ),
    edits: toEdits(kafka, planByTopic, kept, rebuilt),
    risks: leaderRisks,
    notes: [
      ...describeLeaders(root, partitionPlans, reports),
      ...leaderRisks.map(riskNote),
      ...omitFalse<Note>(
        topicsFollowingDisks.length > 0 &&
          `These topics get the id, partitions and brokers that are on the disks: ${formatNamesForNote(topicsFollowingDisks)}.`,
        rebuilt.length > 0 &&
          `Topics that are newer than the backup are rebuilt from the disks, with an unlimited retention: ${formatNamesForNote(rebuilt)}.`,
        kept.length > 0 &&
          `Topics that are newer than the backup stay, with their live settings: ${formatNamesForNote(kept)}.`,
        usesReports &&
          coveredTopics.length > 0 &&
          'Topics and partitions that are only on unlisted brokers or folders are not rebuilt.',
        lostTopics.length > 0 &&
          lossNote(
            `${nameKafka(root)} loses ${formatCount(lostTopics.length, 'topic')} that the backup lacks: ${formatNamesForNote(lostTopics)}. The files stay on the brokers.`,
            [toLoss(topicsLoss, lostTopics)],
          ),
        losesNewTopics &&
          lossNote(`${nameKafka(root)} loses all topics that were created since the backup.`, [
            toLoss(topicsLoss, 'unknown'),
          ]),
      ),
    ],
    followUps: omitFalse(
      rebuilt.length > 0 &&
        `Give ${formatShortList(rebuilt)} the right settings and ACLs again, before the disks fill up. Nothing there is deleted or compacted now.`,
      replicasWithOldId.length > 0 &&
        `Before you start the brokers, move these folders out of log.dirs: ${formatReplicaFolders(replicasWithOldId)}. Their topics have other ids now.`,
      (lostTopics.length > 0 || losesNewTopics) &&
        `Before you start the brokers, move the folders of lost topics${lostTopics.length > 0 ? ` (${formatShortList(lostTopics)})` : ''} out of log.dirs. A client may create such a topic again, and the brokers refuse its new id.`,
    ),
  }
}

function toEdits(
  kafka: RestoredInstallation,
  planByTopic: ReadonlyMap<string, KafkaTopicPlan>,
  liveSettingsTopics: readonly string[],
  rebuiltTopics: readonly string[],
): ZnodeEdits {
  const { root, backup, live, mode, covers } = kafka
  const [dataEdits, keptPaths]: [[string, string][], string[]] = [[], []]
  for (const [topicName, { znodes: plannedZnodes }] of planByTopic) {
    if (plannedZnodes === 'live') keptPaths.push(`brokers/topics/${topicName}`)
    else
      for (const [subpath, data] of plannedZnodes)
        if (data !== backup.get(subpath)?.text || (mode === 'merge' && data !== (live.get(subpath)?.text ?? data)))
          dataEdits.push([subpath, data])
    const configPath = `config/topics/${topicName}`
    if (!internalTopics.includes(topicName) || backup.has(configPath) || !covers(configPath)) continue
    if (live.has(configPath)) keptPaths.push(configPath)
    else dataEdits.push([configPath, encodeKafkaConfig({ 'cleanup.policy': 'compact' })])
  }
  for (const topicName of liveSettingsTopics) keptPaths.push(`config/topics/${topicName}`)
  for (const topic of rebuiltTopics) dataEdits.push([`config/topics/${topic}`, encodeKafkaConfig(keepAllMessages)])
  const leftOutPaths = listMatchingPaths(backup, 'brokers/topics/*/partitions/*').filter(path => {
    const planZnodes = planByTopic.get(path.split('/')[2] ?? '')?.znodes
    return planZnodes !== undefined && planZnodes !== 'live' && !planZnodes.has(path) && backup.has(`${path}/state`)
  })
  return {
    set: dataEdits.map(([relativePath, znodeText]) => ({ path: joinZnodePath(root, relativePath), data: znodeText })),
    keep: keptPaths.map(relativePath => joinZnodePath(root, relativePath)),
    leaveOut: leftOutPaths.map(relativePath => joinZnodePath(root, relativePath)),
  }
}

function describeLeaders(
  kafkaChroot: string,
  partitionPlans: readonly KafkaPartitionPlan[],
  logDirReports: readonly KafkaLogDirReport[],
): readonly string[] {
  const { live: livePartitions = [], disks = [] } = Object.groupBy(partitionPlans, ({ leaderSource }) => leaderSource)
  const leaderTexts = [...Map.groupBy(disks, ({ leader }) => leader)].map(
    ([leaderId, ledPartitions]) => `broker ${leaderId} leads ${formatShortList(ledPartitions.map(({ name }) => name))}`,
  )
  const formatListTime = () => new Date(Math.min(...logDirReports.map(({ timeMs }) => timeMs))).toISOString()
  return omitFalse(
    livePartitions.length > 0 &&
      `${nameKafka(kafkaChroot)} keeps the live leaders, in-sync replicas and epochs of ${formatCount(livePartitions.length, 'partition')}.`,
    disks.length > 0 &&
      `${nameKafka(kafkaChroot)} gets new leader epochs for ${formatCount(disks.length, 'partition')}, and as leaders the most complete replicas of ${formatListTime()}: ${formatNamesForNote(leaderTexts, '; ')}.`,
  )
}

function findLeaderRisks(
  kafkaChroot: string,
  partitionPlans: readonly KafkaPartitionPlan[],
  reports: readonly KafkaLogDirReport[],
): readonly ApplicationRisk[] {
  const hasReports = reports.length > 0
  const { unknownKafkaLeaders: leadersRiskName, missingKafkaReplicas: replicasRiskName } = applicationRisks
  const formatPartitions = (partitionSubset: readonly KafkaPartitionPlan[]) =>
    `${formatCount(partitionSubset.length, 'partition')} of ${nameKafka(kafkaChroot)} (${formatShortList(partitionSubset.map(({ name }) => name))})`
  const relistSuggestions = reports.some(({ source }) => source)
    ? ['add the brokers and folders that are missing to --kafka-brokers']
    : [
        prefixSuggestion('in place of the list, ', kafkaBrokersSuggestion),
        suggest`or, for each broker or folder that the list lacks:  ${listKafkaReplicasCommand}`,
      ]
  const backupLeaderPartitions = partitionPlans.filter(({ leaderSource }) => leaderSource === 'backup')
  const partial = partitionPlans.filter(({ missingBrokers }) => missingBrokers.length > 0)
  const brokerLabels = [...new Set(partial.flatMap(({ missingBrokers }) => missingBrokers))].map(id => `broker ${id}`)
  const acceptSuggestion = suggest`or, if those disks are lost, add:  --accept ${replicasRiskName}`
  const dirsByHost = new Map(reports.flatMap(({ source }) => (source?.omitted ? [[source.host, source.omitted]] : [])))
  const risks: readonly (ApplicationRisk | false)[] = [
    backupLeaderPartitions.length > 0 && {
      name: leadersRiskName,
      scope: `at ${kafkaChroot}`,
      extent: backupLeaderPartitions.map(({ name }) => name),
      description: `${hasReports ? 'No listed broker has' : 'Only the brokers know which of them has all messages of'} ${formatPartitions(backupLeaderPartitions)}. The backup's leaders and epochs may be stale: followers would drop messages, or stay out of sync.`,
      suggestions: [
        ...(hasReports ? relistSuggestions : listKafkaReplicasSuggestions),
        ...omitFalse(
          hasReports && 'or, if the topic was deleted before the backup, move what is left of it out of log.dirs',
        ),
        suggest`or, if no broker has these messages, add:  --accept ${leadersRiskName}`,
      ],
      safeFlag: hasReports
        ? undefined
        : { name: 'kafka-brokers', value: '…', question: 'The hosts of all brokers, with commas' },
    },
    partial.length > 0 && {
      name: replicasRiskName,
      scope: `at ${kafkaChroot}`,
      extent: partial.flatMap(one => one.missingBrokers.map(id => `${one.name} on broker ${id}`)),
      description: `The list lacks the replicas on ${formatShortList(brokerLabels)} of ${formatPartitions(partial)}. Messages that are only there would be deleted.`,
      suggestions: [...relistSuggestions, acceptSuggestion],
    },
    ...[...dirsByHost].map(([brokerHost, omittedDirs]) => ({
      name: replicasRiskName,
      scope: `on ${brokerHost}`,
      extent: omittedDirs,
      description: `The log.dirs on ${brokerHost} also have ${formatShortList(omittedDirs)}, which --kafka-brokers lacks. Topics that are only there would be lost.`,
      suggestions: [...relistSuggestions, acceptSuggestion],
    })),
  ]
  return risks.filter(riskOrFalse => riskOrFalse !== false)
}
