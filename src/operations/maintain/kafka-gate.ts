// Finds Kafka in an ensemble, and checks that its replicas are in sync, as ZooKeeper has them on record.

import { formatCount, formatShortList } from '../../base/text/format.ts'
import { walkZnodeData } from '../../clients/zookeeper/walk/walk.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { fetchBootFacts } from '../../cluster/discovery/nodes/boot.ts'
import { withBatchClient } from '../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { znodeKeyToPath } from '../../formats/zookeeper/print-tree.ts'
import { pathToByteString } from '../../formats/zookeeper/znode-path.ts'
import { atThisGate } from '../../plan/override.ts'
import { passVerdict, unknownVerdict } from '../../plan/verdict.ts'
import type { ApplicationZnodes } from '../restore/applications/application.ts'
import { readKafkaTopic, readPartitionState } from '../restore/applications/kafka/znodes.ts'
import { kafkaApplication } from '../restore/applications/kafka.ts'
import { readZnodesByPatterns } from '../restore/applications/read-znodes.ts'
import { ApplicationZnodeCollector, getZnodeName, listMatchingPaths } from '../restore/applications/znodes.ts'

/** Matches the paths that lead to a broker, below a chroot of up to two levels. */
const leadsToBroker = /^(\/[^/]*){0,2}(\/brokers(\/ids(\/\d+)?)?)?$/

/** Returns the chroots in which brokers are registered. */
export async function findKafkaRoots(ctx: ClusterContext): Promise<readonly string[]> {
  const kafkaChroots = new Set<string>()
  await withBatchClient(ctx, client =>
    walkZnodeData(client, [pathToByteString('/')], {
      isWanted: znodePath => leadsToBroker.test(znodePath),
      onZnode({ path }) {
        const chroot = /^(.*)\/brokers\/ids\/\d+$/.exec(znodeKeyToPath(path))?.[1]
        if (chroot !== undefined) kafkaChroots.add(chroot || '/')
      },
    }),
  )
  return [...kafkaChroots].toSorted()
}

/** The last replica of a partition stays in its ISR while its broker is down, so the broker must be registered too. */
export function listLaggingPartitions(znodes: ApplicationZnodes): readonly string[] {
  return listMatchingPaths(znodes, 'brokers/topics/*').flatMap(topicPath => {
    const topicName = getZnodeName(topicPath)
    const topicAssignment = readKafkaTopic(znodes, topicName)
    if (!topicAssignment) return `${topicName} (unreadable)`
    return Object.entries(topicAssignment.partitions).flatMap(([partitionId, replicaBrokerIds]) => {
      const state = readPartitionState(znodes.get(`${topicPath}/partitions/${partitionId}/state`))
      const laggingIds = replicaBrokerIds.filter(id => !state?.isr.includes(id) || !znodes.has(`brokers/ids/${id}`))
      return laggingIds.length > 0 ? `${topicName}-${partitionId} (broker ${laggingIds.join(', ')})` : []
    })
  })
}

export const kafkaInSyncCheck: GateCheck<'kafka-in-sync'> = async (check, ctx, { signal }) => {
  const expectedText = 'every replica in sync'
  const { ifBrokerOn } = check
  if (ifBrokerOn && !(await fetchBootFacts(ctx, ifBrokerOn)).hasKafkaBroker)
    return passVerdict(`no broker runs on ${ifBrokerOn}`, expectedText)
  const roots = ifBrokerOn ? await findKafkaRoots(ctx) : check.roots
  if (roots.length === 0)
    return passVerdict(
      'its broker is not in this ensemble',
      expectedText,
      `the replicas of the broker on ${ifBrokerOn} were not asked`,
    )
  const znodeCollector = new ApplicationZnodeCollector([kafkaApplication])
  const znodePatterns = ['brokers/ids/*', 'brokers/topics/*/partitions/*/state']
  await withBatchClient(ctx, client => readZnodesByPatterns(client, roots, znodePatterns, znodeCollector), { signal })
  const kafkaTrees = roots.map(chroot => znodeCollector.get(kafkaApplication, chroot))
  if (kafkaTrees.some(znodes => znodes.get('brokers/topics')?.text === undefined))
    return unknownVerdict("Kafka's topics can't be read", expectedText)
  const laggingPartitionTexts = kafkaTrees.flatMap(listLaggingPartitions)
  if (laggingPartitionTexts.length === 0) return passVerdict(expectedText, expectedText)
  const observed = `${formatCount(laggingPartitionTexts.length, 'partition')} not in sync: ${formatShortList(laggingPartitionTexts, ', ', 3)}`
  const suggestion = 'see that these brokers run, and let them catch up'
  return { passed: false, observed, expected: expectedText, suggestion, ...atThisGate(laggingPartitionTexts) }
}
