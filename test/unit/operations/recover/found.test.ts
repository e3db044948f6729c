// What a recovery reads from ZooKeeper's tree and from agents, and what its last gates ask.
import { readFileSync } from 'node:fs'
import { expect, test, vi } from 'vitest'
import { fetchTasksFromAgent } from '../../../../src/clients/mesos/task-records.ts'
import { getInstanceUuid, summarizeZookeeperTree } from '../../../../src/operations/recover/describe-data.ts'
import {
  agentsReturnedCheck,
  marathonKnowsTasksCheck,
  marathonRecoveredCheck,
} from '../../../../src/operations/recover/gates.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'

const uuid = '11111111-2222-4333-8444-555555555555'
const taskId = `web.instance-${uuid}._app.1`
const instance = JSON.stringify({ tasksMap: { [taskId]: { taskId } } })
vi.mock('../../../../src/clients/zookeeper/session/session.ts', () => ({
  openZookeeperSession: async () => ({
    children: async (path: string) => (path.endsWith('/instance') ? ['a'] : [`web.instance-${uuid}`]),
    get: async () => ({ data: Buffer.from(instance) }),
    async [Symbol.asyncDispose]() {},
  }),
}))
const { signal } = new AbortController()

test("Marathon's current apps and tasks are found, but no deleted ones or old versions", async () => {
  const znodes = Object.entries({
    '/cluster-id': 'ours\n',
    '/marathon/state/framework-id/b/id': `\n)${uuid}-0001`,
    '/marathon/state/apps/3/shop_web': 'x',
    '/marathon/state/apps/4/deleted': '',
    '/marathon/state/apps/4/deleted/2026-11-20': 'x',
    [`/marathon/state/instance/a/shop_web.marathon-${uuid}`]: instance,
    '/universe/state/apps/1/other': 'x',
  }).map(([key, text]) => [key, { data: Buffer.from(text), mtime: text === '' ? 9000 : 1000 }])

  expect(await summarizeZookeeperTree({ parentsFirst: () => [znodes] } as never)).toEqual({
    clusterId: 'ours',
    marathonFrameworkId: `${uuid}-0001`,
    appIds: ['/shop/web'],
    tasks: new Set([taskId]),
    writtenAt: 9,
  })
})

test.each([`web.${uuid}`, `web.instance-${uuid}._app.1`, `${uuid.replaceAll('1', 'a')}.marathon-${uuid}.box`])(
  '%s belongs to its instance',
  id => {
    expect(getInstanceUuid(id)).toBe(uuid)
  },
)

test('a recorded agent names its id and tasks', async () => {
  const body = readFileSync(new URL('../../../fixtures/mesos/recorded/steady/agent1/state.json', import.meta.url))
  const { id, tasks } = await fetchTasksFromAgent({
    label: 'a1',
    request: async () => ({ status: 200, headers: {}, body }),
  } as never)

  expect([id, tasks[0]?.framework.name]).toEqual([expect.stringMatching(/-S\d+$/), expect.any(String)])
})

test('an agent is back only once it has registered again with its old id', async () => {
  const cluster = fakeContext()
  const ask = (id: string) =>
    agentsReturnedCheck(
      { type: 'agents-returned', agents: [{ node: 'a1', address: '127.0.0.21', id }] },
      cluster.ctx,
      gateContextOf({ signal }),
    )
  cluster.agent('a2').awaited = true

  expect((await Promise.all(['68f22737-S0', '68f22737-S1', 'new-S0'].map(ask))).map(({ passed }) => passed)).toEqual([
    true,
    false,
    false,
  ])
})

test.each<[string, (cluster: FakeContext) => unknown]>([
  ['', () => {}],
  ["Marathon's framework id is other", ({ marathon }) => Object.assign(marathon, { frameworkId: 'other' })],
  ['has not registered', ({ frameworks }) => Object.assign(frameworks[0] ?? {}, { connected: false })],
  [
    'another Marathon: twin',
    ({ frameworks }) => frameworks.push({ id: 'twin', name: 'marathon', roles: [], connected: true }),
  ],
  ['1 of 3 tasks run', ({ marathon }) => Object.assign(marathon.apps[0] ?? {}, { tasksRunning: 1 })],
])('the last gate sees: %s', async (problem, change) => {
  const cluster = fakeContext()
  cluster.frameworks.push({ id: '68f22737-0001', name: 'marathon', roles: [], connected: true })
  change(cluster)

  const verdict = await marathonRecoveredCheck(
    { type: 'marathon-recovered', frameworkId: '68f22737-0001', instances: 4 },
    cluster.ctx,
    gateContextOf({ signal }),
  )

  expect(verdict).toMatchObject({ passed: problem === '', observed: expect.stringContaining(problem) })
})

test('Marathon does not start unasked while an agent has brought a task that it would end', async () => {
  const running = (id: string) => ({ id, slave_id: '68f22737-S0', state: 'TASK_RUNNING' })
  const ask = (...ids: string[]) => {
    const cluster = fakeContext()
    cluster.frameworks.push({ id: 'ours', name: 'marathon', roles: [], connected: false, tasks: ids.map(running) })
    cluster.frameworks.push({ id: 'other', name: 'kafka', roles: [], connected: true, tasks: [running('kafka-0')] })
    return marathonKnowsTasksCheck(
      { type: 'marathon-knows-tasks', frameworkId: 'ours' },
      cluster.ctx,
      gateContextOf({ signal }),
    )
  }

  expect(await ask(`web.instance-${uuid}._app.1`)).toMatchObject({ passed: true })
  expect(await ask(`web.instance-${uuid}._app.1`, `web.instance-${uuid}._app.2`)).toMatchObject({
    passed: false,
    observed: `it would end web.instance-${uuid}._app.2`,
  })
})
