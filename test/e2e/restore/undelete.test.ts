// @module-tag extended
// A `deleteall` below real Kafka, Solr and BookKeeper. The operator types only what `backup diff` prints.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { startBookies } from '../../lab/applications/bookkeeper.ts'
import { startKafka } from '../../lab/applications/kafka.ts'
import { solrHome, startSolr } from '../../lab/applications/solr.ts'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { zkCli } from '../../lab/ensemble/layout.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, type Site, succeeds } from '../helpers/ensemble-site.ts'
import { confirm, unwrap } from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'
import { suggestionsIn } from '../helpers/suggestions.ts'

const snapCount = 100

describe(
  'a deleted subtree comes back with all that was written after the backup',
  unless(labUnavailable({ s3: false })),
  () => {
    let site: Site
    let ensemble: Ensemble
    let operator: Operator

    beforeAll(async () => {
      site = await openSite(3)
      ensemble = await startEnsemble(site.lab, ['zk1'], { version: '3.9.7', settings: [`snapCount=${snapCount}`] })
      operator = await site.operatorFor('zk1')
    })
    afterAll(() => site?.close())

    const client = () => zkCli(ensemble.layout, site.lab.node('zk1'))
    const listSnapshots = () => onNode(site.lab, 'zk1', 'ls /var/lib/zookeeper/version-2/snapshot.*')

    async function deleteAndSnapshot(path: string): Promise<void> {
      await onNode(site.lab, 'zk1', `${client()} deleteall ${path}`)
      const before = await listSnapshots()
      await onNode(site.lab, 'zk1', `yes 'set / noise' | head -${snapCount + 10} | ${client()} >/dev/null 2>&1`)
      await expect.poll(listSnapshots, { timeout: 30_000 }).not.toBe(before)
    }

    /** Types the first advice of `backup diff`, and stops the application if dcosctl says so. Returns the plan. */
    async function followAdvice(stopApplication: () => Promise<void>): Promise<string> {
      const { stderr: diff } = await operator.dcosctl(['backup', 'diff', 'latest'])
      const [, ...args] = suggestionsIn(diff.split('\n'))[0]?.command?.split(' ') ?? []
      expect(args, diff).toContain('--undelete')

      if ((await operator.dcosctl(args)).stderr.includes(' runs on the data ')) await stopApplication()
      // The lab's Solr has no address at which dcosctl could ask it.
      const [stopped] = /--accept \w+-is-stopped/.exec((await operator.dcosctl(args)).stderr) ?? []
      if (stopped) args.push(...stopped.split(' '), '--reason', 'stopped by hand')

      const plan = await succeeds(operator, ...args)
      await succeeds(operator, ...args.filter(arg => arg !== '--plan'), ...confirm)
      return unwrap(plan)
    }

    test('below BookKeeper', async () => {
      const bookies = await startBookies(ensemble, ['zk2', 'zk3'])
      await bookies.stop()
      await bookies.start(['gcWaitTime=600000'])
      const [saved = '', expired = ''] = await bookies.run('write', 'write')
      await succeeds(operator, 'backup')
      const newer = await bookies.run('write', 'write', 'write')
      await bookies.run(`delete:${expired}`)
      await deleteAndSnapshot('/ledgers/00')

      expect(await followAdvice(() => bookies.stop())).toMatch(/lists 4 ledgers again .* may have deleted their files/)

      const kept = [saved, ...newer]
      const [next, gone, ...answers] = await bookies.run('write', ...[expired, ...kept].map(id => `read:${id}`))
      expect(answers).toEqual(kept.map(() => 'whole'))
      expect(gone).toContain('NoSuchLedger')
      expect(Number(next)).toBeGreaterThan(Number(newer.at(-1)))
      await bookies.stop()
    })

    test('below Kafka', async () => {
      const kafka = await startKafka(ensemble, ['zk2', 'zk3'])
      await kafka.run('create:orders:1,2', 'create:retired:1,2')
      const producer = await kafka.startProducer('orders')
      await succeeds(operator, 'backup')
      await kafka.run('create:later:2,1', 'send:later:0:newer', 'delete:retired')
      await deleteAndSnapshot('/kafka/brokers/topics')
      const { acknowledged } = await producer.stop()

      await followAdvice(() => kafka.stop())
      await kafka.start()

      const [topics, orders = '', later] = await kafka.run('topics', 'read:orders', 'read:later')
      expect(topics).not.toContain('retired')
      expect(new Set(orders.split(' ')).size).toBeGreaterThanOrEqual(acknowledged)
      expect(later).toBe('newer')
      await kafka.stop()
    })

    test('below Solr, which deletes its cores if it runs meanwhile', async () => {
      const solr = await startSolr(ensemble, 'zk2')
      const listCores = () => onNode(site.lab, 'zk2', `ls ${solrHome}`)
      await solr.create('old')
      await succeeds(operator, 'backup')
      await solr.create('new')
      await solr.stop()
      await deleteAndSnapshot('/solr/collections')

      await followAdvice(() => solr.stop())
      await solr.start()

      const counts = () => Promise.all(['old', 'new'].map(name => solr.count(name))).catch(String)
      await expect.poll(counts, { timeout: 90_000, interval: 1000 }).toEqual([1, 1])

      await deleteAndSnapshot('/solr/collections')
      await expect.poll(listCores, { timeout: 60_000, interval: 1000 }).not.toContain('_replica_')

      expect(await followAdvice(() => solr.stop())).toMatch(/2 cores again \(new_\w+, old_\w+\).* may have deleted/)
    })
  },
)
