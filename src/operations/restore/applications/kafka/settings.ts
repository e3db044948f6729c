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

const hasLimit = (config: KafkaConfig): boolean =>
  listPolicies(config['cleanup.policy']).includes('delete') &&
  (config['retention.ms'] !== unlimited || (config['retention.bytes'] ?? unlimited) !== unlimited)

const formatChange = (key: string, liveConfig: KafkaConfig, restoredConfig: KafkaConfig): string =>
  `${key} from ${liveConfig[key] ?? 'the default'} to ${restoredConfig[key] ?? 'the default'}`

interface TopicSettings {
  readonly topic: string
  /** Undefined if ZooKeeper has lost them. */
  readonly now: KafkaConfig | undefined
  readonly restored: KafkaConfig
  /** Set if `restored` is not the backup's, so that no message is deleted. */
  readonly isEdited: boolean
}

export function compareKafkaSettings(
  kafka: RestoredInstallation,
  topics: readonly string[],
  { isExact, keepsKafkaMessages }: ApplicationOptions,
): ApplicationFindings {
  const { root } = kafka
  const isCurrent = isLiveKafkaCurrent(kafka)
  const bareTopics = new Set(topics.filter(topic => comesWithoutSettings(kafka, topic)))
  const topicSettings = topics.flatMap(topic =>
    bareTopics.has(topic) ? [] : (readTopicSettings(kafka, topic, isCurrent, keepsKafkaMessages) ?? []),
  )
  const listChanges = (isListed: typeof mayDeleteMore, keys?: readonly string[]) =>
    topicSettings.flatMap(({ topic, now, restored }) => {
      if (!now) return []
      const changedKeys = (keys ?? Object.keys({ ...now, ...restored })).filter(key =>
        isListed(key, now[key], restored[key]),
      )
      return changedKeys.map(key => `${topic}: ${formatChange(key, now, restored)}`)
    })
  const changes = listChanges((_, liveValue, restoredValue) => liveValue !== restoredValue)
  const shorter = [...listChanges(mayDeleteMore, retentionKeys), ...(isCurrent ? listShorterDefaults(kafka) : [])]
  const unknown = topicSettings.filter(({ now, restored }) => !now && hasLimit(restored)).map(({ topic }) => topic)
  const editedTopics = topicSettings.filter(({ isEdited }) => isEdited)
  const madeUnlimited = editedTopics.filter(({ now }) => !now).map(({ topic }) => topic)
  const keptLive = editedTopics.filter(({ now }) => now).map(({ topic }) => topic)
  const stillLost = topicSettings
    .map(({ topic }) => topic)
    .filter(topic => !getRestoredZnode(kafka, `brokers/topics/${topic}`))
  const others = isCurrent ? listOtherChanges(kafka) : []
  const dangers = omitFalse(
    shorter.length > 0 &&
      `${nameKafka(root)} may delete messages at once, since its retention goes back (${formatShortList(shorter, '; ')}).`,
    unknown.length > 0 &&
      `${nameKafka(root)} has lost the retention of ${formatCount(unknown.length, 'topic')} (${formatShortList(unknown)}). If it was raised since the backup, the brokers delete messages at once.`,
  )
  const name = applicationRisks.shorterKafkaRetention
  const canKeep = !keepsKafkaMessages && topicSettings.some(({ topic }) => kafka.covers(`config/topics/${topic}`))
  const suggestions = omitFalse(
    canKeep && suggest`to keep the live retention, or set none where it is lost, add:  --keep-kafka-messages`,
    suggest`${canKeep ? 'or' : 'if that does no harm,'} add:  --accept ${name}`,
  )
  const safeFlag = canKeep && !isExact ? { name: 'keep-kafka-messages', question: 'keep all messages' } : undefined
  const risks = [
    ...dangers.map(description => ({ name, description, suggestions, safeFlag })),
    ...findBareTopicRisks(kafka, [...bareTopics]),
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
      changes.length > 0 && `Settings of topics that go back: ${formatNamesForNote(changes, '; ')}.`,
      others.length > 0 && `Other settings, users and ACLs of Kafka that go back: ${formatNamesForNote(others)}.`,
      !isCurrent && `All settings, users and ACLs of ${nameKafka(root)} go back to those of the backup.`,
      keptLive.length > 0 && `These topics keep their live retention: ${formatNamesForNote(keptLive)}.`,
      madeUnlimited.length > 0 && `These topics get an unlimited retention: ${formatNamesForNote(madeUnlimited)}.`,
      ...risks.map(({ description }) => lossNote(description)),
    ),
    followUps: omitFalse(
      stillLost.length > 0 &&
        `${formatCount(stillLost.length, 'topic')} (${formatShortList(stillLost)}) will have only settings. Unless that is meant, restore ${formatOnlyFlag(root, 'brokers/topics', stillLost)} before you start the brokers.`,
      madeUnlimited.length > 0 &&
        `Set retention.ms and retention.bytes of ${formatShortList(madeUnlimited)} again with kafka-configs.sh, before the disks fill up. Both are unlimited now.`,
      topicSettings.some(({ restored }) => restored['unclean.leader.election.enable'] === 'true') &&
        'Some topics allow unclean elections. Start the brokers that lead them first, or one that lags takes over.',
    ),
  }
}

/** True if the restore covers the topic, but not its settings, which ZooKeeper has lost. */
function comesWithoutSettings({ backup, live, covers }: RestoredInstallation, topic: string): boolean {
  const path = `config/topics/${topic}`
  return covers(`brokers/topics/${topic}`) && !covers(path) && backup.has(path) && !live.has(path)
}

const formatOnlyFlag = (root: string, parent: string, topics: readonly string[]): ShellCommand =>
  shell`--only ${`path:${joinZnodePath(root, topics.length === 1 ? `${parent}/${topics[0]}` : parent)}`}`

function findBareTopicRisks({ root }: RestoredInstallation, topics: readonly string[]): readonly ApplicationRisk[] {
  if (topics.length === 0) return []
  const name = applicationRisks.shorterKafkaRetention
  return [
    {
      name,
      description: `${nameKafka(root)} has lost the settings of ${formatCount(topics.length, 'topic')} (${formatShortList(topics)}), and this restore leaves them out. The brokers would delete messages by their default retention.`,
      suggestions: [
        suggest`first restore the settings:  ${formatOnlyFlag(root, 'config/topics', topics)} --keep-kafka-messages`,
        suggest`or add:  --accept ${name}`,
      ],
    },
  ]
}

function readTopicSettings(
  kafka: RestoredInstallation,
  topic: string,
  isCurrent: boolean,
  keepsMessages: boolean,
): TopicSettings | undefined {
  const { live, covers } = kafka
  const path = `config/topics/${topic}`
  const topicPath = `brokers/topics/${topic}`
  if (!covers(path) && !covers(topicPath)) return undefined
  // Kafka writes this znode for every topic, so one that only the backup has was lost.
  const hasDefaults = !live.has(path) && !kafka.backup.has(path) && live.has(topicPath)
  const now = isCurrent ? (hasDefaults ? {} : readKafkaConfig(live.get(path))) : undefined
  const restored = readKafkaConfig(getRestoredZnode(kafka, path)) ?? {}
  // Kafka gives its own topics their settings.
  if (topic.startsWith('__') && !kafka.backup.has(path)) return undefined
  const unedited = { topic, now, restored, isEdited: false }
  if (!keepsMessages || !covers(path)) return unedited
  if (!now) {
    const noLimitConfig = { ...restored, 'retention.ms': unlimited, 'retention.bytes': unlimited }
    return hasLimit(restored) ? { ...unedited, restored: noLimitConfig, isEdited: true } : unedited
  }
  const keptKeys: readonly string[] = retentionKeys.filter(key => mayDeleteMore(key, now[key], restored[key]))
  const entries = [
    ...Object.entries(restored).filter(([key]) => !keptKeys.includes(key)),
    ...Object.entries(now).filter(([key]) => keptKeys.includes(key)),
  ]
  return { ...unedited, restored: Object.fromEntries(entries), isEdited: keptKeys.length > 0 }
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
