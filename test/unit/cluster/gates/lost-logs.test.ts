// Masters whose replicated logs can't recover are named, with the way to restore them.
import { expect, test } from 'vitest'
import { getClusterStatus } from '../../../../src/health/status/dcos-status.ts'
import { formatStatusPage } from '../../../../src/health/status/page.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

const masters = ['m1', 'm2', 'm3']
const suggestion = 'restore the logs of all masters:  dcosctl restore latest --only replicated-log'

function twoLogsLost() {
  const fake = fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } } })
  fake.leaders({ mesos: 'm2' })
  fake.node('m1').recovered = false
  fake.node('m3').recovered = false
  return fake
}

test('two lost logs of three are named with the way to restore them', async () => {
  expect(await verdictOf(twoLogsLost(), { type: 'registrar-recovered', masters })).toMatchObject({
    passed: false,
    observed: 'm1 and m3 have no replicated log to recover from (registrar/log/recovered = 0)',
    suggestion,
  })
})

test('the gate after the upgrade of one master names both, too', async () => {
  expect(await verdictOf(twoLogsLost(), { type: 'registrar-recovered', masters: ['m1'] })).toMatchObject({
    passed: false,
    observed: expect.stringContaining('m1 and m3 have no replicated log'),
    suggestion,
  })
})

test('the gate before the upgrade of the next master names the same cure', async () => {
  expect(await verdictOf(twoLogsLost(), { type: 'others-are-well', node: 'm2', others: ['m1', 'm3'] })).toMatchObject({
    passed: false,
    observed: expect.stringContaining('m1 and m3 have no replicated log'),
    suggestion,
  })
})

test('status says it, too', async () => {
  const fake = twoLogsLost()
  for (const name of fake.masters) fake.node(name).zookeeper = 'closed'

  const page = formatStatusPage(await getClusterStatus(fake.ctx), new Date())

  expect(page).toContain(`
Mesos    m1 and m3 have no replicated log to recover from
Agents   3 active`)
  expect(page).toContain(`
Try this:
  * restore the logs of all masters:
      dcosctl restore latest --only replicated-log`)
})

test('a master that is down may still have its log: nothing has to be restored yet', async () => {
  const fake = twoLogsLost()
  fake.node('m1').reachable = false

  const { observed, suggestion: advice } = await verdictOf(fake, { type: 'registrar-recovered', masters })

  expect(observed).toContain('m3 has not recovered')
  expect(advice).not.toContain('restore')
})

test('masters that have just started get the time to recover', async () => {
  const fake = twoLogsLost()
  for (const name of masters) fake.node(name).uptime = 5

  expect(await verdictOf(fake, { type: 'registrar-recovered', masters })).toMatchObject({
    observed: expect.stringContaining('m1 has not recovered'),
    suggestion: expect.not.stringContaining('restore'),
  })
})

test('a leader that has lost the other masters is not healthy, though it still answers', async () => {
  const fake = fakeContext()
  fake.node('m1').logMembers = 1

  expect(await verdictOf(fake, { type: 'one-mesos-leader', masters })).toMatchObject({
    passed: false,
    observed: 'm1 leads, but reaches only 1 of 3 replicated logs: it will stop soon',
  })
})

test('a leader with one other master has a majority', async () => {
  const fake = fakeContext()
  fake.node('m1').logMembers = 2

  expect(await verdictOf(fake, { type: 'one-mesos-leader', masters })).toMatchObject({ passed: true })
})
