// What a restore writes for Kafka, and what it refuses.
import { describe, expect, test } from 'vitest'
import type { ApplicationsAssessment } from '../../../../../src/operations/restore/applications/assess.ts'
import { parseKafkaReplicaReport } from '../../../../../src/operations/restore/applications/kafka/replica-report.ts'
import {
  assess,
  backup,
  change,
  clusterId,
  empty,
  listedAtSeconds,
  listOfBroker1,
  listOfBroker2,
  move,
  ordersId,
  type Restore,
  refusalOf,
  replicaList,
  running,
  stopped,
} from './recordings.ts'

const topics = '/kafka/brokers/topics'
const state = (topic: string, partition: number) => `${topics}/${topic}/partitions/${partition}/state`
const written = ({ edits }: ApplicationsAssessment, path: string): unknown =>
  JSON.parse(edits?.set.find(edit => edit.path === path)?.data ?? 'null')

const retention = 'shorter-kafka-retention'
const whileStopped = { live: [stopped], accept: [retention] } satisfies Restore
const afterLoss = { live: [empty], accept: ['kafka-is-stopped', retention], replicas: replicaList } satisfies Restore
const whole = { root: '/', mode: 'whole', from: change(backup, { '/ch': null }) } as const
const onlyKafka = (tree: typeof stopped) => change(tree, { '/ch': null })

describe('running brokers', () => {
  test.for(['/', '/kafka', topics, `${topics}/orders`, '/kafka/config', '/kafka/feature'])('refuse %s', root => {
    const refusal = refusalOf({ live: [running], root })

    expect(refusal).toContain('Kafka runs on the data in /kafka: broker 2 on 127.0.0.1:29092.')
    expect(refusal).toContain('--accept running-kafka')
  })

  test.for(['', '/dcos-service-kafka', '/a/brokers/b'])('are found below "%s"', root => {
    const [from, live] = [move(backup, '/kafka', root), move(running, '/kafka', root)]

    expect(refusalOf({ from, live: [live], root: `${root}/brokers` })).toContain(`on the data in ${root || '/'}:`)
    expect(assess({ from, live: [live], root: `${root}/solr` })).toMatchObject({ notes: [], stoppedApps: [] })
  })

  test('refuse a whole restore, also if the backup lacks Kafka, or only one member knows them', () => {
    expect(refusalOf({ ...whole, from: empty, live: [running] })).toContain('broker 2')
    expect(refusalOf({ ...whole, live: [stopped, running] })).toContain('broker 2')
  })

  test('do not refuse a merge that changes only other znodes', () => {
    const merge = { live: [running], root: '/', mode: 'merge' } as const

    expect(assess({ ...merge, changedPaths: ['/solr/config'] }).stoppedApps).toEqual([])
    expect(refusalOf({ ...merge, changedPaths: [`${topics}/orders`] })).toContain('broker 2')
  })

  test('can be accepted, and then no gate waits for them', () => {
    const found = assess({ live: [running], accept: ['running-kafka', retention, 'kraft-migration'] })

    expect(found.accepted.map(({ what }) => what)).toEqual(['running-kafka', retention])
    expect(found.stoppedApps).toEqual([])
  })

  test('count if their znodes are unreadable', () => {
    const hidden = new Map(stopped).set('/kafka/brokers/ids/7', {
      bytes: undefined,
      text: undefined,
      isEphemeral: false,
      mtimeMs: 0,
    })

    expect(refusalOf({ live: [hidden] })).toContain('broker 7')
  })
})

describe('with the live tree', () => {
  test('ids and the epoch move past the live ones, and live topics are not written', () => {
    const found = assess(whileStopped)

    expect(written(found, '/kafka/controller_epoch')).toBe(1002)
    expect(written(found, '/kafka/latest_producer_id_block')).toMatchObject({ block_end: '1001999' })
    expect(found.edits?.set).toHaveLength(2)
    expect(found.edits?.keep).toEqual(expect.arrayContaining([`${topics}/orders`, `${topics}/audit`]))
    expect(found.text).toContain("the next producer id moves from the backup's 1000 to 1002000, past the live 2000")
    expect(found.stoppedApps).toMatchObject([
      { startCounters: [{ path: '/kafka/controller_epoch', values: [2, 1002] }] },
    ])
  })

  test('a whole restore copies the live leaders and partitions, keeps the offsets, and names the lost topic', () => {
    const found = assess({ ...whileStopped, ...whole, live: [onlyKafka(stopped)] })

    for (const path of [state('orders', 0), state('orders', 2), state('__consumer_offsets', 0)])
      expect(written(found, path)).toMatchObject({ leader: 2, leader_epoch: 1, isr: [2] })
    expect(written(found, `${topics}/orders`)).toMatchObject({ partitions: { 2: [1, 2] } })
    expect(written(found, '/kafka/config/topics/__consumer_offsets')).toHaveProperty(['config', 'segment.bytes'])
    expect(found.text).toContain('loses 1 topic that the backup lacks: later.')
    expect(assess(whileStopped).text).not.toContain('loses')
  })

  test('a topic whose znodes were deleted needs the list of replicas', () => {
    const live = [change(stopped, { [`${topics}/orders`]: null })]
    const restore = { live, root: `${topics}/orders`, mode: 'merge', changedPaths: [`${topics}/orders`] } as const

    expect(refusalOf(restore)).toMatch(/2 partitions of Kafka in \/kafka \(orders-0, orders-1\).*--kafka-replicas/s)
    const found = assess({ ...restore, replicas: replicaList })
    expect(written(found, state('orders', 0))).toMatchObject({ leader: 2, isr: [2], controller_epoch: 2 })
    expect(found.edits?.set.filter(({ path }) => !path.startsWith(`${topics}/orders`))).toEqual([])
  })

  test.for([
    ['is older than the backup', [change(stopped, { '/kafka/controller_epoch': '0' })]],
    ['differs between the members', [stopped, change(stopped, { [state('orders', 0)]: ['[2]', '[1]'] })]],
    ['has a damaged state', [change(stopped, { [state('orders', 0)]: '{' })]],
    ['has the topic under another id', [change(stopped, { [`${topics}/orders`]: [ordersId, 'other'] })]],
  ] as const)('its leaders are not taken if it %s', ([, live]) => {
    expect(refusalOf({ ...whileStopped, live })).toMatch(/orders-0.*--kafka-replicas/s)
  })

  test('a state that has gone back behind the backup is not taken', () => {
    const from = change(backup, { [state('orders', 0)]: ['"leader_epoch":0', '"leader_epoch":5'] })

    expect(refusalOf({ ...whileStopped, from })).toContain('1 partition of Kafka in /kafka (orders-0)')
  })

  test('of two ids of a topic, the one on the disks stays', () => {
    const restore = { ...whileStopped, live: [change(stopped, { [`${topics}/orders`]: [ordersId, 'other'] })] }

    expect(written(assess({ ...restore, replicas: replicaList }), `${topics}/orders`)).toMatchObject({
      topic_id: ordersId,
    })
    expect(
      written(assess({ ...restore, replicas: replicaList.replaceAll(ordersId, 'other') }), `${topics}/orders`),
    ).toMatchObject({ topic_id: 'other' })
  })
})

describe('with --kafka-brokers', () => {
  function seen(list: string, { timeMs = listedAtSeconds * 1000, changedMs = listedAtSeconds * 1000 } = {}): Restore {
    const kafkaLogDirReports = parseKafkaReplicaReport(list).map(report => ({
      ...report,
      timeMs,
      source: { host: `k${report.brokerId}`, path: '/data', changedMs },
    }))
    return { live: [empty], accept: [retention], options: { kafkaLogDirReports } }
  }

  test('it is offered before the list', () => {
    expect(refusalOf({ live: [empty] })).toMatch(/--kafka-brokers.*--kafka-replicas/s)
  })

  test("nobody is asked whether Kafka is stopped, once all of the backup's brokers were seen", () => {
    expect(assess(seen(replicaList)).text).toContain('Broker 2 on k2 is stopped. Its log.dirs are /data.')
    expect(refusalOf(seen(listOfBroker1))).toMatch(/Is Kafka stopped.*missing to --kafka-brokers/s)
    expect(refusalOf({ ...afterLoss, accept: [retention] })).toContain('Is Kafka stopped')
    expect(
      refusalOf({
        live: [empty],
        from: change(backup, { '/kafka/brokers/ids/1': null, '/kafka/brokers/ids/2': null }),
      }),
    ).toContain('Is Kafka stopped')
  })

  test('a later plan writes the same, unless a broker has run since', () => {
    const laterMs = (listedAtSeconds + 30) * 1000
    const { edits } = assess(seen(replicaList))

    expect(assess(seen(replicaList, { timeMs: laterMs })).edits).toEqual(edits)
    expect(
      written(assess(seen(replicaList, { timeMs: laterMs, changedMs: laterMs })), '/kafka/latest_producer_id_block'),
    ).toMatchObject({ block_start: '1630000000' })
  })

  test("a host that has only another cluster's data is refused", () => {
    expect(refusalOf(seen(`${replicaList}broker 3 cluster other time 1\ndone\n`))).toContain(
      'The listed brokers on k3 have the cluster id other',
    )
  })
})

describe('after a total loss', () => {
  test.for([[[empty]], [[]]] as const)('the operator is asked, and told how to find the leaders', ([live]) => {
    const refusal = refusalOf({ ...whole, live })

    expect(refusal).toMatch(/Is Kafka stopped\?.*broker 1 on 127.0.0.1:29091, broker 2/)
    for (const advice of ['kafka-is-stopped', 'inspect kafka-script', '--keep-kafka-messages', '--reason'])
      expect(refusal).toContain(advice)
  })

  test('the broker with all messages leads alone, in a new epoch, also of partitions that the backup lacks', () => {
    const found = assess(afterLoss)

    for (const path of [state('orders', 0), state('orders', 2), state('audit', 0), state('__consumer_offsets', 0)])
      expect(written(found, path)).toEqual({
        controller_epoch: 1001,
        leader: 2,
        version: 1,
        leader_epoch: 1001,
        isr: [2],
      })
    expect(written(found, `${topics}/orders`)).toMatchObject({ topic_id: ordersId, partitions: { 2: [1, 2] } })
    expect(written(found, `${topics}/__consumer_offsets`)).toMatchObject({ topic_id: '8cBqbWFHRsC_hxAvoGuz-A' })
    expect(written(found, '/kafka/config/topics/__consumer_offsets')).toMatchObject({
      config: { 'cleanup.policy': 'compact' },
    })
  })

  test('a topic that only the disks have is rebuilt, and loses no message', () => {
    const found = assess(afterLoss)

    const [, id] = /later-0 id (\S+)/.exec(replicaList) ?? []
    expect(written(found, `${topics}/later`)).toMatchObject({ topic_id: id, partitions: { 0: [1, 2] } })
    expect(written(found, state('later', 0))).toMatchObject({ leader_epoch: expect.any(Number) })
    expect(written(found, '/kafka/config/topics/later')).toMatchObject({
      config: { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' },
    })
    expect(found.text).not.toContain('loses')
  })

  test('such a topic is refused if it has two ids, or if the list lacks a partition', () => {
    const twoIds = replicaList.replace(/later-0 id \S+/, 'later-0 id other')

    expect(refusalOf({ ...afterLoss, replicas: twoIds })).toContain('id other: later-0 on broker 1')
    expect(refusalOf({ ...afterLoss, replicas: replicaList.replaceAll('later-0', 'later-1') })).toMatch(
      /No listed broker has .*later-0/,
    )
  })

  test('producer ids move by a stated margin, which grows for a later restore of the same backup', () => {
    const later = replicaList.replaceAll(`${listedAtSeconds}`, `${listedAtSeconds + 10}`)

    expect(assess(afterLoss).text).toContain("from the backup's 1000 to 1600001000, a margin of 1600000000")
    expect(written(assess({ ...afterLoss, replicas: later }), '/kafka/latest_producer_id_block')).toMatchObject({
      block_start: '1610000000',
      block_end: '1610000999',
    })
  })

  test("no epoch is raised with the backup's leaders", () => {
    const found = assess({ live: [empty], accept: [...afterLoss.accept, 'unknown-kafka-leaders'] })

    expect(found.edits?.set.map(({ path }) => path)).toEqual([
      '/kafka/controller_epoch',
      '/kafka/latest_producer_id_block',
    ])
  })

  test.for([
    ['a broker', listOfBroker1],
    ['a disk', replicaList.replace(/orders-0 .* end 7\n/, '')],
  ] as const)('a list that lacks %s is refused', ([, replicas]) => {
    expect(refusalOf({ ...afterLoss, replicas })).toMatch(/lacks the replicas on broker 2.*orders-0/)
    expect(
      written(
        assess({ ...afterLoss, replicas, accept: [...afterLoss.accept, 'missing-kafka-replicas'] }),
        state('orders', 0),
      ),
    ).toMatchObject({ leader: 1 })
  })

  test('a partition that was moved stays where it is, if its old broker is listed too', () => {
    const moved = listOfBroker1 + listOfBroker2.replace('broker 2', 'broker 3')
    const emptied = `broker 2 cluster ${clusterId} time ${listedAtSeconds}\ndone\n`

    expect(refusalOf({ ...afterLoss, replicas: moved })).toContain('lacks the replicas on broker 2')
    const found = assess({ ...afterLoss, replicas: moved + emptied })
    expect(written(found, `${topics}/audit`)).toMatchObject({ partitions: { 0: [1, 3] } })
    expect(written(found, state('audit', 0))).toMatchObject({ leader: 3, isr: [3] })
  })

  test('a topic that was created again gets the id and the partitions of the disks', () => {
    const replicas = replicaList.replaceAll(/orders-[12] .*\n/g, '').replaceAll(ordersId, 'again')
    const found = assess({ ...afterLoss, replicas })

    expect(written(found, `${topics}/orders`)).toMatchObject({ topic_id: 'again', partitions: { 0: [1, 2] } })
    expect(found.edits?.leaveOut).toEqual([`${topics}/orders/partitions/1`])
  })

  test('the list of another cluster does not count', () => {
    const other = listOfBroker2.replace(clusterId, 'other')

    expect(refusalOf({ ...afterLoss, replicas: listOfBroker1 + other })).toContain('lacks the replicas on broker 2')
    expect(refusalOf({ ...afterLoss, replicas: other })).toContain(`id other, but the restored Kafka has ${clusterId}`)
  })

  test('a backup of what a broker wrote into the empty ZooKeeper is refused', () => {
    const from = change(empty, {
      '/kafka/brokers/ids': '',
      '/kafka/brokers/topics': '',
      '/kafka/cluster/id': '{"version":"1","id":"new"}',
    })

    expect(refusalOf({ ...afterLoss, from, live: [from] })).toMatch(/restored Kafka has new\..*choose an older one/s)
  })

  test.for([
    [{ options: { backupTimeMs: (listedAtSeconds + 5) * 1000 } }, 'before the backup'],
    [{ options: { nowMs: (listedAtSeconds + 90_000) * 1000 } }, 'more than a day ago'],
    [
      { live: [stopped], replicas: replicaList.replaceAll(`${listedAtSeconds}`, `${listedAtSeconds - 599}`) },
      'last change',
    ],
  ] as const)('an old list is refused: %#', ([more, message]) => {
    expect(refusalOf({ ...afterLoss, ...more })).toContain(message)
  })

  test('the new cluster id of a broker that was started meanwhile must be replaced', () => {
    const live = [change(stopped, { '/kafka/cluster/id': [clusterId, 'new'] })]

    expect(refusalOf({ ...afterLoss, live, mode: 'merge' })).toContain('--only path:/kafka --how overwrite')
    expect(refusalOf({ live })).toContain('Is Kafka stopped?')
    expect(assess({ ...afterLoss, live }).text).toContain(`gets the cluster id ${clusterId} in place of new.`)
  })

  test('topics are not restored without the rest', () => {
    expect(refusalOf({ ...afterLoss, root: topics })).toContain('restore all of it:  --only path:/kafka')
    const live = [change(stopped, { '/kafka/latest_producer_id_block': null })]
    expect(refusalOf({ ...whileStopped, live, root: topics })).toContain('restore all of it')
    expect(refusalOf({ ...whileStopped, root: state('orders', 0) })).toContain(`--only path:${topics}/orders`)
  })
})

describe('settings', () => {
  const audit = '/kafka/config/topics/audit'
  const config = (values: object) => JSON.stringify({ version: 1, config: values })
  const between = (now: object, then: object): Restore => ({
    from: change(backup, { [audit]: config(then) }),
    live: [change(stopped, { [audit]: config(now) })],
  })

  test.for([
    [{ 'retention.ms': '-1' }, { 'retention.ms': '5' }],
    [{ 'retention.ms': '10' }, { 'retention.ms': '9' }],
    [{ 'retention.ms': '10' }, {}],
    [{}, { 'retention.bytes': '10' }],
    [{ 'cleanup.policy': 'compact' }, {}],
    [{}, { 'cleanup.policy': 'compact,delete' }],
  ] as const)('going from %o to %o needs an acceptance, unless the messages are kept', ([now, then]) => {
    expect(refusalOf(between(now, then))).toContain(`--accept ${retention}`)
    expect(written(assess({ ...between(now, then), options: { keepsKafkaMessages: true } }), audit)).toEqual({
      version: 1,
      config: now,
    })
  })

  test.for([
    [{ 'retention.ms': '9' }, { 'retention.ms': '10' }, 'retention.ms from 9 to 10'],
    [{}, { 'retention.ms': '-1' }, 'retention.ms from the default to -1'],
    [{ 'min.insync.replicas': '2' }, {}, 'min.insync.replicas from 2 to the default'],
  ] as const)('going from %o to %o is only named', ([now, then, message]) => {
    expect(assess(between(now, then)).text).toContain(`go back: audit: ${message}.`)
  })

  test("the brokers' retention counts too, and their other values are never shown", () => {
    const path = '/kafka/config/brokers/<default>'
    const live = [change(stopped, { [path]: config({ 'log.retention.ms': '-1', 'ssl.key.password': 'hunter2' }) })]
    const restore = { live, mode: 'mirror', options: { keepsKafkaMessages: true } } as const

    expect(refusalOf(restore)).toContain('log.retention.ms from -1 to the default')
    const found = assess({ ...restore, accept: [retention] })
    expect(found.text).toContain('go back: config/brokers/<default>.')
    expect(JSON.stringify(found)).not.toContain('hunter2')
  })

  test.for([
    ['with its topic', { [audit]: null, [`${topics}/audit`]: null }],
    ['alone', { [audit]: null }],
  ] as const)('a retention that was lost %s needs a decision, also if only it is restored', ([, lost]) => {
    const from = change(backup, { [audit]: config({}) })
    const restore: Restore = { from, live: [change(stopped, lost)], root: audit, mode: 'merge', changedPaths: [audit] }

    expect(refusalOf(restore)).toMatch(/lost the retention of 1 topic \(audit\).*--keep-kafka-messages/s)
    expect(written(assess({ ...restore, options: { keepsKafkaMessages: true } }), audit)).toMatchObject({
      config: { 'retention.ms': '-1' },
    })
  })

  test('a topic whose settings are lost too is told to get them first', () => {
    const root = `${topics}/audit`
    const live = change(stopped, { [audit]: null, [root]: null })
    const restore = { root, replicas: replicaList }

    expect(refusalOf({ ...restore, live: [live] })).toContain(`:  --only path:${audit} --keep-kafka-messages`)
    expect(assess({ live: [live], root: audit, options: { keepsKafkaMessages: true } }).text).toContain(
      `restore --only path:${root} before you start the brokers`,
    )
    expect(assess(whileStopped).text).not.toContain('before you start')
    expect(assess({ ...restore, live: [change(live, { [audit]: config({ 'retention.ms': '-1' }) })] }).text).toContain(
      'broker 2 leads audit-0',
    )
  })

  test('a lost retention needs an acceptance, or becomes unlimited', () => {
    const restore = { ...afterLoss, accept: ['kafka-is-stopped'] }

    expect(refusalOf(restore)).toContain('has lost the retention of 2 topics (audit, orders)')
    expect(written(assess({ ...restore, options: { keepsKafkaMessages: true } }), audit)).toMatchObject({
      config: { 'retention.ms': '-1', 'retention.bytes': '-1', 'segment.bytes': '200' },
    })
  })
})

test('--exact writes the bytes of the backup, and still refuses running brokers and a shorter retention', () => {
  const options = { isExact: true }

  expect(assess({ ...whileStopped, options })).toMatchObject({
    edits: undefined,
    text: expect.stringContaining('exact'),
  })
  expect(refusalOf({ live: [running], options })).toContain('running-kafka')
  expect(refusalOf({ live: [stopped], options })).toContain(retention)
})

test('a deletion that was pending in the backup is not carried out again', () => {
  const pending = '/kafka/admin/delete_topics/orders'

  expect(assess({ ...whileStopped, from: change(backup, { [pending]: '' }) }).edits?.leaveOut).toEqual([pending])
})

test('a migration to KRaft needs an acceptance', () => {
  expect(refusalOf({ ...whileStopped, live: [change(stopped, { '/kafka/migration': '{}' })] })).toContain(
    'kraft-migration',
  )
})

test('a copy at a path that nobody uses is exact', () => {
  const found = assess({ from: move(backup, '/kafka', '/copy'), live: [running], root: '/copy', isToOtherPath: true })

  expect(found).toMatchObject({ edits: undefined, stoppedApps: [], text: expect.stringContaining('an exact copy') })
})

test('thousands of partitions get their leaders, and the notes stay short', () => {
  const names = Array.from({ length: 500 }, (_, at) => `t${at}`)
  const numbers = [0, 1, 2, 3, 4, 5, 6, 7]
  const assignment = JSON.stringify({ topic_id: 'id', partitions: Object.fromEntries(numbers.map(at => [at, [1, 2]])) })
  const from = change(backup, Object.fromEntries(names.map(name => [`${topics}/${name}`, assignment])))
  const more = (broker: number) =>
    names.flatMap(name => numbers.map(at => `${name}-${at} id id epoch 0 end ${(at + broker) % 2}\n`)).join('')
  const replicas = [listOfBroker1, listOfBroker2]
    .map((list, at) => list.replace('done', `${more(at + 1)}done`))
    .join('')

  const found = assess({ ...afterLoss, from, replicas })

  expect([6, 7].map(at => written(found, state('t499', at)))).toMatchObject([{ isr: [1] }, { isr: [2] }])
  expect(found.text).toContain('new leader epochs for 4006 partitions')
  expect(found.text.length).toBeLessThan(3000)
})
