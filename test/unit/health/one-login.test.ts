// `check` logs in to known agents at once, and waits for a silent one only once.

import { expect, test, vi } from 'vitest'
import { Unreachable } from '../../../src/clients/ssh/errors.ts'
import { beginAgentLogins } from '../../../src/cluster/discovery/some-agents.ts'
import { withoutSecondTries } from '../../../src/health/one-login.ts'
import { fakeWorld } from '../../utils/fake-world.ts'

test('an unreachable node is dialled once, and every later question gets the same reason', async () => {
  const fake = fakeWorld()
  const dial = vi
    .spyOn(fake.world.hosts, 'host')
    .mockRejectedValue(new Unreachable('m2', { what: "m2 can't be reached" }))
  const { hosts } = withoutSecondTries(fake.world)

  await expect(hosts.host('m2')).rejects.toThrow("can't be reached")
  await expect(hosts.host('m2')).rejects.toThrow("can't be reached")

  expect(dial).toHaveBeenCalledOnce()
})

test.each([
  [3, 3],
  [51, 0],
])('of %i agents in the cluster file, %i are dialled before Mesos lists them', (agents, dialled) => {
  const { world } = fakeWorld({ agents })
  const dial = vi.spyOn(world.hosts, 'host')

  beginAgentLogins(world)

  expect(dial).toHaveBeenCalledTimes(dialled)
})
