// A service whose znodes are gone counts as uninstalled only if its scheduler is known to be gone too.

import { expect, test } from 'vitest'
import { addUninstalledServices } from '../../../../src/cluster/discovery/marathon/uninstalled-services.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'

const path = '/dcos-service-data__db'
const others = { atLeast: 0, atMost: 0 }
const before = { units: [{ path, application: 'sdk', atLeast: 40, atMost: 40 }], others }

test.each<[string, (fake: FakeContext) => unknown, boolean]>([
  ['its app is gone', () => {}, true],
  [
    'it has its app',
    ({ marathon }) => marathon.apps.push({ id: '/data/db', instances: 1, tasksRunning: 0, tasksUnhealthy: 0 }),
    false,
  ],
  [
    'another Marathon runs it',
    ({ frameworks }) => frameworks.push({ id: 'F', name: 'data/db', roles: [], connected: true, tasks: [] }),
    false,
  ],
  ['Marathon does not answer', fake => Object.assign(fake.node('m1'), { reachable: false }), false],
])('%s', async (_, change, isUninstalled) => {
  const fake = fakeContext({ masters: 1 })
  change(fake)

  const { uninstalled = [] } = await addUninstalledServices(fake.ctx, { units: [], others }, before)

  expect(uninstalled).toEqual(isUninstalled ? [path] : [])
})
