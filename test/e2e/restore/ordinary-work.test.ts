// @module-tag extended
// Real Kafka, Solr, ClickHouse and BookKeeper share one ZooKeeper. Their ordinary work makes no backup suspect, and the
// loss of one of them does.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Bookies, startBookies } from '../../lab/applications/bookkeeper.ts'
import { type Clickhouse, startClickhouse } from '../../lab/applications/clickhouse.ts'
import { type Kafka, kafkaLogDir, startKafka } from '../../lab/applications/kafka.ts'
import { type Solr, startSolr } from '../../lab/applications/solr.ts'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { zkCli } from '../../lab/ensemble/layout.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, type Site } from '../helpers/ensemble-site.ts'
import { confirm, unwrap } from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'

describe('applications on one ZooKeeper', { ...unless(labUnavailable({ s3: false })), timeout: 1_800_000 }, () => {
  let site: Site
  let ensemble: Ensemble
  let operator: Operator
  let kafka: Kafka
  let solr: Solr
  let clickhouse: Clickhouse
  let bookies: Bookies

  beforeAll(async () => {
    site = await openSite(3)
    ensemble = await startEnsemble(site.lab, ['zk1'], { version: '3.8.6' })
    ;[operator, clickhouse, bookies] = await Promise.all([
      site.operatorFor('zk1'),
      startClickhouse(ensemble, 'zk1'),
      startBookies(ensemble, ['zk2', 'zk3']),
    ])
    kafka = await startKafka(ensemble, ['zk2'])
    solr = await startSolr(ensemble, 'zk3')
  }, 900_000)
  afterAll(() => site?.close())

  async function say(expectedExit: number, ...args: readonly string[]): Promise<string> {
    const { exit, stdout, stderr } = await operator.dcosctl(args, { timeout: 240 })
    expect(exit, stdout + stderr).toBe(expectedExit)
    return unwrap(stdout + stderr)
  }

  async function expectGoodBackup(...flags: readonly string[]): Promise<void> {
    expect(await say(0, 'backup', '--quiet', ...flags)).not.toContain('doubtful')
  }

  const deleteAll = (path: string) =>
    onNode(site.lab, 'zk1', `${zkCli(ensemble.layout, site.lab.node('zk1'))} deleteall ${path}`)
  const partitions = (count: number) => ':1'.repeat(count)
  const countParts = () =>
    clickhouse.query("select count() from system.zookeeper where path = '/ch/t/replicas/r1/parts'")

  test('ClickHouse merges 1,000 parts into 100, and ledgers expire', async () => {
    const settings = 'old_parts_lifetime = 1, cleanup_delay_period = 1, replicated_deduplication_window = 10'
    await clickhouse.query(
      `create table t (day UInt8, n UInt64) engine ReplicatedMergeTree('/ch/t', 'r1') partition by day order by n settings ${settings}`,
    )
    await clickhouse.query('system stop merges t')
    for (let row = 0; row < 10; row++) await clickhouse.query(`insert into t select number, ${row} from numbers(100)`)
    const ledgers = await bookies.run(...Array(100).fill('write'))
    expect(await countParts()).toBe('1000')
    await expectGoodBackup()

    await bookies.run(...ledgers.map(id => `delete:${id}`))
    await clickhouse.query('system start merges t')
    await clickhouse.query('optimize table t final')
    await expect.poll(countParts, { timeout: 300_000, interval: 1000 }).toBe('100')

    await say(0, 'check', 'znodes-lost')
    await expectGoodBackup()
  })

  test('none of 30 backups is suspect or doubtful', async () => {
    await kafka.run(`create:orders${partitions(6)}`)
    for (const name of ['a', 'b', 'c']) await solr.create(name)
    let ledgers: readonly string[] = []

    // Each makes something, and removes it again three backups later. The clients of Kafka and BookKeeper start slowly.
    const work: readonly ((turn: number) => Promise<unknown>)[] = [
      turn => kafka.run(`create:t${turn}${partitions(2)}`, `set:orders:retention.ms:${9e8 + turn}`, 'fill:orders:m:50'),
      turn => solr.create(`c${turn}`),
      async () => (ledgers = await bookies.run(...Array(20).fill('write'))),
      turn => kafka.run(`delete:t${turn}`),
      turn => solr.delete(`c${turn}`),
      () => bookies.run(...ledgers.map(id => `delete:${id}`)),
    ]
    for (let round = 0; round < 30; round++) {
      const change =
        round % 4 === 3
          ? 'optimize table t partition 1 final'
          : `insert into t select number, ${round + 10} from numbers(20)`
      await Promise.all([clickhouse.query(change), work[round % work.length]?.(Math.floor(round / work.length))])
      await expectGoodBackup(...(round % 5 === 4 ? ['--way', 'api'] : []))
    }
    await say(0, 'check', 'znodes-lost')
  })

  test('/kafka vanishes beside them, and a copy of it hides nothing', async () => {
    await Promise.all([kafka.kill(), bookies.stop()])
    await expectGoodBackup()
    const full = operator.runs().at(-1) ?? ''
    await deleteAll('/kafka')
    const advice = `has no /kafka, which Kafka had in ${full}.*restore --only path:/kafka --undelete`

    expect(await say(3, 'check', 'znodes-lost')).toMatch(new RegExp(advice))
    expect(await say(3, 'backup', '--quiet')).toMatch(new RegExp(advice))

    await say(0, 'restore', full, '--only', 'path:/kafka', '--into', '/copy', ...confirm)
    await say(3, 'check', 'backup-shrunk')
    await say(3, 'backup', '--quiet')
    await say(0, 'backup', '--quiet', '--accept', 'loss', '--reason', 'a test')
    await deleteAll('/copy')
    await expectGoodBackup()
  })

  test('Kafka without a chroot drops its largest topic', async () => {
    await onNode(site.lab, 'zk2', `rm -rf ${kafkaLogDir}`)
    kafka = await startKafka(ensemble, ['zk2'], '')
    await kafka.run('create:small:1', `create:large${partitions(60)}`)
    await expectGoodBackup()

    await kafka.run('delete:large')

    await say(0, 'check', 'znodes-lost')
    expect(await say(0, 'backup', '--quiet')).toMatch(/is doubtful: it has \d+ znodes in Kafka at \/, down from/)
    await expectGoodBackup()
  })
})
