// What a recovery makes of data that a master does not deliver.
import { expect, test, vi } from 'vitest'
import { SshConnectionLostError } from '../../../../src/clients/ssh/errors.ts'
import * as node from '../../../../src/cluster/discovery/nodes/node.ts'
import * as masterData from '../../../../src/operations/recover/master-data.ts'
import { surveyMasters } from '../../../../src/operations/recover/survey.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

test.each([true, false])('a lost connection is told from damage: %s', async isUnread => {
  vi.spyOn(node, 'runAsRootOnNode').mockResolvedValue('zookeeper=yes\nreplicated-log=yes\netcd=yes\n')
  vi.spyOn(masterData, 'streamMasterData').mockImplementation(async function* () {
    yield Buffer.alloc(100)
    if (isUnread) throw new SshConnectionLostError('m1', { what: 'the connection was lost' })
  })

  const [m1] = await surveyMasters(fakeContext({ masters: 1 }).ctx)

  expect(m1).toMatchObject({ zookeeper: { isUnread }, logs: { isUnread }, etcd: { isUnread } })
})
