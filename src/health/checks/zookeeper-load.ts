// Checks ZooKeeper's load: its metrics against their usual limits.

import { notMeasuredWarning } from '../../base/findings.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { MntrCounters } from '../../clients/zookeeper/session/four-letter.ts'
import { buildNodeLogsCommand, dcosUnits } from '../../cluster/dcos/units.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import { evaluateRespondingNodes, getSuccessfulAnswerValues } from '../checklist/combine-answers.ts'
import type { HealthCheck } from '../checklist/health-check.ts'

const adminGuideUrl = 'https://zookeeper.apache.org/doc/current/zookeeperAdmin.html#sc_zkCommands'

interface LoadCheck extends Omit<HealthCheck, 'ask' | 'category'> {
  readonly limit: NonNullable<HealthCheck['limit']>
  readonly readMetric: (mntrCounters: MntrCounters) => number | undefined
  /** The words after the limit in the message that states the healthy value, as in "at most 50 ms on average". */
  readonly limitSuffix: string
  readonly suggestion: Suggestion
}

/** Returns a check that fails if the metric exceeds the limit on any server. */
const defineLoadCheck = ({ readMetric, limitSuffix: wordsAfterLimit, ...checkFields }: LoadCheck): HealthCheck => ({
  ...checkFields,
  category: 'zookeeper',
  async ask(dataSource, metricLimit) {
    const mntrAnswers = await dataSource.fetchMntr()
    const formatWithUnit = (value: number) => `${Math.ceil(value).toLocaleString('en')} ${checkFields.limit.unit}`
    const highestSeen = Math.max(0, ...getSuccessfulAnswerValues(mntrAnswers).flatMap(mntr => readMetric(mntr) ?? []))
    const wording = {
      observed: `at most ${formatWithUnit(highestSeen)}`,
      expected: `at most ${formatWithUnit(metricLimit)} ${wordsAfterLimit}`.trim(),
      suggestion: checkFields.suggestion,
    }
    return evaluateRespondingNodes(mntrAnswers, wording, 'dcosctl check zookeeper-quorum', mntrCounters => {
      const metricValue = readMetric(mntrCounters)
      if (metricValue === undefined) return notMeasuredWarning('this: its ZooKeeper does not report it')
      return metricValue <= metricLimit ? undefined : formatWithUnit(metricValue)
    })
  },
})

const slowServerSuggestion = suggest`look at the disk and the load of the master:  ${buildNodeLogsCommand('zookeeper')} --since 24h | grep fsync`

const readCounter =
  (counterName: string) =>
  (mntrCounters: MntrCounters): number | undefined => {
    const counterValueText = mntrCounters.get(counterName)
    return counterValueText === undefined ? undefined : Number(counterValueText)
  }

export const zookeeperLoadHealthChecks: readonly HealthCheck[] = [
  defineLoadCheck({
    id: 'zookeeper-latency',
    title: 'ZooKeeper: its latency is low',
    severity: 'warning',
    why: 'Mesos and Marathon wait for ZooKeeper at every change. If it is slow, they lose their sessions and elect new leaders.',
    source: `${adminGuideUrl} (50 ms is a common alarm, not a published limit)`,
    limit: { usual: 50, unit: 'ms' },
    readMetric: readCounter('zk_avg_latency'),
    limitSuffix: 'on average',
    suggestion: slowServerSuggestion,
  }),
  defineLoadCheck({
    id: 'zookeeper-slowest',
    title: 'ZooKeeper: no request took long',
    severity: 'note',
    why: 'One slow request is harmless. It tells you that the disk or the garbage collection of this server sometimes stops everything. ZooKeeper forgets this number only when it is restarted.',
    source: `${adminGuideUrl} (100 ms is a common alarm, not a published limit)`,
    limit: { usual: 100, unit: 'ms' },
    readMetric: readCounter('zk_max_latency'),
    limitSuffix: 'for the slowest request since its start',
    suggestion: slowServerSuggestion,
  }),
  defineLoadCheck({
    id: 'zookeeper-queue',
    title: 'ZooKeeper: no requests pile up',
    severity: 'warning',
    why: 'Requests pile up when they arrive faster than the server can answer. Clients then repeat them, which makes it worse.',
    source: `${adminGuideUrl} (10 is a common alarm, not a published limit)`,
    limit: { usual: 10, unit: 'requests' },
    looks: { times: 7, apart: 10 },
    readMetric: readCounter('zk_outstanding_requests'),
    limitSuffix: 'waiting',
    suggestion: slowServerSuggestion,
  }),
  defineLoadCheck({
    id: 'zookeeper-znodes',
    title: 'ZooKeeper: there are not too many znodes',
    severity: 'warning',
    why: "ZooKeeper holds all znodes in memory and writes them all into every snapshot. A new leader can't serve until the others have loaded them.",
    source: `${adminGuideUrl} (our own limit)`,
    limit: { usual: 1_000_000, unit: 'znodes' },
    readMetric: readCounter('zk_znode_count'),
    limitSuffix: '',
    suggestion: suggest`find who makes them:  dcosctl inspect zookeeper FILE --stats`,
  }),
  defineLoadCheck({
    id: 'zookeeper-size',
    title: 'ZooKeeper: there is not too much data',
    severity: 'warning',
    why: 'ZooKeeper holds all data in memory. The more there is, the longer garbage collection, snapshots and elections take.',
    source: `${adminGuideUrl} (our own limit)`,
    limit: { usual: 1024, unit: 'MB' },
    readMetric: mntrCounters => {
      const dataSizeBytes = readCounter('zk_approximate_data_size')(mntrCounters)
      return dataSizeBytes === undefined ? undefined : Math.round(dataSizeBytes / 1024 / 1024)
    },
    limitSuffix: 'of data',
    suggestion: suggest`find who writes it:  dcosctl inspect zookeeper FILE --stats`,
  }),
  defineLoadCheck({
    id: 'zookeeper-watches',
    title: 'ZooKeeper: there are not too many watches',
    severity: 'note',
    why: 'ZooKeeper notifies every client that watches a znode when it changes. Tens of thousands of watches usually come from a client that never removes them.',
    source: `${adminGuideUrl} (our own limit)`,
    limit: { usual: 20_000, unit: 'watches' },
    readMetric: readCounter('zk_watch_count'),
    limitSuffix: '',
    suggestion: suggest`see how many clients hold them:  echo wchs | nc MASTER 2181`,
  }),
  defineLoadCheck({
    id: 'zookeeper-files',
    title: 'ZooKeeper: there are free file descriptors',
    severity: 'warning',
    why: "Every client takes a file descriptor. When none is left, the server refuses new clients and can't write its log.",
    source: `${adminGuideUrl} (our own limit)`,
    limit: { usual: 80, unit: '% of its file descriptors' },
    readMetric: mntrCounters => {
      const openFileCount = readCounter('zk_open_file_descriptor_count')(mntrCounters)
      const maxOpenFiles = readCounter('zk_max_file_descriptor_count')(mntrCounters)
      return openFileCount === undefined || !maxOpenFiles ? undefined : Math.round((openFileCount / maxOpenFiles) * 100)
    },
    limitSuffix: 'in use',
    suggestion: `see who is connected, and raise LimitNOFILE of ${dcosUnits.zookeeper} if all of them should be`,
  }),
]

export const zookeeperInSyncHealthCheck: HealthCheck = {
  id: 'zookeeper-in-sync',
  title: 'ZooKeeper: all followers are in sync',
  category: 'zookeeper',
  severity: 'warning',
  why: "A follower that lags behind can't stand in for a server that fails. So ZooKeeper survives fewer failures than you would expect.",
  source: adminGuideUrl,
  looks: { times: 3, apart: 10 },
  async ask({ masters: masterNames, fetchMntr }) {
    const leader = getSuccessfulAnswerValues(await fetchMntr()).find(
      mntrCounters => mntrCounters.get('zk_server_state') === 'leader',
    )
    const followerCount = masterNames.length - 1
    const expected = `${followerCount} followers in sync, no pending syncs`
    if (followerCount === 0) return passVerdict('there is one server', expected)
    const suggestion = suggest`see which master lags behind:  dcosctl check zookeeper-quorum`
    const [synced, pending] = ['zk_synced_followers', 'zk_pending_syncs'].map(key => leader && readCounter(key)(leader))
    if (synced === undefined || pending === undefined)
      return failVerdict(leader ? 'the leader does not report it' : 'no server leads', expected, suggestion)
    const observed = `${synced} of ${followerCount} in sync, ${pending} pending syncs`
    return synced >= followerCount && pending === 0
      ? passVerdict(observed, expected)
      : failVerdict(observed, expected, suggestion)
  },
}
