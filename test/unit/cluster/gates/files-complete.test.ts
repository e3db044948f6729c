// What the gate before a server's stop says if it can't ask that server.
import { afterEach, expect, test, vi } from 'vitest'
import * as server from '../../../../src/cluster/discovery/zookeeper/zookeeper-server.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

afterEach(() => void vi.restoreAllMocks())

const askAfter = (error: Error) => {
  vi.spyOn(server, 'fetchZookeeperState').mockRejectedValue(error)
  return verdictOf(fakeContext(), { type: 'files-complete', members: ['m1'] })
}

test('a server that is down has no tree to lose', async () => {
  const verdict = await askAfter(new server.ZookeeperDownError('m1', { what: 'it is starting' }))

  expect(verdict).toEqual({ passed: true, observed: 'm1 does not serve', expected: expect.any(String) })
})

test('one that may serve, but refuses the question, is a warning', async () => {
  const verdict = await askAfter(new server.ZookeeperUnaskableError('m1', { what: 'it refuses the certificate' }))

  expect(verdict).toMatchObject({ passed: true, warning: expect.stringContaining('it refuses the certificate') })
})
