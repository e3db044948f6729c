// @module-tag extended
// Real reboots of three members, each with a Kafka broker, while clients write to both.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { startKafka } from '../../lab/applications/kafka.ts'
import { startCounter } from '../../lab/counter/counter.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, type Site } from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { countBootsFromNow, expectExit, maintain } from '../helpers/maintenance.ts'
import { drive, untilTold } from '../helpers/run-story.ts'

const members = ['zk1', 'zk2', 'zk3']

describe('node maintain', { ...unless(labUnavailable({ s3: false })), timeout: 1_500_000 }, () => {
  let site: Site
  beforeAll(async () => {
    site = await openSite(5, { withinSeconds: 180 })
  })
  afterAll(() => site?.close())

  test('reboots a standalone server, if its outage is accepted', async () => {
    await startEnsemble(site.lab, ['zk5'], { version: '3.8.6', start: 'unit' })
    const operator = await site.operatorFor('zk5')
    const countBoots = await countBootsFromNow(site.lab)

    await expectExit(operator, 10, maintain('--members', '--reboot', 'always'))
    await expectExit(operator, 0, maintain('--members', '--reboot', 'always', '--accept', 'outage'))

    expect(await countBoots()).toEqual({ zk5: 1 })
    expect(await expectExit(operator, 0, maintain('--members', '--reboot', 'if-needed'))).toContain(
      'no node needs a reboot',
    )
  })

  test('waits for a replica that is not in sync, and loses no write and no message', async () => {
    const ensemble = await startEnsemble(site.lab, members, { version: '3.8.6', start: 'unit' })
    // The producer runs on the first broker's host, which has no replica of its topic.
    const [kafka, operator] = await Promise.all([startKafka(ensemble, ['zk4', ...members]), site.operatorFor('zk1')])
    for (const member of members) await onNode(site.lab, member, 'systemctl enable kafka')
    await kafka.run('create:orders:2,3,4:3,4,2:4,2,3', 'set:orders:min.insync.replicas:2', 'create:audit:1,2')
    const [producer, counter] = await Promise.all([kafka.startProducer('orders'), startCounter(ensemble, 'zk4')])
    const countBoots = await countBootsFromNow(site.lab)

    const run = drive(
      operator,
      maintain('--members', '--command', 'touch /run/reboot-required', '--reboot', 'if-needed'),
    )
    await untilTold(run, 'lane-started', () => true, 240)
    // A rebooted broker may have caught up before dcosctl asks. This one stays behind until dcosctl has seen it.
    await kafka.stop([1])
    await untilTold(run, 'gate-unwell', ({ verdict }) => /not in sync: .*audit-0/.test(verdict.observed), 240)
    await kafka.start([1])
    const { exit, stderr } = await run.ended

    expect(exit, stderr).toBe(0)
    expect(await countBoots()).toEqual({ zk1: 1, zk2: 1, zk3: 1 })
    expect(await counter.report()).toMatchObject({ lost: [], expiredSessions: 0, maxDown: 1 })
    await counter.stop()
    expect(await producer.stop()).toMatchObject({ unread: [] })
  })
})
