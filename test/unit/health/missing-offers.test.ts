// What `status` and `check` say of an app that waits for Mesos, whose master answers as a recorded one.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import type { HttpRequest } from '../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { runHealthChecks, selectHealthChecks } from '../../../src/health/checklist/select-checks.ts'
import { getClusterStatus } from '../../../src/health/status/dcos-status.ts'
import { fakeContext } from '../../utils/fake-world.ts'

const roles = readFileSync(new URL('../../fixtures/mesos/recorded/allocator/quota_used_up/roles.json', import.meta.url))
const why = '/billing gets no offers: the role slave_public uses 0.4 CPUs of its quota of 0.1'

function withQuotaUsedUp(isDelayed: boolean, definition: object = {}): ClusterContext {
  const fake = fakeContext({ agents: 1, file: { zookeeper: { sessionTimeout: '0.2s' } } })
  const app = { id: '/billing', role: 'slave_public', cpus: 0.1, instances: 2, tasksRunning: 0, tasksUnhealthy: 0 }
  fake.marathon.apps.push({ ...app, ...definition })
  Object.assign(fake.marathon, { queue: [{ app, since: '2020-01-01T00:00:00Z', delay: { overdue: !isDelayed } }] })
  async function host(name: string) {
    const inner = await fake.ctx.hosts.host(name)
    const http = async (request: HttpRequest) =>
      request.path === '/roles' ? { status: 200, headers: {}, body: roles } : inner.http(request)
    return { ...inner, http }
  }
  return { ...fake.ctx, hosts: { ...fake.ctx.hosts, host } }
}

const listAppCauses = async (ctx: ClusterContext) =>
  (await getClusterStatus(ctx)).causes.filter(({ message }) => message.includes('/billing'))

test('the quota is the cause, also in `check`', async () => {
  const ctx = withQuotaUsedUp(false)

  expect(await listAppCauses(ctx)).toMatchObject([{ id: 'no-offers', message: expect.stringContaining(why) }])
  expect(await runHealthChecks(ctx, selectHealthChecks('apps-placed', false))).toMatchObject([
    { healthy: false, observed: expect.stringContaining(why) },
  ])
})

test('an app that Marathon delays after failures does not wait for Mesos', async () => {
  expect(await listAppCauses(withQuotaUsedUp(true))).toMatchObject([{ id: 'apps-unhealthy' }])
})

test("the quota is not blamed for an app that runs on the public agents' reservation", async () => {
  const causes = await listAppCauses(withQuotaUsedUp(false, { acceptedResourceRoles: ['slave_public'] }))

  expect(causes.map(({ id }) => id)).not.toContain('no-offers')
})
