// What a plan says about the settings that the members will have.
import { expect, test } from 'vitest'
import { listPlannedWarnings } from '../../../../src/operations/members/configure/planned-warnings.ts'
import { assertEditsAreSafe } from '../../../../src/operations/members/edited-settings.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'

const names = ['zk1', 'zk2', 'zk3']
const turnOn = (key: string) => names.map(node => ({ node, changes: [{ key, from: null, to: 'true' }] }))

test('reconfigEnabled needs lists with the same addresses', async () => {
  const { ctx, member, logIn } = fakeEnsemble()
  await logIn()
  await assertEditsAreSafe(ctx, names, turnOn('reconfigEnabled'))

  member(2).files['/etc/zoo.cfg'] += '\nserver.2=0.0.0.0:2888:3888'
  await logIn()

  await expect(assertEditsAreSafe(ctx, names, turnOn('reconfigEnabled'))).rejects.toThrow(
    'server.2 is zk2:2888:3888 and 0.0.0.0',
  )
  await assertEditsAreSafe(ctx, names, turnOn('quorumListenOnAllIPs'))
})

test('local sessions are not turned on one member at a time', async () => {
  const { ctx, logIn } = fakeEnsemble()
  await logIn()
  await expect(assertEditsAreSafe(ctx, names, turnOn('localSessionsEnabled'))).rejects.toThrow('local sessions')
})

test('a plan warns of data in memory, and of the end of purging', async () => {
  const { ctx, logIn } = fakeEnsemble()
  await logIn()
  const from = { dataDir: '/data', dataLogDir: '/data' }
  const changes = [{ key: 'autopurge.purgeInterval', from: '1', to: null }]

  expect(
    (
      await listPlannedWarnings(ctx, [
        { node: 'zk1', changes, move: { from, to: { ...from, dataLogDir: '/dev/shm/zk' } } },
      ])
    ).map(({ text }) => text),
  ).toEqual([
    'Warning: on zk1 afterwards, a reboot or a cleaning job deletes the data in /dev/shm/zk.',
    'Warning: on zk1 afterwards, ZooKeeper deletes no old snapshots and logs.',
  ])
  expect(
    await listPlannedWarnings(ctx, [{ node: 'zk1', changes: [], move: { from, to: { ...from, dataLogDir: '/srv' } } }]),
  ).toEqual([])
})
