// What `check` and `status` say of an SDK service. Its scheduler answers as a recorded one, and its app is always healthy.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import type { HttpRequest } from '../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { runHealthChecks, selectHealthChecks } from '../../../src/health/checklist/select-checks.ts'
import { getClusterStatus } from '../../../src/health/status/dcos-status.ts'
import { formatStatusPage } from '../../../src/health/status/page.ts'
import { numberAt, objectAt, parseJson } from '../../lab/services/json.ts'
import { type FakeTask, fakeContext } from '../../utils/fake-world.ts'

const recorded = parseJson(readFileSync(new URL('../../fixtures/sdk/plans.json', import.meta.url), 'utf8'))
const labels = { DCOS_COMMONS_API_VERSION: 'v1', DCOS_SERVICE_NAME: 'data/db', DCOS_SERVICE_PORT_INDEX: '0' }

interface Situation {
  /** The state of each pod. */
  readonly pods?: string
  /** Names of recordings. `silent`: the scheduler does not answer. */
  readonly deploy?: string
  readonly recovery?: string
  readonly minutesSincePodChanged?: number
  readonly minutesSinceSettings?: number
  readonly schedulers?: number
}

function clusterWith(situation: Situation): ClusterContext {
  const { pods = 'ready ready ready', deploy = 'deploy-complete', recovery = 'recovery-empty' } = situation
  const { minutesSincePodChanged = 600, minutesSinceSettings = 600, schedulers = 1 } = situation
  const fake = fakeContext({ agents: 3, file: { zookeeper: { sessionTimeout: '0.2s' } } })
  const tasks = pods.split(' ').flatMap((pod, index): FakeTask[] => {
    const state = { failed: 'TASK_FAILED', killed: 'TASK_KILLED' }[pod] ?? 'TASK_RUNNING'
    const check_status = { type: 'COMMAND', command: { exit_code: pod === 'ready' ? 0 : 1 } }
    const statuses = [{ state, timestamp: Date.now() / 1000 - minutesSincePodChanged * 60, check_status }]
    const [name, slave_id] = [`node-${index}-server`, fake.agent(`a${index + 1}`).id]
    return pod === 'absent'
      ? []
      : [{ id: `data.db__${name}__1`, name, slave_id, state, statuses, holds: 'volume', pod: `node-${index}` }]
  })
  fake.frameworks.push({ id: 'F', name: 'data/db', roles: ['data'], connected: true, tasks })
  const version = new Date(Date.now() - minutesSinceSettings * 60_000).toISOString()
  const app = { id: '/data/db', instances: schedulers, tasksRunning: schedulers, tasksUnhealthy: 0, labels, version }
  fake.marathon.apps.push(app)
  const { id: slaveId, address: host } = fake.agent('a1')
  const own = schedulers > 0 ? [{ id: 'data_db.1', state: 'TASK_RUNNING', host, slaveId, ports: [31000] }] : []

  function answer({ port, path }: HttpRequest) {
    if (path === '/v2/apps/data/db') return { httpStatus: 200, body: { app: { ...app, tasks: own } } }
    if (port !== 31000) return undefined
    if (deploy === 'silent') return { httpStatus: 502, body: '' }
    return objectAt(recorded, { '/v1/plans/deploy': deploy, '/v1/plans/recovery': recovery }[path] ?? 'list')
  }
  const getHost: ClusterContext['hosts']['host'] = async name => {
    const inner = await fake.ctx.hosts.host(name)
    const http = async (request: HttpRequest) => {
      const given = answer(request)
      if (!given) return inner.http(request)
      return { status: numberAt(given, 'httpStatus'), headers: {}, body: Buffer.from(JSON.stringify(given.body)) }
    }
    return { ...inner, http }
  }
  return { ...fake.ctx, hosts: { ...fake.ctx.hosts, host: getHost } }
}

const deploying = { deploy: 'deploy-in-progress' }
/** Two of three steps are complete. No such `deploy` was recorded. */
const long = { deploy: 'recovery-not-ready', pods: 'ready ready starting', minutesSinceSettings: 40 }

test.each<[string, Situation, string]>([
  ['a healthy service', {}, 'healthy: 1, all healthy'],
  ['a suspended one', { pods: 'absent', schedulers: 0 }, 'healthy: 1, all healthy'],
  ['a new one', { ...deploying, pods: 'absent', minutesSinceSettings: 1 }, 'healthy: 1, deploying: data/db'],
  ['a long deployment', { ...long, minutesSincePodChanged: 1 }, 'healthy: 1, deploying'],
  ['between two tasks', { ...long, pods: 'ready ready killed', minutesSincePodChanged: 0 }, 'healthy: 1, deploying'],
  ['a stuck deployment', { ...long, minutesSincePodChanged: 16 }, 'failed: data/db: the plan deploy waits for kafka-2'],
  [
    'a pod that keeps crashing',
    { ...deploying, pods: 'starting', minutesSincePodChanged: 0, minutesSinceSettings: 16 },
    'failed: data/db: the plan deploy',
  ],
  [
    'a failed pod of a restarted scheduler',
    { ...deploying, pods: 'failed ready', minutesSincePodChanged: 1 },
    'failed: data/db: the plan deploy',
  ],
  [
    'rejected settings',
    { deploy: 'deploy-rejected-shrink', minutesSinceSettings: 1 },
    'failed: data/db: the plan deploy has errors',
  ],
  [
    'a pod that is not ready',
    { pods: 'ready ready starting', recovery: 'recovery-not-ready' },
    'failed: data/db: the plan recovery waits for kafka-2',
  ],
  [
    'a pod that Mesos has forgotten',
    { pods: 'ready absent ready', recovery: 'recovery-lost-volume' },
    'failed: data/db: the plan recovery waits for node-1',
  ],
  [
    'a recovery in a deployment',
    { ...deploying, recovery: 'recovery-lost-volume', minutesSinceSettings: 1 },
    'failed: data/db: the plan recovery',
  ],
  ['a pod that is no longer ready', { pods: 'ready sick ready' }, 'failed: data/db: 2 of its 3 pods serve'],
  ['a silent scheduler', { deploy: 'silent' }, 'unknown: data/db: '],
  ['the same beside a sick pod', { deploy: 'silent', pods: 'ready sick ready' }, 'failed: data/db: 2 of its 3 pods'],
])('check of %s', async (_, situation, expected) => {
  const [result] = await runHealthChecks(clusterWith(situation), selectHealthChecks('services-healthy', false))

  expect(`${result?.healthy ? 'healthy' : result?.unknown ? 'unknown' : 'failed'}: ${result?.observed}`).toContain(
    expected,
  )
})

test('status names a service that lacks a pod, and how to see its plan', async () => {
  const show = async (situation: Situation) =>
    formatStatusPage(await getClusterStatus(clusterWith(situation)), new Date())

  const page = await show({ pods: 'ready absent ready', recovery: 'recovery-lost-volume' })

  expect(page).toContain('SDK services: 1, unhealthy: data/db')
  expect(page).toMatch(/The service data\/db is unhealthy: the plan recovery waits.*\/v1\/plans\/recovery/s)
  expect(await show({ deploy: 'silent' })).toContain('SDK services: 1, unknown: data/db')
  expect(await show({})).not.toContain('unhealthy')
})
