// Masters whose replicated logs can't recover are named, with the way to restore them.
import { expect, test } from 'vitest'
import { getClusterStatus } from '../../../../src/health/status/dcos-status.ts'
import { formatStatusPage } from '../../../../src/health/status/page.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

const masters = ['m1', 'm2', 'm3']
const remedy = 'restore the logs of all masters:  dcosctl restore latest --only replicated-log'

function twoLogsLost() {
  const fake = fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } } })
  fake.leaders({ mesos: 'm2' })
  fake.node('m1').recovered = false
  fake.node('m3').recovered = false
  return fake
}

test('two lost logs of three are named with the way to restore them', async () => {
  expect(await verdictOf(twoLogsLost(), { ask: 'registrar-recovered', masters })).toMatchObject({
    well: false,
    saw: 'm1 and m3 have no replicated log to recover from (registrar/log/recovered = 0)',
    remedy,
  })
})

test('the gate after the upgrade of one master names both, too', async () => {
  expect(await verdictOf(twoLogsLost(), { ask: 'registrar-recovered', masters: ['m1'] })).toMatchObject({
    well: false,
    saw: expect.stringContaining('m1 and m3 have no replicated log'),
    remedy,
  })
})

test('the gate before the upgrade of the next master names the same cure', async () => {
  expect(await verdictOf(twoLogsLost(), { ask: 'others-are-well', node: 'm2', others: ['m1', 'm3'] })).toMatchObject({
    well: false,
    saw: expect.stringContaining('m1 and m3 have no replicated log'),
    remedy,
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

  const { saw, remedy: advice } = await verdictOf(fake, { ask: 'registrar-recovered', masters })

  expect(saw).toContain('m3 has not recovered')
  expect(advice).not.toContain('restore')
})

test('masters that have just started get the time to recover', async () => {
  const fake = twoLogsLost()
  for (const name of masters) fake.node(name).uptime = 5

  expect(await verdictOf(fake, { ask: 'registrar-recovered', masters })).toMatchObject({
    saw: expect.stringContaining('m1 has not recovered'),
    remedy: expect.not.stringContaining('restore'),
  })
})

test('a leader that has lost the other masters is not healthy, though it still answers', async () => {
  const fake = fakeContext()
  fake.node('m1').logMembers = 1

  expect(await verdictOf(fake, { ask: 'one-mesos-leader', masters })).toMatchObject({
    well: false,
    saw: 'm1 leads, but reaches only 1 of 3 replicated logs: it will stop soon',
  })
})

test('a leader with one other master has a majority', async () => {
  const fake = fakeContext()
  fake.node('m1').logMembers = 2

  expect(await verdictOf(fake, { ask: 'one-mesos-leader', masters })).toMatchObject({ well: true })
})
