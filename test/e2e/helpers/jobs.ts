// Jobs of a second framework on a lab with real Mesos, and what Mesos says of all tasks.
import { z } from 'zod'
import { until } from '../../lab/deadline.ts'
import type { Lab } from '../../lab/lab.ts'
import { leadersOf, mastersOf, onNode } from './lab-cluster.ts'

export async function askLeader(lab: Lab, path: string, body?: unknown): Promise<string> {
  const { mesos } = await leadersOf(lab)
  if (!mesos) throw new Error('no Mesos master leads')
  const data = body === undefined ? '' : `-H 'Content-Type: application/json' -d '${JSON.stringify(body)}'`
  return onNode(lab, mesos, `curl -sSf ${data} http://${lab.node(mesos).address}:5050${path}`)
}

const taskSchema = z.object({ id: z.string(), state: z.string() })
const frameworksSchema = z.object({
  frameworks: z.array(z.object({ id: z.string(), name: z.string(), tasks: z.array(taskSchema) })),
})

/** Returns `FRAMEWORK/TASK` of each task that runs, sorted. */
export async function listRunningTasks(lab: Lab): Promise<readonly string[]> {
  const { frameworks } = frameworksSchema.parse(JSON.parse(await askLeader(lab, '/frameworks')))
  return frameworks
    .flatMap(({ name, tasks }) =>
      tasks.filter(({ state }) => state === 'TASK_RUNNING').map(({ id }) => `${name}/${id}`),
    )
    .toSorted()
}

/** Its unit on m1 is not one of DC/OS, so that no upgrade restarts it. */
export async function startFramework(
  lab: Lab,
  name: string,
  mode: 'checkpoint' | 'no-checkpoint' | 'replicas' | 'batch',
): Promise<void> {
  const masters = mastersOf(lab).map(master => lab.node(master).address)
  const program = '/opt/lab/bin/node /opt/lab/repo/test/lab/real-mesos/job-framework.ts'
  await onNode(lab, 'm1', `systemd-run --unit ${name} ${program} ${name} ${mode} ${masters.join(' ')}`)
}

export async function removeFramework(lab: Lab, name: string): Promise<void> {
  await onNode(lab, 'm1', `systemctl stop ${name}`)
  const { frameworks } = frameworksSchema.parse(JSON.parse(await askLeader(lab, '/frameworks')))
  for (const { id } of frameworks.filter(framework => framework.name === name))
    await askLeader(lab, '/api/v1', { type: 'TEARDOWN', teardown: { framework_id: { value: id } } })
}

/** Marathon holds all offers, so a job gets its resources by a reservation. */
export async function reserveForJob(
  lab: Lab,
  framework: string,
  agent: string,
  { withVolume = false } = {},
): Promise<void> {
  const id = await onNode(lab, agent, 'basename $(readlink /var/lib/mesos/slave/meta/slaves/latest)')
  const resources = Object.entries({ cpus: 0.25, mem: 64, ...(withVolume && { disk: 50 }) }).map(([name, value]) => ({
    ...{ name, type: 'SCALAR', scalar: { value } },
    reservations: [{ type: 'DYNAMIC', role: framework }],
  }))
  const reservation = { agent_id: { value: id.trim() }, resources }
  await askLeader(lab, '/api/v1', { type: 'RESERVE_RESOURCES', reserve_resources: reservation })
  const disk = { persistence: { id: `${framework}-${agent}` }, volume: { mode: 'RW', container_path: 'data' } }
  const volumes = { agent_id: reservation.agent_id, volumes: [{ ...resources.at(-1), disk }] }
  if (withVolume) await askLeader(lab, '/api/v1', { type: 'CREATE_VOLUMES', create_volumes: volumes })
}

export async function startJob(lab: Lab, framework: string, agent: string, { withVolume = false } = {}): Promise<void> {
  const count = async () => (await listRunningTasks(lab)).filter(task => task.startsWith(`${framework}/`)).length
  const before = await count()
  await reserveForJob(lab, framework, agent, { withVolume })
  await until(`the job of ${framework} runs`, 60, async () => (await count()) > before, 500)
}
