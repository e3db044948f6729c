// @module-tag extended
// Recoveries of a cluster that has one master.
import { describe, expect, test } from 'vitest'
import { startKafkaOn } from '../../lab/applications/kafka.ts'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { recoverySite } from '../helpers/recovery-site.ts'

const missing = labUnavailable({ s3: false }) ?? databasesMissing()

describe(`with ${bestMesos()} Mesos, the only master`, unless(missing), () => {
  const site = recoverySite({ masters: 1, agents: 1, profiles: { m1: ['el7'] } })

  test('is lost on CentOS 7, and comes back', async () => {
    await site.type('backup')
    const [tasks, databases] = [await site.readTasks(), await site.readDatabases()]
    const fingerprint = await site.lose('m1')

    await site.type(`recover latest ${fingerprint} --accept empty-machine --reason fire --confirm lab`)

    expect([await site.readTasks(), await site.readDatabases()]).toEqual([tasks, databases])
    await site.expectWorkingCluster('/new')
  })
})

describe('with Kafka on an agent', unless(missing), () => {
  const site = recoverySite({ masters: 1, agents: 1, mesos: 'simulated' })

  test('--kafka-brokers brings back every message, also of a topic that is newer than the backup', async () => {
    const { lab, type } = site
    const kafka = await startKafkaOn([lab.node('a1')], `${lab.node('m1').address}:2181/kafka`)
    await kafka.run('create:old:1', 'fill:old:before:2')
    await type('backup')
    await kafka.run('fill:old:after:1', 'create:newer:1', 'fill:newer:after:2')
    const command = `recover latest --confirm lab --reason fire --accept empty-machine ${await site.lose('m1')} --kafka-brokers a1 --keep-kafka-messages`
    expect(await type(command, 10)).toContain('a broker runs')
    await kafka.kill()

    await type(command)

    await kafka.start()
    const answers = await kafka.run('fill:newer:last:1', 'read:old', 'read:newer')
    expect(answers.slice(1)).toEqual(['before0 before1 after0', 'after0 after1 last0'])
  })
})
