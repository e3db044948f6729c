// Names the settings of Kafka that a restore takes back, and finds those with which brokers would delete messages.

import { formatCount, formatShortList } from '../../../../base/text/format.ts'
import { type ShellCommand, shell, suggest } from '../../../../base/text/suggestion.ts'
import { omitFalse } from '../../../../plan/builders.ts'
import { lossNote, type Note } from '../../../../plan/notes.ts'
import type { ApplicationFindings, ApplicationOptions, ApplicationRisk, RestoredInstallation } from '../application.ts'
import { applicationRisks } from '../risk-names.ts'
import { formatNamesForNote, getRestoredZnode, joinZnodePath, listMatchingPaths } from '../znodes.ts'
import { encodeKafkaConfig, isLiveKafkaCurrent, type KafkaConfig, nameKafka, readKafkaConfig } from './znodes.ts'

/** The settings of a topic. Those of brokers have `log.` in front. */
const retentionKeys = ['retention.ms', 'retention.bytes', 'cleanup.policy'] as const
const unlimited = '-1'

/** An unset limit is the broker's own, which ZooKeeper doesn't know. */
function mayDeleteMore(key: string, now: string | undefined, restored: string | undefined): boolean {
  if (key.endsWith('cleanup.policy')) return listPolicies(restored).some(policy => !listPolicies(now).includes(policy))
  if (restored === now || restored === unlimited) return false
  return now === unlimited || !(Number(restored) >= Number(now))
}

const listPolicies = (value = 'delete'): readonly string[] => value.split(',').map(policy => policy.trim())

const hasLimit = (topicConfig: KafkaConfig): boolean =>
  listPolicies(topicConfig['cleanup.policy']).includes('delete') &&
  (topicConfig['retention.ms'] !== unlimited || (topicConfig['retention.bytes'] ?? unlimited) !== unlimited)

const formatChange = (key: string, liveConfig: KafkaConfig, restoredConfig: KafkaConfig): string =>
  `${key} from ${liveConfig[key] ?? 'the default'} to ${restoredConfig[key] ?? 'the default'}`

interface TopicSettings {
  readonly topic: string
  /** Undefined if ZooKeeper has lost them. */
  readonly live: KafkaConfig | undefined
  readonly restored: KafkaConfig
  /** Set if `restored` is not the backup's, so that no message is deleted. */
  readonly isEdited: boolean
}

export function compareKafkaSettings(
  kafka: RestoredInstallation,
  topicNames: readonly string[],
  { isExact, keepsKafkaMessages }: ApplicationOptions,
): ApplicationFindings {
  const { root } = kafka
  const isLiveCurrent = isLiveKafkaCurrent(kafka)
  const topicsWithoutSettings = new Set(topicNames.filter(topic => comesWithoutSettings(kafka, topic)))
  const topicSettings = topicNames.flatMap(topic =>
    topicsWithoutSettings.has(topic) ? [] : (readTopicSettings(kafka, topic, isLiveCurrent, keepsKafkaMessages) ?? []),
  )
  const listChanges = (shouldList: typeof mayDeleteMore, settingKeys?: readonly string[]) =>
    topicSettings.flatMap(({ topic, live, restored }) => {
      if (!live) return []
      const changedKeys = (settingKeys ?? Object.keys({ ...live, ...restored })).filter(key =>
        shouldList(key, live[key], restored[key]),
      )
      return changedKeys.map(key => `${topic}: ${formatChange(key, live, restored)}`)
    })
  const changeTexts = listChanges((_, liveValue, restoredValue) => liveValue !== restoredValue)
  const shorter = [...listChanges(mayDeleteMore, retentionKeys), ...(isLiveCurrent ? listShorterDefaults(kafka) : [])]
  const unknown = topicSettings.filter(({ live, restored }) => !live && hasLimit(restored)).map(({ topic }) => topic)
  const editedTopics = topicSettings.filter(({ isEdited }) => isEdited)
  const unlimitedTopics = editedTopics.filter(({ live }) => !live).map(({ topic }) => topic)
  const keptTopics = editedTopics.filter(({ live }) => live).map(({ topic }) => topic)
  const settingsOnlyTopics = topicSettings
    .map(({ topic }) => topic)
    .filter(topic => !getRestoredZnode(kafka, `brokers/topics/${topic}`))
  const others = isLiveCurrent ? listOtherChanges(kafka) : []
  const riskDescriptions = omitFalse(
    shorter.length > 0 &&
      `${nameKafka(root)} may delete messages at once, since its retention goes back (${formatShortList(shorter, '; ')}).`,
    unknown.length > 0 &&
      `${nameKafka(root)} has lost the retention of ${formatCount(unknown.length, 'topic')} (${formatShortList(unknown)}). If it was raised since the backup, the brokers delete messages at once.`,
  )
  const riskName = applicationRisks.shorterKafkaRetention
  const canKeep = !keepsKafkaMessages && topicSettings.some(({ topic }) => kafka.covers(`config/topics/${topic}`))
  const suggestions = omitFalse(
    canKeep && suggest`to keep the live retention, or set none where it is lost, add:  --keep-kafka-messages`,
    suggest`${canKeep ? 'or' : 'if that does no harm,'} add:  --accept ${riskName}`,
  )
  const safeFlag = canKeep && !isExact ? { name: 'keep-kafka-messages', question: 'keep all messages' } : undefined
  const risks = [
    ...riskDescriptions.map(description => ({ name: riskName, description, suggestions, safeFlag })),
    ...findBareTopicRisks(kafka, [...topicsWithoutSettings]),
  ]
  return {
    edits: {
      set: editedTopics.map(({ topic, restored }) => ({
        path: joinZnodePath(root, `config/topics/${topic}`),
        data: encodeKafkaConfig(restored),
      })),
    },
    risks,
    notes: omitFalse<Note>(
      changeTexts.length > 0 && `Settings of topics that go back: ${formatNamesForNote(changeTexts, '; ')}.`,
      others.length > 0 && `Other settings, users and ACLs of Kafka that go back: ${formatNamesForNote(others)}.`,
      !isLiveCurrent && `All settings, users and ACLs of ${nameKafka(root)} go back to those of the backup.`,
      keptTopics.length > 0 && `These topics keep their live retention: ${formatNamesForNote(keptTopics)}.`,
      unlimitedTopics.length > 0 && `These topics get an unlimited retention: ${formatNamesForNote(unlimitedTopics)}.`,
      ...risks.map(({ description }) => lossNote(description)),
    ),
    followUps: omitFalse(
      settingsOnlyTopics.length > 0 &&
        `${formatCount(settingsOnlyTopics.length, 'topic')} (${formatShortList(settingsOnlyTopics)}) will have only settings. Unless that is meant, restore ${formatOnlyFlag(root, 'brokers/topics', settingsOnlyTopics)} before you start the brokers.`,
      unlimitedTopics.length > 0 &&
        `Set retention.ms and retention.bytes of ${formatShortList(unlimitedTopics)} again with kafka-configs.sh, before the disks fill up. Both are unlimited now.`,
      topicSettings.some(({ restored }) => restored['unclean.leader.election.enable'] === 'true') &&
        'Some topics allow unclean elections. Start the brokers that lead them first, or one that lags takes over.',
    ),
  }
}

/** True if the restore covers the topic, but not its settings, which ZooKeeper has lost. */
function comesWithoutSettings({ backup, live, covers }: RestoredInstallation, topic: string): boolean {
  const configPath = `config/topics/${topic}`
  return covers(`brokers/topics/${topic}`) && !covers(configPath) && backup.has(configPath) && !live.has(configPath)
}

const formatOnlyFlag = (root: string, parentPath: string, topics: readonly string[]): ShellCommand =>
  shell`--only ${`path:${joinZnodePath(root, topics.length === 1 ? `${parentPath}/${topics[0]}` : parentPath)}`}`

function findBareTopicRisks({ root }: RestoredInstallation, topics: readonly string[]): readonly ApplicationRisk[] {
  if (topics.length === 0) return []
  const riskName = applicationRisks.shorterKafkaRetention
  return [
    {
      name: riskName,
      description: `${nameKafka(root)} has lost the settings of ${formatCount(topics.length, 'topic')} (${formatShortList(topics)}), and this restore leaves them out. The brokers would delete messages by their default retention.`,
      suggestions: [
        suggest`first restore the settings:  ${formatOnlyFlag(root, 'config/topics', topics)} --keep-kafka-messages`,
        suggest`or add:  --accept ${riskName}`,
      ],
    },
  ]
}

function readTopicSettings(
  kafka: RestoredInstallation,
  topic: string,
  isLiveCurrent: boolean,
  keepsMessages: boolean,
): TopicSettings | undefined {
  const { live, covers } = kafka
  const configPath = `config/topics/${topic}`
  const topicPath = `brokers/topics/${topic}`
  if (!covers(configPath) && !covers(topicPath)) return undefined
  // Kafka writes this znode for every topic, so one that only the backup has was lost.
  const usesDefaults = !live.has(configPath) && !kafka.backup.has(configPath) && live.has(topicPath)
  const liveConfig = isLiveCurrent ? (usesDefaults ? {} : readKafkaConfig(live.get(configPath))) : undefined
  const restored = readKafkaConfig(getRestoredZnode(kafka, configPath)) ?? {}
  // Kafka gives its own topics their settings.
  if (topic.startsWith('__') && !kafka.backup.has(configPath)) return undefined
  const uneditedSettings = { topic, live: liveConfig, restored, isEdited: false }
  if (!keepsMessages || !covers(configPath)) return uneditedSettings
  if (!liveConfig) {
    const noLimitConfig = { ...restored, 'retention.ms': unlimited, 'retention.bytes': unlimited }
    return hasLimit(restored) ? { ...uneditedSettings, restored: noLimitConfig, isEdited: true } : uneditedSettings
  }
  const keptKeys: readonly string[] = retentionKeys.filter(key => mayDeleteMore(key, liveConfig[key], restored[key]))
  const mergedEntries = [
    ...Object.entries(restored).filter(([key]) => !keptKeys.includes(key)),
    ...Object.entries(liveConfig).filter(([key]) => keptKeys.includes(key)),
  ]
  return { ...uneditedSettings, restored: Object.fromEntries(mergedEntries), isEdited: keptKeys.length > 0 }
}

const listPathsThenOrNow = ({ backup, live }: RestoredInstallation, pattern: string): readonly string[] => [
  ...new Set([...listMatchingPaths(backup, pattern), ...listMatchingPaths(live, pattern)]),
]

const listShorterDefaults = (kafka: RestoredInstallation): readonly string[] =>
  listPathsThenOrNow(kafka, 'config/brokers/*').flatMap(path => {
    const [liveConfig = {}, restored = {}] = [kafka.live.get(path), getRestoredZnode(kafka, path)].map(readKafkaConfig)
    return retentionKeys
      .map(key => `log.${key}`)
      .filter(key => mayDeleteMore(key, liveConfig[key], restored[key]))
      .map(key => `${path}: ${formatChange(key, liveConfig, restored)}`)
  })

/** Returns only paths, because the values hold passwords. */
const listOtherChanges = (kafka: RestoredInstallation): readonly string[] =>
  ['config/*/*', 'kafka-acl/*/*', 'kafka-acl-extended/*/*/*']
    .flatMap(pattern => listPathsThenOrNow(kafka, pattern))
    .filter(path => !path.startsWith('config/topics/'))
    .filter(path => kafka.live.get(path)?.text !== getRestoredZnode(kafka, path)?.text)
