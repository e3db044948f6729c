// @module-tag extended
// @module-tag rounds
// Real Kafka lives through a random history after a backup, and then ZooKeeper is lost. After `restore --kafka-brokers`,
// every message that Kafka has acknowledged is read. KAFKA_SEED=N plays other histories.

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Kafka, kafkaLogDir, startKafka } from '../../lab/applications/kafka.ts'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import fc from '../../utils/fast-check.ts'
import { unless } from '../../utils/needs.ts'
import { chooseShare } from '../../utils/sampling.ts'
import { openSite, type Site, succeeds } from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'

const unwrap = (text: string) => text.replaceAll(/\s+/g, ' ')

const change = fc.record({
  verb: fc.constantFrom('create', 'auto-create', 'grow', 'write', 'write', 'delete', 'create-again'),
  topic: fc.nat(),
  count: fc.integer({ min: 1, max: 40 }),
  brokers: fc.constantFrom('1,2', '2,1'),
})
type Change = typeof change extends fc.Arbitrary<infer T> ? T : never
const ending = fc.constantFrom('stop' as const, 'kill' as const)
const history = fc.record({
  changes: fc.array(change, { minLength: 5, maxLength: 9 }),
  /** This broker ends first, and misses the last writes. */
  stale: fc.constantFrom(1, 2),
  staleEnds: ending,
  /** If it comes back before the loss, the other one ends and falls behind instead. */
  comesBack: fc.constantFrom(false, false, true),
  lastEnds: ending,
  only: fc.constantFrom('zookeeper', 'path:/kafka'),
  isSaved: fc.boolean(),
})
const firstSeed = Number(process.env.KAFKA_SEED ?? 1)
const rounds = await Array.fromAsync({ length: 10 }, async (_, at) => {
  const seed = firstSeed + at
  const [round] = await fc.sample(fc.noBias(history), { seed, numRuns: 1 })
  return { seed, ...round }
})
/** This round restores twice. The second restore finds the rebuilt topics in ZooKeeper, and must keep them. */
const repeatedSeed =
  rounds.find(
    ({ changes }) => changes.some(({ verb }) => verb === 'create') && changes.every(({ verb }) => verb !== 'delete'),
  )?.seed ?? firstSeed

describe('restore --kafka-brokers', unless(labUnavailable({ s3: false })), () => {
  let site: Site
  let ensemble: Ensemble
  let kafka: Kafka
  let operator: Operator
  let brokers: string
  const topics = new Map<string, { readonly isReplicated: boolean; readonly acknowledged: string[] }>()
  let serial = 0

  beforeAll(async () => {
    site = await openSite(2)
    // The first broker shares its host with ZooKeeper, and the second is unknown to the cluster file.
    ensemble = await startEnsemble(site.lab, ['zk1'], { version: '3.8.6' })
    ;[kafka, operator] = await Promise.all([startKafka(ensemble, ['zk1', 'zk2']), site.operatorFor('zk1')])
    brokers = kafka.hosts.map(({ address }) => address).join(',')
    await onNode(site.lab, 'zk2', 'echo log.dirs=/tmp/kafka-logs >/opt/kafka/sample.properties')
    await kafka.run(...create('first', '1,2', 3))
  })
  afterAll(() => site?.close())

  // These return commands of the client, and note what they will do. A command that fails ends the test.
  function write(topic: string, count: number): string {
    const prefix = `m${++serial}.`
    topics.get(topic)?.acknowledged.push(...Array.from({ length: count }, (_, number) => prefix + number))
    return `fill:${topic}:${prefix}:${count}`
  }

  function create(topic: string, assigned: string | undefined, count: number): readonly string[] {
    topics.set(topic, { isReplicated: assigned !== undefined, acknowledged: [] })
    const partitions = `:${assigned}`.repeat(1 + (count % 3))
    return [...(assigned === undefined ? [] : [`create:${topic}${partitions}`]), write(topic, count)]
  }

  function apply({ verb, topic: number, count, brokers: assigned }: Change): readonly string[] {
    const [topic = '', { isReplicated = false } = {}] = [...topics][number % topics.size] ?? []
    if (verb === 'create') return create(`made${++serial}`, assigned, count)
    if (verb === 'auto-create') return create(`auto${++serial}`, undefined, count)
    if (verb === 'grow') return [`grow:${topic}:${isReplicated ? assigned : assigned[0]}`, write(topic, count)]
    if (verb === 'write' || topic === 'first') return [write(topic, count)]
    topics.delete(topic)
    return [`delete:${topic}`, ...(verb === 'create-again' ? create(topic, assigned, count) : [])]
  }

  const listReplicated = () => [...topics].flatMap(([topic, { isReplicated }]) => (isReplicated ? topic : []))
  const writeToReplicated = () => listReplicated().map(topic => write(topic, 5))

  test('one refusal names the brokers that run and the host that does not answer', async () => {
    await succeeds(operator, 'backup')
    const [first, second] = kafka.hosts.map(({ address }) => address)
    const flags = ['--only', 'zookeeper', '--kafka-brokers', `${first},${second}:${kafkaLogDir},10.77.0.239`]

    const { exit, stderr } = await operator.dcosctl(['restore', 'latest', ...flags, '--plan'])

    expect(exit, stderr).toBe(10)
    expect(unwrap(stderr)).toMatch(/231 can't be listed: a broker runs.*232 can't be listed: .* runs.*239 can't be/)
  })

  test.for(rounds.filter(round => round.seed === repeatedSeed || chooseShare(rounds, 5).includes(round)))(
    'seed $seed: broker $stale ends first by $staleEnds; --only $only',
    async round => {
      const { changes, stale, staleEnds, comesBack, lastEnds, only, isSaved } = round
      await succeeds(operator, 'backup')
      const backup = operator.runs().at(-1) ?? ''
      const inBackup = [...topics.keys()]

      await kafka.run(...changes.flatMap(apply))
      await kafka[staleEnds]([stale])
      await kafka.run(...writeToReplicated())
      if (comesBack) {
        await kafka.start([stale])
        await kafka.run(...listReplicated().map(topic => `in-sync:${topic}`))
        await kafka.stop([3 - stale])
        await kafka.run(...writeToReplicated())
      }
      await kafka[lastEnds]()
      await ensemble.stop()
      await onNode(site.lab, 'zk1', 'rm -rf /var/lib/zookeeper/version-2')
      if (only !== 'zookeeper') await ensemble.start().then(() => ensemble.untilServing())

      // The backup's deleted topics come back empty. No broker has their messages, so the plan asks for their leaders.
      const deleted = inBackup.filter(topic => !topics.has(topic))
      const accept = deleted.length > 0 ? ['--accept', 'unknown-kafka-leaders', '--reason', 'deleted'] : []
      const args = [backup, '--only', only, '--kafka-brokers', brokers, '--keep-kafka-messages', ...accept]
      if (isSaved) {
        const plan = await succeeds(operator, 'restore', ...args, '--plan', '--out', `${backup}.json`)
        expect(unwrap(plan)).toMatch(/Broker 2 on \S+ is stopped\. Its log.dirs are \/var\/lib\/kafka\./)
      }
      await succeeds(operator, 'restore', ...(isSaved ? [`${backup}.json`] : args), '--confirm', 'lab')
      if (round.seed === repeatedSeed)
        await succeeds(
          operator,
          'restore',
          ...args,
          ...(only === 'zookeeper' ? [] : ['--how', 'mirror']),
          '--confirm',
          'lab',
        )
      await kafka.start()

      const names = [...topics.keys()]
      const answers = await kafka.run(
        ...deleted.map(topic => `delete:${topic}`),
        ...names.flatMap(topic => [write(topic, 4), `in-sync:${topic}`]),
        ...names.map(topic => `read:${topic}`),
      )
      const read = answers.slice(-names.length).map((texts, at) => [names[at], texts.split(' ').sort()])
      expect(read).toEqual([...topics].map(([topic, { acknowledged }]) => [topic, acknowledged.toSorted()]))
    },
  )
})
