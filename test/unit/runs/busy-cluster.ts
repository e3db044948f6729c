// A fake cluster whose apps a test starts, ends and deletes. Its clock must be faked.

import { expect, vi } from 'vitest'
import { getRolloutStrategy } from '../../../src/runs/rollout/strategy.ts'
import { fakeRun } from '../../utils/fake-run.ts'
import { type FakeTask, fakeContext } from '../../utils/fake-world.ts'

export const now = () => Date.now() / 1000
export const pass = (seconds: number) => vi.setSystemTime(Date.now() + seconds * 1000)

/** /web has run on a1, a2 and a3 for a day. */
export function cluster(upgrade = {}, agents = 4) {
  const fake = fakeContext({ agents, file: { upgrade } })
  const tasks: FakeTask[] = []
  fake.marathon.apps = []
  fake.frameworks.push({ id: '68f22737-0001', name: 'marathon', roles: [], connected: true, tasks })
  const getApp = (id: string) => fake.marathon.apps.find(app => app.id === id) ?? expect.unreachable()
  const toPrefix = (id: string) => `${id.slice(1).replaceAll('/', '_')}.`
  function start(id: string, node: string, more: Partial<FakeTask> = {}, ageSeconds = 0) {
    const instance = `instance-${String(tasks.length).padStart(8, '0')}-0000-1000-8000-000000000000`
    const statuses = [{ state: 'TASK_RUNNING', timestamp: now() - ageSeconds }]
    const slave_id = fake.agent(node).id
    tasks.push({ id: `${toPrefix(id)}${instance}._app.1`, slave_id, state: 'TASK_RUNNING', statuses, ...more })
    getApp(id).tasksRunning++
  }
  function add(id: string, nodes: readonly string[], more: Partial<FakeTask> = {}, ageSeconds = 86_400) {
    fake.marathon.apps.push({ id, instances: nodes.length, tasksRunning: 0, tasksUnhealthy: 0 })
    for (const node of nodes) start(id, node, more, ageSeconds)
  }
  function end(id: string, node: string, state = 'TASK_FAILED') {
    const isThere = (task: FakeTask) => task.slave_id === fake.agent(node).id && task.state === 'TASK_RUNNING'
    const task = tasks.find(task => task.id.startsWith(toPrefix(id)) && isThere(task)) ?? expect.unreachable()
    Object.assign(task, { state, statuses: [...(task.statuses ?? []), { state, timestamp: now() }] })
    getApp(id).tasksRunning--
    return task
  }
  const remove = (...ids: readonly string[]) => {
    fake.marathon.apps = fake.marathon.apps.filter(({ id }) => !ids.includes(id))
  }
  const plan = () =>
    getRolloutStrategy(fake.ctx).planRestart(
      { ...fake.ctx, cache: new Map() },
      { names: [], masters: true, agents: true, reason: 'test' },
    )
  async function begin() {
    const run = fakeRun(fake, await plan())
    expect(await run.ask('masters/m2/still-healthy')).toMatchObject({ passed: true })
    return { ...run, beforeMaster: () => run.ask('masters/m3/still-healthy'), beforeAgent: () => run.ask(appsGate) }
  }
  add('/web', ['a1', 'a2', 'a3'])
  return { fake, tasks, getApp, add, start, end, remove, plan, begin }
}

export const appsGate = 'agents/a4/tasks-survive'
