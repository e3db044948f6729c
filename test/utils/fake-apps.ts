// A fake Marathon and a fake Metronome for tests of a restore: definitions in memory, deployments that end after so many questions. Simulated.

import type { ServiceResponse } from '../../src/clients/http/service.ts'
import type { HttpRequest } from '../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../src/cluster/context/cluster-context.ts'

type Fields = Readonly<Record<string, unknown>>

interface FakeDeployment {
  readonly id: string
  readonly of: string
  /** How often it is still listed. */
  left: number
}

export interface FakeMarathon {
  readonly apps: Map<string, Fields>
  readonly pods: Map<string, Fields>
  readonly deployments: FakeDeployment[]
  /** Every call that changes something: `PUT /v2/apps/a?partialUpdate=false`. */
  readonly changes: string[]
  /** How many questions a deployment lasts. */
  deploymentsLast: number
  /** What the next change is answered with, without effect; or `lost`: it has its effect and its answer is lost. */
  next: { readonly status: number; readonly body: Fields } | 'lost' | undefined
  /** What Marathon makes of a definition, otherwise than it was sent. */
  keepsOtherwise: Fields
  answer(request: HttpRequest): ServiceResponse
}

const json = (value: unknown, status = 200, headers = {}): ServiceResponse => ({
  status,
  headers: { 'content-type': 'application/json', ...headers },
  body: Buffer.from(JSON.stringify(value)),
})

export function fakeMarathon(apps: readonly (Fields & { readonly id: string })[] = []): FakeMarathon {
  let versions = 0
  const version = () => `2026-11-20T16:00:00.${String(++versions).padStart(3, '0')}Z`
  const told = (app: Fields) => ({ role: '*', cpus: 1, labels: {}, ...app, ...fake.keepsOtherwise })
  /** Every version of every app, by id and version. */
  const remembered = new Map<string, Fields>()
  const keep = (id: string, app: Fields): void => {
    fake.apps.set(id, app)
    remembered.set(`${id}/versions/${app.version}`, app)
  }
  /** Unless all of it is sent, the rest stays; with a version, the app is as it was then. */
  const updated = (id: string, sent: Fields, path: string): Fields => {
    const before = fake.apps.get(id)
    if (before === undefined || path.includes('partialUpdate=false')) return sent
    return typeof sent.version === 'string'
      ? (remembered.get(`${id}/versions/${sent.version}`) ?? {})
      : { ...before, ...sent }
  }
  const fake: FakeMarathon = {
    apps: new Map(),
    pods: new Map(),
    deployments: [],
    changes: [],
    deploymentsLast: 1,
    next: undefined,
    keepsOtherwise: {},
    answer({ method = 'GET', path, body }) {
      const [, which, id = ''] = /^\/v2\/(apps|pods)(\/[^?:]+)?/.exec(path) ?? []
      if (method === 'GET') return question(path, which, id)
      fake.changes.push(`${method} ${path}`)
      const { next } = fake
      fake.next = undefined
      if (typeof next === 'object') return json(next.body, next.status)
      const sent: Fields = body === undefined ? {} : JSON.parse(body)
      const name = id || String(sent.id)
      if (method === 'DELETE') (which === 'pods' ? fake.pods : fake.apps).delete(name)
      else if (which === 'pods') fake.pods.set(name, { ...sent, version: version() })
      else keep(name, { ...updated(name, sent, path), version: version() })
      const deployment = { id: `d${fake.changes.length}`, of: name, left: fake.deploymentsLast }
      fake.deployments.push(deployment)
      if (next === 'lost') throw new Error('the line dropped')
      if (which === 'pods') return json({}, method === 'POST' ? 201 : 200, { 'marathon-deployment-id': deployment.id })
      return json({ version: 'v', deploymentId: deployment.id }, 201)
    },
  }

  for (const app of apps) keep(app.id, { version: version(), ...app })

  function question(path: string, which: string | undefined, id: string): ServiceResponse {
    if (path === '/v2/info')
      return json({
        version: '1.11.24',
        elected: true,
        leader: '127.0.0.11:8080',
        marathon_config: { mesos_role: '*' },
      })
    if (path === '/v2/queue') return json({ queue: [] })
    if (path === '/v2/deployments') {
      const listed = fake.deployments.filter(({ left }) => left > 0)
      for (const each of listed) each.left--
      return json(listed.map(({ id: name, of }) => ({ id: name, affectedApps: [of], affectedPods: [of] })))
    }
    if (path.startsWith('/v2/groups?')) {
      const pods = [...fake.pods.values()].map(spec => ({ id: spec.id, spec, status: 'STABLE' }))
      return json({ id: '/', apps: [...fake.apps.values()].map(told), pods, groups: [] })
    }
    if (path === '/v2/pods/::status') return json([...fake.pods.keys()].map(pod => ({ id: pod, status: 'STABLE' })))
    if (path.startsWith('/v2/apps?')) {
      const listDeployments = (app: Fields) =>
        fake.deployments.flatMap(({ id, of, left }) => (of === app.id && left > 0 ? { id } : []))
      return json({
        apps: [...fake.apps.values()].map(app => withCounts({ deployments: listDeployments(app), ...app })),
      })
    }
    const old = remembered.get(decodeURIComponent(path.slice('/v2/apps'.length)))
    if (old) return json(told(old))
    const found = (which === 'pods' ? fake.pods : fake.apps).get(id)
    if (!found) return json({ message: `App '${id}' does not exist` }, 404)
    return json(which === 'pods' ? found : { app: told(found) })
  }
  return fake
}

/** All run, and are healthy. */
function withCounts(app: Fields): Fields {
  const { instances = 1 } = app
  return { instances, tasksRunning: instances, tasksHealthy: instances, ...app }
}

export interface FakeMetronome {
  readonly jobs: Map<string, { readonly spec: Fields; readonly schedules: Map<string, Fields> }>
  readonly changes: string[]
  /** The call after which the line drops; it has its effect. */
  dropsAfter: number | undefined
  /** Jobs with a run under way. */
  readonly running: Set<string>
  answer(request: HttpRequest): ServiceResponse
}

/** How releases differ: dcos/metronome routes, jobspec.schema.json and PlacementSpec.scala. */
const metronomes = {
  '0.2.4': { hasInfo: false, takesIs: false, tells: 'EQ' },
  '0.5.71': { hasInfo: true, takesIs: false, tells: 'EQ' },
  '0.6.11': { hasInfo: true, takesIs: false, tells: 'IS' },
  '0.6.48': { hasInfo: true, takesIs: true, tells: 'IS' },
}

/** One schedule per job, as Metronome has it. */
export function fakeMetronome(version: keyof typeof metronomes = '0.6.48'): FakeMetronome {
  const { hasInfo, takesIs, tells } = metronomes[version]
  const fake: FakeMetronome = {
    jobs: new Map(),
    changes: [],
    dropsAfter: undefined,
    running: new Set(),
    answer({ method = 'GET', path, body }) {
      if (path === '/info') return hasInfo ? json({ version }) : json({ message: 'Not found' }, 404)
      const [, id, schedule] = /^\/v1\/jobs(?:\/([^/?]+))?(?:\/schedules\/?([^?]*))?/.exec(path) ?? []
      const job = fake.jobs.get(id ?? '')
      if (method === 'GET' && id === undefined) return json([...fake.jobs.values()].map(told))
      if (method === 'GET') return job ? json(told(job)) : json({ message: `Job '${id}' does not exist` }, 404)
      fake.changes.push(`${method} ${path}`)
      if (!takesIs && body?.includes('"operator":"IS"')) return json({ message: 'Object is not valid' }, 422)
      const sent: Fields = JSON.parse(body?.replaceAll(/"operator":"(EQ|IS)"/g, `"operator":"${tells}"`) ?? '{}')
      const answer = change(method, id, schedule, sent)
      if (fake.changes.length === fake.dropsAfter) throw new Error('the line dropped')
      return answer
    },
  }
  type FakeJob = { readonly spec: Fields; readonly schedules: Map<string, Fields> }
  const told = ({ spec, schedules }: FakeJob) => ({
    ...spec,
    schedules: [...schedules.values()].map(one => ({ ...one, nextRunAt: '2026-11-28T02:15:00.000+0000' })),
  })
  function change(method: string, id: string | undefined, schedule: string | undefined, sent: Fields): ServiceResponse {
    const job = fake.jobs.get(id ?? String(sent.id))
    if (id === undefined) fake.jobs.set(String(sent.id), { spec: sent, schedules: new Map() })
    else if (!job) return json({ message: 'unknown' }, 404)
    else if (schedule === undefined && method === 'DELETE') {
      if (fake.running.has(id)) return json({ message: 'There are active job runs.' }, 409)
      fake.jobs.delete(id)
    } else if (schedule === undefined) fake.jobs.set(id, { ...job, spec: sent })
    else if (method === 'DELETE') job.schedules.delete(schedule)
    else if (method === 'POST' && job.schedules.size > 0) return json({ message: 'Only one schedule supported' }, 409)
    else job.schedules.set(String(sent.id), sent)
    return json({}, method === 'POST' ? 201 : 200)
  }
  return fake
}

/** The world with these services on its first master, and nothing at their ports of the others. */
export function withServices(
  ctx: ClusterContext,
  services: {
    readonly [P in 8080 | 9000]?: { answer(request: HttpRequest): ServiceResponse | Promise<ServiceResponse> }
  },
): ClusterContext {
  return {
    ...ctx,
    hosts: {
      close: ctx.hosts.close,
      async host(name) {
        const host = await ctx.hosts.host(name)
        return {
          ...host,
          async http(request) {
            const service = request.port === 8080 ? services[8080] : request.port === 9000 ? services[9000] : undefined
            if (!service) return host.http(request)
            if (name !== 'm1') return { status: 503, headers: {}, body: Buffer.from('no leader') }
            return service.answer(request)
          },
        }
      },
    },
  }
}
