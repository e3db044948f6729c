// @module-tag extended
// @module-tag rounds
// An ensemble moves to new hosts, while Kafka runs on it.
import { describe, expect, onTestFinished, test } from 'vitest'
import { startKafka } from '../../lab/applications/kafka.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { choosePairs, chooseShare } from '../../utils/sampling.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { disturbances, membershipLayouts, openMembershipScene } from '../helpers/membership.ts'

const moves = choosePairs(Object.entries(membershipLayouts), disturbances).map(([[title, layout], mode]) => ({
  title,
  layout,
  mode,
}))

describe('below a producing Kafka', { ...unless(labUnavailable({ s3: false })), timeout: 1_500_000 }, () => {
  test.for(chooseShare(moves, 3))('$title, $mode: all three members move to new hosts', async ({ layout, mode }) => {
    const scene = await openMembershipScene(6, 'zk1 zk2 zk3', layout)
    onTestFinished(() => scene.close())
    const brokerHosts = ['zk1', 'zk2']
    const change = (line: string) => scene.change(line, mode, brokerHosts)
    const kafka = await startKafka(scene.first, brokerHosts)
    await kafka.run('create:orders:1,2:2,1')
    const producer = await kafka.startProducer('orders')

    await change('node add @zk4 @zk5 @zk6')
    const removal = 'node remove zk1 zk2 zk3'
    const [, newString] = /New connection string: (\S+)/.exec(await scene.type(0, `${removal} --plan`)) ?? []
    for (const id of kafka.ids) {
      await onNode(scene.lab, `zk${id}`, `echo zookeeper.connect=${newString}/kafka >>/opt/kafka/server.properties`)
      await kafka.stop([id])
      await kafka.start([id])
    }
    await change(`${removal} --accept connected-clients`)

    expect(await scene.expectMembers('zk4 zk5 zk6')).toMatchObject({ expiredSessions: 0 })
    await kafka.run('create:afterwards:1,2')
    expect(await producer.stop()).toMatchObject({ unread: [] })
  })
})
