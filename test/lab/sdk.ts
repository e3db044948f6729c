// Services of the DC/OS SDK, for tests. They need real Mesos. services/README.md describes their scheduler.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, vi } from 'vitest'
import { hangLimitMs } from '../utils/hang-limit.ts'
import type { Lab } from './lab.ts'
import { schedulerApp } from './services/cosmos-packages.ts'
import { type Json, listAt, objectAt, parseJson, textAt } from './services/json.ts'
import { notReadyFile } from './services/sdk-pod.ts'
import { askMarathon, listAppTasks, listVolumeFolders, type VolumeFolder } from './volumes.ts'

export interface ServiceOptions {
  /** 3. They are `node-0` …, each on an agent of its own, and their tasks `node-0-server` … */
  readonly pods?: number
  /** `pod`: on the executor, as Cassandra has it. */
  readonly volumeOn?: 'pod' | 'task'
  /** `NAME-role`. */
  readonly role?: string
  /** Another one restarts the pods in turn. */
  readonly version?: string
  /** The name of a task that never runs, and of its plan. */
  readonly oneTimeTask?: string
  readonly sharesAgents?: boolean
  /** Without it, the scheduler rejects fewer pods than it has. */
  readonly allowsDecommission?: boolean
  /** From a pod's start to its first readiness check: 1. */
  readonly readySeconds?: number
}

const patiently = { timeout: hangLimitMs, interval: 500 }

/** Creates or changes the scheduler's app `/NAME`, and does not wait. `name` is as `kafka` or `data/cassandra`. */
export async function putService(lab: Lab, name: string, options: ServiceOptions = {}): Promise<void> {
  const settings = {
    POD_COUNT: options.pods,
    VOLUME_ON: options.volumeOn,
    SERVICE_ROLE: options.role,
    PACKAGE_VERSION: options.version,
    ONE_TIME_TASK: options.oneTimeTask,
    SHARE_AGENTS: options.sharesAgents,
    ALLOW_DECOMMISSION: options.allowsDecommission,
    READY_SECONDS: options.readySeconds,
  }
  const env = Object.entries(settings).flatMap(([key, value]) => (value === undefined ? [] : [[key, String(value)]]))
  await askMarathon(lab, 'PUT', `/v2/apps/${name}?force=true`, schedulerApp(name, Object.fromEntries(env)))
}

/** The same, and waits until all pods are ready. */
export async function startService(lab: Lab, name: string, options: ServiceOptions = {}): Promise<void> {
  await putService(lab, name, options)
  await untilServiceIsComplete(lab, name)
}

/** Until its scheduler runs, and `deploy` and `recovery` are complete. */
export async function untilServiceIsComplete(lab: Lab, name: string): Promise<void> {
  // Unlike `expect.poll`, this also works in `beforeAll`.
  await vi.waitFor(async () => {
    expect(await askMarathon(lab, 'GET', `/v2/apps/${name}`)).toMatchObject({
      app: { tasksRunning: 1, deployments: [] },
    })
    expect((await askScheduler(lab, name, 'GET', '/v1/health')).httpStatus).toBe(200)
  }, patiently)
}

/** As `GET /v1/plans/recovery`, or `POST /v1/pod/node-1/replace`. The status is 0 while no scheduler answers. */
export async function askScheduler(
  lab: Lab,
  name: string,
  method: 'GET' | 'POST',
  path: string,
): Promise<{ httpStatus: number; body: Json }> {
  const [task] = await listAppTasks(lab, `/${name}`)
  if (!task) return { httpStatus: 0, body: null }
  const url = `http://${textAt(task, 'host')}:${listAt(task, 'ports')[0]}${path}`
  const { stdout } = await lab.node('m1').exec(`curl -s -m 10 -X ${method} -w '%{http_code}' ${url}`)
  const text = stdout.slice(0, -3)
  return { httpStatus: Number(stdout.slice(-3)), body: /^[[{]/.test(text) ? parseJson(text) : text }
}

/** Its readiness check fails from now on, or passes again. The scheduler notices that only when the pod starts. */
export async function setPodReady(lab: Lab, name: string, pod: string, isReady: boolean): Promise<void> {
  for (const node of lab.description.nodes.filter(({ role }) => role === 'agent'))
    await lab.node(node.name).exec(`${isReady ? 'rm -f' : 'touch'} ${notReadyFile(name, pod)}`)
}

export interface RunningPod {
  readonly pod: string
  readonly taskId: string
  /** As `a1`. */
  readonly agent: string
  readonly isReady: boolean
}

/** As Mesos' leader has them, sorted. */
export async function listRunningPods(lab: Lab, name: string): Promise<readonly RunningPod[]> {
  const { stdout } = await lab
    .node('m1')
    .exec(`curl -fsSL -H 'Content-Type: application/json' -d '{"type":"GET_TASKS"}' m1:5050/api/v1`)
  return listAt(objectAt(parseJson(stdout), 'get_tasks'), 'tasks')
    .flatMap(task => {
      const taskId = textAt(objectAt(task, 'task_id'), 'value')
      if (!taskId.startsWith(`${name.replaceAll('/', '.')}__`) || textAt(task, 'state') !== 'TASK_RUNNING') return []
      const label = listAt(objectAt(task, 'labels'), 'labels').find(each => textAt(each, 'key') === 'offer_hostname')
      const agent = lab.description.nodes.find(({ address }) => address === textAt(label, 'value'))?.name ?? ''
      const check = objectAt(objectAt(listAt(task, 'statuses').at(-1), 'check_status'), 'command')
      return { pod: textAt(task, 'name').replace(/-[^-]+$/, ''), taskId, agent, isReady: check.exit_code === 0 }
    })
    .toSorted((a, b) => a.pod.localeCompare(b.pod))
}

const readIfThere = (path: string): string | undefined => (existsSync(path) ? readFileSync(path, 'utf8') : undefined)

/** The volumes on the agents' disks on which a pod of the service has run, sorted by pod. */
export function listPodVolumes(lab: Lab, name: string): readonly (Omit<VolumeFolder, 'appId'> & { pod: string })[] {
  return listVolumeFolders(lab)
    .flatMap(({ appId: _, ...folder }) => {
      const [service, pod = ''] = readIfThere(join(folder.path, 'pod'))?.trim().split(' ') ?? []
      return service === name ? { ...folder, pod } : []
    })
    .toSorted((a, b) => a.pod.localeCompare(b.pod))
}

/** Into each of its volumes. */
export function writePodFiles(lab: Lab, name: string, text: string): void {
  for (const { path } of listPodVolumes(lab, name)) writeFileSync(join(path, 'file'), text)
}

/** One entry for each of its volumes: undefined where it lacks the file. */
export const readPodFiles = (lab: Lab, name: string): readonly (string | undefined)[] =>
  listPodVolumes(lab, name).map(({ path }) => readIfThere(join(path, 'file')))
