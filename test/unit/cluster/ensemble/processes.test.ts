// A restore stops the unit of a server, so only a unit that is the server's own counts.
import { expect, test } from 'vitest'
import { parseZookeeperProcesses } from '../../../../src/cluster/ensemble/processes.ts'
import fc from '../../../utils/fast-check.ts'
import { processLine, usualProcess } from './fake-ensemble.ts'

const read = (how: Partial<typeof usualProcess>) =>
  parseZookeeperProcesses(`192.0.2.1\n${processLine({ ...usualProcess, ...how })}\n`).processes

test.each([
  ['is its main process', { unit: 'coordination.service' }],
  ['is the child of its shell', { unit: 'coordination.service', parent: '69', starter: 'bash', shown: 'MainPID=69' }],
  ['comes from its init script', { unit: 'zookeeper-server.service', shown: 'MainPID=0' }],
])('a server has a unit if it %s', (_, how) => {
  expect(read(how)).toMatchObject([{ unit: how.unit, supervisor: undefined }])
})

test.each([
  ['over ssh', { unit: 'ssh.service', shown: 'MainPID=9' }],
  ['by cron', { unit: 'cron.service', shown: 'MainPID=9' }],
  ['by rc.local', { unit: 'rc-local.service' }],
  ['by systemd-run', { shown: 'MainPID=70\nTransient=yes' }],
  ['by an earlier restore', { unit: 'dcosctl-zookeeper-2181.service' }],
])('a server that was started %s has none', (_, how) => {
  expect(read(how)).toMatchObject([{ unit: undefined, supervisor: undefined }])
})

test('the unit of supervisord is not that of its children', () => {
  const how = { unit: 'supervisor.service', parent: '69', starter: 'supervisord', shown: 'MainPID=69' }

  expect(read(how)).toMatchObject([{ unit: undefined, supervisor: 'supervisord' }])
})

test("settings that are named as in Kafka's quickstart are found from the folder of the process", () => {
  expect(read({ cwd: '/opt/kafka', words: ['java', 'config/zookeeper.properties'] })).toMatchObject([
    { config: '/opt/kafka/config/zookeeper.properties' },
  ])
})

test('the scratch server of a drill is no member', () => {
  expect(read({ unit: 'dcosctl-drill-0a1b.service' })).toEqual([])
})

test('no argument of a process can change whose it is', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ unit: 'binary-ascii' })), words => {
      expect(read({ words: ['java', ...words] })).toMatchObject([{ pid: 70, user: 'zookeeper' }])
    }),
  )
})
