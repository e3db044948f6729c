// @module-tag extended
// The simulated SDK scheduler on real Mesos, beside recordings of a real one. Each test continues the one before.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hangLimitMs } from '../utils/hang-limit.ts'
import { unless } from '../utils/needs.ts'
import { type Lab, labUnavailable, labUp } from './lab.ts'
import { realMesosMissing } from './real-mesos/install.ts'
import {
  askScheduler,
  listPodVolumes,
  listRunningPods,
  putService,
  readPodFiles,
  setPodReady,
  startService,
  untilServiceIsComplete,
  writePodFiles,
} from './sdk.ts'
import { type Json, listAt, objectAt, parseJson, textAt } from './services/json.ts'
import { decode } from './services/protobuf.ts'
import { sdkMessages } from './services/sdk-store.ts'
import { listAppTasks, scaleApp } from './volumes.ts'

const patiently = { timeout: hangLimitMs, interval: 500 }
const recorded = (name: string): Json =>
  parseJson(readFileSync(new URL(`../fixtures/sdk/${name}.json`, import.meta.url), 'utf8'))

const cassandra = 'data/cassandra'
const settings = { role: 'data', oneTimeTask: 'repair' }
const subtree = '/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/subtree.ts m1:2181'
const root = '/dcos-service-data__cassandra'

/** Without what differs from run to run. */
const withoutIds = (value: Json | undefined): Json =>
  parseJson(
    JSON.stringify(value)
      .replaceAll(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}(-S?\d+)?/g, 'ID')
      .replaceAll(/10\.77\.0\.\d+/g, 'ADDRESS')
      .replaceAll(/lease-\d+/g, 'lease-N'),
  )

function summarizePlan(answer: Json | undefined) {
  const body = objectAt(answer, 'body')
  const steps = listAt(body, 'phases').map(phase => {
    const ends = listAt(phase, 'steps').map(
      step => `${textAt(step, 'status')}${textAt(step, 'message').split(']').at(-1)}`,
    )
    return `${textAt(phase, 'strategy')} ${textAt(phase, 'status')}: ${ends.join(', ')}`
  })
  return { ...objectAt({ answer: answer ?? null }, 'answer'), body: { ...body, phases: steps } }
}

describe('an SDK service on real Mesos', unless(labUnavailable({ s3: false }) ?? realMesosMissing()), () => {
  let folder = ''
  let lab: Lab

  async function onMaster(script: string, input = ''): Promise<string> {
    const { exit, stdout, stderr } = await lab.node('m1').exec(script, { input, timeout: 120 })
    if (exit !== 0) throw new Error(`${script}: exit ${exit}: ${stderr}`)
    return stdout
  }
  const mesos = (call: Json) =>
    onMaster(`curl -fsS -H 'Content-Type: application/json' -d '${JSON.stringify(call)}' m1:5050/api/v1`)
  const ask = (path: string) => askScheduler(lab, cassandra, 'GET', path)
  const tell = (words: string) => askScheduler(lab, cassandra, 'POST', `/v1/pod/${words}`)
  const taskIds = async () => (await listRunningPods(lab, cassandra)).map(({ taskId }) => taskId)
  const expectPlan = (name: string, recording: string) =>
    expect
      .poll(async () => summarizePlan(await ask(`/v1/plans/${name}`)), patiently)
      .toEqual(summarizePlan(objectAt(recorded('plans'), recording)))

  async function restartPod(pod: string): Promise<void> {
    const before = await taskIds()
    await tell(`${pod}/restart`)
    await expect.poll(async () => (await taskIds()).filter(id => !before.includes(id)), patiently).toHaveLength(1)
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'sdk-'))
    lab = await labUp({ masters: 1, agents: 3, s3: false, mesos: 'real', dir: join(folder, 'lab') })
  })
  afterAll(async () => {
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test('it deploys one pod after the other, each on an agent of its own', async () => {
    await setPodReady(lab, cassandra, 'node-0', false)
    await putService(lab, cassandra, settings)
    await expectPlan('deploy', 'deploy-in-progress')

    await setPodReady(lab, cassandra, 'node-0', true)
    await untilServiceIsComplete(lab, cassandra)

    await expectPlan('deploy', 'deploy-complete')
    await expectPlan('recovery', 'recovery-empty')
    await expectPlan('repair', 'repair-waiting')
    expect((await listRunningPods(lab, cassandra)).map(({ agent }) => agent).toSorted()).toEqual(['a1', 'a2', 'a3'])
    writePodFiles(lab, cassandra, 'rows')
  })

  test('its znodes, tasks and executors are as recorded', async () => {
    const znodes = [recorded('znodes-pod-volume')].flat()
    const live = listAt(parseJson(await onMaster(`${subtree} read ${root}`)), 'znodes')
    const paths = (all: readonly Json[]) => all.map(znode => withoutIds(textAt(znode, 'path'))).toSorted()
    expect(paths(live)).toEqual(paths(znodes))
    for (const task of ['node-0-server', 'node-0-repair']) {
      const read = (all: readonly Json[]) => {
        const znode = all.find(each => textAt(each, 'path') === `${root}/Tasks/${task}/TaskInfo`)
        const {
          command: _,
          check: __,
          ...info
        } = decode(sdkMessages.TaskInfo, Buffer.from(textAt(znode, 'base64'), 'base64'))
        return withoutIds(info)
      }
      expect(read(live)).toEqual(read(znodes))
    }

    const state = objectAt(parseJson(await mesos({ type: 'GET_STATE' })), 'get_state')
    const ofTask = (task: Json | undefined) => {
      const { name, task_id, executor_id, resources, labels } = objectAt({ task: task ?? null }, 'task')
      const checks = listAt(task, 'statuses').map(status => objectAt(status, 'check_status'))
      return withoutIds([name, task_id, executor_id, resources, labels, checks].map(each => each ?? null))
    }
    const task = listAt(state.get_tasks, 'tasks').find(each => textAt(each, 'name') === 'node-0-server')
    expect(ofTask(task)).toEqual(ofTask(objectAt(recorded('tasks'), 'podVolumeReady')))
    const { container: _, ...executor } = objectAt(objectAt(recorded('tasks'), 'executorOfPodVolume'), 'executor_info')
    const executors = listAt(state.get_executors, 'executors').map(each => withoutIds(objectAt(each, 'executor_info')))
    expect(executors).toContainEqual(withoutIds(executor))
  })

  test('a pod that is not ready keeps the recovery plan open, and the app stays healthy', async () => {
    await setPodReady(lab, cassandra, 'node-2', false)
    for (const pod of ['node-0', 'node-1', 'node-2']) await restartPod(pod)

    await expectPlan('recovery', 'recovery-not-ready')
    expect((await ask('/v1/health')).httpStatus).toBe(205)
    expect(await listAppTasks(lab, `/${cassandra}`)).toMatchObject([{ healthCheckResults: [{ alive: true }] }])

    await setPodReady(lab, cassandra, 'node-2', true)
    await untilServiceIsComplete(lab, cassandra)
  })

  test("it exits when it loses Mesos' leader; the next one keeps the pods, and has an empty recovery plan", async () => {
    const pods = await taskIds()

    await onMaster('systemctl restart dcos-mesos-master')

    await expectPlan('recovery', 'recovery-empty')
    await expect.poll(taskIds, patiently).toEqual(pods)
  })

  test('a paused pod leaves the deploy plan complete', async () => {
    await tell('node-0/pause')
    await expectPlan('deploy', 'deploy-paused')
    await expect
      .poll(() => ask('/v1/plans/recovery'), patiently)
      .toMatchObject({ body: { phases: [{ status: 'STARTED', steps: [{ status: 'PAUSING' }] }] } })

    await tell('node-0/resume')
    await untilServiceIsComplete(lab, cassandra)
  })

  test('it rejects fewer pods, and fails its health check', async () => {
    await putService(lab, cassandra, { ...settings, pods: 2 })

    await expectPlan('deploy', 'deploy-rejected-shrink')
    expect(await ask('/v1/health')).toEqual(objectAt(recorded('plans'), 'health-after-rejected-shrink'))
    await startService(lab, cassandra, settings)
    expect(readPodFiles(lab, cassandra)).toEqual(['rows', 'rows', 'rows'])
  })

  test('older znodes change nothing until it starts; then it kills newer tasks, and destroys a newer volume', async () => {
    const older = await onMaster(`${subtree} read ${root}/Tasks`)
    await tell('node-1/replace')
    await expect.poll(() => readPodFiles(lab, cassandra), patiently).toEqual(['rows', undefined, 'rows'])
    await untilServiceIsComplete(lab, cassandra)
    await restartPod('node-0')
    await untilServiceIsComplete(lab, cassandra)
    const [newer, , untouched] = await taskIds()

    await onMaster(`${subtree} write`, older)
    expect([(await ask('/v1/health')).httpStatus, listPodVolumes(lab, cassandra).length]).toEqual([200, 3])
    await scaleApp(lab, `/${cassandra}`, 0)
    await scaleApp(lab, `/${cassandra}`, 1)

    await expect
      .poll(() => listPodVolumes(lab, cassandra), patiently)
      .toMatchObject([{ pod: 'node-0' }, { pod: 'node-2' }])
    await expect.poll(taskIds, patiently).toEqual([expect.not.stringContaining(newer ?? ''), untouched])
    const { body, httpStatus } = await ask('/v1/plans/recovery')
    const waiting = listAt(body, 'phases').filter(phase => textAt(phase, 'name') === 'node-1:[server]')
    expect(summarizePlan({ httpStatus, body: { ...objectAt({ body }, 'body'), phases: waiting } })).toEqual(
      summarizePlan(objectAt(recorded('plans'), 'recovery-lost-volume')),
    )
  })

  test('a volume can be on the task, and a service that may shrink destroys that of its last pod', async () => {
    const options = { volumeOn: 'task', allowsDecommission: true } as const
    await startService(lab, 'kafka', { ...options, pods: 2 })
    const tasks = listAt(objectAt(parseJson(await mesos({ type: 'GET_TASKS' })), 'get_tasks'), 'tasks')
    const own = tasks.find(task => textAt(objectAt(task, 'task_id'), 'value').startsWith('kafka__'))
    const { resources } = objectAt(recorded('tasks'), 'taskVolumeReady')
    expect(withoutIds(listAt(own, 'resources'))).toEqual(withoutIds(resources))

    await startService(lab, 'kafka', { ...options, pods: 1 })

    await expect.poll(() => listPodVolumes(lab, 'kafka'), patiently).toMatchObject([{ pod: 'node-0' }])
    expect(await askScheduler(lab, 'kafka', 'GET', '/v1/plans')).toEqual(
      objectAt(recorded('plans'), 'list-after-scaling-down'),
    )
  })
})
