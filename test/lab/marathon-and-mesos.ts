// One test for both kinds of Mesos: its leader and the simulated Marathon tell the same of an app's tasks.
import { expect } from 'vitest'
import { hangLimitMs } from '../utils/hang-limit.ts'
import { type Json, listAt, objectAt, parseJson, textAt } from './services/json.ts'

/** Returns the answer of Mesos' leader, or of a Marathon. */
type Ask = (port: 5050 | 8080, method: string, path: string, body?: string) => Promise<string>

const checkedAfter = (delaySeconds: number) => ({
  cmd: 'sleep infinity',
  healthChecks: [{ protocol: 'COMMAND', command: { value: 'true' }, delaySeconds }],
})

export async function expectAgreementOnTasks(ask: Ask): Promise<void> {
  const apps = {
    failing: { cmd: 'sleep 1; exit 1', backoffSeconds: 1, backoffFactor: 3600, maxLaunchDelaySeconds: 3600 },
    slow: checkedAfter(3600),
    quick: checkedAfter(1),
  }
  for (const [name, app] of Object.entries(apps))
    await ask(8080, 'PUT', `/v2/apps/${name}`, JSON.stringify({ cpus: 0.1, mem: 32, ...app }))

  async function look() {
    const tasks = objectAt(parseJson(await ask(5050, 'POST', '/api/v1', '{"type":"GET_TASKS"}')), 'get_tasks')
    const listed = parseJson(await ask(8080, 'GET', '/v2/apps?embed=apps.counts&embed=apps.lastTaskFailure'))
    const describe = (task: Json) => ({
      id: textAt(objectAt(task, 'task_id'), 'value'),
      isChecked: 'type' in objectAt(task, 'health_check'),
      ...objectAt({ last: listAt(task, 'statuses').at(-1) ?? null }, 'last'),
    })
    const of = (name: string) => {
      const own = (list: string) =>
        listAt(tasks, list)
          .filter(task => textAt(task, 'name') === name)
          .map(describe)
      const app = listAt(listed, 'apps').find(each => textAt(each, 'id') === `/${name}`)
      return { app, tasks: own('tasks'), ended: own('completed_tasks') }
    }
    return { failing: of('failing'), slow: of('slow'), quick: of('quick') }
  }
  const [running, failed] = [
    { state: 'TASK_RUNNING', isChecked: true },
    { state: 'TASK_FAILED', isChecked: false },
  ]
  const lastTaskFailure = { state: 'TASK_FAILED', taskId: expect.stringMatching(/\._app\.2$/) }
  await expect.poll(look, { timeout: hangLimitMs, interval: 500 }).toMatchObject({
    failing: { app: { tasksRunning: 0, lastTaskFailure }, tasks: [], ended: [failed, failed] },
    slow: { app: { tasksRunning: 1, tasksHealthy: 0, tasksUnhealthy: 0 }, tasks: [running] },
    quick: { app: { tasksRunning: 1, tasksHealthy: 1, tasksUnhealthy: 0 }, tasks: [{ ...running, healthy: true }] },
  })

  const { failing, slow } = await look()
  const secondId = textAt(objectAt(failing.app, 'lastTaskFailure'), 'taskId')
  expect(failing.ended.map(({ id }) => id).toSorted()).toEqual([secondId.replace(/2$/, '1'), secondId])
  expect(slow.tasks[0]).not.toHaveProperty('healthy')
  expect(parseJson(await ask(8080, 'GET', '/v2/queue'))).toMatchObject({
    queue: [{ app: { id: '/failing' }, count: 1, delay: { overdue: false } }],
  })
  for (const name of Object.keys(apps)) await ask(8080, 'DELETE', `/v2/apps/${name}`)
}
