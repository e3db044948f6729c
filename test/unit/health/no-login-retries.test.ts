// `check` logs in to known agents at once, and waits for a silent one only once.

import { expect, test, vi } from 'vitest'
import { NodeUnreachableError } from '../../../src/clients/ssh/errors.ts'
import { startAgentLoginsInBackground } from '../../../src/cluster/discovery/mesos/sample-agents.ts'
import { withoutLoginRetries } from '../../../src/health/checklist/run-checklist.ts'
import { fakeContext } from '../../utils/fake-world.ts'

test('an unreachable node is dialled once, and every later question gets the same reason', async () => {
  const fake = fakeContext()
  const dial = vi
    .spyOn(fake.ctx.hosts, 'host')
    .mockRejectedValue(new NodeUnreachableError('m2', { what: "m2 can't be reached" }))
  const { hosts } = withoutLoginRetries(fake.ctx)

  await expect(hosts.host('m2')).rejects.toThrow("can't be reached")
  await expect(hosts.host('m2')).rejects.toThrow("can't be reached")

  expect(dial).toHaveBeenCalledOnce()
})

test.each([
  [3, 3],
  [51, 0],
])('of %i agents in the cluster file, %i are dialled before Mesos lists them', (agents, dialled) => {
  const { ctx } = fakeContext({ agents })
  const dial = vi.spyOn(ctx.hosts, 'host')

  startAgentLoginsInBackground(ctx)

  expect(dial).toHaveBeenCalledTimes(dialled)
})
