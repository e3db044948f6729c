import { expect, test } from 'vitest'
import { fetchAppHealth } from '../../../../src/clients/marathon/app-health.ts'
import { fetchLastTaskFailures } from '../../../../src/clients/marathon/failed-tasks.ts'
import { createNodeServiceHttpClient } from '../../../../src/cluster/context/cluster-context.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

test('a last failure without an agent is read, as Marathon 1.5 to 1.8 print it', async () => {
  const fake = fakeContext()
  const app = fake.marathon.apps[0] ?? expect.unreachable()
  const lastTaskFailure = { taskId: 't', host: '', message: 'lost', timestamp: '2020-01-01T00:00:00Z', slaveId: null }
  Object.assign(app, { tasksRunning: 0, lastTaskFailure })
  const marathon = createNodeServiceHttpClient(fake.ctx, 'm1', 'marathon')

  expect(await fetchAppHealth(marathon)).toContainEqual(expect.objectContaining({ id: app.id, healthy: 0 }))
  expect(await fetchLastTaskFailures(marathon)).toMatchObject([{ appId: app.id, agentId: undefined, message: 'lost' }])
})
