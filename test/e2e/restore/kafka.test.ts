// @module-tag extended
// @module-tag rounds
// Real Kafka and ClickHouse on an ensemble. The operator does only what dcosctl prints, and then every message that
// Kafka has acknowledged is read.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { shellQuote } from '../../../src/base/text/shell-quote.ts'
import { clickhouseDataDir, startClickhouse } from '../../lab/applications/clickhouse.ts'
import { type Kafka, kafkaLogDir, startKafka } from '../../lab/applications/kafka.ts'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { home, zkCli } from '../../lab/ensemble/layout.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { chooseRounds } from '../../utils/sampling.ts'
import { openSite, type Site, succeeds } from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'
import { suggestionsIn } from '../helpers/suggestions.ts'

const members = ['zk1', 'zk2', 'zk3']
const unwrap = (text: string) => text.replaceAll(/\s+/g, ' ')

describe('applications on an ensemble', unless(labUnavailable({ s3: false })), () => {
  let site: Site
  let ensemble: Ensemble
  let kafka: Kafka
  let operator: Operator
  /** The messages that Kafka has acknowledged, by topic. */
  const acknowledged = new Map<string, string[]>()

  beforeAll(async () => {
    site = await openSite(5)
    ensemble = await startEnsemble(site.lab, members, { version: '3.8.6' })
    ;[kafka, operator] = await Promise.all([startKafka(ensemble, ['zk4', 'zk5']), site.operatorFor('zk1')])
  })
  afterAll(() => site?.close())

  let sentCount = 0
  /** Runs commands of the client. `send:TOPIC:PARTITION[:AGE_DAYS]` gets a text of its own. */
  async function use(...commands: readonly string[]): Promise<readonly string[]> {
    const words = commands.map(command => command.split(':'))
    const sends = words.filter(([verb]) => verb === 'send')
    for (const send of sends) send.splice(3, 0, `m${++sentCount}`)
    const answers = await kafka.run(...words.map(each => each.join(':')))
    for (const [, topic = '', , text = ''] of sends) acknowledged.set(topic, [...(acknowledged.get(topic) ?? []), text])
    return answers
  }

  async function expectEveryMessage(): Promise<void> {
    const topics = [...acknowledged.keys()]
    const answers = await kafka.run(...topics.map(topic => `in-sync:${topic}`), ...topics.map(topic => `read:${topic}`))
    const read = topics.map((topic, at) => [topic, answers[topics.length + at]?.split(' ').sort()])
    expect(read).toEqual(topics.map(topic => [topic, acknowledged.get(topic)?.toSorted()]))
  }

  async function backUp(): Promise<string> {
    await succeeds(operator, 'backup')
    return operator.runs().at(-1) ?? ''
  }

  /** Types a line in the operator's shell. */
  async function typeInShell(line: string): Promise<void> {
    const through = ['bash', '-o', 'pipefail', '-c', `dcosctl() { "$0" "$@"; }; ${line}`]
    expect(await operator.dcosctl([], { through })).toMatchObject({ exit: 0 })
  }

  /** Follows the first advice for each refusal, until the restore runs. Returns the refusals, the plan and the report. */
  async function restoreAsAdvised(args: readonly string[], stopKafka: () => Promise<void>) {
    const flags = new Set<string>()
    const refusals: string[] = []
    await typeInShell('rm -f replicas.txt')
    for (let tries = 0; tries < 12; tries++) {
      const added = [...flags].flatMap(flag => flag.replace("'…'", 'advised').split(' '))
      const { exit, stdout, stderr } = await operator.dcosctl(['restore', ...args, ...added, '--plan', '--verbose'])
      if (exit === 0) {
        const report = await succeeds(operator, 'restore', ...args, ...added, '--confirm', 'lab')
        return { refusals: unwrap(refusals.join('')), plan: unwrap(stdout), report: unwrap(report) }
      }
      expect(exit, stderr).toBe(10)
      refusals.push(stderr)
      for (const { words, command = '' } of suggestionsIn(stderr.split('\n'))) {
        // This operator makes the list by hand; kafka-brokers.test.ts takes the other way.
        if (command.startsWith('--kafka-brokers')) continue
        if (/^or\b/.test(words) && !command.includes('ssh BROKER')) continue
        if (words.startsWith('stop Kafka')) await stopKafka()
        if (command.startsWith('--reason') && ![...flags].some(flag => flag.startsWith('--accept'))) continue
        if (command.startsWith('--')) flags.add(command)
        if (!command.includes('ssh BROKER')) continue
        for (const { name } of kafka.hosts) {
          const ssh = site.lab.sshArgv(name).map(shellQuote).join(' ')
          await typeInShell(command.replace('ssh BROKER', ssh).replace('LOG_DIRS', kafkaLogDir))
        }
      }
    }
    throw new Error(`the advice leads nowhere:\n${refusals.at(-1)}`)
  }

  // The bits of the number choose the broker that falls behind, the kind of restore, and how the other broker ends.
  const rounds = Array.from({ length: chooseRounds(1, 10) }, (_, round) => ({
    round,
    stale: 1 + (round % 2),
    only: round & 2 ? 'path:/' : 'zookeeper',
    end: round & 4 ? ('stop' as const) : ('kill' as const),
  }))

  test.for(rounds)(
    'round $round: ZooKeeper is lost while broker $stale lags; $end, then --only $only',
    async ({ round, stale, only, end }) => {
      const [orders, audit, later, implicit, fresh] = ['orders', 'audit', 'later', 'implicit', 'fresh'].map(
        name => `${name}${round}`,
      )
      const good = 3 - stale
      const toAll = [0, 0, 1, 1, 2, 2].map(partition => `send:${orders}:${partition}`)
      await use(`create:${orders}:${stale},${good}:${good},${stale}`, `create:${audit}:1,2`, `send:${orders}:0`)
      const backup = await backUp()

      // A broker that starts takes a new block of producer ids, and the other one leads from now on.
      await kafka.stop([stale])
      await kafka.start([stale])
      await use(
        ...[`in-sync:${orders}`, `grow:${orders}:${stale},${good}`, ...toAll, `read:${orders}:shop`],
        ...[
          `create:${later}:1,2:2,1`,
          `set:${later}:retention.ms:-1`,
          `send:${later}:0:30`,
          `send:${later}:1`,
          `send:${implicit}:0`,
        ],
        ...[`set:${audit}:retention.ms:-1`, `send:${audit}:0:30`],
      )
      const readByGroup = acknowledged.get(orders ?? '')?.length
      await kafka.stop([stale])
      expect((await use(...toAll, `send:${later}:0`, `leaders:${orders}`)).at(-1)).toBe(`${good} ${good} ${good}`)

      if (end === 'stop') await kafka.stop([good])
      await ensemble.stop()
      for (const name of members) await onNode(site.lab, name, 'rm -rf /var/lib/zookeeper/version-2')
      // A whole restore needs no running server.
      if (only !== 'zookeeper' || end === 'stop') await ensemble.start().then(() => ensemble.untilServing())
      const { refusals, plan, report } = await restoreAsAdvised([backup, '--only', only], () => kafka.kill())

      expect(refusals).toMatch(/Is Kafka stopped\?.* broker 1 on .* broker 2 on /)
      expect(plan).toMatch(/the next producer id moves from the backup's \d+ to \d+, a margin of/)
      expect(plan).toMatch(new RegExp(`are rebuilt from the disks, .*${later}`))
      expect(report).toContain('Start the brokers')
      // The worst order: the broker that lags becomes the controller.
      await kafka.start([stale])
      await kafka.start([good])
      const answers = await use(
        ...toAll,
        `send:${later}:0`,
        `send:${implicit}:0`,
        `create:${fresh}:1,2`,
        `send:${fresh}:0`,
        `read:${orders}:shop`,
      )
      expect(answers.at(-1)?.split(' ').sort()).toEqual(
        acknowledged
          .get(orders ?? '')
          ?.slice(readByGroup)
          .sort(),
      )
      await expectEveryMessage()
    },
  )

  test('ZooKeeper still has its data: running brokers are named, and the live leaders stay', async () => {
    await use('create:pay:1,2', 'send:pay:0')
    const backup = await backUp()
    await kafka.stop([1])
    await use('send:pay:0', 'send:pay:0', 'set:pay:retention.ms:-1', 'send:pay:0:30')

    const byPath = await operator.dcosctl([
      'restore',
      backup,
      '--only',
      'path:/kafka/brokers',
      '--how',
      'mirror',
      '--plan',
    ])
    expect(byPath).toMatchObject({ exit: 10, stderr: expect.stringContaining('--accept running-kafka') })
    const { refusals, plan } = await restoreAsAdvised([backup, '--only', 'zookeeper'], () => kafka.stop())

    expect(refusals).toContain(`Kafka runs on the data in /kafka: broker 2 on ${kafka.hosts[1]?.address}:9092.`)
    expect(refusals).toContain('pay: retention.ms from -1 to the default')
    expect(plan).toContain('keeps the live leaders')
    expect(plan).toContain('past the live')
    await kafka.start([1])
    await kafka.start([2])
    await use('send:pay:0', 'send:pay:0', 'create:after:2,1', 'send:after:0')
    await expectEveryMessage()
  })

  test("one topic is deleted from ZooKeeper, which then requires a login that dcosctl doesn't have", async () => {
    await use('create:locked:1,2', 'send:locked:0')
    const backup = await backUp()
    await kafka.stop([1])
    await use('set:locked:retention.ms:-1', 'send:locked:0')
    const remove = ['brokers', 'config'].map(name => `'deleteall /kafka/${name}/topics/locked'`).join(' ')
    await onNode(site.lab, 'zk1', `printf '%s\\n' ${remove} quit | ${zkCli(ensemble.layout, site.lab.node('zk1'))}`)
    await kafka.stop([2])
    async function restartWith(script: string): Promise<void> {
      await ensemble.stop()
      for (const name of members) await onNode(site.lab, name, `${script} ${home}/conf/zoo.cfg`)
      await ensemble.start().then(() => ensemble.untilServing())
    }
    const provider = 'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider'
    await restartWith(`printf '%s\\n' ${provider} sessionRequireClientSASLAuth=true >>`)

    const { plan } = await restoreAsAdvised([backup, '--only', 'zookeeper'], () => kafka.kill())

    expect(plan).toContain('broker 2 leads')
    expect(plan).toMatch(/unlimited retention: .*locked/)
    await restartWith('sed -i /SASL/d')
    await kafka.start([1])
    await kafka.start([2])
    await use('send:locked:0')
    await expectEveryMessage()
  })

  test('ClickHouse is refused while it runs, and then until the loss of its newer parts is accepted', async () => {
    await kafka.kill()
    const clickhouse = await startClickhouse(ensemble, 'zk4')
    const insert = (day: number, rows: number) =>
      clickhouse.query(`insert into t select ${day}, number from numbers(${rows})`)
    await clickhouse.query(
      "create table t (day UInt8, n UInt64) engine ReplicatedMergeTree('/ch/t', 'r1') partition by day order by n",
    )
    await insert(1, 1000)
    const args = ['restore', await backUp(), '--only', 'path:/ch', '--how', 'mirror', '--confirm', 'lab']
    await insert(2, 100)
    async function refusal(): Promise<string> {
      const { exit, stderr } = await operator.dcosctl(args)
      expect(exit, stderr).toBe(10)
      return unwrap(stderr)
    }

    expect(await refusal()).toContain('ClickHouse runs on the data in /ch/t: replica r1 on zk4.')
    await clickhouse.stop()
    expect(await refusal()).toMatch(
      /lacks 1 newer part \(2_0_0_0\).*SYSTEM RESTORE REPLICA.*--accept lose-clickhouse-parts/,
    )
    const report = await succeeds(operator, ...args, '--accept', 'lose-clickhouse-parts', '--reason', 'test')

    await clickhouse.start()
    expect(await clickhouse.query('select count() from t')).toBe('1000')
    expect(unwrap(report)).toMatch(/such as ignored_, from its name.*ATTACH PART/)
    await onNode(site.lab, 'zk4', `cd ${clickhouseDataDir}/data/default/t/detached && mv ignored_2_0_0_0 2_0_0_0`)
    await clickhouse.query("alter table t attach part '2_0_0_0'")
    expect(await clickhouse.query('select count() from t')).toBe('1100')
  })
})
